package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Members that exist only at the standby site, because a user listed a VM from the wrong cluster.
 *
 * <p>Safety: stopping such a VM would leave it running nowhere, so it is only reported. If it has a
 * Site Recovery marker, or any part of it exists at the active site, it is kept stopped like any
 * other member, because it could start at the active site at any time.
 */
public final class MisplacedMembers {

  private final GroupObservation observed;

  public MisplacedMembers(GroupObservation observed) {
    this.observed = observed;
  }

  public boolean includes(Site site, Member member) {
    return isUnmarked(site, member)
        && member.takenBy().isEmpty()
        && member.disks().stream().noneMatch(Disk::isElsewhere)
        && activeSite().filter(holder -> isNotAt(holder, site, member)).isPresent();
  }

  /**
   * Whether a VM may still be running at the other site, according to that site's last report. This
   * applies to VMs added after the ownership transfer, which did not verify that they are stopped.
   * Until that is verified, the VM gets no fencing token here and is not started.
   */
  public boolean isUpElsewhere(Site here, Member member, FencingToken token) {
    boolean isNew = member.fencingToken().filter(token::sameGroup).isEmpty();
    boolean isBack = !isNew && missedOwnershipTransfer(member, token);
    return observed.sites().stream()
        .filter(site -> !site.cluster().equals(here.cluster()))
        .anyMatch(site ->
            site.member(member.name()).stream()
                .filter(namesake -> namesake.power() != Power.DOWN)
                .anyMatch(
                    namesake -> isNew || (site.known() ? isUnmarked(site, namesake) : isBack)));
  }

  /**
   * Whether the VM was not a member at the ownership transfer, and so still has a token from an
   * earlier epoch. All other VMs get the new token before the failover releases its lock.
   */
  private boolean missedOwnershipTransfer(Member member, FencingToken token) {
    boolean operating = observed.ownership().flatMap(o -> o.ownership().lock()).isPresent();
    return !operating && member.fencingToken().filter(c -> c.epoch() < token.epoch()).isPresent();
  }

  /**
   * Newly added VMs that may still be running at the unreachable other site. Site Recovery cannot
   * verify that they are stopped, so a user must request a failover to this site.
   */
  public Set<String> unverifiedAt(ClusterId cluster) {
    Optional<Site> here = observed.activeSite().filter(cluster::equals).flatMap(observed::site);
    if (here.isEmpty() || observed.sites().stream().allMatch(Site::known)) {
      return Set.of();
    }
    FencingToken token =
        observed
            .ownership()
            .orElseThrow()
            .ownership()
            .fencingToken(observed.deployment(), observed.group());
    return here.get().members().stream()
        .filter(member -> member.vm().isPresent() && member.takenBy().isEmpty())
        .filter(member -> member.fencingToken().filter(token::equals).isEmpty())
        .filter(member -> member.power() == Power.DOWN)
        .filter(member -> isUpElsewhere(here.get(), member, token))
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  /** The fault to report about these members, if there are any. */
  public Optional<String> fault() {
    List<String> faults =
        observed.sites().stream()
            .flatMap(site ->
                site.members().stream()
                    .filter(member -> includes(site, member))
                    .map(member -> fault(site, member)))
            .toList();
    return faults.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", faults));
  }

  private String fault(Site site, Member member) {
    String active = activeSite().orElseThrow().cluster().name();
    return ("VM %s exists only on %s, but the active site is %s, so the VM is not managed or"
            + " protected. Remove it from the group, or migrate it to %s first")
        .formatted(member.name(), site.cluster(), active, active);
  }

  private static boolean isUnmarked(Site site, Member member) {
    return member
            .vm()
            .filter(vm -> !vm.meta().annotations().containsKey(ApiGroups.COPY_OF))
            .isPresent()
        && member.fencingToken().isEmpty()
        && site.fencedBy(member.name()).isEmpty();
  }

  /**
   * Whether no part of the VM exists at the active site. Uses the last known state, so that a brief
   * outage of that site does not stop the VM.
   */
  private static boolean isNotAt(Site holder, Site site, Member member) {
    return !holder.cluster().equals(site.cluster())
        && holder.complete()
        && holder.member(member.name()).stream()
            .allMatch(namesake -> namesake.vm().isEmpty() && namesake.power() == Power.DOWN);
  }

  private Optional<Site> activeSite() {
    return observed.ownership().flatMap(o -> o.ownership().owner().home()).flatMap(observed::site);
  }
}
