package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.ObservedGroup.Health.State;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.status.Diagnosis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What blocks a planned failover of a group. Requests, dry runs and the ReadyForFailover condition
 * share this check.
 *
 * @param blockers all refusals, if at least one of them is certain; otherwise empty
 * @param notYet all refusals, if each is uncertain or transient
 */
public record Readiness(List<Refusal> blockers, List<Refusal> notYet) {

  public Readiness {
    blockers = List.copyOf(blockers);
    notYet = List.copyOf(notYet);
  }

  public static Readiness of(GroupId group, ObservedGroup at, ClusterId source, ClusterId target) {
    List<Refusal> wrong = new ArrayList<>();
    List<Refusal> notYet = new ArrayList<>();
    at.refused().ifPresent(wrong::add);
    at.failure()
        .ifPresent(
            failure -> wrong.add(new Refusal(new ReadinessCause.GroupFailed(group, failure))));
    List<String> replication = Stream.of(at.health().reason()).filter(r -> !r.isEmpty()).toList();
    Stream.of(source, target)
        .filter(site -> !isReachable(at, site))
        .map(site -> new ReadinessCause.SiteUnreachable(group, site, target, replication))
        .forEach(cause -> notYet.add(new Refusal(cause)));
    at.stuck().locked(group, source).ifPresent(notYet::add);
    at.stuck().leftoverPrimaries(group).ifPresent(wrong::add);
    // What an unreachable site is missing is unknown, and replication may recover with it.
    boolean unreachable = !isReachable(at, source) || !isReachable(at, target);
    if (isReachable(at, target) && !at.missingAtTarget().isEmpty()) {
      // Missing resources are about to be synced.
      (at.syncing() || unreachable ? notYet : wrong)
          .add(resourcesMissing(group, target, at.missingAtTarget()));
    }
    if (!at.obstacles().isEmpty()) {
      boolean temporary = at.obstacles().stream().allMatch(Obstacle::isTemporary);
      (temporary || unreachable ? notYet : wrong)
          .add(new Refusal(ReadinessCause.CannotStart.of(group, target, at.obstacles())));
    }
    // Replication to an unreachable site cannot be repaired, so it is only listed as a detail.
    if (at.health().state() != State.HEALTHY && !unreachable) {
      (at.health().state() == State.UNKNOWN ? notYet : wrong)
          .add(new Refusal(notHealthy(group, at.health(), replication)));
    }
    if (at.health().isBusy() && !unreachable) {
      notYet.add(new Refusal(new ReadinessCause.Busy(group, at.health().busy())));
    }
    // Problems that a user must act on first are listed first.
    List<Refusal> all =
        Stream.of(at.stuck().onLostHosts(group, source, target), at.stuck().attached(group, source))
            .flatMap(Optional::stream)
            .collect(Collectors.toCollection(ArrayList::new));
    all.addAll(wrong);
    all.addAll(notYet);
    boolean known = !wrong.isEmpty() || at.stuck().hostsConfirmedLost();
    return known ? new Readiness(all, List.of()) : new Readiness(List.of(), all);
  }

  static boolean isReachable(ObservedGroup at, ClusterId site) {
    Side side = at.sides().get(site);
    return side != null && side.reachable();
  }

  /** For a target on which no VM can be started now. */
  static Cause targetUnavailable(ClusterId target, Map<ClusterId, Optional<Diagnosis>> sites) {
    String error =
        sites.getOrDefault(target, Optional.empty()).map(Diagnosis::readError).orElse("");
    return error.isEmpty()
        ? new ReadinessCause.TargetUnreachable(target)
        : new ReadinessCause.TargetUnreadable(target, error);
  }

  private static Cause notHealthy(
      GroupId group, ObservedGroup.Health health, List<String> details) {
    return health.resync().isPresent()
        ? new ReadinessCause.Resyncing(group, health.resync().get().described(), details)
        : new ReadinessCause.ReplicationNotHealthy(
            group, health.state() == State.DEGRADED, details);
  }

  static Refusal resourcesMissing(
      GroupId group, ClusterId target, List<MissingPrerequisite> missing) {
    List<String> unknownVms =
        missing.stream()
            .filter(MissingPrerequisite::nowhere)
            .flatMap(m -> m.vm().stream())
            .distinct()
            .toList();
    return new Refusal(
        new ReadinessCause.ResourcesMissing(
            group,
            target,
            unknownVms,
            MissingPrerequisite.names(missing.stream().filter(m -> m.vm().isPresent()).toList()),
            MissingPrerequisite.names(missing.stream().filter(m -> m.vm().isEmpty()).toList())));
  }

  /** Combines all reasons into one refusal. */
  public static Refusal combine(List<Refusal> refusals) {
    return Refusal.combine(refusals);
  }
}
