package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.LinstorRest.InjectedFault;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Scheduled snapshots meet failovers, a lost site and full pools. */
@Tag("restore")
class SnapshotFaultsE2E {

  private static final String TWO_SITES = "no-quorum";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = new SharedWorld<>(SnapshottedVm.WORLD);

  private final FailoverWorld in;

  SnapshotFaultsE2E(FailoverWorld shared) {
    in = shared;
  }

  @AfterEach
  void linstor_is_sound_again() {
    in.world.linstor().setFreePercent(100);
  }

  @Test
  void an_emergency_failover_abandons_a_snapshot_and_resumes_the_writes_that_it_has_paused() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "hurried", TWO_SITES);
    in.world.linstor().fault(InjectedFault.DIES_HALFWAY);
    vm.schedule("0 0 29 2 *", 7);
    await().atMost(TIMEOUT).until(() -> !in.world.linstor().suspended().isEmpty());
    assertThat(in.primary.field("vm", "hurried", NAMESPACE, "{.status.snapshotInProgress}"))
        .isNotEmpty();

    in.dr.apply(emergency(NAMESPACE, "hurries", "hurried", true));
    completes(in.dr, NAMESPACE, "hurries");
    vm.assertWentBackTo();
    assertThat(vm.snapshots(in.primary)).isEmpty();
    assertThat(in.primary.ok("get", "events", "-n", NAMESPACE))
        .contains("kept a failover from stopping its VM");
    eventually(() -> vm.condition(in.dr, "SnapshotsCurrent"), "Current");
    assertThat(vm.snapshots(in.dr)).hasSize(1);
  }

  @Test
  void a_site_is_lost_in_the_middle_of_a_snapshot() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "cut", TWO_SITES);
    in.world.linstor().fault(InjectedFault.DIES_HALFWAY);
    vm.schedule("0 0 29 2 *", 7);
    await().atMost(TIMEOUT).until(() -> !in.world.linstor().suspended().isEmpty());
    in.world.powerOff("cluster1");
    try {
      eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
      in.dr.apply(emergency(NAMESPACE, "cut-off", "cut", true));
      completes(in.dr, NAMESPACE, "cut-off");
      vm.assertWentBackTo();
    } finally {
      in.world.powerOn("cluster1");
    }
    vm.failOver(in.dr, in.primary);
  }

  @Test
  void a_full_pool_and_an_empty_snapshot_are_findings_and_old_snapshots_go() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "kept", TWO_SITES);
    Callable<String> findings = () -> new PgctlPrompt(in.world).type("status").text();
    in.world.linstor().setFreePercent(5);
    vm.schedule("* * * * *", 1);
    eventually(findings, "production/kept", "less than 10% free");
    assertThat(vm.snapshots(in.primary)).isEmpty();

    in.primary.ok("delete", "volumesnapshotclass", "linstor-csi-snapshot-class");
    in.world.linstor().setFreePercent(100);
    try {
      eventually(findings, "KubeVirt saved 0 of 1 disk");
      assertThat(vm.status(in.primary, "{.status.lastSnapshot}")).isEmpty();
    } finally {
      in.primary.ok("apply", "-f", "../deploy/linstor/snapshot-class.yaml");
    }
    eventually(() -> vm.condition(in.primary, "SnapshotsCurrent"), "Current");
    List<String> first =
        await().atMost(TIMEOUT).until(() -> vm.snapshots(in.primary), all -> all.size() == 1);
    await()
        .atMost(TIMEOUT)
        .until(() -> vm.snapshots(in.primary), all -> all.size() == 1 && !all.equals(first));
    in.primary.ok(
        "patch",
        "pg",
        "kept",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\":{\"snapshots\":null}}");
    assertThat(vm.restore("--list").lines().filter(line -> line.contains(" Ready "))).hasSize(1);
  }
}
