package io.siterecovery.failover.core.group.power;

import static java.util.stream.Collectors.toSet;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.model.BootOrder;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * VMs at one site that are waiting to start or stop, usually because of the boot order.
 *
 * @param turns for each waiting VM, the VMs it is waiting for
 */
public record WaitingVms(Map<String, Set<String>> turns) {

  static final WaitingVms NONE = new WaitingVms(Map.of());

  private static final int SHOWN = 3;

  /**
   * @param left VMs that are not to be started, so that no other VM waits for them
   */
  static WaitingVms toStart(BootOrder bootOrder, Site site, Set<String> left) {
    Set<String> ready = all(site, m -> m.ready(bootOrder.asksGuestAgent(m.name())));
    ready.addAll(left);
    return of(bootOrder.waitingToStart(ready::contains), all(site, PowerSwitch::isOff));
  }

  static WaitingVms toStop(BootOrder bootOrder, Site site) {
    Set<String> up = all(site, WaitingVms::isStillToStop);
    return of(
        bootOrder.waitingToStop(vm -> !up.contains(vm)),
        all(site, m -> m.vm().isPresent() && !m.halted()));
  }

  /**
   * @param writers for each VM, the nodes of the other site that still write to its disks
   */
  WaitingVms andFor(Map<String, Set<String>> writers, Site site) {
    if (writers.isEmpty()) {
      return this;
    }
    Map<String, Set<String>> more = new TreeMap<>(turns);
    writers.forEach((vm, nodes) ->
        more.put(vm, Set.of("the guest on " + String.join(", ", nodes) + " to stop")));
    return of(more, all(site, PowerSwitch::isOff));
  }

  private static WaitingVms of(Map<String, Set<String>> turns, Set<String> concerned) {
    turns.keySet().retainAll(concerned);
    return new WaitingVms(turns);
  }

  private static Set<String> all(Site site, Predicate<Member> which) {
    return site.members().stream().filter(which).map(Member::name).collect(toSet());
  }

  /**
   * Whether other VMs have to wait until this VM is stopped. A VM of another group does not count,
   * because it would never be stopped.
   */
  private static boolean isStillToStop(Member member) {
    return member.takenBy().isEmpty()
        && member.vm().isPresent()
        && !(member.halted() && member.power() == Power.DOWN);
  }

  public boolean has(Member member) {
    return turns.containsKey(member.name());
  }

  /** Names of the VMs that a VM waits for, the first few of them; empty if it does not wait. */
  public String shown(String vm) {
    Set<String> others = turns.getOrDefault(vm, Set.of());
    String some = String.join(", ", others.stream().limit(SHOWN).toList());
    return others.size() > SHOWN ? some + " and " + (others.size() - SHOWN) + " more" : some;
  }

  /**
   * The reason why a VM differs from the state of its group, if the boot order causes the
   * difference.
   */
  public Optional<String> reason(Member member) {
    if (has(member)) {
      String how = member.halted() ? "waiting for " : "stops after ";
      return Optional.of(how + shown(member.name()));
    }
    boolean waitedFor = turns.values().stream().anyMatch(t -> t.contains(member.name()));
    return waitedFor && !member.halted() && member.power() == Power.UP
        ? Optional.of("not ready")
        : Optional.empty();
  }
}
