package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Cleans up after VMs that a group has recorded or marked and no longer lists, because they were
 * removed or the group was deleted.
 *
 * <p>Safety: nothing is deleted at the active site. At the standby site, only copies that Site
 * Recovery created and that cannot be writing are deleted. A VM that was not recovered keeps its
 * copies, because that site has its latest data. A VM that is not a copy is kept and stays fenced,
 * since it could otherwise start while its namesake runs at the active site. If the standby site
 * was down during the VM's failover, the VM is fenced and halted there first. Its PVCs stay fenced
 * for as long as they lead to a disk of both sites.
 *
 * <p>A copy whose original is gone is the last one, and is never deleted. Nothing shows whether the
 * original was retired or lost, for example with its namespace. The copy stays halted, and is
 * released like a VM that a user has created there.
 */
public final class MemberRemoval {

  /**
   * Delay between the deletion of a group and its cleanup. GitOps tools delete and recreate the
   * objects they manage, which must have no effect.
   */
  public static final Duration DELETION_GRACE_PERIOD = Duration.ofSeconds(60);

  /**
   * Delay between the removal of a VM from its group and the deletion of its copies. A GitOps tool
   * applies the edited group first, and prunes the VM moments later.
   */
  public static final Duration REMOVAL_GRACE_PERIOD = Duration.ofSeconds(10);

  /**
   * The remaining objects of a removed VM.
   *
   * @param atActive the VM at the active site
   * @param atStandby the VM at the standby site
   * @param copies other objects at the standby site that Site Recovery created for this VM only
   * @param retained PVs at the active site that Site Recovery set to Retain and that no longer
   *     exist at the standby site
   */
  public record RemovedVm(
      String name,
      Member atActive,
      Member atStandby,
      List<ManagedObject> copies,
      List<ManagedObject> retained) {}

  public record ManagedObject(ResourceKind kind, String namespace, String name, String uid) {
    public Used asUsed() {
      return new Used(kind, namespace, name);
    }
  }

  /**
   * @param deletedAt when the ProtectionGroup was deleted; empty while it exists
   * @param removedVms unlisted VMs that the group has recorded, or that carry its fencing token
   * @param fencedAndGone non-members that no longer exist at the standby site but are still in its
   *     fence
   * @param deploymentRemoved whether the deployment is also being removed, so the failover history
   *     is not needed
   * @param fencedNotRecovered like {@code fencedAndGone}, but at the active site, for VMs that were
   *     not recovered
   */
  public record Observed(
      GroupObservation group,
      Optional<Instant> deletedAt,
      List<RemovedVm> removedVms,
      Set<String> fencedAndGone,
      boolean deploymentRemoved,
      Set<String> fencedNotRecovered) {

    /** VMs that were not recovered and have since been removed from the spec. */
    Set<String> removedNotRecovered() {
      Set<String> left = new TreeSet<>();
      group.ownership().ifPresent(o -> left.addAll(o.ownership().notRecovered()));
      group
          .definition()
          .ifPresent(d -> d.spec().virtualMachines().forEach(m -> left.remove(m.name())));
      return left;
    }
  }

  public sealed interface Step {

    /** Fence and halt VMs at the standby site. */
    record Hold(ClusterId at, List<GroupEffect> effects) implements Step {}

    /** Delete the copy of a VM, after those of its other copies that nothing else uses. */
    record Delete(ClusterId at, ManagedObject vm, List<ManagedObject> copies) implements Step {

      /** The copies that may be deleted. Volumes stay if a PVC does. */
      public List<ManagedObject> unused(Set<Used> inUse) {
        boolean keepsDisk =
            copies.stream()
                .filter(copy -> copy.kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM))
                .anyMatch(pvc -> inUse.contains(pvc.asUsed()));
        return copies.stream()
            .filter(copy -> !inUse.contains(copy.asUsed()))
            .filter(copy -> !keepsDisk || !copy.kind().equals(ResourceKind.PERSISTENT_VOLUME))
            .toList();
      }
    }

