package io.siterecovery.failover.core.group;

import java.util.Optional;

/**
 * The reasons for which a deployment does not protect or move a group, such as a limit or a cordon.
 * They affect neither VMs that run already nor emergencies.
 *
 * @param refusesMoves why no planned failover is accepted
 * @param refusesClaim why a group that no site holds yet is not protected
 * @param refusesMembers why VMs that were added to a protected group are not protected
 */
public record DeploymentRestrictions(
        Optional<String> refusesMoves,
        Optional<String> refusesClaim,
        Optional<String> refusesMembers) {

    public static final DeploymentRestrictions GOOD =
            new DeploymentRestrictions(Optional.empty(), Optional.empty());

    public DeploymentRestrictions(Optional<String> refusesMoves, Optional<String> refusesClaim) {
        this(refusesMoves, refusesClaim, Optional.empty());
    }

    public DeploymentRestrictions with(ExcessMembers surplus) {
        return surplus.vms().isEmpty()
                ? this
                : new DeploymentRestrictions(refusesMoves, refusesClaim, surplus.refusal());
    }
}
