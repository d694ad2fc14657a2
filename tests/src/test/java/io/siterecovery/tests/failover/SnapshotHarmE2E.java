package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.LinstorRest;
import io.siterecovery.sandbox.players.LinstorRest.InjectedFault;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The ways in which a snapshot can stop production, for groups that have no schedule. */
@Tag("restore")
class SnapshotHarmE2E {

  private static final Pattern RESUME =
      Pattern.compile(
          "ds/linstor-satellite\\.(\\S+) .* __DRBD_NODE__=\\1 (drbdadm resume-io \\S+)");

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(SnapshottedVm::world);

  private final FailoverWorld in;
  private final LinstorRest linstor;

  SnapshotHarmE2E(FailoverWorld shared) {
    in = shared;
    linstor = shared.world.linstor();
  }

  @Test
  void a_pool_with_little_metadata_space_is_a_finding_gets_no_snapshot_and_loses_old_ones() {
    SnapshottedVm old = SnapshottedVm.protect(in, "hoarder", "no-quorum");
    old.schedule("* * * * *", 2);
    await().atMost(TIMEOUT).until(() -> readySnapshots(old) == 2);
    linstor.setMetadataFreePercent(4);
    try {
      SnapshottedVm vm = SnapshottedVm.protect(in, "crowded", "no-quorum");
      assertThat(statusWith("storage pool", "on cluster2 ha"))
          .containsPattern("on cluster1 ha\\w+ less than 5% free")
          .contains("lvextend --poolmetadatasize +1G linstor/fast");
      vm.schedule("0 0 29 2 *", 1);
      await()
          .atMost(TIMEOUT)
          .until(
              () -> vm.status(in.primary, "{.status.conditions}"),
              text -> text.contains("less than 10% of its metadata space free"));
      assertThat(vm.snapshots(in.primary)).isEmpty();

      old.schedule("* * * * *", 1);
      await().atMost(TIMEOUT).until(() -> old.snapshots(in.primary).size() == 1);
      assertThat(readySnapshots(old)).isOne();
    } finally {
      linstor.setMetadataFreePercent(90);
      in.primary.ok("delete", "pg", "crowded", "hoarder", "-n", NAMESPACE, "--wait=false");
    }
  }

  @Test
  void writes_that_the_snapshot_of_a_user_has_left_paused_are_resumed() {
    SnapshottedVm.protect(in, "backed-up", "no-quorum");
    linstor.fault(InjectedFault.DIES_HALFWAY);
    snapshot("backed-up");
    await().atMost(TIMEOUT).until(() -> !linstor.suspended().isEmpty());
    await().atMost(TIMEOUT).until(() -> linstor.suspended().isEmpty());
    await()
        .atMost(TIMEOUT)
        .until(() -> linstor.leftovers().stream().noneMatch(one -> one.endsWith("/resume")));
  }

  @Test
  void without_the_controller_the_printed_commands_resume_the_writes() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "stuck", "no-quorum");
    linstor.fault(InjectedFault.DIES_HALFWAY);
    snapshot("stuck");
    await().atMost(TIMEOUT).until(() -> !linstor.suspended().isEmpty());
    linstor.die();
    try {
      String status = statusWith("cannot write", "resume-io");
      for (MatchResult command : RESUME.matcher(status).results().toList()) {
        in.world.drbd().run(command.group(1), List.of(command.group(2).split(" ", -1)));
      }
      assertThat(linstor.suspended()).as(status).isEmpty();
    } finally {
      linstor.revive();
    }
    assertThat(readySnapshots(vm)).isZero();
  }

  private long readySnapshots(SnapshottedVm vm) {
    return new PgctlPrompt(in.world)
        .type(vm.command("--list"))
        .text()
        .lines()
        .filter(line -> line.contains("Ready"))
        .count();
  }

  private void snapshot(String vm) {
    in.primary.apply(
        """
        apiVersion: snapshot.kubevirt.io/v1beta1
        kind: VirtualMachineSnapshot
        metadata: {name: %1$s, namespace: %2$s}
        spec:
          source: {apiGroup: kubevirt.io, kind: VirtualMachine, name: %1$s}
        """
            .formatted(vm, NAMESPACE));
  }

  private String statusWith(String... parts) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> new PgctlPrompt(in.world).type("status").text(),
            text -> List.of(parts).stream().allMatch(text::contains));
  }
}
