package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.model.GroupEffect.RecordOrigin;
import io.siterecovery.failover.core.group.model.GroupEffect.SealCopy;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import java.util.Optional;

/**
 * Distinguishes a deleted ProtectionGroup from one that was lost with its cluster. Each copy
 * records the physical cluster that has its original.
 *
 * <p>Safety: a missing original counts as deleted only on that same cluster. A new cluster with the
 * old name never had the original, and the copy may be all that remains of the group.
 */
public final class CopyOrigin {

  private static final String QUORUM = "quorum/";

  /** The origin of a group that is defined in {@code dr-<d>}. */
  public static String ofQuorum(String siteId) {
    return QUORUM + siteId;
  }

  /**
   * Whether the copy outlived the workload cluster of its original. A copy from an earlier release
   * records no origin, so it cannot show a deletion and is kept.
   *
   * @param otherSiteId the cluster at the other site, which has no object of the group
   */
  static boolean outlivedSite(Copy copy, String otherSiteId) {
    String origin = recorded(copy);
    return !otherSiteId.isEmpty() && !origin.startsWith(QUORUM) && !origin.equals(otherSiteId);
  }

  /**
   * Whether the original was on another quorum cluster than this one. Such a copy stays a copy, so
   * that it follows the original again once that is restored.
   */
  static boolean outlivedQuorum(Copy copy, String quorumSiteId) {
    String origin = recorded(copy);
    return !quorumSiteId.isEmpty()
        && origin.startsWith(QUORUM)
        && !origin.equals(ofQuorum(quorumSiteId));
  }

  /**
   * Whether a copy whose original is gone is promoted instead of deleted. A deletion at the standby
   * site must not remove the group, because that namespace may have been cleaned up after a
   * failover.
   *
   * @param active whether the copy is at the active site
   */
  static boolean isKept(GroupId group, Copy copy, boolean active) {
    return !isDeletable(group, copy) || (active && !isOfQuorum(copy));
  }

  /** Whether the control plane created this exact object. */
  public static boolean isDeletable(GroupId group, Copy copy) {
    return Provenance.of(group.namespace(), group.name(), copy.meta(), "").mayDelete();
  }

  public static boolean isOfQuorum(Copy copy) {
    return isOfQuorum(copy.meta());
  }

  public static boolean isOfQuorum(ObjectMeta copy) {
    return copy.annotations().getOrDefault(ApiGroups.COPIED_FROM, "").startsWith(QUORUM);
  }

  /**
   * Whether an original was promoted from a copy. It reverts to a copy if the group is recreated at
   * the other site, as GitOps tools do after pruning it.
   */
  static boolean wasCopy(Copy original) {
    return original.meta().annotations().containsKey(ApiGroups.COPIED_SPEC);
  }

  /** The write that turns a promoted copy into the original. */
  public static Optional<RecordOrigin> promotion(GroupObservation observed) {
    return observed.sites().stream()
        .filter(Site::known)
        .flatMap(site ->
            site
                .copy()
                .filter(c -> c.role() == Copy.Role.PROMOTED)
                .map(copy -> write(site, copy, Optional.empty()))
                .stream())
        .findFirst();
  }

  /**
   * The write that corrects the origin of a copy. It waits until the original's cluster is listed,
   * because older facts may be those of the cluster that it replaced.
   */
  public static Optional<RecordOrigin> correction(GroupObservation observed, Site site, Copy copy) {
    return observed
        .definition()
        .filter(d -> !d.origin().isEmpty() && !d.origin().equals(recorded(copy)))
        .filter(d -> isListed(observed, d))
        .map(d -> write(site, copy, Optional.of(d.origin())));
  }

  /** The write that seals a copy. Its original exists, but may have been created again. */
  public static Optional<SealCopy> seal(GroupObservation observed, Site site, Copy copy) {
    String source = copy.meta().annotations().getOrDefault(ApiGroups.COPY_OF, "");
    return Provenance.of(observed.group().namespace(), observed.group().name(), copy.meta(), source)
        .missingSeal(copy.meta().uid(), false)
        .filter(_ -> observed.definition().filter(d -> isListed(observed, d)).isPresent())
        .map(uid -> new SealCopy(site.cluster(), uid));
  }

  static boolean isListed(GroupObservation observed, Definition original) {
    return original
        .at()
        .flatMap(observed::site)
        .map(Site::known)
        .orElse(observed.quorumClusterListed());
  }

  private static RecordOrigin write(Site site, Copy copy, Optional<String> origin) {
    return new RecordOrigin(site.cluster(), copy.meta().resourceVersion(), origin);
  }

  private static String recorded(Copy copy) {
    return copy.meta().annotations().getOrDefault(ApiGroups.COPIED_FROM, "");
  }

  private CopyOrigin() {}
}
