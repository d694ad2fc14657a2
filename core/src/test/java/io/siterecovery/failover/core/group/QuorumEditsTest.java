package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupEffect.UpdateCopy;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A group that is defined in {@code dr-<d>} and runs at the target. */
class QuorumEditsTest {

  private static final ProtectionGroupSpec BEFORE = spec(GROUP.namespace(), "a");
  private static final ProtectionGroupSpec EDITED = spec(GROUP.namespace(), "a", "b");
  private static final ProtectionGroupSpec OTHER = spec(GROUP.namespace(), "a", "c");

  private final Stored original = new Stored();
  private final Stored active = copy();
  private final Stored standby = copy();

  @Test
  void an_edit_at_the_active_site_reaches_the_original_and_the_standby_site() {
    active.spec = spec(null, "a", "b");

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(EDITED);
    assertThat(refusal(false)).isEmpty();
  }

  @Test
  void copies_follow_the_original_also_after_an_edit_was_written_to_it() {
    active.spec = EDITED;
    settle();

    original.spec = OTHER;
    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(OTHER);
  }

  @Test
  void conflicting_edits_both_stay_and_only_a_planned_failover_is_refused() {
    active.spec = EDITED;
    original.spec = OTHER;

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec))
        .containsExactly(OTHER, EDITED, OTHER);
    assertThat(refusal(true)).isEmpty();
    assertThat(refusal(false).orElseThrow().reason()).isEqualTo("Contested");
    assertThat(refusal(false).orElseThrow().message())
        .contains("was edited on " + TARGET, "virtualMachines[b]", "-n dr-prod");
  }

  @Test
  void a_user_discards_either_version() {
    active.spec = EDITED;
    original.spec = OTHER;
    original.annotations.put(ApiGroups.ADOPT, "true");
    settle();
    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(EDITED);

    active.spec = BEFORE;
    original.spec = OTHER;
    active.annotations.put(ApiGroups.ADOPT, "true");
    settle();
    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(OTHER);
  }

  @Test
  void of_two_edited_copies_the_active_one_wins_and_the_other_is_kept() {
    active.spec = EDITED;
    standby.spec = OTHER;

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec))
        .containsExactly(EDITED, EDITED, OTHER);
    assertThat(refusal(false).orElseThrow().message()).contains("was edited on " + SOURCE);
  }

  @Test
  void a_tool_that_reverts_the_original_does_not_revert_the_edit() {
    active.spec = EDITED;
    settle();

    original.spec = BEFORE;
    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec))
        .containsExactly(BEFORE, EDITED, BEFORE);
    assertThat(refusal(false).orElseThrow().message()).contains("then reverted");
  }

  @Test
  void the_original_still_stops_a_group_with_conflicting_edits() {
    active.spec = EDITED;
    original.spec = OTHER.withDesiredState("stopped");

    settle();

    assertThat(active.spec).isEqualTo(EDITED.withDesiredState("stopped"));
  }

  /** Carries out the writes to the three objects until none is left. */
  private void settle() {
    for (int round = 0; round < 5; round++) {
      List<GroupEffect> writes =
          GroupPolicy.decide(observe()).actions().stream()
              .filter(a -> a instanceof Settle || a instanceof UpdateCopy)
              .toList();
      if (writes.isEmpty()) {
        return;
      }
      writes.forEach(this::carryOut);
    }
    throw new AssertionError("the writes do not end");
  }

  private void carryOut(GroupEffect write) {
    Stored object = write.site().map(s -> s.equals(TARGET) ? active : standby).orElse(original);
    object.annotations.remove(ApiGroups.ADOPT);
    if (write instanceof Settle settle) {
      object.spec = settle.spec();
      object.annotations.putAll(settle.annotations());
    } else if (write instanceof UpdateCopy update) {
      object.spec = update.spec();
      object.annotations.put(ApiGroups.COPIED_SPEC, SpecReconciliation.digest(update.spec()));
    }
  }

  private Optional<Refusal> refusal(boolean emergency) {
    return new GroupReport(observe()).preflightInput(Optional.of(SOURCE), emergency).refused();
  }

  private GroupObservation observe() {
    Ownership ownership = Ownership.unclaimed().takenBy("us").ownedBy(TARGET);
    return new GroupObservation(
        NOW,
        "prod",
        "us",
        GROUP,
        true,
        Optional.of(new Definition(Optional.empty(), original.observed().meta(), original.spec)),
        Optional.of(new ObservedOwnership("o", "1", ownership)),
        Optional.empty(),
        List.of(site(SOURCE, standby), site(TARGET, active)),
        new Replication(List.of(), List.of()),
        DrbdTaints.NONE,
        SyncResult.NONE,
        FailoverDurations.NONE,
        DeploymentRestrictions.NONE,
        List.of());
  }

  private static Site site(ClusterId cluster, Stored copy) {
    return new Site(
        cluster,
        true,
        true,
        Optional.of(copy.observed()),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  private static Stored copy() {
    Stored copy = new Stored();
    copy.annotations.put(ApiGroups.COPY_OF, "u");
    copy.annotations.put(ApiGroups.COPIED_SPEC, SpecReconciliation.digest(BEFORE));
    return copy;
  }

  private static ProtectionGroupSpec spec(@Nullable String namespace, String... vms) {
    return new ProtectionGroupSpec(
        Stream.of(vms)
            .map(vm -> new ProtectionGroupSpec.Member(vm, namespace, null, null))
            .toList(),
        "running",
        null,
        null,
        null,
        null);
  }

  private static final class Stored {
    final Map<String, String> annotations = new HashMap<>();
    ProtectionGroupSpec spec = BEFORE;

    Copy observed() {
      return new Copy(GroupScene.meta("u", Map.copyOf(annotations)), spec, GroupScene.NO_STATUS);
    }
  }
}
