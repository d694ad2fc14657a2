package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.core.group.membership.CopyOrigin;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Compares the {@link CopyOrigin} of copies with the clusters that the deployment has now. */
record CopyOrigins(TenantView view, String quorumNamespace, List<ClusterId> sites) {

    /**
     * The origin that copies of a definition record.
     *
     * @param site empty for a definition in {@code dr-<d>}
     */
    String of(Optional<ClusterId> site) {
        return site.map(at -> siteId(at.name()))
                .orElseGet(() -> CopyOrigin.ofQuorum(siteId(FactKey.QUORUM)));
    }

    /** A site's object of a group. A copy that outlives its original counts as the original. */
    Copy asObserved(
            ClusterId site,
            GroupId group,
            Copy object,
            Supplier<Optional<ObservedOwnership>> owned) {
        String other = (sites.getFirst().equals(site) ? sites.getLast() : sites.getFirst()).name();
        boolean inherited =
                object.isManagedCopy()
                        && lacks(other, group.namespace(), group.name())
                        && lacks(FactKey.QUORUM, quorumNamespace, group.name())
                        && !outlivedQuorum(object)
                        && (CopyOrigin.outlivedSite(object, siteId(other))
                                || CopyOrigin.isKept(
                                        group, object, mayBeActive(site, object, owned.get())));
        return inherited ? CopyOrigin.asOriginal(object) : object;
    }

    /** While a group fails over, either site may end up active. */
    private static boolean mayBeActive(
            ClusterId site, Copy copy, Optional<ObservedOwnership> owned) {
        Ownership ownership =
                owned.map(ObservedOwnership::ownership).orElseGet(Ownership::unclaimed);
        return switch (ownership.owner()) {
            case Owner.At(var active) -> active.equals(site);
            case Owner.Moving _ -> true;
            case Owner.Unclaimed _ -> !"stopped".equals(copy.spec().desiredState());
        };
    }

    boolean outlivedQuorum(Copy copy) {
        return CopyOrigin.outlivedQuorum(copy, siteId(FactKey.QUORUM));
    }

    private boolean lacks(String cluster, String namespace, String group) {
        return view.reachability(cluster).filter(ReachabilityFact::complete).isPresent()
                && !view.list(cluster, ResourceKind.PROTECTION_GROUP, namespace).containsKey(group);
    }

    private String siteId(String cluster) {
        return view.reachability(cluster).map(ReachabilityFact::siteId).orElse("");
    }
}
