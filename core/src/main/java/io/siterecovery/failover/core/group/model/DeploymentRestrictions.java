package io.siterecovery.failover.core.group.model;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deployment-level restrictions on a group, such as a limit or a cordon. They affect neither
 * running VMs nor emergency failovers.
 *
 * @param refusesFailovers why planned failovers are rejected
 * @param refusesProtection why a group without an active site is not protected
 * @param excess VMs that were added to a protected group beyond the limit
 * @param pending VMs that it lists, and that cannot join it now
 * @param unjoined the state of the VMs that have not joined the group; empty if there are none
 * @param protocol the DRBD protocol that the deployment expects
 * @param usesDrbdOperator whether its disks are to be replicated by the DRBD Operator, and not by
 *     LINSTOR
 */
public record DeploymentRestrictions(
    Optional<String> refusesFailovers,
    Optional<String> refusesProtection,
    ExcessMembers excess,
    PendingMembers pending,
    Optional<UnjoinedVms> unjoined,
    Optional<String> protocol,
    boolean usesDrbdOperator) {

  public static final DeploymentRestrictions NONE =
      new DeploymentRestrictions(Optional.empty(), Optional.empty());

  public DeploymentRestrictions(
      Optional<String> refusesFailovers, Optional<String> refusesProtection) {
    this(
        refusesFailovers,
        refusesProtection,
        ExcessMembers.NONE,
        PendingMembers.NONE,
        Optional.empty(),
        Optional.empty(),
        false);
  }

  /** Why VMs added to a protected group are not protected. */
  public Optional<String> refusesMembers() {
    return Stream.concat(excess.refusal().stream(), pending.faults().stream())
        .reduce((one, other) -> one + "; " + other);
  }

  public DeploymentRestrictions with(
      ExcessMembers surplus, PendingMembers elsewhere, Optional<UnjoinedVms> state) {
    return new DeploymentRestrictions(
        refusesFailovers, refusesProtection, surplus, elsewhere, state, protocol, usesDrbdOperator);
  }

  public DeploymentRestrictions expecting(Optional<String> expected, boolean drbdOperator) {
    return new DeploymentRestrictions(
        refusesFailovers, refusesProtection, excess, pending, unjoined, expected, drbdOperator);
  }
}
