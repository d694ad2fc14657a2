package io.siterecovery.failover.core.taint;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.suspended;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.volume;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.taint.TaintSafety.Instance;
import io.siterecovery.failover.core.taint.TaintSafety.SiteNode;
import io.siterecovery.failover.core.taint.Taints.Check;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TaintSafetyTest {

  private static final String LOST = "drbd.linbit.com/lost-quorum";
  private static final NodeTaint TAINT = new NodeTaint("n2", LOST);
  private static final Taints TAINTED = Taints.observed(List.of(TAINT));
  private static final TaintRemovalRecord BEGUN = TaintRemovalRecord.until(NOW.plusSeconds(30));
  private static final GroupId NEIGHBOUR = new GroupId("production", "database");
  private static final GroupId ELSEWHERE = new GroupId("default", "shop");
  private static final AffectedGroups OTHERS = new AffectedGroups(Set.of(), 2);

  private final Replication replication = replication(sourceReport(), targetReport());

  // Taints that prevent the start.

  @Test
  void only_nodes_that_carry_the_groups_disks_are_touched() {
    assertThat(inTheWay(replication, node("n2", LOST), node("n3", LOST))).containsExactly(TAINT);
    assertThat(inTheWay(replication, node("n3", LOST))).isEmpty();
    assertThat(inTheWay(replication, node("n1", LOST))).as("a node of the source").isEmpty();
    assertThat(inTheWay(replication, node("n2"))).isEmpty();
  }

  @Test
  void a_vm_that_runs_at_the_target_needs_no_taint_removed() {
    assertThat(TaintSafety.blocking(replication, TARGET, List.of(node("n2", LOST)), Set.of("vm")))
        .isEmpty();
  }

  @Test
  void a_vm_that_has_another_node_needs_none_removed() {
    Replication two = replication(sourceReport(), targetReport(), on("n3", RESOURCE));
    assertThat(inTheWay(two, node("n2", LOST), node("n3"))).isEmpty();
    assertThat(inTheWay(two, node("n2", LOST), node("n3", LOST))).hasSize(2);
    SiteNode cordoned = new SiteNode("n3", false, List.of());
    assertThat(inTheWay(two, node("n2", LOST), cordoned)).containsExactly(TAINT);
  }

  @Test
  void the_cause_is_over_once_all_disks_of_the_node_can_be_written() {
    DrbdResourceState writes = targetReport().state();
    DrbdResourceState stuck = volume(writes, lost());
    assertThat(TaintSafety.isCauseGone(List.of(TAINT), List.of(writes))).isTrue();
    assertThat(TaintSafety.isCauseGone(List.of(TAINT), List.of(writes, stuck))).isFalse();
    NodeTaint elsewhere = new NodeTaint("n3", LOST);
    assertThat(TaintSafety.isCauseGone(List.of(elsewhere), List.of(stuck))).isTrue();
  }

  @Test
  void a_tie_breaker_is_no_home() {
    Replication two = replication(sourceReport(), targetReport(), tieBreaker("n3"));
    assertThat(inTheWay(two, node("n2", LOST), node("n3"))).containsExactly(TAINT);
  }

  @Test
  void a_node_must_carry_all_disks_of_a_vm() {
    Replication twoDisks =
        new Replication(
            List.of(
                new GroupVolume("vm", "a", Optional.of(RESOURCE), 0, ""),
                new GroupVolume("vm", "b", Optional.of("pvc-2"), 0, "")),
            List.of(targetReport(), on("n2", "pvc-2"), on("n3", RESOURCE)));
    assertThat(inTheWay(twoDisks, node("n2", LOST), node("n3"))).containsExactly(TAINT);
  }

  // Groups that the removal affects.

  @Test
  void others_on_the_nodes_are_named_if_ours_and_counted_if_not() {
    AffectedGroups whom =
        bystanders(
            Set.of(),
            instance("n2", "prod/production.database/3/1"),
            instance("n2", "prod/production.web-tier/3/1"),
            instance("n2", "prod/default.shop/3/1"),
            instance("n2", "prod/default.shop/3/1"),
            instance("n2", "staging/production.database/3/1"),
            instance("n2", "staging/production.other/3/1"),
            instance("n2", "staging/production.other/3/1"),
            instance("n9", "staging/production.far/3/1"),
            instance("n9", "prod/production.far/3/1"),
            new Instance(Optional.of("n2"), Optional.empty(), Optional.empty()));
    assertThat(whom).isEqualTo(new AffectedGroups(Set.of(NEIGHBOUR, ELSEWHERE), 2));
    assertThat(whom.described("production"))
        .isEqualTo("database, 1 group of another namespace and 2 groups of other deployments");
    assertThat(OTHERS.described("production")).isEqualTo("2 groups of other deployments");
  }

  @Test
  void a_pending_instance_counts_for_each_node_it_may_run_on() {
    Instance ours =
        new Instance(
            Optional.empty(), fencingToken("prod/production.database/3/1"), Optional.empty());
    Instance theirs =
        new Instance(Optional.empty(), fencingToken("staging/default.x/3/1"), Optional.empty());
    assertThat(bystanders(Set.of(NEIGHBOUR), ours)).isEqualTo(of(NEIGHBOUR));
    assertThat(bystanders(Set.of(), ours)).isEqualTo(AffectedGroups.NONE);
    assertThat(bystanders(Set.of(), theirs)).isEqualTo(new AffectedGroups(Set.of(), 1));
  }

  @Test
  void a_vm_without_a_fencing_token_is_identified_by_its_group() {
    Instance made = new Instance(Optional.of("n2"), Optional.empty(), Optional.of(NEIGHBOUR));
    assertThat(bystanders(Set.of(), made)).isEqualTo(of(NEIGHBOUR));
    Instance theirs =
        new Instance(
            Optional.of("n2"), fencingToken("staging/default.x/3/1"), Optional.of(NEIGHBOUR));
    assertThat(bystanders(Set.of(), theirs)).isEqualTo(new AffectedGroups(Set.of(), 1));
  }

  @Test
  void a_group_that_is_moving_there_counts_if_its_disks_are_on_the_nodes() {
    assertThat(moving(Set.of(NEIGHBOUR, GROUP), Set.of(NEIGHBOUR, GROUP))).isEqualTo(of(NEIGHBOUR));
    assertThat(moving(Set.of(NEIGHBOUR), Set.of())).isEqualTo(AffectedGroups.NONE);
  }

  @Test
  void force_applies_only_to_this_deployment() {
    AffectedGroups both = new AffectedGroups(Set.of(NEIGHBOUR), 1);
    assertThat(of(NEIGHBOUR).unlessForced(true).isEmpty()).isTrue();
    assertThat(of(NEIGHBOUR).unlessForced(false).isEmpty()).isFalse();
    assertThat(both.unlessForced(true).isEmpty()).isFalse();
  }

  // The stored plan and its effects.

  @Test
  void a_taint_is_recorded_before_its_removal() {
    TaintRemovalRecord next = next(BEGUN, TAINTED, replication, false);
    assertThat(next.removed()).containsExactly(TAINT.toString());
    assertThat(next.covers(TAINT)).isTrue();
    assertThat(next.waitsFor()).isEmpty();
    assertThat(next(next, TAINTED, replication, false)).isEqualTo(next);
  }

  @Test
  void nothing_is_taken_off_before_drbd_lets_the_group_itself_write() {
    for (Replication not :
        List.of(
            replication(sourceReport(), with(targetReport(), s -> volume(s, lost()))),
            replication(sourceReport(), with(targetReport(), s -> suspended(s, "no", true))),
            replication(sourceReport(), silent()))) {
      TaintRemovalRecord next = next(BEGUN, TAINTED, not, true);
      assertThat(next.removed()).isEmpty();
      assertThat(next.waitsFor()).contains("as writable", TAINT.toString());
      assertThat(TaintSafety.ready(TAINTED, not, TARGET, NOW)).isEmpty();
    }
  }

  @Test
  void other_groups_are_named_and_only_force_overrides_them_with_a_record() {
    Taints asked = TAINTED.withCheck(Optional.of(new Check(NOW, of(NEIGHBOUR))));
    TaintRemovalRecord waits = next(BEGUN, asked, replication, false);
    assertThat(waits.waitsFor()).contains("other Protection Groups", "database");
    assertThat(waits.despite()).isEmpty();
    assertThat(TaintSafety.mayRemove(of(NEIGHBOUR), waits)).isFalse();

    TaintRemovalRecord forced = next(BEGUN, asked, replication, true);
    assertThat(forced.despite()).containsExactly("production/database");
    assertThat(forced.waitsFor()).isEmpty();
    assertThat(TaintSafety.mayRemove(of(NEIGHBOUR), forced)).isTrue();
    assertThat(TaintSafety.mayRemove(new AffectedGroups(Set.of(NEIGHBOUR, ELSEWHERE), 0), forced))
        .isFalse();
    assertThat(TaintSafety.mayRemove(new AffectedGroups(Set.of(NEIGHBOUR), 1), forced)).isFalse();
  }

  @Test
  void another_deployments_vms_are_never_skipped() {
    AffectedGroups both = new AffectedGroups(Set.of(NEIGHBOUR), 1);
    Taints asked = TAINTED.withCheck(Optional.of(new Check(NOW, both)));
    TaintRemovalRecord forced = next(BEGUN, asked, replication, true);
    assertThat(forced.despite()).isEmpty();
    assertThat(forced.waitsFor()).contains("database and 1 group of another deployment");
    assertThat(TaintSafety.mayRemove(both, forced)).isFalse();
  }

  @Test
  void affected_groups_are_read_again_after_a_second() {
    Taints asked = TAINTED.withCheck(Optional.of(new Check(NOW, OTHERS)));
    assertThat(TaintSafety.shouldCheck(TAINTED, BEGUN, NOW)).isTrue();
    assertThat(TaintSafety.shouldCheck(asked, BEGUN, NOW.plusMillis(999))).isFalse();
    assertThat(TaintSafety.shouldCheck(asked, BEGUN, NOW.plusMillis(1000))).isTrue();
  }

  private static List<NodeTaint> inTheWay(Replication replication, SiteNode... nodes) {
    return TaintSafety.blocking(replication, TARGET, List.of(nodes), Set.of());
  }

  private static SiteNode node(String name, String... taints) {
    return new SiteNode(name, true, List.of(taints));
  }

  private static NodeReport on(String node, String resource) {
    NodeReport r = targetReport();
    return new NodeReport(
        r.cluster(),
        r.siteId(),
        node,
        named(node, resource),
        r.heartbeat(),
        r.acknowledgedOffset());
  }

  private static DrbdResourceState named(String node, String resource) {
    var s = targetReport().state();
    return new DrbdResourceState(
        node,
        resource,
        s.incarnation(),
        s.sequence(),
        s.observedAt(),
        s.role(),
        s.suspended(),
        s.forceIoFailures(),
        s.mayPromote(),
        s.promotionScore(),
        s.volumes(),
        s.peers());
  }

  private static NodeReport tieBreaker(String node) {
    Volume none = new Volume(0, Word.of(DiskState.DISKLESS), false, true, 0L, 0L);
    return with(on(node, RESOURCE), s -> volume(s, none));
  }

  private static Volume lost() {
    return new Volume(0, Word.of(DiskState.UP_TO_DATE), false, false, 1L << 30, 0L);
  }

  private static NodeReport silent() {
    NodeReport r = targetReport();
    return new NodeReport(
        r.cluster(),
        r.siteId(),
        r.node(),
        r.state(),
        new Replication.Heartbeat.Missing(),
        r.acknowledgedOffset());
  }

  private static AffectedGroups of(GroupId... groups) {
    return new AffectedGroups(Set.of(groups), 0);
  }

  private static AffectedGroups bystanders(Set<GroupId> carried, Instance... found) {
    return TaintSafety.affectedGroups(
        "prod", GROUP, Set.of("n2"), List.of(found), Set.of(), carried::contains);
  }

  private static AffectedGroups moving(Set<GroupId> inProgress, Set<GroupId> carried) {
    return TaintSafety.affectedGroups(
        "prod", GROUP, Set.of("n2"), List.of(), inProgress, carried::contains);
  }

  private static Instance instance(String node, String token) {
    return new Instance(Optional.of(node), fencingToken(token), Optional.empty());
  }

  private static Optional<FencingToken> fencingToken(String text) {
    return FencingToken.parse(text);
  }

  private static TaintRemovalRecord next(
      TaintRemovalRecord stored, Taints taints, Replication replication, boolean forced) {
    return TaintSafety.next(stored, taints, replication, TARGET, "production", forced, NOW);
  }

  /** Nodes of the source may have the same names as those of the target. */
  @Test
  void the_sources_nodes_are_never_touched() {
    assertThat(TaintSafety.blocking(replication, SOURCE, List.of(node("n2", LOST)), Set.of()))
        .isEmpty();
  }
}
