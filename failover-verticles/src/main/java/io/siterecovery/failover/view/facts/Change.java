package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.GroupId;
import java.util.Optional;
import java.util.Set;

/** A change of facts, described by the groups that depend on it. */
public sealed interface Change {

    /** Any part of the deployment may have changed. */
    record Everything() implements Change {}

    /** All groups of a namespace of the workload clusters. */
    record Namespace(String name) implements Change {}

    /** Groups with one of these VMs. */
    record Machines(String namespace, Set<String> vms) implements Change {}

    /** Only the power state or the replication of these VMs has changed, not their definition. */
    record Running(String namespace, Set<String> vms) implements Change {}

    /**
     * Only the definition of a VM has changed, and no part of it on which a decision depends.
     *
     * @param digest as in {@link io.siterecovery.events.cluster.VirtualMachineDefinition}
     */
    record Rewritten(FactKey vm, String digest) implements Change {}

    record Group(GroupId group) implements Change {}

    /** Only the status of a group has changed. No decision depends on it. */
    record Told(GroupId group) implements Change {}

    /**
     * A group is new, or its definition has changed.
     *
     * @param vms that it lists or listed before, because other groups may list them, too
     */
    record Wish(GroupId group, Set<String> vms) implements Change {}

    /**
     * An operation in {@code dr-<d>} has changed.
     *
     * @param group of the operation, if it is determined
     */
    record Operation(String name, Optional<GroupId> group) implements Change {}

    /** The view may know states of these objects that their cluster has lost. */
    record Overtaken(Shelf shelf) implements Change {}

    /** New heartbeats arrived, for which an operation waits. */
    record Beats() implements Change {}

    /**
     * A TestFailover has changed.
     *
     * @param group whose status shows it, if it is determined
     */
    record Test(FactKey object, Optional<GroupId> group) implements Change {}

    /**
     * A ProtectionRequest, a DRBDReplicationPolicy, a DRBDVolume, or an alias of one has changed.
     */
    record Protection(FactKey object) implements Change {}

    /** An object on a workload cluster has changed that has a copy elsewhere. */
    record Edge(FactKey object) implements Change {}
}
