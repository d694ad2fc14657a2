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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Selects the active site for a group that has none. Either the group is new, or its GroupOwnership
 * was lost with the quorum cluster's data.
 *
 * <p>Users recreate their VMs and edit their annotations, but they cannot edit the fences. So the
 * fences decide which site was active: the one at which they leave VMs open, or the source if a
 * failover has fenced both. If they do not settle it, only a site at which VMs are running can
 * become active, which starts nothing that was not already writing. Any other case is for an
 * operator, who can decide which data to keep.
 */
public final class ActiveSiteSelection {

  /** Whether the fencing tokens show that the group has had an active site. */
  public static boolean wasOwned(GroupObservation observed) {
    return latestEpoch(observed) > 0;
  }

  /** The latest epoch in the fencing tokens of the group's VMs and fences; 0 if there are none. */
  public static long latestEpoch(GroupObservation observed) {
    return observed.sites().stream()
        .mapToLong(site -> Math.max(tokenEpoch(observed, site), fenceEpoch(observed, site)))
        .max()
        .orElse(0);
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
        .filter(site -> site.anyRunning() || byFences(observed).isPresent())
        .or(() -> on.isEmpty() && !wasOwned(observed) ? ownedAndOff(observed) : Optional.empty())
        .map(Site::cluster);
  }

  /** The VMs that a failover had left fenced at a site where the others could run. */
  public static Set<String> notRecovered(GroupObservation observed, ClusterId active) {
    Site site = observed.site(active).orElseThrow();
    Set<String> fenced = new HashSet<>(defined(observed));
    fenced.removeIf(vm -> fence(observed, site, vm) == 0);
    return fenced.equals(defined(observed)) ? Set.of() : fenced;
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

  /** What an operator must resolve before an active site can be selected. */
  public static Optional<String> obstacle(GroupObservation observed) {
    return lastActiveSite(observed)
        .filter(last -> !last.anyRunning())
        .flatMap(last -> obstacle(observed, last, other(observed, last)));
  }

  private static Optional<String> obstacle(GroupObservation observed, Site last, Site other) {
    if (isOn(other)) {
      return Optional.of(
          ("%1$s was the last active site, but VMs are running only on %2$s, so no VM is started or stopped."
                  + " To keep %1$s active, stop the VMs on %2$s. To make %2$s active instead, %3$s")
              .formatted(last.cluster(), other.cluster(), setActive(observed, other)));
    }
    return byFences(observed).isPresent()
        ? Optional.empty()
        : Optional.of(
            ("the fences do not show which site was active, and no VM is running. The VMs on %s have"
                    + " the latest fencing token. If that site has the latest data, %s")
                .formatted(last.cluster(), setActive(observed, last)));
  }

  /** The command that makes the site active which was so last, if one is known. */
  public static Optional<String> toResume(GroupObservation observed) {
    // VMs that a user has started past the fence have the newest data, whatever the fences say.
    return latestBy(observed, site -> tokenEpoch(observed, site))
        .filter(Site::anyRunning)
        .or(() -> lastActiveSite(observed))
        .filter(_ -> observed.sites().stream().allMatch(Site::known))
        .map(site -> setActive(observed, site));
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

  private static String manualInstructions(
      GroupObservation observed, ClusterId unreachable, Site last) {
    return "%s is unreachable, and %s was the last active site. %s %s"
        .formatted(
            unreachable,
            last.cluster(),
            unreachable.equals(last.cluster())
                ? "Before you request an emergency failover,"
                : "If you are sure that " + unreachable + " is down,",
            setActive(observed, last));
  }

  /**
   * The ProtectionGroup at the new active site may be a {@code stopped} copy, so the patch also
   * sets a pending desired state that keeps running VMs up. It includes the resourceVersion, so it
   * fails if a failover has changed the GroupOwnership since.
   */
  private static String setActive(GroupObservation observed, Site site) {
    long epoch =
        Math.max(
            latestEpoch(observed), observed.ownership().map(o -> o.ownership().epoch()).orElse(0L));
    return Commands.runOnQuorumCluster(
        Commands.setActiveSite(
            observed.group(),
            observed.deployment(),
            site.cluster(),
            epoch + 1,
            isOn(site),
            observed.ownership().map(ObservedOwnership::resourceVersion)));
  }

  private static boolean isOn(Site site) {
    return site.anyRunning() || site.anyConfiguredToRun();
  }

  /** The site that the fences show, or else the one that the tokens on the VMs suggest. */
  private static Optional<Site> lastActiveSite(GroupObservation observed) {
    return byFences(observed).or(() -> latestBy(observed, site -> tokenEpoch(observed, site)));
  }

  private static Optional<Site> byFences(GroupObservation observed) {
    if (isOpenAtBothSites(observed)) {
      return Optional.empty();
    }
    List<Site> open = openSites(observed);
    if (open.isEmpty()) {
      // A failover renews the entries of its source.
      return latestBy(observed, site -> fenceEpoch(observed, site));
    }
    return open.size() == 1 ? Optional.of(open.getFirst()) : Optional.empty();
  }

  /** As after a failover that could not fence its source. */
  private static boolean isOpenAtBothSites(GroupObservation observed) {
    return observed.sites().stream()
        .flatMap(site -> site.members().stream())
        .filter(vm -> epoch(observed, vm.fencingToken()) > 0)
        .anyMatch(vm -> observed.sites().stream().noneMatch(site -> site.fences(vm.name())));
  }

  /** The sites at which a VM is open that the group has fenced at the other site. */
  private static List<Site> openSites(GroupObservation observed) {
    return observed.sites().stream()
        .filter(site ->
            site.members().stream()
                .map(Member::name)
                .anyMatch(vm -> !site.fences(vm) && fence(observed, other(observed, site), vm) > 0))
        .toList();
  }

  /**
   * The site with the latest epoch, if there is exactly one. Terms are not compared, because a
   * later instance may have written its token to a VM that it only keeps stopped.
   */
  private static Optional<Site> latestBy(GroupObservation observed, ToLongFunction<Site> epoch) {
    Site first = observed.sites().getFirst();
    Site last = observed.sites().getLast();
    long lead = epoch.applyAsLong(first) - epoch.applyAsLong(last);
    return lead == 0 ? Optional.empty() : Optional.of(lead > 0 ? first : last);
  }

  private static Site other(GroupObservation observed, Site site) {
    return observed.site(observed.otherThan(site.cluster())).orElseThrow();
  }

  private static long tokenEpoch(GroupObservation observed, Site site) {
    return site.members().stream()
        .mapToLong(vm -> epoch(observed, vm.fencingToken()))
        .max()
        .orElse(0);
  }

  private static long fenceEpoch(GroupObservation observed, Site site) {
    return site.members().stream()
        .mapToLong(vm -> fence(observed, site, vm.name()))
        .max()
        .orElse(0);
  }

  /** The epoch with which the group has fenced a VM; 0 if it has not. */
  private static long fence(GroupObservation observed, Site site, String vm) {
    return epoch(observed, site.fencedBy(vm));
  }

  private static long epoch(GroupObservation observed, Optional<FencingToken> token) {
    FencingToken ours = FencingToken.of(observed.deployment(), observed.group(), 0, 0);
    return token.filter(ours::sameGroup).map(FencingToken::epoch).orElse(0L);
  }

  private ActiveSiteSelection() {}
}
