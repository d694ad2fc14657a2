package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Operation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.proof.StuckReplicas;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which DRBD actions a group needs that take no confirmation, because they lose no
 * acknowledged write and give no node the right to write.
 */
public final class DrbdRepairs {

    private final GroupObservation seen;
    private final StuckReplicas stuck;

    public DrbdRepairs(GroupObservation seen) {
        this.seen = seen;
        this.stuck = new StuckReplicas(seen.replication(), seen.now());
    }

    /** All repairs that are due, whether or not a node agent can run them. */
    public List<DrbdCommand> due() {
        Optional<Ownership> ownership = seen.ownership().map(OwnershipSeen::ownership);
        if (ownership.isEmpty()) {
            return List.of();
        }
        List<DrbdCommand> due =
                Stream.of(frozenSources(ownership.get()), leftoverPrimaries(), staleLinks())
                        .flatMap(List::stream)
                        .toList();
        return due.isEmpty() || isHandsOff(ownership.get()) ? List.of() : due;
    }

    private boolean isHandsOff(Ownership ownership) {
        return ownership.holder() instanceof Holder.Unclaimed
                || GroupPolicy.frozenBy(seen).isPresent()
                || (ownership.lock().isEmpty()
                        && seen.definition().filter(Definition::paused).isPresent());
    }

    /** A storage driver may promote a node before the VM opens the disk, so such a node is kept. */
    List<DrbdCommand> leftoverPrimaries() {
        return stuck.leftoverPrimaries().stream()
                .filter(c -> allUsers(c, member -> !member.hosts().contains(c.replica().node())))
                .toList();
    }

    /** During a failover, a dropped link would void the verification of the replication. */
    List<DrbdCommand> staleLinks() {
        return seen.ownership().flatMap(o -> o.ownership().lock()).isPresent()
                ? List.of()
                : stuck.staleLinks();
    }

    private List<DrbdCommand> frozenSources(Ownership ownership) {
        return seen.sites().stream()
                .map(Site::cluster)
                .filter(site -> hasLostTheGroup(site, ownership))
                .flatMap(site -> stuck.frozenPrimaries(site).stream())
                .filter(command -> allUsers(command, Member::halted))
                .toList();
    }

    /** A planned failover is rolled back instead, and its VMs continue when the link returns. */
    private boolean hasLostTheGroup(ClusterId site, Ownership ownership) {
        return switch (ownership.holder()) {
            case Holder.At(var active) -> !active.equals(site);
            case Holder.Moving(var from, _) ->
                    from.equals(site) && seen.operation().filter(Operation::emergency).isPresent();
            case Holder.Unclaimed _ -> false;
        };
    }

    /** Tests the VMs that use the resource at the node's site, which must be reachable. */
    private boolean allUsers(DrbdCommand command, Predicate<Member> test) {
        Set<String> vms = seen.replication().vmsOf(command.replica().state().resource());
        return seen.site(command.replica().cluster())
                .filter(Site::known)
                .filter(
                        site ->
                                site.members().stream()
                                        .filter(member -> vms.contains(member.name()))
                                        .allMatch(test))
                .isPresent();
    }
}
