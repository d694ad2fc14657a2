package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.failover.ObservedGroup.Health.State;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.proof.MismatchedVolumes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the active site for a group that has none. Either the group is new, or its GroupOwnership
 * was deleted or restored from an old backup, in which case the fencing tokens on its VMs are more
 * recent.
 *
 * <p>VMs get a new epoch when their site is fenced and when they are started. The site with the
 * latest epoch was therefore the last that could write, and becomes active again. If VMs run only
 * at the other site, no site is selected, because only an operator can decide which data to keep.
 */
public final class ActiveSiteSelection {

  /** Whether the fencing tokens show that the group has had an active site. */
  public static boolean wasOwned(GroupObservation observed) {
    return latestEpoch(observed) > 0;
  }

  /** The latest epoch in the fencing tokens of the group's VMs; 0 if there are none. */
  public static long latestEpoch(GroupObservation observed) {
    return observed.sites().stream().mapToLong(site -> latestEpoch(observed, site)).max().orElse(0);
  }

  /** The next active site; empty while a site is unreachable or the choice is ambiguous. */
  public static Optional<ClusterId> select(GroupObservation observed) {
    if (!observed.sites().stream().allMatch(Site::known) || obstacle(observed).isPresent()) {
      return Optional.empty();
    }
    // A VM that is off for a moment, but that its cluster would start, counts as running.
    List<Site> on = observed.sites().stream().filter(ActiveSiteSelection::isOn).toList();
    return lastActiveSite(observed)
        .or(() -> on.size() == 1 ? Optional.of(on.getFirst()) : successor(observed, on))
        .filter(site -> site.anyRunning() || lastActiveSite(observed).isPresent())
        .or(() -> on.isEmpty() ? ownedAndOff(observed) : Optional.empty())
        .map(Site::cluster);
  }

  /**
   * The site that has run the VMs since the other one went down. The start guard holds the returned
   * site's VMs until the group has an owner, so they would wait forever. Healthy replication of the
   * same volumes shows that they have not written since.
   */
  private static Optional<Site> successor(GroupObservation observed, List<Site> on) {
    List<Site> running = on.stream().filter(site -> !waitsForRelease(site)).toList();
    List<ClusterId> sites = observed.sites().stream().map(Site::cluster).toList();
    return running.size() == 1
            && MismatchedVolumes.of(observed.replication()).isEmpty()
            && new ReplicationHealth(
                        observed.replication().of(defined(observed)),
                        sites,
                        Optional.of(running.getFirst().cluster()),
                        observed.now())
                    .verdict()
                    .state()
                == State.HEALTHY
        ? Optional.of(running.getFirst())
        : Optional.empty();
  }

