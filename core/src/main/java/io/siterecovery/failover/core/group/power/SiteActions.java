package io.siterecovery.failover.core.group.power;

import static java.util.stream.Collectors.toSet;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.Fence;
import io.siterecovery.failover.core.group.model.GroupEffect.Means;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupEffect.SwitchDisks;
import io.siterecovery.failover.core.group.model.GroupEffect.Unfence;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.RemoteWriters;
import io.siterecovery.model.BootOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Computes the actions that bring a group's VMs at one site to the desired state: fence, renew the
 * fencing token, stop or start.
 */
final class SiteActions {

  /** The desired state of the group's VMs on one site. */
  enum PowerAction {
    RUN,
    STOP,
    /** Fence and stop the VMs, because the other site is active. */
    HOLD,
    /**
     * Fence the VMs and renew their tokens without changing their power state, at the start of a
     * failover.
     */
    CLOSE,
    /** Do the same as for {@code CLOSE}, and stop the VMs. */
    YIELD,
    LEAVE
  }

  private final GroupObservation observed;

  private final IdleVms idle;

  SiteActions(GroupObservation observed) {
    this.observed = observed;

    this.idle = new IdleVms(observed);
  }

  List<GroupEffect> of(Site site, PowerAction desired, Ownership ownership) {
    FencingToken token = ownership.fencingToken(observed.deployment(), observed.group());
    List<GroupEffect> power =
        switch (desired) {
          case RUN -> run(openable(site), ownership, token);
          case STOP ->
              ownership.owner() instanceof Owner.Moving
                  ? stop(site, token, true)
                  : unfenceThen(openable(site), open -> stop(open, token, false));
          case HOLD -> hold(site, token);
          case CLOSE -> close(site, token);
          case YIELD -> stop(site, token, true);
          case LEAVE -> List.of();
        };
    // A second write to a VM would conflict with the one that starts or stops it.
    return power.isEmpty() && desired != PowerAction.LEAVE && ownership.lock().isEmpty()
        ? RevisionPins.toRemove(observed, site, ours(site))
        : power;
  }

  /** Any other VM keeps its fence, its token and its power state. */
  private Site openable(Site active) {
    return active.with(observed.membership().orElseThrow()::mayOpen);
  }

  /** Unfences the VMs first, and goes on only once the updated fence has been observed. */
  private List<GroupEffect> unfenceThen(Site site, Function<Site, List<GroupEffect>> next) {
    Set<String> listed = entries(site, site::fences);
    return listed.isEmpty()
        ? next.apply(site)
        : List.of(new Unfence(site.cluster(), site.fence().orElseThrow(), listed));
  }

  /** A VM that is to start from a snapshot stays fenced until it has the restored disks. */
  private List<GroupEffect> run(Site site, Ownership ownership, FencingToken token) {
    List<SwitchDisks> switches = SnapshotDisks.toSwitch(site, ownership);

    Set<String> waiting = switches.stream().map(SwitchDisks::name).collect(toSet());
    List<GroupEffect> effects = new ArrayList<>(switches);
    effects.addAll(
        unfenceThen(site.with(m -> !waiting.contains(m.name())), open -> run(open, token)));
    return effects;
  }

