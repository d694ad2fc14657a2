package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What users create and edit at either site is neither deleted nor reverted. */
@Tag("resource-sync")
class UserChangesE2E {

  private static final String NAMESPACE = "production";
  private static final String UID = "{.metadata.uid}";
  private static final String SEAL = "{.metadata.annotations.siterecovery\\.trilio\\.io/seal}";
  private static final String VALUE = "{.data.k}";

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(2, 2);

  private final FailoverWorld in;

  UserChangesE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void edits_travel_home_and_the_standby_site_cannot_end_the_group() {
    mount("group-1-vm-1", "settings");
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-1", "group-1-vm-1"));
    shows(in.primary, "pg", "group-1", condition("ReadyForFailover"), "True Ready");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "out", "group-1", "dr"));
    completes(in.primary, NAMESPACE, "out");

    set(in.dr, "settings", "new");
    shows(in.primary, "cm", "settings", VALUE, "new");

    set(in.primary, "settings", "at-home");
    shows(in.dr, "pg", "group-1", condition("Synced"), "False");
    set(in.dr, "settings", "at-dr");
    shows(
        in.dr,
        "pg",
        "group-1",
        condition("ReadyForFailover"),
        "ConfigMap settings was changed at both sites");
    assertThat(field(in.primary, "cm", "settings", VALUE)).isEqualTo("at-home");
    in.primary.ok(
        "annotate", "cm", "settings", "-n", NAMESPACE, "siterecovery.trilio.io/adopt=true");
    shows(in.primary, "cm", "settings", VALUE, "at-dr");

    String active = field(in.dr, "pg", "group-1", UID);
    in.primary.ok("delete", "pg", "group-1", "-n", NAMESPACE);
    shows(in.primary, "pg", "group-1", "{.metadata.annotations}", active);
    assertThat(field(in.dr, "pg", "group-1", UID)).isEqualTo(active);

    shows(in.dr, "pg", "group-1", condition("ReadyForFailover"), "True Ready");
    in.dr.apply(failover(CANONICAL, NAMESPACE, "home", "group-1", "primary"));
    completes(in.dr, NAMESPACE, "home");
    set(in.primary, "settings", "back");
    shows(in.dr, "cm", "settings", VALUE, "back");
  }

  @Test
  void a_vm_that_leaves_takes_only_our_own_unused_copies_with_it() {
    String vm = "group-2-vm-2";
    mount(vm, "own", "shared", "restored");
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-2", "group-2-vm-1", vm));
    shows(in.primary, "pg", "group-2", condition("Synced"), "True Copied");
    shows(in.dr, "cm", "restored", SEAL, field(in.dr, "cm", "restored", UID));
    in.dr.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: reader, namespace: production}
        spec:
          containers: [{name: c, image: busybox, envFrom: [{configMapRef: {name: shared}}]}]
        """);

    // While the group is paused, no new copy takes the name first.
    pause(true);
    shows(in.primary, "pg", "group-2", condition("Synced"), "Paused");
    String backup = in.dr.ok("get", "cm", "restored", "-n", NAMESPACE, "-o", "yaml");
    in.dr.ok("delete", "cm", "restored", "-n", NAMESPACE);
    in.dr.apply(backup.replaceAll("(?m)^  (uid|resourceVersion|creationTimestamp): .*$", ""));
    pause(false);
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-2", "group-2-vm-1"));

    await().atMost(TIMEOUT).until(() -> field(in.dr, "vm", vm, UID).isEmpty());
    assertThat(in.dr.ok("get", "cm", "-n", NAMESPACE, "-o", "name").lines())
        .contains("configmap/shared", "configmap/restored")
        .doesNotContain("configmap/own");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(
                    in.dr.ok(
                        "get", "events", "-n", NAMESPACE, "-o", "jsonpath={.items[*].message}"))
                .contains(
                    "Deleted ConfigMap production/own on cluster2",
                    "Deleted PersistentVolumeClaim production/" + vm + "-disk",
                    "Deleted VirtualMachine production/" + vm));
  }

  private void mount(String vm, String... configMaps) {
    for (String name : configMaps) {
      in.primary.ok("create", "cm", name, "--from-literal=k=old", "-n", NAMESPACE);
      String patch =
          """
          [{"op": "add", "path": "/spec/template/spec/volumes/-",
            "value": {"name": "%s", "configMap": {"name": "%s"}}}]
          """
              .formatted(name, name);
      in.primary.ok("patch", "vm", vm, "-n", NAMESPACE, "--type=json", "-p", patch);
    }
  }

  private void pause(boolean paused) {
    merge(in.primary, "pg", "group-2", "{\"spec\": {\"paused\": " + paused + "}}");
  }

  private static void set(Kubectl cluster, String configMap, String value) {
    merge(cluster, "cm", configMap, "{\"data\": {\"k\": \"" + value + "\"}}");
  }

  private static void merge(Kubectl cluster, String kind, String name, String patch) {
    cluster.ok("patch", kind, name, "-n", NAMESPACE, "--type=merge", "-p", patch);
  }

  private static String condition(String type) {
    return "{range .status.conditions[?(@.type==\"%s\")]}{.status} {.reason} {.message}{end}"
        .formatted(type);
  }

  private static void shows(Kubectl cluster, String kind, String name, String path, String text) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(field(cluster, kind, name, path)).contains(text));
  }

  private static String field(Kubectl cluster, String kind, String name, String path) {
    return cluster.field(kind, name, NAMESPACE, path);
  }
}
