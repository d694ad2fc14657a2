package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.failover.GroupSeen.Health.Verdict;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.MismatchedVolumes;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the holder of a group that no site holds. Either the group is new, or its GroupOwnership
 * was deleted or restored from an old backup. Then the claims on its VMs are newer than the record.
 *
 * <p>VMs get a new epoch when the group is closed and when its VMs are started. So the site with
 * the latest epoch was the last that could write, and it holds the group again. If VMs run at the
 * other site only, no holder is selected, because only a person can decide which site's data
 * counts.
 */
final class HolderSelection {

    /** Whether a site has ever held the group, as far as the claims of its VMs show. */
    static boolean wasHeld(GroupObservation seen) {
        return latestEpoch(seen) > 0;
    }

    /** The latest epoch in the claims of the group's VMs; 0 if no VM has a claim. */
    static long latestEpoch(GroupObservation seen) {
        return seen.sites().stream().mapToLong(site -> latestEpoch(seen, site)).max().orElse(0);
    }

    /** The next holder; empty while a site is silent, or while the holder cannot be determined. */
    static Optional<ClusterId> holder(GroupObservation seen) {
        if (!seen.sites().stream().allMatch(Site::known) || obstacle(seen).isPresent()) {
            return Optional.empty();
        }
        // A VM that is off for a moment, but that its cluster would start, counts as running.
        List<Site> on = seen.sites().stream().filter(HolderSelection::isOn).toList();
        return lastHolder(seen)
                .or(() -> on.size() == 1 ? Optional.of(on.getFirst()) : successor(seen, on))
                .filter(site -> site.anyRunning() || lastHolder(seen).isPresent())
                .or(() -> on.isEmpty() ? ownedAndOff(seen) : Optional.empty())
                .map(Site::cluster);
    }

    /**
     * The site that runs the VMs since the other one was lost. The nodes of the lost site stay
     * closed until the group has a holder, so its VMs, which are still set to run there, would wait
     * for ever. Healthy replication of the same volumes shows that none of them has written
     * anything since.
     */
    private static Optional<Site> successor(GroupObservation seen, List<Site> on) {
        List<Site> running = on.stream().filter(site -> !waitsForRelease(seen, site)).toList();
        List<ClusterId> sites = seen.sites().stream().map(Site::cluster).toList();
        return running.size() == 1
                        && MismatchedVolumes.of(seen.replication()).isEmpty()
                        && new ReplicationHealth(
                                                seen.replication().of(defined(seen)),
                                                sites,
                                                Optional.of(running.getFirst().cluster()),
                                                seen.now())
                                        .verdict()
                                        .verdict()
                                == Verdict.HEALTHY
                ? Optional.of(running.getFirst())
                : Optional.empty();
    }

    /** The members that some site has. A mistyped name has no disks that could be unhealthy. */
    private static Set<String> defined(GroupObservation seen) {
        return seen.sites().stream()
                .flatMap(site -> site.members().stream())
                .filter(member -> member.vm().isPresent())
                .map(Member::name)
                .collect(Collectors.toSet());
    }

    /** Whether nodes with the group's DRBD resources are closed there, and no VM has got a node. */
    private static boolean waitsForRelease(GroupObservation seen, Site site) {
        return seen.replication().reports().stream()
                        .filter(report -> report.cluster().equals(site.cluster()))
                        .anyMatch(report -> site.unreleasedNodes().contains(report.node()))
                && site.members().stream()
                        .flatMap(member -> member.hosts().stream())
                        .allMatch(String::isEmpty);
    }

    /**
     * With {@code vmPower: Owner}, owners may keep all VMs off. Then the site where the group was
     * defined becomes the holder.
     */
    private static Optional<Site> ownedAndOff(GroupObservation seen) {
        return seen.definition()
                .filter(_ -> new RestingVms(seen).areOwned())
                .flatMap(Definition::at)
                .flatMap(seen::site)
                .filter(site -> site.members().stream().anyMatch(m -> m.vm().isPresent()));
    }

