package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Forecast.Fix;
import io.siterecovery.failover.core.proof.QuorumVotes.Kind;
import io.siterecovery.failover.core.proof.QuorumVotes.Member;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the next LINSTOR command toward the layout that survives the loss of either site: equal
 * numbers of disks at both sites, a vote at a third site, {@code quorum majority}, and VMs on nodes
 * with a disk.
 */
record LayoutAdvice(String resource, QuorumVotes votes, Nodes active, Nodes standby) {

    /** The nodes of a site that have the resource. */
    record Nodes(ClusterId site, Set<String> names) implements Predicate<Member> {
        @Override
        public boolean test(Member member) {
            return names.contains(member.node());
        }
    }

    /** Empty if the layout is not the cause. */
    Optional<Fix> next() {
        return unconnected()
                .or(this::unbalanced)
                .or(this::thirdSite)
                .or(this::setting)
                .or(this::disklessHost);
    }

    private Optional<Fix> unconnected() {
        return first(m -> m.kind() == Kind.TIE_BREAKER && !m.connected())
                .map(
                        node ->
                                new Fix(
                                        "connect the tie-breaker %s, or remove it".formatted(node),
                                        "linstor resource delete %s %s".formatted(node, resource)));
    }

    /** Tie-breakers count only if the number of disks is even. */
    private Optional<Fix> unbalanced() {
        int more = votes.count(Kind.DISK, active) - votes.count(Kind.DISK, standby);
        return more == 0
                ? Optional.empty()
                : Optional.of(addReplica(resource, (more > 0 ? standby : active).site()));
    }

    static Fix addReplica(String resource, ClusterId site) {
        return new Fix(
                "add a replica on a node of " + site,
                "linstor resource create <node> %s --storage-pool <pool>".formatted(resource));
    }

    private Optional<Fix> thirdSite() {
        Predicate<Member> elsewhere = active.or(standby).negate();
        if (votes.count(Kind.DISK, elsewhere) > 0) {
            return Optional.empty();
        }
        if (votes.count(Kind.TIE_BREAKER, elsewhere) == 0) {
            return Optional.of(
                    new Fix(
                            "add a tie-breaker on a node at a third site",
                            "linstor resource create --drbd-diskless <node> " + resource));
        }
        return disklessHost().or(this::standbyVote);
    }

    /** See {@link QuorumEvidence#disklessWriters}. */
    private Optional<Fix> disklessHost() {
        return first(active.and(m -> m.kind() != Kind.DISK))
                .map(
                        node ->
                                new Fix(
                                        "run the VM on a node that has a replica, then remove the diskless resource from "
                                                + node,
                                        "linstor resource delete %s %s".formatted(node, resource)));
    }

    private Optional<Fix> standbyVote() {
        return first(standby.and(m -> m.kind() == Kind.TIE_BREAKER))
                .map(
                        node ->
                                new Fix(
                                        "exclude the diskless node %s from the quorum (LINSTOR 1.34 or later)"
                                                .formatted(node),
                                        "linstor resource modify --drbd-client %s %s"
                                                .formatted(node, resource)));
    }

    private Optional<Fix> setting() {
        return votes.setting().equals("majority")
                ? Optional.empty()
                : Optional.of(
                        new Fix(
                                "set quorum to majority",
                                "linstor resource-definition set-property %s DrbdOptions/Resource/quorum majority"
                                        .formatted(resource)));
    }

    private Optional<String> first(Predicate<Member> which) {
        return votes.members().stream().filter(which).map(Member::node).sorted().findFirst();
    }
}
