package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.MismatchedLinks;
import io.siterecovery.failover.core.repair.StuckReplicas;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects the DRBD repairs that need no confirmation, because they lose no acknowledged write and
 * grant no node write access.
 */
public final class DrbdRepairs {

  private final GroupObservation observed;
  private final StuckReplicas stuck;

  public DrbdRepairs(GroupObservation observed) {
    this.observed = observed;
    this.stuck = new StuckReplicas(observed.replication(), observed.now());
  }

  /** All repairs that are due, whether or not a node agent can run them. */
  public List<DrbdCommand> due() {
    Optional<Ownership> ownership = observed.ownership().map(ObservedOwnership::ownership);
    if (ownership.isEmpty()) {
      return List.of();
    }
    List<DrbdCommand> due =
        Stream.of(
                frozenSources(ownership.get()),
                leftoverPrimaries(),
                staleLinks(),
                mismatchedLinks(ownership.get()))
            .flatMap(List::stream)
            .toList();
    return due.isEmpty() || isHandsOff(ownership.get()) ? List.of() : due;
  }

  private boolean isHandsOff(Ownership ownership) {
    return ownership.owner() instanceof Owner.Unclaimed
        || observed.frozenBy().isPresent()
        || (ownership.lock().isEmpty()
            && observed.definition().filter(Definition::paused).isPresent());
  }

  private List<DrbdCommand> mismatchedLinks(Ownership ownership) {
    return ownership.lock().isEmpty() && ownership.owner() instanceof Owner.At(var active)
        ? MismatchedLinks.connects(observed.replication(), active, observed.now())
        : List.of();
  }

  /** A storage driver may promote a node before the VM opens the disk, so such a node is kept. */
  List<DrbdCommand> leftoverPrimaries() {
    return stuck.leftoverPrimaries().stream()
        .filter(c -> allUsers(c, member -> !member.hosts().contains(c.replica().node())))
        .toList();
  }

  public List<DrbdCommand> staleLinks() {
    Optional<Ownership> locked =
        observed
            .ownership()
            .map(ObservedOwnership::ownership)
            .filter(ownership -> ownership.lock().isPresent());
    return stuck.staleLinks().stream()
        .filter(repair -> locked.stream().allMatch(o -> helpsFailover(repair, o)))
        .toList();
  }

  /**
   * Until it transfers the group, a failover waits for equal disks. A dropped link would void its
   * verification, and after the transfer a resync could overwrite what a VM has read.
   */
  private static boolean helpsFailover(DrbdCommand repair, Ownership ownership) {
    return ownership.owner() instanceof Owner.Moving && !repair.dropsLink();
  }

  /** Releases of the former site's Primaries, whose halted guests wait for suspended writes. */
  public List<DrbdCommand> frozenSources() {
    return observed.ownership().map(o -> frozenSources(o.ownership())).orElse(List.of());
  }

  private List<DrbdCommand> frozenSources(Ownership ownership) {
    return observed.sites().stream()
        .map(Site::cluster)
        .filter(site -> hasLostTheGroup(site, ownership))
        .flatMap(site -> stuck.frozenPrimaries(site).stream())
        .filter(command -> allUsers(command, Member::halted))
        .toList();
  }

  /** A planned failover is rolled back instead, and its VMs continue when the link returns. */
  private boolean hasLostTheGroup(ClusterId site, Ownership ownership) {
    return switch (ownership.owner()) {
      case Owner.At(var active) -> !active.equals(site);
      case Owner.Moving(var from, _) ->
          from.equals(site) && observed.operation().filter(Operation::emergency).isPresent();
      case Owner.Unclaimed _ -> false;
    };
  }

  /** Tests the VMs that use the resource at the node's site, which must be reachable. */
  private boolean allUsers(DrbdCommand command, Predicate<Member> test) {
    Set<String> vms = observed.replication().vmsOf(command.replica().state().resource());
    return observed
        .site(command.replica().cluster())
        .filter(Site::known)
        .filter(site ->
            site.members().stream().filter(member -> vms.contains(member.name())).allMatch(test))
        .isPresent();
  }
}