    /** The conflict that a person has to settle before a holder can be selected. */
    static Optional<String> obstacle(GroupObservation seen) {
        return lastHolder(seen)
                .filter(last -> !last.anyRunning())
                .flatMap(
                        last ->
                                seen.sites().stream()
                                        .filter(site -> !site.equals(last))
                                        .filter(HolderSelection::isOn)
                                        .findFirst()
                                        .map(other -> settle(seen, last, other.cluster())));
    }

    /**
     * The command that a user can type while a site is silent. No holder is selected then, because
     * the silent site may run the VMs. Without this way a group could not be moved for as long as
     * the site is lost.
     */
    static Optional<String> byHand(GroupObservation seen) {
        Optional<Site> silent = seen.sites().stream().filter(site -> !site.reachable()).findFirst();
        return silent.flatMap(
                lost ->
                        lastHolder(seen)
                                .or(() -> onlyOneOn(seen))
                                .map(last -> byHand(seen, lost.cluster(), last)));
    }

    /** Both sites have the latest epoch, and as far as is known only one was to run the VMs. */
    private static Optional<Site> onlyOneOn(GroupObservation seen) {
        List<Site> on = seen.sites().stream().filter(HolderSelection::isOn).toList();
        return wasHeld(seen) && on.size() == 1 ? Optional.of(on.getFirst()) : Optional.empty();
    }

    /**
     * The group's object at the holder may be a copy that says {@code stopped}, so the command also
     * says that running VMs are to run on. It names the resourceVersion, so that it fails if an
     * operation has changed the GroupOwnership since.
     */
    private static String byHand(GroupObservation seen, ClusterId silent, Site last) {
        long epoch =
                Math.max(
                        latestEpoch(seen),
                        seen.ownership().map(o -> o.ownership().epoch()).orElse(0L));
        return ("%s does not answer, and %s held the group last. %s type on the quorum cluster: kubectl"
                        + " patch groupownership %s -n dr-%s --type merge -p"
                        + " '{\"spec\":{\"holder\":{\"at\":\"%s\",\"moving\":null,\"unclaimed\":null},\"epoch\":%d%s}%s}'")
                .formatted(
                        silent,
                        last.cluster(),
                        silent.equals(last.cluster())
                                ? "To order an emergency, first"
                                : "If " + silent + " is off for sure,",
                        seen.group().ownershipName(),
                        seen.deployment(),
                        last.cluster(),
                        epoch + 1,
                        isOn(last) ? ",\"meant\":\"running\"" : "",
                        seen.ownership()
                                .map(OwnershipSeen::resourceVersion)
                                .map(",\"metadata\":{\"resourceVersion\":\"%s\"}"::formatted)
                                .orElse(""));
    }

    private static String settle(GroupObservation seen, Site last, ClusterId other) {
        String vms =
                last.members().stream()
                        .filter(member -> member.vm().isPresent())
                        .map(Member::name)
                        .collect(Collectors.joining(" "));
        return ("%s held it last, and VMs run on %s alone; nothing is started or stopped. Stop them"
                        + " there, and %s holds it again. Or, to have %s hold it, type on %s: kubectl"
                        + " annotate vm %s %s- -n %s")
                .formatted(
                        last.cluster(),
                        other,
                        last.cluster(),
                        other,
                        last.cluster(),
                        vms,
                        ApiGroups.CLAIM,
                        seen.group().namespace());
    }

    private static boolean isOn(Site site) {
        return site.anyRunning() || site.anyMeant();
    }

    /**
     * The site with the latest epoch, if there is exactly one. Terms are not compared, because a
     * later instance may have written its claim to a VM that is only kept stopped.
     */
    private static Optional<Site> lastHolder(GroupObservation seen) {
        long latest = latestEpoch(seen);
        List<Site> with =
                seen.sites().stream()
                        .filter(site -> latest > 0 && latestEpoch(seen, site) == latest)
                        .toList();
        return with.size() == 1 ? Optional.of(with.getFirst()) : Optional.empty();
    }

    private static long latestEpoch(GroupObservation seen, Site site) {
        Claim ours = Claim.of(seen.deployment(), seen.group(), 0, 0);
        return site.members().stream()
                .map(Member::claim)
                .flatMap(Optional::stream)
                .filter(ours::sameGroup)
                .mapToLong(Claim::epoch)
                .max()
                .orElse(0);
    }

    private HolderSelection() {}
}
