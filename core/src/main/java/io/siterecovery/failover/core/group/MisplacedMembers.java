package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.Member.Disk;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Members that exist only at the site that does not hold their group, because a user listed a VM of
 * the other site.
 *
 * <p>Safety: if such a VM were stopped, it would run nowhere. So it is left alone and reported. But
 * if the VM has a mark of Site Recovery, or if anything of it exists at the holder, it is kept
 * stopped like every other member, because it may be started at the holder at any moment.
 */
final class MisplacedMembers {

    private final GroupObservation seen;

    MisplacedMembers(GroupObservation seen) {
        this.seen = seen;
    }

    boolean includes(Site site, Member member) {
        return isUnmarked(site, member)
                && member.takenBy().isEmpty()
                && member.disks().stream().noneMatch(Disk::isElsewhere)
                && holder().filter(holder -> isNotAt(holder, site, member)).isPresent();
    }

    /**
     * Whether a VM may still run at the other site, as far as that site has ever reported. This
     * concerns VMs that joined the group after Grant, because Grant did not prove that they are off
     * there. Until that is proven, the VM gets no claim here and is not started.
     */
    boolean isUpElsewhere(Site here, Member member, Claim claim) {
        boolean isNew = member.claim().filter(claim::sameGroup).isEmpty();
        boolean isBack = !isNew && wasAwayAtGrant(member, claim);
        return seen.sites().stream()
                .filter(site -> !site.cluster().equals(here.cluster()))
                .anyMatch(
                        site ->
                                site.member(member.name()).stream()
                                        .filter(twin -> twin.power() != Power.DOWN)
                                        .anyMatch(
                                                twin ->
                                                        isNew
                                                                || (site.known()
                                                                        ? isUnmarked(site, twin)
                                                                        : isBack)));
    }

    /**
     * Whether the VM was not a member when the group was granted to this site. Then it still has
     * the claim of an earlier epoch. All other VMs get the new claim before the operation releases
     * its lock.
     */
    private boolean wasAwayAtGrant(Member member, Claim claim) {
        boolean operating = seen.ownership().flatMap(o -> o.ownership().lock()).isPresent();
        return !operating && member.claim().filter(c -> c.epoch() < claim.epoch()).isPresent();
    }

    /**
     * The VMs that joined the group and may still run at the silent other site. Site Recovery
     * cannot prove by itself that they are off; a user has to order a Failover to this site.
     */
    Set<String> unprovenAt(ClusterId cluster) {
        Optional<Site> here = seen.holder().filter(cluster::equals).flatMap(seen::site);
        if (here.isEmpty() || seen.sites().stream().allMatch(Site::known)) {
            return Set.of();
        }
        Claim claim =
                seen.ownership().orElseThrow().ownership().claim(seen.deployment(), seen.group());
        return here.get().members().stream()
                .filter(member -> member.vm().isPresent() && member.takenBy().isEmpty())
                .filter(member -> member.claim().filter(claim::equals).isEmpty())
                .filter(member -> member.power() == Power.DOWN)
                .filter(member -> isUpElsewhere(here.get(), member, claim))
                .map(Member::name)
                .collect(Collectors.toSet());
    }

    /** The fault to report about these members, if there are any. */
    Optional<String> fault() {
        List<String> faults =
                seen.sites().stream()
                        .flatMap(
                                site ->
                                        site.members().stream()
                                                .filter(member -> includes(site, member))
                                                .map(member -> fault(site, member)))
                        .toList();
        return faults.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", faults));
    }

    private String fault(Site site, Member member) {
        return ("VM %s is on %s only, and the group is held by %s: it is left alone, and not"
                        + " protected. Take it out of the group, or bring it to %s first")
                .formatted(
                        member.name(),
                        site.cluster(),
                        holder().map(Site::cluster).map(ClusterId::name).orElse("nobody"),
                        holder().map(Site::cluster).map(ClusterId::name).orElse("its holder"));
    }

    private static boolean isUnmarked(Site site, Member member) {
        return member.vm()
                        .filter(vm -> !vm.meta().annotations().containsKey(ApiGroups.COPY_OF))
                        .isPresent()
                && member.claim().isEmpty()
                && site.fencedBy(member.name()).isEmpty();
    }

    /**
     * Whether nothing of the VM exists at the holder. The last known state of the holder counts, so
     * that a short silence of the holder does not stop the VM.
     */
    private static boolean isNotAt(Site holder, Site site, Member member) {
        return !holder.cluster().equals(site.cluster())
                && holder.complete()
                && holder.member(member.name()).stream()
                        .allMatch(twin -> twin.vm().isEmpty() && twin.power() == Power.DOWN);
    }

    private Optional<Site> holder() {
        return seen.ownership().flatMap(o -> o.ownership().holder().home()).flatMap(seen::site);
    }
}
