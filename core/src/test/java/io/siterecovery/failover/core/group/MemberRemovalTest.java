package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.membership.MemberRemoval.ManagedObject;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Observed;
import io.siterecovery.failover.core.group.membership.MemberRemoval.RemovedVm;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Step;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MemberRemovalTest {

  private static final Instant LONG_AGO = NOW.minus(MemberRemoval.DELETION_GRACE_PERIOD);
  private static final ManagedObject DISK =
      new ManagedObject(ResourceKind.PERSISTENT_VOLUME_CLAIM, "production", "vm-disk", "d1");

  private Ownership ownership = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);
  private Optional<Instant> goneSince = Optional.of(LONG_AGO);
  private boolean targetKnown = true;
  private String seal = "u";
  private Member here = member(true, false, true, true);
  private Member there = member(true, true, false, false);
  private List<ManagedObject> copies = List.of(DISK);
  private boolean leaving = true;
  private boolean fenced = true;
  private Set<String> fencedAndGone = Set.of();
  private boolean forGood;
  private GroupId id = GROUP;

  @Test
  void cleanup_removes_copies_then_the_vm_then_the_token_then_the_fence_then_the_ownership() {
    ManagedObject vm =
        new ManagedObject(ResourceKind.VIRTUAL_MACHINE, GROUP.namespace(), "vm", "u");
    assertThat(steps()).containsExactly(new Step.Delete(TARGET, vm, List.of(DISK)));
    there = member(false, false, false, false);
    assertThat(steps())
        .containsExactly(new Step.RemoveToken(SOURCE, "vm", here.vm().orElseThrow()));
    leaving = false;
    fencedAndGone = Set.of("vm");
    assertThat(steps())
        .singleElement()
        .isInstanceOfSatisfying(
            Step.UnfenceLast.class,
            u -> {
              assertThat(u.vms()).containsExactly("vm");
              assertThat(u.goneFrom()).isEqualTo(u.at());
            });
    fencedAndGone = Set.of();
    assertThat(steps()).singleElement().isInstanceOf(Step.RetireOwnership.class);
    ownership = ownership.retired();
    assertThat(steps()).singleElement().isInstanceOf(Step.ForgetOwnership.class);
  }

  @Test
  void a_vm_that_failed_over_while_its_site_was_down_is_fenced_and_halted_there_first() {
    grantedWhileTheSourceWasLost();
    here = withToken(here, ownership.fencingToken("prod", GROUP).toString());
    Step.Hold hold = (Step.Hold) steps().getFirst();
    assertThat(steps()).hasSize(1);
    assertThat(hold.effects())
        .allMatch(effect -> effect.site().equals(Optional.of(SOURCE)))
        .anyMatch(e -> e instanceof GroupEffect.Fence f && f.entries().equals(Set.of("vm")))
        .anyMatch(e -> e instanceof GroupEffect.PatchVm p && p.power() == GroupEffect.Power.STOP);
    fenced = true;
    there = member(true, false, false, false);
    assertThat(steps())
        .containsExactly(new Step.RemoveToken(TARGET, "vm", here.vm().orElseThrow()));
  }

  @Test
  void a_recorded_vm_is_halted_there_without_any_token_and_then_leaves_the_record() {
    grantedWhileTheSourceWasLost();
    ownership = ownership.withMemberNames(Set.of("vm"));
    here = withToken(here, "");
    there = withToken(there, "");
    assertThat(steps()).singleElement().isInstanceOf(Step.Hold.class);

    fenced = true;
    there = member(false, false, false, false);
    assertThat(steps())
        .containsExactly(new Step.Forget(new ObservedOwnership("o", "1", ownership), Set.of("vm")));
  }

  @Test
  void a_vm_removed_before_the_failover_keeps_running_at_the_returning_site() {
    grantedWhileTheSourceWasLost();
    assertThat(steps()).noneMatch(Step.Hold.class::isInstance);
  }

  @Test
  void a_vm_without_a_token_is_halted_at_the_returning_site_only_if_it_has_failed_over() {
    grantedWhileTheSourceWasLost();
    there = withToken(there, "");
    assertThat(steps()).noneMatch(Step.Hold.class::isInstance);

    here = withToken(here, ownership.fencingToken("prod", GROUP).toString());
    assertThat(((Step.Hold) steps().getFirst()).effects())
        .allMatch(effect -> effect.site().equals(Optional.of(SOURCE)))
        .hasExactlyElementsOfTypes(GroupEffect.PatchVm.class, GroupEffect.Fence.class);
  }

  @Test
  void a_copy_that_kept_running_while_its_former_group_failed_back_is_released() {
    fenced = false;
    here = member(false, false, false, false);
    there = member(true, true, true, true);

    assertThat(steps())
        .containsExactly(new Step.RemoveToken(TARGET, "vm", there.vm().orElseThrow()));
  }

  private void grantedWhileTheSourceWasLost() {
    ownership =
        ownership
            .close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry())
            .grant(TARGET)
            .release();
    fenced = false;
    here = member(true, true, false, false);
    there = member(true, false, true, false);
  }

  private static Member withToken(Member member, String token) {
    VirtualMachineFact vm =
        new VirtualMachineFact(
            meta(Map.of(ApiGroups.CLAIM, token)), true, null, List.of(), List.of(), null, null);
    return new Member(
        member.name(), Optional.of(vm), member.instance(), List.of(), List.of(), Optional.empty());
  }

  @Test
  void the_history_of_a_group_is_kept_until_its_deployment_is_removed() {
    leaving = false;
    ownership =
        ownership
            .close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry())
            .grant(TARGET)
            .release();
    assertThat(steps())
        .containsExactly(new Step.RetireOwnership(new ObservedOwnership("o", "1", ownership)));
    Ownership before = ownership;
    ownership = ownership.retired();
    assertThat(ownership.history()).isEqualTo(before.history());
    assertThat(ownership.epoch()).isGreaterThan(before.epoch());
    assertThat(steps()).isEmpty();
    forGood = true;
    assertThat(steps()).singleElement().isInstanceOf(Step.ForgetOwnership.class);
  }

  @Test
  void nothing_is_kept_of_the_group_of_a_verification() {
    leaving = false;
    grantedWhileTheSourceWasLost();
    id = new GroupId(GROUP.namespace(), "site-recovery-verify-x7k2mq");
    ownership = ownership.retired();
    assertThat(steps()).singleElement().isInstanceOf(Step.ForgetOwnership.class);
  }

  @Test
  void an_unrecovered_vm_keeps_its_objects_and_is_unfenced_at_its_original_site() {
    goneSince = Optional.empty();
    ownership =
        Ownership.unclaimed()
            .takenBy("us")
            .ownedBy(TARGET)
            .close(TARGET, SOURCE, accepted().lock(), accepted().historyEntry())
            .grant(SOURCE, Set.of("vm"))
            .release();
    assertThat(steps())
        .containsExactly(new Step.RemoveToken(SOURCE, "vm", here.vm().orElseThrow()));
    here = member(false, false, false, false);
    assertThat(steps())
        .singleElement()
        .isInstanceOfSatisfying(Step.Unfence.class, u -> assertThat(u.at()).isEqualTo(TARGET));
    fenced = false;
    assertThat(steps())
        .containsExactly(new Step.RemoveToken(TARGET, "vm", there.vm().orElseThrow()));
    leaving = false;
    assertThat(steps())
        .containsExactly(new Step.Forget(new ObservedOwnership("o", "1", ownership), Set.of("vm")));
  }

  @Test
  void a_standby_vm_that_we_did_not_create_is_kept_and_stays_fenced() {
    there = member(true, false, false, false);
    assertThat(steps())
        .as("the token at the active site is removed first")
        .containsExactly(new Step.RemoveToken(SOURCE, "vm", here.vm().orElseThrow()));
    here = member(false, false, true, true);
    assertThat(steps())
        .containsExactly(new Step.RemoveToken(TARGET, "vm", there.vm().orElseThrow()));
  }

  @Test
  void one_without_a_twin_may_be_started_again_by_its_owner() {
    there = member(true, false, false, false);
    here =
        new Member(
            "vm", Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty());
    assertThat(steps())
        .singleElement()
        .isInstanceOfSatisfying(
            Step.UnfenceLast.class,
            u -> {
              assertThat(u.at()).isEqualTo(TARGET);
              assertThat(u.goneFrom()).isEqualTo(SOURCE);
              assertThat(u.vms()).containsExactly("vm");
            });
    fenced = false;
    assertThat(steps())
        .containsExactly(new Step.RemoveToken(TARGET, "vm", there.vm().orElseThrow()));
  }

  @Test
  void a_vm_that_may_be_writing_is_never_deleted() {
    there = member(true, true, true, true);
    assertThat(steps()).isEmpty();
    there = member(true, true, false, true);
    assertThat(steps()).isEmpty();
  }

  @Test
  void a_copy_goes_although_another_vm_has_one_of_its_disks_by_now() {
    copies = List.of();
    there = withDisk(Optional.empty());
    assertThat(steps()).as("its own attachment is still there").isEmpty();
    there = withDisk(Optional.of("is also a disk of VM new"));
    assertThat(steps()).singleElement().isInstanceOf(Step.Delete.class);
  }

  @Test
  void a_clone_with_the_annotations_of_a_copy_is_released_and_not_deleted() {
    seal = "uid of the copy";
    here = member(false, false, false, false);
    there = member(true, true, false, false);
    assertThat(steps()).isNotEmpty().noneMatch(Step.Delete.class::isInstance);
  }

  @Test
  void a_pvc_that_is_in_use_keeps_its_volume() {
    ManagedObject pvc =
        new ManagedObject(ResourceKind.PERSISTENT_VOLUME_CLAIM, "shop", "disk", "1");
    ManagedObject volume = new ManagedObject(ResourceKind.PERSISTENT_VOLUME, "", "volume", "2");
    ManagedObject secret = new ManagedObject(ResourceKind.SECRET, "shop", "keys", "3");
    copies = List.of(pvc, volume, secret);
    Step.Delete step = (Step.Delete) steps().getFirst();

    assertThat(step.unused(Set.of(pvc.asUsed()))).containsExactly(secret);
    assertThat(step.unused(Set.of(secret.asUsed()))).containsExactly(pvc, volume);
  }

  private Member withDisk(Optional<String> sharedWith) {
    Member off = member(true, true, false, false);
    var attached = Map.of("a", new VolumeAttachmentFact(meta(Map.of()), "pv", "n", true));
    Disk disk =
        new Disk(
            "disk",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            attached,
            sharedWith,
            true);
    return new Member("vm", off.vm(), Optional.empty(), List.of(), List.of(disk), Optional.empty());
  }

  @Test
  void the_last_copy_of_a_vm_is_unfenced_and_released_but_never_deleted() {
    here =
        new Member(
            "vm", Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty());
    assertThat(steps()).singleElement().isInstanceOf(Step.UnfenceLast.class);
    fenced = false;
    assertThat(steps())
        .containsExactly(new Step.RemoveToken(TARGET, "vm", there.vm().orElseThrow()));
  }

  @Test
  void nothing_happens_during_a_failover_or_while_a_site_is_unreachable() {
    assertThat(steps()).isNotEmpty();
    targetKnown = false;
    assertThat(steps()).isEmpty();
    targetKnown = true;
    ownership = ownership.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());
    assertThat(steps()).isEmpty();
  }

  @Test
  void a_group_that_is_made_again_within_a_minute_finds_all_as_it_was() {
    goneSince = Optional.of(NOW.minusSeconds(59));
    MemberRemoval.Decision decision = MemberRemoval.decide(observed());
    assertThat(decision.steps()).isEmpty();
    assertThat(decision.requeueAt()).contains(NOW.plusSeconds(1));
  }

  @Test
  void a_vm_that_was_taken_out_goes_at_once_and_the_group_stays() {
    goneSince = Optional.empty();
    copies = List.of();
    assertThat(steps()).singleElement().isInstanceOf(Step.Delete.class);
    leaving = false;
    assertThat(steps()).isEmpty();
  }

  private List<Step> steps() {
    return MemberRemoval.decide(observed()).steps();
  }

  private Observed observed() {
    GroupObservation group =
        new GroupObservation(
            NOW,
            "prod",
            "us",
            id,
            true,
            Optional.empty(),
            Optional.of(new ObservedOwnership("o", "1", ownership)),
            Optional.empty(),
            List.of(site(SOURCE, true), site(TARGET, targetKnown)),
            new Replication(List.of(), List.of()),
            DrbdTaints.NONE,
            SyncResult.NONE,
            FailoverDurations.NONE,
            DeploymentRestrictions.NONE,
            List.of());
    return new Observed(
        group,
        goneSince,
        leaving ? List.of(new RemovedVm("vm", here, there, copies, List.of())) : List.of(),
        fencedAndGone,
        forGood,
        Set.of());
  }

  private Site site(ClusterId cluster, boolean known) {
    FenceFact fence = new FenceFact(meta(Map.of()), fenced ? Map.of("vm", token()) : Map.of());
    return new Site(
        cluster, known, known, Optional.empty(), List.of(), Optional.of(fence), Optional.of(true));
  }

  private Member member(boolean hasToken, boolean copied, boolean on, boolean runs) {
    Map<String, String> annotations = new TreeMap<>();
    if (hasToken) {
      annotations.put(ApiGroups.CLAIM, token());
    }
    if (copied) {
      annotations.put(ApiGroups.COPY_OF, "u0");
      annotations.put(ApiGroups.SEAL, seal);
    }
    return new Member(
        "vm",
        Optional.of(
            new VirtualMachineFact(meta(annotations), on, null, List.of(), List.of(), null, null)),
        runs
            ? Optional.of(
                new VirtualMachineInstanceFact(meta(Map.of()), "Running", "n", true, null))
            : Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  private String token() {
    return Ownership.unclaimed()
        .takenBy("us")
        .ownedBy(SOURCE)
        .fencingToken("prod", GROUP)
        .toString();
  }

  private static ObjectMeta meta(Map<String, String> annotations) {
    return new ObjectMeta("u", "5", 1, NOW, null, annotations);
  }
}
