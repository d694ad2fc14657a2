package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.LinstorHttps;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a VM with a boot disk from CDI, a TPM, a local CD and a Multus network, with a LINSTOR
 * controller that wants TLS and a token. It has a world of its own, because it changes the zone.
 */
@Tag("test-failover")
class EstateTestFailoverE2E {

  private static final String NAMESPACE = "staging";
  private static final String COPIES = "dr-test-isolated";
  private static final String UUID = "5d307ca9-b3ef-428c-8861-06e72d69f223";

  private static final String NETWORK =
      """
      apiVersion: k8s.cni.cncf.io/v1
      kind: NetworkAttachmentDefinition
      metadata: {name: lan, namespace: staging}
      spec: {config: '{"type": "bridge"}'}
      """;

  private static final String VM =
      """
      spec:
        template:
          spec:
            domain:
              firmware: {uuid: %s}
              devices:
                tpm: {persistent: true}
                disks: [{name: root, disk: {}}, {name: cd, cdrom: {bus: sata}}]
                interfaces: [{name: lan, bridge: {}}]
            networks: [{name: lan, multus: {networkName: lan}}]
            volumes:
              - {name: root, persistentVolumeClaim: {claimName: web-vm-1-disk}}
              - {name: cd, persistentVolumeClaim: {claimName: local-only-vm-disk}}
      """
          .formatted(UUID);

  private static final String TEST =
      """
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: TestFailover
      metadata: {name: NAME, namespace: staging}
      spec:
        protectionGroupRef: {name: shop}
        verification:
          probes: [{name: shop, vm: web-vm-1, image: tools, exec: {command: ["COMMAND"]}}]
      """;

  private final AtomicInteger tests = new AtomicInteger();

  @Test
  void a_vm_is_tested_at_the_primary_once_linstor_and_the_network_allow_it() {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::start);
        LinstorHttps linstor = new LinstorHttps(in.world.linstor(), "s3cret")) {
      store(in.quorum, "dr-prod", linstor, "s3cret");
      store(in.quorum, "dr-staging", linstor, "expired");
      in.quorum.ok(
          "patch",
          "pz",
          "staging",
          "-n",
          "dr-staging",
          "--type=merge",
          "-p",
          "spec: {linstor: {url: '%s'}}".formatted(linstor.url()));
      runsAtDr(in);
      Kubectl site = in.primary;

      assertThat(test(site, "true"))
          .as("the valid token is that of another deployment")
          .startsWith("Failed LINSTOR rejected the request (HTTP 401)");
      store(in.quorum, "dr-staging", linstor, "s3cret");

      site.ok("create", "namespace", "kube-flannel");
      assertThat(test(site, "true"))
          .startsWith("Failed no VM was started: the test namespace is not isolated");
      assertThat(in.world.apiServer("cluster1").history())
          .filteredOn(write -> write.resource().equals("virtualmachines.kubevirt.io"))
          .noneMatch(write -> write.namespace().equals(COPIES));
      site.ok("delete", "namespace", "kube-flannel");

      assertThat(test(site, "true"))
          .startsWith("Succeeded 1 of 1 VMs passed on cluster1")
          .contains("started without unreplicated CD-ROMs", "local-only-vm-disk")
          .doesNotContain("empty TPM")
          .endsWith(" Isolated");
      assertThat(
              site.ok(
                  "get", "pvc", "-n", COPIES, "-l", "persistent-state-for=web-vm-1", "-o", "name"))
          .contains("web-vm-2-disk");
      assertThat(site.field("vm", "web-vm-1", COPIES, "{.spec.template.spec.domain.firmware.uuid}"))
          .isEqualTo(UUID);
      assertThat(in.world.linstor().dueForBalancing()).isEmpty();

      assertThat(test(site, "false")).startsWith("Failed").contains("static IP address");
      assertThat(run(site, TEST.replaceFirst("(?s)verification:.*", "keepNetworks: true")))
          .startsWith("Succeeded")
          .contains("kept networks: staging/lan", "web-vm-1: the IP addresses are unknown");
      site.ok("delete", "tfo", "--all", "-n", NAMESPACE, "--timeout=120s");
      assertThat(in.world.linstor().leftovers()).isEmpty();
    }
  }

  /** The disks of two other VMs become the TPM's state and the CD. */
  private static void runsAtDr(FailoverWorld in) {
    in.primary.ok("delete", "vm", "web-vm-2", "local-only-vm", "-n", NAMESPACE);
    in.primary.ok(
        "label", "pvc", "web-vm-2-disk", "-n", NAMESPACE, "persistent-state-for=web-vm-1");
    in.primary.apply(NETWORK);
    in.primary.ok("patch", "vm", "web-vm-1", "-n", NAMESPACE, "--type=merge", "-p", VM);
    in.primary.apply(group(CANONICAL, NAMESPACE, "shop", "web-vm-1"));
    healthy(in.primary, NAMESPACE, "shop");
    in.primary.ok(
        "wait", "--for=condition=ReadyForFailover", "pg/shop", "-n", NAMESPACE, "--timeout=120s");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "away", "shop", "dr"));
    completes(in.primary, NAMESPACE, "away");
  }

  private static void store(Kubectl quorum, String namespace, LinstorHttps linstor, String token) {
    quorum.ok("delete", "secret", "linstor-credentials", "-n", namespace, "--ignore-not-found");
    quorum.ok(
        "create",
        "secret",
        "generic",
        "linstor-credentials",
        "-n",
        namespace,
        "--from-literal=url=" + linstor.url(),
        "--from-literal=ca.crt=" + linstor.certificateAuthority(),
        "--from-literal=token=" + token);
  }

  private String test(Kubectl site, String probe) {
    return run(site, TEST.replace("COMMAND", probe));
  }

  /** Replaces the last test by a new one, and returns its result. */
  private String run(Kubectl site, String manifest) {
    String name = "test-" + tests.incrementAndGet();
    site.ok("delete", "tfo", "--all", "-n", NAMESPACE, "--timeout=120s");
    site.apply(manifest.replace("NAME", name));
    await()
        .atMost(TIMEOUT)
        .until(() -> !site.field("tfo", name, NAMESPACE, "{.status.result}").isBlank());
    return site.field(
        "tfo",
        name,
        NAMESPACE,
        "{.status.result} {.status.message} {.status.virtualMachines[*].message} {.status.report.isolation.state}");
  }
}
