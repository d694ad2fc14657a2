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

/** A pod that is older than the fence never gets a protected disk at the standby site. */
@Tag("resource-sync")
class OlderPodE2E {

  private static final String NAMESPACE = "production";

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(1, 1);

  @Test
  void the_copy_waits_until_the_pod_is_deleted(FailoverWorld in) {
    in.dr.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: backup, namespace: production}
        spec:
          containers: [{name: backup, image: backup}]
          volumes: [{name: disk, persistentVolumeClaim: {claimName: group-1-vm-1-disk}}]
        """);
    in.primary.apply(group(CANONICAL, NAMESPACE, "older", "group-1-vm-1"));

    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(readiness(in, "message"))
                .contains("until you delete the pod production/backup on cluster2"));
    assertThat(readiness(in, "status")).isEqualTo("False");
    assertThat(in.dr.ok("get", "pvc", "-n", NAMESPACE)).doesNotContain("group-1-vm-1-disk");

    in.dr.ok("delete", "pod", "backup", "-n", NAMESPACE);
    await().atMost(TIMEOUT).until(() -> readiness(in, "status"), "True"::equals);
    in.primary.apply(failover(CANONICAL, NAMESPACE, "away", "older", "dr"));
    completes(in.primary, NAMESPACE, "away");
  }

  private static String readiness(FailoverWorld in, String field) {
    return in.primary.field(
        "pg",
        "older",
        NAMESPACE,
        "{.status.conditions[?(@.type=='ReadyForFailover')].%s}".formatted(field));
  }
}
