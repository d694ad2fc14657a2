package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.membership.SpecRevision;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupEffect.UpdateCopy;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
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
import io.siterecovery.model.ProtectionGroupStatus;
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
  void an_edit_of_either_copy_is_reverted() {
    active.spec = spec(null, "a", "b");
    standby.spec = OTHER;

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(BEFORE);
    assertThat(refusal(false)).isEmpty();
  }

  @Test
  void the_original_wins_if_a_copy_was_edited_too() {
    active.spec = EDITED;
    original.spec = OTHER;

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(OTHER);
    assertThat(refusal(false)).isEmpty();
  }

  @Test
  void a_restored_original_takes_back_its_newer_spec() {
    restoreAfterAnEdit();

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(EDITED);
  }

  @Test
  void a_restored_original_takes_nothing_from_a_copy_that_was_edited_since() {
    restoreAfterAnEdit();
    active.spec = OTHER;

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(EDITED);
  }

  @Test
  void annotations_on_the_copies_cannot_make_the_original_look_restored() {
    settle();
    for (Stored copy : List.of(active, standby)) {
      String digest = SpecReconciliation.digest(EDITED);
      copy.spec = EDITED;
      copy.annotations.put(ApiGroups.COPIED_SPEC, digest);
      copy.annotations.put(SpecRevision.ANNOTATION, "99/" + digest);
    }

    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(BEFORE);
  }

  @Test
  void a_copy_cannot_take_a_replaced_original_back_to_its_previous_spec() {
    settle();
    original.spec = EDITED;
    settle();
    original.spec = OTHER;
    List.of(original, active, standby).forEach(o -> o.annotations.remove(SpecRevision.ANNOTATION));
    settle();

    active.spec = EDITED;
    settle();

    assertThat(List.of(original.spec, active.spec, standby.spec)).containsOnly(OTHER);
  }

  private void restoreAfterAnEdit() {
    settle();
    Map<String, String> backup = Map.copyOf(original.annotations);
    original.spec = EDITED;
    settle();
    original.spec = BEFORE;
    original.annotations.putAll(backup);
  }

  /** Carries out the writes to the three objects until none is left. */
  private void settle() {
    for (int round = 0; round < 8; round++) {
      List<GroupEffect> writes =
          GroupPolicy.decide(observe()).actions().stream()
              .filter(a -> a instanceof Settle || a instanceof UpdateCopy)
              .toList();
      if (writes.isEmpty()) {
        writes = SpecRevision.toRecord(observe()).<List<GroupEffect>>map(List::of).orElse(writes);
      }
      for (WriteStatus write : new GroupReport(observe()).statuses(_ -> true)) {
        at(write).status = write.status();
      }
      if (writes.isEmpty()) {
        return;
      }
      writes.forEach(this::carryOut);
    }
    throw new AssertionError("the writes do not end");
  }

  private Stored at(GroupEffect write) {
    return write.site().map(s -> s.equals(TARGET) ? active : standby).orElse(original);
  }

  private void carryOut(GroupEffect write) {
    Stored object = at(write);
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
    ProtectionGroupStatus status = GroupScene.NO_STATUS;

    Copy observed() {
      return new Copy(GroupScene.meta("u", Map.copyOf(annotations)), spec, status);
    }
  }
}
