package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.definition.SyncResult;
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
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A group that was defined at the source, with a copy at the target, which users can reach. */
class SpecReconciliationTest {

  private static final ProtectionGroupSpec BEFORE = spec("running", "a", "typo");
  private static final ProtectionGroupSpec EDITED = spec("stopped", "a", "b");
  private static final ProtectionGroupSpec OTHER = spec("running", "a", "c");

  private ProtectionGroupSpec original = BEFORE;
  private ProtectionGroupSpec copy = spec("stopped", "a", "typo");
  private final Map<String, String> onOriginal = new HashMap<>();
  private final Map<String, String> onCopy =
      new HashMap<>(
          Map.of(ApiGroups.COPY_OF, "u", ApiGroups.COPIED_SPEC, SpecReconciliation.digest(BEFORE)));
  private boolean sourceReachable = true;
  private Copy.Role role = Copy.Role.COPY;
  private List<Member> members = List.of();
  private Ownership ownership = Ownership.unclaimed().takenBy("us").ownedBy(TARGET);

  @Test
  void an_edit_of_the_copy_applies_and_reaches_the_original_once_it_is_reachable() {
    assertThat(decide()).isEmpty();
    copy = EDITED;
    sourceReachable = false;
    assertThat(accord().effectiveSpec()).isEqualTo(spec("running", "a", "b"));
    assertThat(decide()).isEmpty();
    sourceReachable = true;
    Settle home = (Settle) decide().getFirst();
    assertThat(home.cluster()).contains(SOURCE);
    assertThat(home.spec()).as("each site has its own power").isEqualTo(accord().effectiveSpec());

    original = home.spec();
    onOriginal.putAll(home.annotations());
    assertThat(decide())
        .as("the copy notes that they agree")
        .containsExactly(new UpdateCopy(TARGET, "7", EDITED));
    onCopy.put(ApiGroups.COPIED_SPEC, SpecReconciliation.digest(EDITED));
    assertThat(decide()).isEmpty();
  }

  /** The invalid group has no active site, and the correction is in the copy. */
  @Test
  void a_pending_desired_state_does_not_record_an_edit_of_the_copy_as_synced() {
    ownership = GroupScene.AT_TARGET.release();
    copy = EDITED;
    sourceReachable = false;

    assertThat(GroupPolicy.decide(observe()).actions())
        .contains(new GroupEffect.SetRunning(TARGET, accord().copy()))
        .noneMatch(UpdateCopy.class::isInstance);
  }

  @Test
  void an_invalid_group_can_be_corrected_in_its_copy() {
    ownership = Ownership.unclaimed().takenBy("us");
    members =
        List.of(
            new Member(
                "a", Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty()));
    copy = EDITED;
    assertThat(new GroupReport(observe()).failure()).isPresent();
    assertThat(decide()).singleElement().isInstanceOf(Settle.class);
  }

  @Test
  void a_revert_of_the_original_is_reported_and_not_overwritten() {
    copy = EDITED;
    onCopy.put(ApiGroups.COPIED_SPEC, SpecReconciliation.digest(EDITED));
    onOriginal.put(
        ApiGroups.CARRIED_SPEC,
        SpecReconciliation.digest(BEFORE) + "/" + SpecReconciliation.digest(EDITED));
    assertThat(decide()).isEmpty();
    assertThat(accord().effectiveSpec().virtualMachines()).isEqualTo(EDITED.virtualMachines());
    assertThat(reported())
        .satisfies(condition -> {
          assertThat(condition.reason()).isEqualTo("SetBack");
          assertThat(condition.message())
              .startsWith("The ProtectionGroup was edited on " + TARGET)
              .contains("kubectl annotate pg " + GROUP.name())
              .contains("then reverted on " + SOURCE)
              .contains("virtualMachines[typo]");
        });
    original = OTHER;
    assertThat(decide())
        .as("somebody wants something new")
        .containsExactly(new UpdateCopy(TARGET, "7", spec("stopped", "a", "c")));
  }

