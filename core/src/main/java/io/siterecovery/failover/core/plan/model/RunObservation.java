package io.siterecovery.failover.core.plan.model;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.RecoveryDecisionSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The facts that a decision about a started run may depend on.
 *
 * @param watchedSince when this instance of the control plane took over the deployment
 * @param failovers the Failovers in {@code dr-<d>}, by name
 * @param tests the TestFailovers in {@code dr-<d>}, by name
 * @param jobs the Jobs of the hooks that are running, by {@code <namespace>/<name>}; no entry if
 *     the site did not respond
 * @param rejected why a Failover, TestFailover or Job cannot be created, by its name
 * @param done the batches that this instance has carried out, each with what it could not do
 * @param capacity empty until the target has been read
 * @param otherRuns those that have started and not ended
 * @param decisions the RecoveryDecisions for this run that have no status yet, oldest first
 */
public record RunObservation(
    Instant now,
    Instant watchedSince,
    Function<String, Optional<CustomResourceFact>> failovers,
    Function<String, Optional<CustomResourceFact>> tests,
    Map<String, HookState> jobs,
    Map<String, String> rejected,
    Map<RunEffect.Batch, List<String>> done,
    Optional<TargetCapacity> capacity,
    Function<GroupId, GroupState> groups,
    Source source,
    List<Run> otherRuns,
    List<UserDecision> decisions,
    Function<GroupId, Contents> contents) {

  /**
   * @param vms the names of a group's VMs
   * @param keptTests where copies of them exist, each as "namespace N on CLUSTER"
   */
  public record Contents(List<String> vms, List<String> keptTests) {}

  /**
   * @param activeSite empty while the group is between sites, or unknown
   * @param settled all its VMs run at the active site, except those that are meant to be off
   * @param busy an unfinished Failover that does not give way has the group's lock
   * @param reachability empty if the group has nothing to check
   * @param owned empty if the group has no GroupOwnership
   */
  public record GroupState(
      Optional<ClusterId> activeSite,
      boolean settled,
      boolean busy,
      Optional<Reachability> reachability,
      Optional<Owned> owned) {
    public GroupState(Optional<ClusterId> activeSite, boolean settled, boolean busy) {
      this(activeSite, settled, busy, Optional.empty(), Optional.empty());
    }

    public boolean isAt(ClusterId site) {
      return activeSite.filter(site::equals).isPresent();
    }

    public boolean runsAt(ClusterId site) {
      return settled && isAt(site);
    }
  }

  /**
   * What a GroupOwnership says about its last change.
   *
   * @param claimed false once the group has been deleted
   * @param lastFailover the name of the last Failover that had the lock
   */
  public record Owned(long epoch, boolean claimed, Optional<String> lastFailover) {}

  /** Whether the run's source site is reachable. */
  public sealed interface Source {
    record Reachable(Instant since) implements Source {}

    record Unreachable(Instant since) implements Source {}

    record Unknown() implements Source {}
  }

  /**
   * A RecoveryDecision.
   *
   * @param user empty unless the API server verified the name
   */
  public record UserDecision(
      String name, String uid, RecoveryDecisionSpec spec, Optional<String> user) {}
}