  private List<GroupEffect> run(Site site, FencingToken token) {
    List<GroupEffect> effects = new ArrayList<>();
    WaitingVms waiting = waiting(site, PowerAction.RUN);
    for (Member member : ours(site)) {
      VirtualMachineFact vm = member.vm().orElseThrow();

      if (idle.includes(site, member)) {
        idle.toRecordHere(site, member)
            .ifPresent(power -> effects.add(patch(site, member, token, power)));
      } else if (PowerSwitch.isOff(member)
          && !vm.meta().deleting()
          && vm.lockedBy() == null
          // A failover that has taken the group, or has rolled it back, starts all VMs.
          && !(PowerSwitch.isHeldForRestore(member) && hasEpoch(member, token))
          && !waiting.has(member)) {
        effects.add(
            new PatchVm(
                site.cluster(),
                member.name(),
                vm,
                token,
                Power.START,
                observed.taints().toTolerateAt(site.cluster()),
                idle.switchedBack(member),
                PowerSwitch.toStart(vm)));
      } else if (PowerSwitch.isStarted(member)
          || (!PowerSwitch.isOff(member)
              && !PowerSwitch.awaitsStart(member)
              && idle.toRecordHere(site, member).isPresent())) {
        effects.add(patch(site, member, token, Power.AS_BEFORE));
      } else if (!isUnder(member, token)) {
        // Also needed after a rollback: the new token makes a delayed stop from an older
        // epoch fail.
        effects.add(patch(site, member, token, idle.toRenew(site, member)));
      }
    }
    return List.copyOf(effects);
  }

  private List<GroupEffect> stop(Site site, FencingToken token, boolean closed) {
    WaitingVms waiting = waiting(site, PowerAction.STOP);
    if (!closed) {
      return halt(site.with(m -> !idle.isLeftAlone(m)), token, waiting).stream()
          .map(idle::noting)
          .toList();
    }
    List<GroupEffect> stops =
        halt(site, token, waiting).stream()
            .filter(effect -> effect instanceof PatchVm p && p.halts())
            .map(stop -> quiesced(site, (PatchVm) stop))
            .toList();
    Set<String> stopped = stops.stream().map(e -> ((PatchVm) e).name()).collect(toSet());
    List<GroupEffect> effects = new ArrayList<>(close(site, token));
    effects.removeIf(e -> e instanceof PatchVm p && stopped.contains(p.name()));
    effects.addAll(stops);
    return List.copyOf(effects);
  }

  /**
   * Quiesces the guest if the group's spec demands it. In an emergency a VM is stopped without
   * waiting for its guest agent.
   */
  private GroupEffect quiesced(Site site, PatchVm stop) {
    if (observed.definition().filter(d -> d.spec().quiesces()).isEmpty()
        || observed.operation().filter(Operation::emergency).isPresent()) {
      return stop;
    }
    return site.member(stop.name())
        .flatMap(Member::instance)
        .filter(VirtualMachineInstanceFact::isRunning)
        .map(guest -> stop.by(guest.agentAnswers() ? Means.QUIESCE : Means.SHUTDOWN_WITHOUT_AGENT))
        .orElse(stop);
  }

  private List<GroupEffect> hold(Site site, FencingToken token) {
    List<GroupEffect> effects = new ArrayList<>();
    Set<String> unlisted =
        entries(
            site,
            entry ->
                site.fencedBy(entry)
                    .filter(fence -> fence.sameGroup(token) && !missedFencing(fence, token))
                    .isEmpty());
    if (!unlisted.isEmpty()) {
      effects.add(new Fence(site.cluster(), site.fence(), unlisted, token));
    }
    effects.addAll(halt(site, token, WaitingVms.NONE));
    for (Member member : ours(site)) {
      VirtualMachineFact vm = member.vm().orElseThrow();
      idle.toRecordElsewhere(site, member)
          .filter(_ -> vm.halted() && marked(member, token))
          .map(power -> patch(site, member, token, power))
          .ifPresent(effects::add);
    }
    return effects;
  }

  /**
   * Fences the source and renews each VM's token, so that writes decided in an older epoch fail.
   */
  private List<GroupEffect> close(Site site, FencingToken token) {
    List<GroupEffect> effects = new ArrayList<>();
    Set<String> unlisted =
        entries(site, entry -> site.fencedBy(entry).filter(token::equals).isEmpty());
    if (!unlisted.isEmpty()) {
      effects.add(new Fence(site.cluster(), site.fence(), unlisted, token));
    }
    for (Member member : ours(site)) {
      if (!isUnder(member, token)) {
        effects.add(patch(site, member, token, Power.AS_IT_IS));
      }
    }
    return effects;
  }

