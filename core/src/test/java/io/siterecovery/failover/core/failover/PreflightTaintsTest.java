package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Check;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Orders to sites with DRBD's taints. */
class PreflightTaintsTest extends PreflightScene {

  @Test
  void a_taint_is_not_removed_under_others_vms() {
    tainted(new AffectedGroups(Set.of(new GroupId("production", "db"), new GroupId("x", "y")), 0));
    assertRefused(
        "UnsafeToRemoveTaints",
        """
        UNSAFE to remove taints on cluster2 - other Protection Groups have running VMs
        Conflicting PGs: db and 1 group of another namespace
        """,
        "t on n2",
        "force: true");
    dryRun = true;
    assertRefused("UnsafeToRemoveTaints", "Conflicting PGs: db and 1 group of another namespace");
    force = true;
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            DryRunPassed.class,
            r ->
                assertThat(r.remarks().getFirst())
                    .contains("t on n2 would be removed", "db and 1 group of another namespace"));
    dryRun = false;
    assertThat(evaluate()).isInstanceOf(Closing.class);
  }

  @Test
  void a_taint_whose_cause_is_over_is_given_time_to_go() {
    taints =
        Taints.observed(List.of(new NodeTaint("n2", "t")), true)
            .withCheck(Optional.of(new Check(NOW, new AffectedGroups(Set.of(), 1))));
    assertWaitsThenRefused("UnsafeToRemoveTaints");
  }

  @Test
  void force_does_not_pass_over_other_deployments() {
    force = true;
    tainted(new AffectedGroups(Set.of(new GroupId("production", "db")), 2));
    assertRefused(
        "UnsafeToRemoveTaints",
        "Conflicting PGs: db and 2 groups of other deployments",
        "force cannot override");
  }

  @Test
  void groups_protected_by_a_taint_are_checked_before_any_change() {
    taints = Taints.observed(List.of(new NodeTaint("n2", "t")));
    assertWaitsThenRefused("TaintsNotChecked");
    tainted(AffectedGroups.NONE);
    assertThat(evaluate()).isInstanceOf(Closing.class);
    dryRun = true;
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            DryRunPassed.class,
            r ->
                assertThat(r.remarks())
                    .containsExactly("t on n2 would be removed", "estimate: 6 s"));
  }
}
