package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nothing opens a protected disk at the site that does not own it. */
@Tag("failover")
class FencedDisksE2E {

  private static final String NAMESPACE = "production";

  private static final List<String> USERS =
      List.of(
          """
          apiVersion: v1
          kind: Pod
          metadata: {name: reader, namespace: production}
          spec:
            containers: [{name: reader, image: reader}]
            volumes: [{name: disk, persistentVolumeClaim: {claimName: %s}}]
          """,
          """
          apiVersion: kubevirt.io/v1
          kind: VirtualMachine
          metadata: {name: twin, namespace: production}
          spec:
            runStrategy: Always
            template:
              spec:
                domain: {devices: {disks: [{name: disk, disk: {bus: virtio}}]}}
                volumes: [{name: disk, persistentVolumeClaim: {claimName: %s}}]
          """,
          """
          apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: clone, namespace: production}
          spec:
            accessModes: [ReadWriteOnce]
            resources: {requests: {storage: 10Gi}}
            dataSource: {kind: PersistentVolumeClaim, name: %s}
          """);

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart().requiring(vmsFor(NAMESPACE, "fenced", "database-primary"));

  @Test
  void the_fence_follows_the_group(FailoverWorld in) {
    in.primary.apply(group(CANONICAL, NAMESPACE, "fenced", "database-primary"));
    healthy(in.primary, NAMESPACE, "fenced");
    String pvc = in.primary.field("vm", "database-primary", NAMESPACE, "{..claimName}");
    isOpenOnlyAt(in.primary, in.dr, pvc, "cluster1");

    aPodAtTheSourceRefusesTheFailover(in, pvc);

    in.primary.apply(failover(CANONICAL, NAMESPACE, "fenced-away", "fenced", "dr"));
    completes(in.primary, NAMESPACE, "fenced-away");
    isOpenOnlyAt(in.dr, in.primary, pvc, "cluster2");

    assertThat(in.quorum.feed("", "delete", "own", "production.fenced", "-n", "dr-prod").text())
        .contains("keeps its group from running at both sites");
  }

  private static void aPodAtTheSourceRefusesTheFailover(FailoverWorld in, String pvc) {
    String guest = in.primary.field("vmi", "database-primary", NAMESPACE, "{.metadata.uid}");
    in.primary.apply(USERS.getFirst().formatted(pvc));
    in.primary.apply(failover(CANONICAL, NAMESPACE, "fenced-early", "fenced", "dr"));

    assertThat(refusal(in.primary, NAMESPACE, "fenced-early"))
        .contains("database-primary: pod reader uses PVC " + pvc + " on cluster1", "delete them");
    assertThat(in.primary.field("vmi", "database-primary", NAMESPACE, "{.metadata.uid}"))
        .isEqualTo(guest);
    in.primary.feed("", "delete", "pod", "reader", "-n", NAMESPACE);
  }

  private static void isOpenOnlyAt(Kubectl active, Kubectl standby, String pvc, String site) {
    for (String user : USERS) {
      assertThat(created(standby, user.formatted(pvc)))
          .contains(
              "PVC production/" + pvc, "the active site of its disk is " + site, "pgctl test");
      assertThat(created(standby, user.formatted("unprotected"))).contains("created");
      assertThat(created(active, user.formatted(pvc))).contains("created");
    }
  }

  private static String created(Kubectl cluster, String manifest) {
    return cluster.feed(manifest, "create", "--dry-run=server", "-f", "-").text();
  }
}
