package io.siterecovery.failover.core.group.model;

import java.util.Optional;

/**
 * Deployment-level restrictions on a group, such as a limit or a cordon. They affect neither
 * running VMs nor emergency failovers.
 *
 * @param refusesFailovers why planned failovers are rejected
 * @param refusesProtection why a group without an active site is not protected
 * @param excess VMs that were added to a protected group beyond the limit
 */
public record DeploymentRestrictions(
        Optional<String> refusesFailovers,
        Optional<String> refusesProtection,
        ExcessMembers excess) {

    public static final DeploymentRestrictions NONE =
            new DeploymentRestrictions(Optional.empty(), Optional.empty());

    public DeploymentRestrictions(
            Optional<String> refusesFailovers, Optional<String> refusesProtection) {
        this(refusesFailovers, refusesProtection, ExcessMembers.NONE);
    }

    /** Why VMs added to a protected group are not protected. */
    public Optional<String> refusesMembers() {
        return excess.refusal();
    }

    public DeploymentRestrictions with(ExcessMembers surplus) {
        return surplus.vms().isEmpty()
                ? this
                : new DeploymentRestrictions(refusesFailovers, refusesProtection, surplus);
    }
}