    /**
     * Remove the fencing token from a VM.
     *
     * @param retained PVs whose original reclaim policy is restored first
     */
    record RemoveToken(
        ClusterId at, String vm, VirtualMachineFact observed, List<ManagedObject> retained)
        implements Step {

      public RemoveToken(ClusterId at, String vm, VirtualMachineFact observed) {
        this(at, vm, observed, List.of());
      }
    }

    record Unfence(ClusterId at, FenceFact observed, Set<String> entries) implements Step {}

    /**
     * Unfence VMs that exist at no more than one site. The API server of {@code goneFrom} is
     * queried first: if its watch lags, VMs with the same name could otherwise run at both sites.
     *
     * @param goneFrom the site where, according to the watch, the VMs no longer exist
     */
    record UnfenceLast(ClusterId at, FenceFact observed, Set<String> vms, ClusterId goneFrom)
        implements Step {}

    /**
     * Remove VMs from the GroupOwnership. They belong to no group then, and may join one like any
     * other VM.
     */
    record Forget(ObservedOwnership observed, Set<String> vms) implements Step {}

    /** Remove everything but the history from the GroupOwnership. */
    record RetireOwnership(ObservedOwnership observed) implements Step {}

    record ForgetOwnership(ObservedOwnership observed) implements Step {}
  }

  /**
   * @param requeueAt when to requeue, if the result depends on time alone
   */
  public record Decision(List<Step> steps, Optional<Instant> requeueAt) {

    /**
     * During a grace period, VMs are only fenced and halted.
     *
     * @param end when the grace period of the last removed VM ends
     */
    public Decision afterGracePeriod(Instant end, Instant now) {
      return now.isBefore(end)
          ? new Decision(
              steps.stream().filter(Step.Hold.class::isInstance).toList(), Optional.of(end))
          : this;
    }
  }

  public static Decision decide(Observed observed) {
    GroupObservation group = observed.group();
    boolean settled =
        group.quorumClusterListed()
            && group.sites().stream().allMatch(Site::known)
            && group.frozenBy().isEmpty()
            && group.ownership().filter(o -> o.ownership().lock().isEmpty()).isPresent();
    if (!settled) {
      return new Decision(List.of(), Optional.empty());
    }
    Optional<Instant> soonest =
        observed.deletedAt().map(since -> since.plus(DELETION_GRACE_PERIOD));
    if (soonest.filter(group.now()::isBefore).isPresent()) {
      return new Decision(List.of(), soonest);
    }
    ObservedOwnership ownership = group.ownership().orElseThrow();
    List<Step> steps = new ArrayList<>();
    if (ownership.ownership().owner() instanceof Owner.At(ClusterId activeSite)) {
      group.sites().stream()
          .filter(site -> !site.cluster().equals(activeSite))
          .findFirst()
          .ifPresent(other -> releaseAll(observed, activeSite, other, steps));
    }
    if (steps.isEmpty() && !observed.removedNotRecovered().isEmpty()) {
      steps.add(new Step.Forget(ownership, observed.removedNotRecovered()));
    }
    boolean over =
        steps.isEmpty()
            && observed.deletedAt().isPresent()
            && observed.removedVms().isEmpty()
            && group.sites().stream().allMatch(s -> s.copy().isEmpty());
    if (over && !(ownership.ownership().owner() instanceof Owner.Moving)) {

      end(ownership, observed.deploymentRemoved() || isDisposable(group.group()))
          .ifPresent(steps::add);
    }
    return new Decision(List.copyOf(steps), Optional.empty());
  }

  private static Optional<Step> end(ObservedOwnership observed, boolean forGood) {
    // An admission policy refuses to delete a GroupOwnership that names a site.
    if (observed.ownership().owner().home().isPresent()) {
      return Optional.of(new Step.RetireOwnership(observed));
    }
    return forGood || observed.ownership().history().isEmpty()
        ? Optional.of(new Step.ForgetOwnership(observed))
        : Optional.empty();
  }

  private static void releaseAll(
      Observed observed, ClusterId activeSite, Site other, List<Step> steps) {
    List<GroupEffect> holds = fenceAndHalt(observed, other);
    if (!holds.isEmpty()) {
      steps.add(new Step.Hold(other.cluster(), holds));
      return;
    }
    ObservedOwnership ownership = observed.group().ownership().orElseThrow();
    Set<String> released = new TreeSet<>();
    for (RemovedVm leaver : observed.removedVms()) {
      Optional<VirtualMachineFact> there = ours(leaver.atStandby(), observed);
      Optional<VirtualMachineFact> here = ours(leaver.atActive(), observed);
      if (observed.removedNotRecovered().contains(leaver.name())) {
        releaseNotRecovered(leaver, there, activeSite, here, other).ifPresent(steps::add);
      } else if (there.filter(vm -> isCopy(observed.group().group(), leaver, vm)).isPresent()
          && !staysAt(other, leaver)
          && !isLastCopy(observed.group().group(), leaver)) {
        remove(leaver, there.get(), observed.group().group(), other.cluster(), steps);
      } else if (ownership.ownership().hasMember(leaver.name())) {
        // Another group may take the VM as soon as its token is gone.
        released.add(leaver.name());
      } else if (here.isPresent()) {
        steps.add(new Step.RemoveToken(activeSite, leaver.name(), here.get(), leaver.retained()));
      } else if (there.isPresent() && !isOriginalEnding(leaver)) {
        steps.add(release(leaver, there.get(), other, activeSite));
      }
    }
    if (!released.isEmpty()) {
      steps.add(new Step.Forget(ownership, released));
    }
    Optional<FenceFact> fence = observed.group().site(activeSite).flatMap(Site::fence);
    if (fence.isPresent() && !observed.fencedNotRecovered().isEmpty()) {
      steps.add(
          new Step.UnfenceLast(activeSite, fence.get(), observed.fencedNotRecovered(), activeSite));
    }
    Set<String> left = new TreeSet<>(observed.fencedAndGone());
    observed.removedVms().forEach(leaver -> left.remove(leaver.name()));
    if (!left.isEmpty() && other.fence().isPresent()) {
      steps.add(new Step.UnfenceLast(other.cluster(), other.fence().get(), left, other.cluster()));
    }
  }

  /**
   * Fences and halts VMs that a failover could not reach because their site was down. GroupPolicy
   * does this for members when the site returns, but not for VMs removed in the meantime. A VM that
   * was removed before the failover is not recorded, and may keep running where it is.
   */
  private static List<GroupEffect> fenceAndHalt(Observed observed, Site other) {
    Ownership ownership = observed.group().ownership().orElseThrow().ownership();
    FencingToken token = fencingToken(observed);
    List<GroupEffect> effects = new ArrayList<>();
    Set<String> unfenced = new TreeSet<>();
    for (RemovedVm leaver : observed.removedVms()) {
      Member copy = leaver.atStandby();
      // The first record lacks a VM that had left by then, but its token shows that it was
      // transferred.
      boolean isOwned =
          ownership.hasMember(leaver.name())
              || leaver
                  .atActive()
                  .fencingToken()
                  .filter(own -> own.epoch() == token.epoch() && !other.fences(copy.name()))
                  .isPresent();
      if (!isOwned
          || ownership.notRecovered().contains(leaver.name())
          || copy.takenBy().isPresent()) {
        continue;
      }
      copy.diskEntries().stream().filter(entry -> !other.fences(entry)).forEach(unfenced::add);
      copy.vm().filter(_ -> !other.fences(copy.name())).ifPresent(_ -> unfenced.add(copy.name()));
      copy.vm()
          .filter(vm -> !vm.halted() && leaver.atActive().vm().isPresent())
          .ifPresent(vm ->
              effects.add(
                  new GroupEffect.PatchVm(
                      other.cluster(), copy.name(), vm, token, GroupEffect.Power.STOP)));
    }
    if (!unfenced.isEmpty()) {
      effects.add(new GroupEffect.Fence(other.cluster(), other.fence(), unfenced, token));
    }
    return effects;
  }

  /**
   * Releases a VM that was not recovered. It may be started again at its original site, and stays
   * fenced at the active site.
   */
  private static Optional<Step> releaseNotRecovered(
      RemovedVm leaver,
      Optional<VirtualMachineFact> there,
      ClusterId activeSite,
      Optional<VirtualMachineFact> here,
      Site other) {
    Set<String> fenced = leaver.atStandby().fenceEntries();
    fenced.removeIf(entry -> !other.fences(entry) || leaver.atStandby().takenBy().isPresent());
    if (here.isPresent()) {
      return Optional.of(new Step.RemoveToken(activeSite, leaver.name(), here.get()));
    }
    return fenced.isEmpty()
        ? there.map(vm -> new Step.RemoveToken(other.cluster(), leaver.name(), vm))
        : Optional.of(new Step.Unfence(other.cluster(), other.fence().orElseThrow(), fenced));
  }

  /**
   * Releases a VM at the standby site. It is unfenced only if nothing of it remains at the active
   * site. Its fencing token is removed last, because the token is how this class finds it.
   */
  private static Step release(
      RemovedVm leaver, VirtualMachineFact vm, Site at, ClusterId activeSite) {
    boolean alone = leaver.atActive().vm().isEmpty() && leaver.atActive().power() == Power.DOWN;
    return alone && at.fence().isPresent() && at.fencedBy(leaver.name()).isPresent()
        ? new Step.UnfenceLast(at.cluster(), at.fence().get(), Set.of(leaver.name()), activeSite)
        : new Step.RemoveToken(at.cluster(), leaver.name(), vm);
  }

  /**
   * Deletes the copies of a stopped VM. Its dependencies go first, because only the VM's spec
   * identifies them.
   */
  private static void remove(
      RemovedVm leaver, VirtualMachineFact vm, GroupId group, ClusterId at, List<Step> steps) {
    boolean still = vm.halted() && leaver.atStandby().leavesDisksAlone() && !vm.meta().deleting();
    if (!still) {
      return;
    }
    ManagedObject copy =
        new ManagedObject(
            ResourceKind.VIRTUAL_MACHINE, group.namespace(), leaver.name(), vm.meta().uid());
    steps.add(new Step.Delete(at, copy, leaver.copies()));
  }

  /**
   * Whether the group failed over after the VM had left it. Its copy is then the VM in use, and
   * must not be deleted when it next stops.
   */
  private static boolean staysAt(Site standby, RemovedVm leaver) {
    return standby.fencedBy(leaver.name()).isEmpty()
        && !leaver.atStandby().halted()
        && leaver.atActive().halted();
  }

  /** Once the original is gone, the VM at the standby site can be unfenced. */
  private static boolean isOriginalEnding(RemovedVm leaver) {
    return leaver
        .atActive()
        .vm()
        .map(vm -> vm.meta().deleting())
        .orElse(leaver.atActive().power() != Power.DOWN);
  }

  private static boolean isLastCopy(GroupId group, RemovedVm leaver) {
    return leaver.atActive().vm().filter(vm -> !vm.meta().deleting()).isEmpty()
        && !isDisposable(group);
  }

  /** Whether {@code pgctl deployment verify} has created the group and its VM for one use. */
  public static boolean isDisposable(GroupId group) {
    return group.name().startsWith(ApiGroups.VERIFY_PREFIX);
  }

  private static Optional<VirtualMachineFact> ours(Member member, Observed observed) {
    FencingToken ours = fencingToken(observed);
    return member.vm().filter(vm -> member.fencingToken().filter(ours::sameGroup).isPresent());
  }

  private static FencingToken fencingToken(Observed observed) {
    GroupObservation group = observed.group();
    return group
        .ownership()
        .orElseThrow()
        .ownership()
        .fencingToken(group.deployment(), group.group());
  }

  private static boolean isCopy(GroupId group, RemovedVm leaver, VirtualMachineFact vm) {
    String source = leaver.atActive().vm().map(original -> original.meta().uid()).orElse("");
    return Provenance.of(group.namespace(), leaver.name(), vm.meta(), source).mayDelete();
  }

  private MemberRemoval() {}
}
