package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.CreateOwnership;
import io.siterecovery.failover.core.group.model.GroupEffect.SetRunning;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteOwnership;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.power.ActiveSiteSelection;
import io.siterecovery.failover.core.group.power.PowerPolicy;
import io.siterecovery.failover.core.group.power.SnapshotDisks;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides where a group's VMs may run, based on the group's ownership and desired state.
 *
 * <p>Safety: VMs are started only at the active site. At the standby site they are fenced and kept
 * stopped, regardless of {@code desiredState}. Without an active site, no VM is started. If the
 * group has never had one, no VM is stopped either. {@link PowerPolicy} has the rule for each case.
 */
public final class GroupPolicy {

  public static GroupDecision decide(GroupObservation observed) {
    return new GroupPolicy(observed).decide();
  }

  private final GroupObservation observed;
  private final PowerPolicy power;
  private final List<GroupEffect> actions = new ArrayList<>();

  private GroupPolicy(GroupObservation observed) {
    this.observed = observed;
    this.power = new PowerPolicy(observed);
  }

  private GroupDecision decide() {
    GroupReport report = new GroupReport(observed);
    if (observed.frozenBy().isEmpty()) {
      actions.addAll(new GroupCopies(observed).actions(report));
      if (observed.ownership().isPresent()) {
        reconcileOwned(observed.ownership().get(), report);
      } else if (mayCreateOwnership()) {
        actions.add(new CreateOwnership(Ownership.unclaimed()));
      }
    }
    return new GroupDecision(List.copyOf(actions), report);
  }

  private boolean mayCreateOwnership() {
    return observed.quorumClusterListed() && observed.definition().isPresent();
  }

  private void reconcileOwned(ObservedOwnership current, GroupReport report) {
    Ownership ownership = current.ownership();
    if (ownership.owner() instanceof Owner.Unclaimed) {
      selectActiveSite(current, report);
      return;
    }
    Ownership recorded = observed.membership().orElseThrow().updated();
    if (observed.definition().filter(Definition::paused).isPresent()
        && recorded.equals(ownership)
        && ownership.lock().isEmpty()
        && ownership.pendingState().isEmpty()
        && power.settledElsewhere(ownership)) {
      return;
    }
    List<GroupEffect> wanted = new ArrayList<>();
    for (Site site : observed.sites()) {
      if (site.known()) {
        wanted.addAll(power.actions(site, ownership));
      }
    }
    wanted.addAll(applyPendingDesiredState(current));
    if (hasSwitchedDisks(ownership)) {
      wanted.add(new WriteOwnership(current, ownership.switched()));
    }
    if (!recorded.equals(ownership)
        && wanted.stream().noneMatch(WriteOwnership.class::isInstance)) {
      wanted.add(new WriteOwnership(current, recorded));
    }
    if (wanted.isEmpty()) {
      return;
    }
    // An instance records itself in the GroupOwnership before it acts, because its fencing
    // tokens include the term that this write assigns.
    if (ownership.actsFor(observed.instanceId())) {
      actions.addAll(wanted);
    } else {
      actions.add(new WriteOwnership(current, ownership.takenBy(observed.instanceId())));
    }
  }

  /** The record must go, or it would undo a user's return to the old disks. */
  private boolean hasSwitchedDisks(Ownership ownership) {
    return !ownership.fromSnapshots().isEmpty()
        && ownership.lock().isEmpty()
        && ownership.pendingState().isEmpty()
        && observed
            .activeSite()
            .flatMap(observed::site)
            .filter(site -> site.known() && SnapshotDisks.toSwitch(site, ownership).isEmpty())
            .isPresent();
  }

  /**
   * Applies the pending desired state ({@code spec.meant}) to the ProtectionGroup at the active
   * site. A failover stores it in the GroupOwnership while that site is unreachable. After this
   * write, the ProtectionGroup is authoritative again.
   */
  private List<GroupEffect> applyPendingDesiredState(ObservedOwnership current) {
    Ownership ownership = current.ownership();
    Optional<Site> site = observed.activeSite().flatMap(observed::site).filter(Site::known);
    if (ownership.pendingState().isEmpty() || ownership.lock().isPresent() || site.isEmpty()) {
      return List.of();
    }
    Optional<Copy> outdated =
        site.get()
            .object()
            .filter(_ ->
                ownership.hasPendingState(DesiredPower.RUNNING)
                    && !power.isStoppedOnQuorumCluster())
            .filter(copy -> "stopped".equals(copy.spec().desiredState()));
    if (outdated.isEmpty()) {
      return List.of(new WriteOwnership(current, ownership.settled()));
    }
    Copy copy = outdated.get();
    boolean follows = copy.isManagedCopy() && power.isDefinedOnQuorumCluster();
    return follows ? List.of() : List.of(new SetRunning(site.get().cluster(), copy));
  }

  /**
   * Records the active site in the GroupOwnership, which requires both sites to be reachable.
   * Invalid members do not block this, so that the valid ones are protected.
   */
  private void selectActiveSite(ObservedOwnership current, GroupReport report) {
    Optional<ClusterId> next = ActiveSiteSelection.select(observed);
    if (next.isEmpty()
        || !report.mayHaveActiveSite()
        || next.flatMap(observed::site).filter(this::awaitsCopy).isPresent()) {
      return;
    }
    Optional<Copy> outdated = next.flatMap(observed::site).flatMap(this::outdatedDesiredState);
    if (outdated.isPresent()) {
      actions.add(new SetRunning(next.get(), outdated.get()));
    } else {
      Ownership taken =
          current
              .ownership()
              .notBefore(ActiveSiteSelection.latestEpoch(observed))
              .takenBy(observed.instanceId());
      actions.add(
          new WriteOwnership(
              current,
              taken
                  .ownedBy(next.get())
                  .withMoreNotRecovered(ActiveSiteSelection.notRecovered(observed, next.get()))));
    }
  }

  /**
   * Whether VMs run at a site that has not received its copy of the ProtectionGroup yet. The copy
   * arrives with {@code desiredState: stopped}, which would stop them if the site were already
   * active.
   */
  private boolean awaitsCopy(Site next) {
    return next.anyRunning()
        && next.copy().isEmpty()
        && observed
            .definition()
            .flatMap(Definition::at)
            .filter(at -> !at.equals(next.cluster()))
            .isPresent();
  }

  /**
   * The ProtectionGroup at the next active site, if it is {@code stopped} although VMs run there.
   * These VMs must keep running: either a failover lost the GroupOwnership before it could write
   * {@code running}, or the copy was created while no VM ran there.
   */
  private Optional<Copy> outdatedDesiredState(Site next) {
    return next.copy()
        .filter(copy -> ActiveSiteSelection.wasOwned(observed) || copy.isManagedCopy())
        .filter(_ -> next.anyRunning())
        .filter(copy -> "stopped".equals(copy.spec().desiredState()));
  }
}
