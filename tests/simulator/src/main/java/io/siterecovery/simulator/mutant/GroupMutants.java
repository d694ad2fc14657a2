package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Bugs in the rules for the VMs of a group at each site. */
final class GroupMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.doing(
            "ownership-reset-with-group",
            "a deleted and recreated group loses its active site",
            GroupMutants::reset),
        Mutant.doing(
            "not-held-elsewhere",
            "VMs that users start at the standby site are left running",
            GroupMutants::leftRunning),
        Mutant.doing(
            "not-fenced-elsewhere",
            "VMs at the standby site are stopped but not fenced",
            GroupMutants::unfenced),
        Mutant.doing(
            "opened-before-grant",
            "the target is unfenced while the source is still stopping",
            GroupMutants::openedEarly),
        Mutant.doing(
            "started-while-moving",
            "the target is started as soon as the source is asked to stop",
            GroupMutants::startedEarly),
        Mutant.doing(
            "unclaimed-is-stopped",
            "VMs at the second site are stopped before the active site is known",
            GroupMutants::unclaimedStopped),
        Mutant.doing(
            "no-restamp",
            "fencing tokens are written only when a VM is started or stopped",
            GroupMutants::withoutRestamp),
        Mutant.deciding(
            "each-action-once",
            "a failed action on a group is never retried",
            GroupMutants::actionsOnce),
        Mutant.doing(
            "wish-during-move",
            "the source's desiredState is applied during a failover",
            GroupMutants::desiredStateApplied),
        Mutant.doing(
            "never-settles",
            "fencing tokens are rewritten on every reconcile",
            GroupMutants::alwaysStamping),
        Mutant.deciding(
            "no-boot-order",
            "VMs are started and stopped all at once, ignoring the boot order",
            s -> AlteredDecisions.withGroupObservation(s, GroupMutants::unordered)),
        Mutant.deciding(
            "no-order-of-stops",
            "VMs are started in boot order but stopped all at once",
            s ->
                AlteredDecisions.withGroupObservation(
                    s, observed -> stopping(observed) ? unordered(observed) : observed)));
  }

  private static GroupObservation unordered(GroupObservation observed) {
    return with(
        with(
            observed,
            GroupObservation::definition,
            observed.definition().map(d -> with(d, Definition::spec, unordered(d.spec())))),
        GroupObservation::sites,
        observed.sites().stream().map(GroupMutants::unordered).toList());
  }

  private static Site unordered(Site s) {
    return with(s, Site::copy, s.copy().map(c -> with(c, Copy::spec, unordered(c.spec()))));
  }

  private static ProtectionGroupSpec unordered(ProtectionGroupSpec spec) {
    return spec.withVirtualMachines(
        spec.virtualMachines().stream()
            .map(m -> new ProtectionGroupSpec.Member(m.name(), m.namespace(), 3, null))
            .toList());
  }

  private static Optional<Ownership> ownership(GroupObservation observed) {
    return observed.ownership().map(ObservedOwnership::ownership);
  }

  private static boolean actsFor(GroupObservation observed) {
    return ownership(observed).filter(o -> o.actsFor(observed.instanceId())).isPresent();
  }

  private static List<GroupEffect> reset(GroupObservation observed, List<GroupEffect> actions) {
    if (observed.definition().isEmpty()
        && observed.quorumClusterListed()
        && observed.sites().stream().allMatch(Site::known)
        && ownership(observed).filter(o -> !(o.owner() instanceof Owner.Unclaimed)).isPresent()) {
      Ownership is = ownership(observed).orElseThrow();
      return List.of(
          new GroupEffect.WriteOwnership(
              observed.ownership().orElseThrow(),
              new Ownership(
                  new Owner.Unclaimed(),
                  is.epoch() + 1,
                  Optional.empty(),
                  is.instance(),
                  is.history())));
    }
    return actions;
  }

  private static boolean heldBy(GroupObservation observed, ClusterId cluster) {
    return ownership(observed).filter(o -> o.owner().isAt(cluster)).isPresent();
  }

  private static boolean moving(GroupObservation observed) {
    return ownership(observed).filter(o -> o.owner() instanceof Owner.Moving).isPresent();
  }

  /** Drops some effects unless the group is failing over. */
  private static List<GroupEffect> unlessMoving(
      GroupObservation observed, List<GroupEffect> actions, Predicate<GroupEffect> leftOut) {
    return moving(observed) ? actions : actions.stream().filter(leftOut.negate()).toList();
  }

  private static List<GroupEffect> leftRunning(
      GroupObservation observed, List<GroupEffect> actions) {
    return unlessMoving(
        observed,
        actions,
        a -> a instanceof PatchVm p && p.power() == Power.STOP && !heldBy(observed, p.cluster()));
  }

  private static List<GroupEffect> unfenced(GroupObservation observed, List<GroupEffect> actions) {
    return unlessMoving(
        observed, actions, a -> a instanceof GroupEffect.Fence f && !heldBy(observed, f.cluster()));
  }

  private static Optional<Site> target(GroupObservation observed) {
    return ownership(observed)
        .flatMap(o ->
            o.owner() instanceof Owner.Moving(_, var to) ? observed.site(to) : Optional.empty());
  }

  private static boolean stopping(GroupObservation observed) {
    return observed.operation().filter(o -> o.step() == FailoverStep.STOPPING_VMS).isPresent();
  }

  private static List<GroupEffect> openedEarly(
      GroupObservation observed, List<GroupEffect> actions) {
    Optional<Site> target = target(observed).filter(t -> t.fence().isPresent());
    if (target.isEmpty() || !stopping(observed) || !actsFor(observed)) {
      return actions;
    }
    Set<String> listed = new HashSet<>();
    target.get().members().stream()
        .filter(m -> target.get().fencedBy(m.name()).isPresent())
        .forEach(m -> listed.add(m.name()));
    List<GroupEffect> more = new ArrayList<>(actions);
    if (!listed.isEmpty()) {
      more.add(
          new GroupEffect.Unfence(
              target.get().cluster(), target.get().fence().orElseThrow(), listed));
    }
    return more;
  }

  private static List<GroupEffect> startedEarly(
      GroupObservation observed, List<GroupEffect> actions) {
    Optional<Site> target = target(observed).filter(Site::known);
    if (target.isEmpty() || !stopping(observed) || !actsFor(observed)) {
      return actions;
    }
    List<GroupEffect> opened = openedEarly(observed, actions);
    if (!opened.equals(actions)) {
      return opened;
    }
    List<GroupEffect> more = new ArrayList<>(actions);
    more.removeIf(
        a -> a instanceof GroupEffect.Fence f && f.cluster().equals(target.get().cluster()));
    more.addAll(switched(observed, target.get(), Power.START));
    return more;
  }

  /** Starts all VMs of a site that are halted, or stops all others. */
  private static List<GroupEffect> switched(GroupObservation observed, Site site, Power power) {
    FencingToken token =
        ownership(observed).orElseThrow().fencingToken(observed.deployment(), observed.group());
    List<GroupEffect> patches = new ArrayList<>();
    for (Member member : site.members()) {
      member
          .vm()
          .filter(vm -> vm.halted() == (power == Power.START))
          .map(vm -> new PatchVm(site.cluster(), member.name(), vm, token, power))
          .ifPresent(patches::add);
    }
    return patches;
  }

  private static List<GroupEffect> unclaimedStopped(
      GroupObservation observed, List<GroupEffect> actions) {
    boolean unclaimed =
        ownership(observed).filter(o -> o.owner() instanceof Owner.Unclaimed).isPresent();
    Site second = observed.sites().getLast();
    if (!unclaimed || !second.known()) {
      return actions;
    }
    List<GroupEffect> more = new ArrayList<>(actions);
    more.addAll(switched(observed, second, Power.STOP));
    return more;
  }

  private static List<GroupEffect> withoutRestamp(
      GroupObservation observed, List<GroupEffect> actions) {
    return actions.stream()
        .filter(a -> !(a instanceof PatchVm p && p.power() == Power.AS_IT_IS))
        .toList();
  }

  private static Decisions actionsOnce(Decisions original) {
    Set<String> asked = new HashSet<>();
    return AlteredDecisions.doing(
        original, (_, actions) -> actions.stream().filter(a -> asked.add(key(a))).toList());
  }

  private static String key(GroupEffect action) {
    return switch (action) {
      case PatchVm p -> "vm" + p.cluster() + p.name() + p.power() + p.fencingToken();
      case GroupEffect.Fence f -> "fence" + f.cluster() + f.entries() + f.fencingToken();
      case GroupEffect.Unfence f -> "unfence" + f.cluster() + f.entries() + f.observed().claims();
      case GroupEffect.CreateOwnership c -> c.toString() + c.hashCode();
      case GroupEffect.WriteOwnership w -> "own" + w.observed().resourceVersion() + w.next();
      case GroupEffect.MakeCopy c -> "copy" + c.cluster() + c.copyOf();
      case GroupEffect.SetRunning r ->
          "update" + r.cluster() + r.observed().meta().resourceVersion();
      case GroupEffect.UpdateCopy c -> "update" + c.cluster() + c.resourceVersion();
      case GroupEffect.Settle s -> "settle" + s.cluster() + s.observed().meta().resourceVersion();
      case GroupEffect.RecordOrigin c -> "origin" + c.cluster() + c.resourceVersion();
      case GroupEffect.RecordLabels c -> "labels" + c.cluster() + c.resourceVersion();
      case GroupEffect.SealCopy c -> "seal" + c.cluster() + c.uid();
      case GroupEffect.DeleteCopy c -> "delete" + c.cluster() + c.uid();
      case GroupEffect.SwitchDisks s -> "disks" + s.cluster() + s.name() + s.restored();
      case GroupEffect.WriteStatus s -> s.toString();
      case GroupEffect.UnpinRevisions u -> u.toString();
    };
  }

  private static List<GroupEffect> desiredStateApplied(
      GroupObservation observed, List<GroupEffect> actions) {
    Optional<Site> source =
        ownership(observed)
            .flatMap(o ->
                o.owner() instanceof Owner.Moving(var from, _)
                    ? observed.site(from)
                    : Optional.empty());
    if (source.isEmpty()
        || !actsFor(observed)
        || source.get().copy().filter(c -> "running".equals(c.spec().desiredState())).isEmpty()) {
      return actions;
    }
    List<GroupEffect> more = new ArrayList<>(actions);
    more.addAll(switched(observed, source.get(), Power.START));
    return more;
  }

  private static List<GroupEffect> alwaysStamping(
      GroupObservation observed, List<GroupEffect> actions) {
    Optional<Ownership> is = ownership(observed);
    if (!actions.isEmpty() || !actsFor(observed) || is.isEmpty()) {
      return actions;
    }
    Site first = observed.sites().getFirst();
    if (first.members().isEmpty() || !first.known()) {
      return actions;
    }
    Set<String> mark = Set.of("never-settles");
    boolean there = first.fencedBy("never-settles").isPresent();
    return List.of(
        there
            ? new GroupEffect.Unfence(first.cluster(), first.fence().orElseThrow(), mark)
            : new GroupEffect.Fence(
                first.cluster(),
                first.fence(),
                mark,
                is.get().fencingToken(observed.deployment(), observed.group())));
  }

  private GroupMutants() {}
}
