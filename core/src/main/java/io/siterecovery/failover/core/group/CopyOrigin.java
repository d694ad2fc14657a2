package io.siterecovery.failover.core.group;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.GroupEffect.RecordOrigin;
import io.siterecovery.failover.core.group.GroupEffect.SealCopy;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells a deleted ProtectionGroup from one that was lost with its cluster. Each copy records the
 * physical cluster that has its original.
 *
 * <p>Safety: a missing original is a deletion only on that very cluster. A new cluster under the
 * old name never had the original, and the copy may be all that is left of the group.
 */
public final class CopyOrigin {

    private static final String QUORUM = "quorum/";

    /** Marks an observed copy that is to become the original. It is never written. */
    private static final String INHERITED = "inherited";

    /** The origin of a group that is defined in {@code dr-<d>}. */
    public static String ofQuorum(String siteId) {
        return QUORUM + siteId;
    }

    /**
     * Whether the copy outlived the workload cluster of its original. A copy from an earlier
     * release records no origin, so it cannot show a deletion and is kept.
     *
     * @param otherSiteId the cluster at the other site, which has no object of the group
     */
    public static boolean outlivedSite(Copy copy, String otherSiteId) {
        String origin = recorded(copy);
        return !otherSiteId.isEmpty() && !origin.startsWith(QUORUM) && !origin.equals(otherSiteId);
    }

    /**
     * Whether the original was on another quorum cluster than this one. Such a copy stays a copy,
     * so that it follows the original again once that is restored.
     */
    public static boolean outlivedQuorum(Copy copy, String quorumSiteId) {
        String origin = recorded(copy);
        return !quorumSiteId.isEmpty()
                && origin.startsWith(QUORUM)
                && !origin.equals(ofQuorum(quorumSiteId));
    }

    /**
     * Whether a copy whose original is gone becomes the original, instead of being deleted. The
     * standby site cannot end a group: its namespace may have been cleaned up after a failover.
     *
     * @param active whether the copy is at the site that runs the group
     */
    public static boolean isKept(GroupId group, Copy copy, boolean active) {
        return !isDeletable(group, copy) || (active && !isOfQuorum(copy));
    }

    /** Whether the control plane created this very object. */
    public static boolean isDeletable(GroupId group, Copy copy) {
        return Provenance.of(group.namespace(), group.name(), copy.meta(), "").mayDelete();
    }

    static boolean isOfQuorum(Copy copy) {
        return recorded(copy).startsWith(QUORUM);
    }

    /**
     * Whether an original was a copy before. It is one again if a user creates the group at the
     * other site, as a Git tool does after it has deleted it there.
     */
    public static boolean wasCopy(Copy original) {
        return original.meta().annotations().containsKey(ApiGroups.COPIED_SPEC);
    }

    /** The copy as the original that it is about to become. */
    public static Copy asOriginal(Copy copy) {
        ObjectMeta meta = copy.meta();
        Map<String, String> annotations = new HashMap<>(meta.annotations());
        annotations.remove(ApiGroups.COPY_OF);
        annotations.put(INHERITED, "");
        return new Copy(
                new ObjectMeta(
                        meta.uid(),
                        meta.resourceVersion(),
                        meta.generation(),
                        meta.createdAt(),
                        meta.deletedAt(),
                        annotations),
                copy.spec(),
                copy.status());
    }

    /** The write that turns an inherited copy into the original. */
    static Optional<RecordOrigin> promotion(GroupObservation seen) {
        return seen.sites().stream()
                .filter(Site::known)
                .flatMap(
                        site ->
                                site
                                        .copy()
                                        .filter(c -> c.meta().annotations().containsKey(INHERITED))
                                        .map(copy -> write(site, copy, Optional.empty()))
                                        .stream())
                .findFirst();
    }

    /**
     * The write that corrects the origin of a copy. It waits until the original's cluster is
     * listed, because older facts may be those of the cluster that it replaced.
     */
    static Optional<RecordOrigin> correction(GroupObservation seen, Site site, Copy copy) {
        return seen.definition()
                .filter(d -> !d.origin().isEmpty() && !d.origin().equals(recorded(copy)))
                .filter(d -> isListed(seen, d))
                .map(d -> write(site, copy, Optional.of(d.origin())));
    }

    /** The write that seals a copy. Its original exists, but may have been created again. */
    static Optional<SealCopy> seal(GroupObservation seen, Site site, Copy copy) {
        String source = copy.meta().annotations().getOrDefault(ApiGroups.COPY_OF, "");
        return Provenance.of(seen.group().namespace(), seen.group().name(), copy.meta(), source)
                .missingSeal(copy.meta().uid(), false)
                .filter(_ -> seen.definition().filter(d -> isListed(seen, d)).isPresent())
                .map(uid -> new SealCopy(site.cluster(), uid));
    }

    private static boolean isListed(GroupObservation seen, Definition original) {
        return original.at().flatMap(seen::site).map(Site::known).orElse(seen.hubComplete());
    }

    private static RecordOrigin write(Site site, Copy copy, Optional<String> origin) {
        return new RecordOrigin(site.cluster(), copy.meta().resourceVersion(), origin);
    }

    private static String recorded(Copy copy) {
        return copy.meta().annotations().getOrDefault(ApiGroups.COPIED_FROM, "");
    }

    private CopyOrigin() {}
}