  @Test
  void conflicting_changes_stay_until_one_side_is_marked_for_adoption() {
    copy = EDITED;
    original = OTHER;
    assertThat(decide()).isEmpty();
    assertThat(reported().reason()).isEqualTo("BothChanged");
    assertThat(new GroupReport(observe()).preflightInput(Optional.of(SOURCE), false).refused())
        .map(why -> why.reason())
        .contains("Contested");
    onOriginal.put(ApiGroups.ADOPT, "true");
    assertThat(decide()).singleElement().isInstanceOf(Settle.class);
    onOriginal.clear();
    onCopy.put(ApiGroups.ADOPT, "true");
    assertThat(decide()).containsExactly(new UpdateCopy(TARGET, "7", spec("stopped", "a", "c")));
  }

  @Test
  void the_copy_follows_the_original_and_an_older_copy_gains_its_annotations() {
    original = OTHER;
    assertThat(decide()).containsExactly(new UpdateCopy(TARGET, "7", spec("stopped", "a", "c")));
    onCopy.remove(ApiGroups.COPIED_SPEC);
    assertThat(decide()).containsExactly(new UpdateCopy(TARGET, "7", spec("stopped", "a", "c")));
    original = BEFORE;
    assertThat(decide()).containsExactly(new UpdateCopy(TARGET, "7", copy));
  }

  @Test
  void a_user_created_replacement_is_treated_as_the_copy() {
    sourceReachable = false;
    Copy object = object(EDITED, Map.of());
    role = Copy.Role.DEMOTED;
    copy = EDITED;
    onCopy.clear();
    onCopy.putAll(SpecReconciliation.demote(accord().original(), object).meta().annotations());
    assertThat(accord().effectiveSpec().virtualMachines()).isEqualTo(EDITED.virtualMachines());
    Settle marks = (Settle) decide().getFirst();
    assertThat(marks.cluster()).contains(TARGET);
    assertThat(marks.spec()).isEqualTo(EDITED);
    onCopy.clear();
    onCopy.putAll(marks.annotations());
    role = Copy.Role.COPY;
    assertThat(decide()).isEmpty();
    sourceReachable = true;
    assertThat(decide())
        .singleElement()
        .isInstanceOfSatisfying(Settle.class, home -> assertThat(home.cluster()).contains(SOURCE));
  }

  private SpecReconciliation accord() {
    return new SpecReconciliation(
        Optional.of(SOURCE),
        object(original, onOriginal),
        TARGET,
        new Copy(meta(onCopy), copy, GroupScene.NO_STATUS, role));
  }

  private Condition reported() {
    return SpecReconciliation.condition(observe()).orElseThrow();
  }

  private List<GroupEffect> decide() {
    return GroupPolicy.decide(observe()).actions().stream()
        .filter(a -> a instanceof Settle || a instanceof UpdateCopy)
        .toList();
  }

  private GroupObservation observe() {
    return new GroupObservation(
        NOW,
        "prod",
        "us",
        GROUP,
        true,
        Optional.of(new Definition(Optional.of(SOURCE), meta(Map.of()), accord().effectiveSpec())),
        Optional.of(new ObservedOwnership("o", "1", ownership)),
        Optional.empty(),
        List.of(
            new Site(
                SOURCE,
                sourceReachable,
                true,
                Optional.of(accord().original()),
                members,
                Optional.empty(),
                Optional.empty()),
            new Site(
                TARGET,
                true,
                true,
                Optional.of(accord().copy()),
                List.of(),
                Optional.empty(),
                Optional.empty())),
        new Replication(List.of(), List.of()),
        DrbdTaints.NONE,
        SyncResult.NONE,
        FailoverDurations.NONE,
        DeploymentRestrictions.NONE,
        List.of());
  }

  private static Copy object(ProtectionGroupSpec spec, Map<String, String> annotations) {
    return new Copy(meta(annotations), spec, GroupScene.NO_STATUS);
  }

  private static ObjectMeta meta(Map<String, String> annotations) {
    return new ObjectMeta("u", "7", 1, NOW, null, Map.copyOf(annotations));
  }

  private static ProtectionGroupSpec spec(String desiredState, String... vms) {
    return new ProtectionGroupSpec(
        Stream.of(vms).map(vm -> new ProtectionGroupSpec.Member(vm, null, null, null)).toList(),
        desiredState,
        null,
        null,
        null,
        null);
  }
}
