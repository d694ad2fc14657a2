package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Resync;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The facts about a group that preflight evaluates.
 *
 * @param failure why the group itself is {@code Failed}; empty if it is not
 * @param missingAtTarget resources that the target needs and does not have
 * @param replication what DRBD reports about the group's disks
 * @param syncing the missing resources are being synced to the target
 * @param refused why this type of failover is refused, whatever the state of the VMs
 * @param frozen evidence that the GroupOwnership is outdated; empty if there is none
 * @param remarks additional messages for a dry run
 * @param stuck what prevents VMs from stopping at the source
 * @param obstacles what would keep VMs from starting at the target; empty in an emergency
 */
public record ObservedGroup(
    Optional<Ownership> ownership,
    Optional<String> failure,
    Health health,
    List<MissingPrerequisite> missingAtTarget,
    Map<ClusterId, Side> sides,
    Replication replication,
    boolean syncing,
    Optional<Refusal> refused,
    Optional<String> frozen,
    List<String> remarks,
    StopObstacles stuck,
    List<Obstacle> obstacles) {

  public ObservedGroup(
      Optional<Ownership> ownership,
      Optional<String> failure,
      Health health,
      List<MissingPrerequisite> missingAtTarget,
      Map<ClusterId, Side> sides,
      Replication replication,
      boolean syncing,
      Optional<Refusal> refused,
      Optional<String> frozen,
      List<String> remarks,
      StopObstacles stuck) {
    this(
        ownership,
        failure,
        health,
        missingAtTarget,
        sides,
        replication,
        syncing,
        refused,
        frozen,
        remarks,
        stuck,
        List.of());
  }

  public ObservedGroup with(Health otherHealth, StopObstacles otherStuck) {
    return new ObservedGroup(
        ownership,
        failure,
        otherHealth,
        missingAtTarget,
        sides,
        replication,
        syncing,
        refused,
        frozen,
        remarks,
        otherStuck,
        obstacles);
  }

  /**
   * @param reason what is wrong or unknown; empty if healthy
   * @param resync the remaining part of a running resync
   * @param busy a line for each disk that routine work disturbs. These disks have no fault, so the
   *     other fields leave them out
   */
  public record Health(State state, String reason, Optional<Resync> resync, List<String> busy) {

    public Health {
      busy = List.copyOf(busy);
    }

    public Health(State state, String reason, Optional<Resync> resync) {
      this(state, reason, resync, List.of());
    }

    public boolean isBusy() {
      return !busy.isEmpty();
    }

    /** The health once the routine work has ended. */
    public Health afterwards() {
      return new Health(state, reason, resync);
    }

    public Health(State state, String reason) {
      this(state, reason, Optional.empty());
    }

    public enum State {
      HEALTHY,
      DEGRADED,
      UNKNOWN
    }
  }
}