  private List<GroupEffect> halt(Site site, FencingToken token, WaitingVms waiting) {
    List<GroupEffect> effects = new ArrayList<>();
    for (Member member : ours(site)) {
      VirtualMachineFact vm = member.vm().orElseThrow();
      if ((!vm.halted() || vm.hasPendingStart()) && !waiting.has(member)) {
        effects.add(patch(site, member, token, idle.toStop(member)));
      } else if (!marked(member, token)
          || member.fencingToken().filter(c -> missedFencing(c, token)).isPresent()) {
        effects.add(patch(site, member, token, idle.toRenew(site, member)));
      }
    }
    return effects;
  }

  /**
   * Whether a token predates the last fencing step because the site was unreachable then. It must
   * be renewed: otherwise a delayed write from when the site was active would still succeed, and
   * unfence or start the VM. Fencing and ownership transfer each add one epoch. Renewal can wait
   * while a failover is in progress.
   */
  private boolean missedFencing(FencingToken mark, FencingToken now) {
    boolean rests =
        observed.ownership().filter(o -> o.ownership().owner() instanceof Owner.At).isPresent();
    return rests && mark.epoch() + 1 < now.epoch();
  }

  /** The VMs that are waiting because of the boot order, or for their old guests to stop. */
  WaitingVms waiting(Site site, PowerAction desired) {
    WaitingVms inOrder = waitingInOrder(site, desired);
    return desired == PowerAction.RUN
        ? inOrder.andFor(
            RemoteWriters.seenFrom(site.cluster(), observed.replication(), observed.now()), site)
        : inOrder;
  }

  /**
   * In an emergency and at the standby site, all VMs stop at once, because safety takes precedence.
   */
  private WaitingVms waitingInOrder(Site site, PowerAction desired) {
    BootOrder bootOrder = observed.bootOrder();
    if (bootOrder.isFlat()) {
      return WaitingVms.NONE;
    }
    boolean atOnce = observed.operation().filter(Operation::emergency).isPresent();
    return switch (desired) {
      case RUN -> WaitingVms.toStart(bootOrder, site, staysOff(site));
      case STOP -> atOnce ? WaitingVms.NONE : WaitingVms.toStop(bootOrder, site);
      case HOLD, CLOSE, YIELD, LEAVE -> WaitingVms.NONE;
    };
  }

  private Set<String> staysOff(Site site) {
    Set<String> off = new TreeSet<>(observed.notRecoveredAt(site.cluster()));
    off.addAll(new BlockedVms(observed, site).all());
    site.members().stream()
        .filter(member -> idle.includes(site, member))
        .forEach(member -> off.add(member.name()));
    return off;
  }

  private static PatchVm patch(Site site, Member member, FencingToken token, Power power) {
    VirtualMachineFact vm = member.vm().orElseThrow();
    return new PatchVm(site.cluster(), member.name(), vm, token, power);
  }

  private static boolean isUnder(Member member, FencingToken token) {
    return member.fencingToken().filter(token::equals).isPresent();
  }

  private static boolean hasEpoch(Member member, FencingToken token) {
    return member.fencingToken().filter(own -> own.epoch() == token.epoch()).isPresent();
  }

  private static boolean marked(Member member, FencingToken token) {
    return member.fencingToken().filter(token::sameGroup).isPresent();
  }

  /** Members that exist at this site and do not belong to another group. */
  private List<Member> ours(Site site) {
    return site.members().stream()
        .filter(m -> m.vm().isPresent() && m.takenBy().isEmpty())
        .toList();
  }

  private static Set<String> entries(Site site, Predicate<String> which) {
    return site.members().stream()
        .filter(m -> m.takenBy().isEmpty())
        .flatMap(m -> m.fenceEntries().stream())
        .filter(which)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
