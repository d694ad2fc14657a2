package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tests.failover.SnapshottedVm.Point;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code pgctl restore} at the site that survives. */
@Tag("restore")
class RestoreAfterSiteLossE2E {

  private static final String TWO_SITES = "no-quorum";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = new SharedWorld<>(SnapshottedVm.WORLD);

  private final FailoverWorld in;

  RestoreAfterSiteLossE2E(FailoverWorld shared) {
    in = shared;
  }

  @Test
  void a_point_from_before_a_site_loss_is_restored_at_the_survivor_and_fails_back() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "survivor", TWO_SITES);
    Point night = vm.firstSnapshot();
    in.world.powerOff("cluster1");
    try {
      assertThat(new PgctlPrompt(in.world).type(vm.command("--at latest --yes --force")).text())
          .contains("newer than any snapshot", "add --copy-only");
      assertThat(vm.claim(in.dr)).isEqualTo("survivor-disk");
      eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
      in.dr.apply(emergency(NAMESPACE, "survivor-lost", "survivor", true));
      completes(in.dr, NAMESPACE, "survivor-lost");
      assertThat(vm.status(in.dr, "{.status.virtualMachines[0].snapshots}")).contains(night.time());

      assertThat(vm.restore("--yes --at " + night.time())).contains("is running on cluster2");
      vm.assertWentBackTo(night);
    } finally {
      in.world.powerOn("cluster1");
    }
    vm.failOver(in.dr, in.primary);
    vm.assertWentBackTo(night);
    assertThat(vm.claim(in.primary)).startsWith("survivor-disk-2");
  }

  @Test
  void a_site_loss_during_the_first_sync_starts_nothing_and_leaves_the_snapshot_in_reach() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "halfway", TWO_SITES);
    Point night = vm.firstSnapshot();
    in.world.drbd().resyncRate(1);
    vm.restore("--yes --at " + night.time());
    eventually(() -> vm.claim(in.dr), "halfway-disk-2");
    in.world.powerOff("cluster1");
    try {
      eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
      in.dr.apply(emergency(NAMESPACE, "halfway-lost", "halfway", true));
      eventually(
          () -> in.dr.field("failover", "halfway-lost", NAMESPACE, "{.status.phase}"), "Failed");
      assertThat(vm.guest(in.dr)).isEmpty();

      assertThat(vm.restore("--copy-only --yes --at " + night.time()))
          .contains("on cluster2 to ", "Restored root into PVC")
          .doesNotContain("--switch-to");
    } finally {
      in.world.drbd().resyncRate(200L << 20);
      in.world.powerOn("cluster1");
    }
    vm.failOver(in.primary, in.dr);
    vm.assertWentBackTo(night);
  }

  @Test
  void a_vm_whose_site_is_lost_during_a_resync_starts_from_its_snapshot_and_fails_back() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "resync", TWO_SITES);
    Point night = vm.firstSnapshot();
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    vm.loseSiteDuringResync();
    try {
      eventually(
          () -> pgctl.type("status").text(), "pgctl restore resync -n production --at latest");
      assertThat(pgctl.type(vm.command("--at latest --yes")).text())
          .contains("--yes --force", "cluster1 is off");
      assertThat(in.dr.ok("get", "pvc", "-n", NAMESPACE)).doesNotContain("resync-disk-2");

      in.dr.apply(
          """
          apiVersion: siterecovery.trilio.io/v1alpha1
          kind: Failover
          metadata: {name: forged, namespace: production}
          spec:
            {protectionGroup: resync, targetCluster: dr, failoverType: emergency, force: true,
             fromSnapshot: {virtualMachine: resync, time: "%s", disks: [{pvc: resync-disk, restored: other}]}}
          """
              .formatted(night.time()));
      eventually(
          () -> in.dr.field("failover", "forged", NAMESPACE, "{.status.message}"),
          "PVC other has no volume that was restored from PVC resync-disk");
      in.dr.ok("delete", "failover", "forged", "-n", NAMESPACE);

      assertThat(vm.restore("--at latest --yes --force").replaceAll("\\s+", " "))
          .contains("VM resync is recovered on cluster2", "the writes since the snapshot of");
      vm.assertWentBackTo(night);
    } finally {
      in.world.drbd().resyncRate(200L << 20);
      in.world.powerOn("cluster1");
    }
    vm.awaitReady(in.dr);
    assertThat(vm.guest(in.primary)).isEmpty();
    assertThat(in.primary.field("pvc", "resync-disk", NAMESPACE, "{.status.phase}"))
        .isEqualTo("Bound");
    vm.failOver(in.dr, in.primary);
    vm.assertWentBackTo(night);
    assertThat(
            in.quorum.ok(
                "get",
                "failovers",
                "-n",
                "dr-prod",
                "-o",
                "jsonpath={.items[?(@.spec.fromSnapshot)].status.dataLoss.verdict}"))
        .contains("Unknown")
        .doesNotContain("NoLoss");
  }
}