  /** The members that some site has. A mistyped name has no disks that could be unhealthy. */
  private static Set<String> defined(GroupObservation observed) {
    return observed.sites().stream()
        .flatMap(site -> site.members().stream())
        .filter(member -> member.vm().isPresent())
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  /** Whether the start guard holds the site's VMs and none of them is scheduled. */
  private static boolean waitsForRelease(Site site) {
    return site.members().stream().anyMatch(member -> site.heldVms().contains(member.name()))
        && site.members().stream()
            .flatMap(member -> member.hosts().stream())
            .allMatch(String::isEmpty);
  }

  /**
   * With {@code vmPower: Owner}, all VMs may be stopped. The site where the group was created then
   * becomes active.
   */
  private static Optional<Site> ownedAndOff(GroupObservation observed) {
    return observed
        .definition()
        .filter(_ -> new IdleVms(observed).areOwned())
        .flatMap(Definition::at)
        .flatMap(observed::site)
        .filter(site -> site.members().stream().anyMatch(m -> m.vm().isPresent()));
  }

  /** A conflict that an operator must resolve before an active site can be selected. */
  public static Optional<String> obstacle(GroupObservation observed) {
    return lastActiveSite(observed)
        .filter(last -> !last.anyRunning())
        .flatMap(last ->
            observed.sites().stream()
                .filter(site -> !site.equals(last))
                .filter(ActiveSiteSelection::isOn)
                .findFirst()
                .map(other -> describeConflict(observed, last, other.cluster())));
  }

  /**
   * Instructions for setting the active site manually while a site is unreachable. None is selected
   * automatically then, because the unreachable site may be running the VMs. Without this, the
   * group could not fail over until that site returns.
   */
  public static Optional<String> manualInstructions(GroupObservation observed) {
    Optional<Site> unreachable =
        observed.sites().stream().filter(site -> !site.reachable()).findFirst();
    return unreachable.flatMap(lost ->
        lastActiveSite(observed)
            .or(() -> onlyOneOn(observed))
            .map(last -> manualInstructions(observed, lost.cluster(), last)));
  }

  /**
   * Breaks a tie between epochs: the only site whose VMs were last known to be configured to run.
   */
  private static Optional<Site> onlyOneOn(GroupObservation observed) {
    List<Site> on = observed.sites().stream().filter(ActiveSiteSelection::isOn).toList();
    return wasOwned(observed) && on.size() == 1 ? Optional.of(on.getFirst()) : Optional.empty();
  }

  /**
   * The ProtectionGroup at the new active site may be a {@code stopped} copy, so the patch also
   * sets a pending desired state that keeps running VMs up. It includes the resourceVersion, so it
   * fails if a failover has changed the GroupOwnership since.
   */
  private static String manualInstructions(
      GroupObservation observed, ClusterId unreachable, Site last) {
    long epoch =
        Math.max(
            latestEpoch(observed), observed.ownership().map(o -> o.ownership().epoch()).orElse(0L));
    return "%s is unreachable, and %s was the last active site. %s run on the quorum cluster: %s"
        .formatted(
            unreachable,
            last.cluster(),
            unreachable.equals(last.cluster())
                ? "Before you request an emergency failover,"
                : "If you are sure that " + unreachable + " is down,",
            Commands.setActiveSite(
                observed.group(),
                observed.deployment(),
                last.cluster(),
                epoch + 1,
                isOn(last),
                observed.ownership().map(ObservedOwnership::resourceVersion)));
  }

  private static String describeConflict(GroupObservation observed, Site last, ClusterId other) {
    List<String> vms =
        last.members().stream()
            .filter(member -> member.vm().isPresent())
            .map(Member::name)
            .toList();
    return ("%s was the last active site, but VMs are running only on %s, so no VM is started or stopped."
            + " To keep %s active, stop the VMs on %s. To make %s active instead, run on %s: %s")
        .formatted(
            last.cluster(),
            other,
            last.cluster(),
            other,
            other,
            last.cluster(),
            Commands.removeFencingTokens(vms, observed.group().namespace()));
  }

  private static boolean isOn(Site site) {
    return site.anyRunning() || site.anyConfiguredToRun();
  }

  /**
   * The site with the latest epoch, if there is exactly one. Terms are not compared, because a
   * later instance may have written its token to a VM that it only keeps stopped.
   */
  private static Optional<Site> lastActiveSite(GroupObservation observed) {
    long latest = latestEpoch(observed);
    List<Site> with =
        observed.sites().stream()
            .filter(site -> latest > 0 && latestEpoch(observed, site) == latest)
            .toList();
    return with.size() == 1 ? Optional.of(with.getFirst()) : Optional.empty();
  }

  private static long latestEpoch(GroupObservation observed, Site site) {
    FencingToken ours = FencingToken.of(observed.deployment(), observed.group(), 0, 0);
    return site.members().stream()
        .map(Member::fencingToken)
        .flatMap(Optional::stream)
        .filter(ours::sameGroup)
        .mapToLong(FencingToken::epoch)
        .max()
        .orElse(0);
  }

  private ActiveSiteSelection() {}
}
