package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.CustomKind;
import io.siterecovery.model.ResourceKind;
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
   * These VMs have gone on writing, and only the {@linkplain
   * io.siterecovery.events.internal.WriteCounters counters} of their disks have changed.
   */
  record Written(String namespace, Set<String> vms) implements Change {}

  /**
   * Only the definition of a VM has changed, and no part of it on which a decision depends.
   *
   * @param digest as in {@link io.siterecovery.events.cluster.VirtualMachineDefinition}
   */
  record Rewritten(FactKey vm, String digest) implements Change {}

  record Group(GroupId group) implements Change {}

  /** Only the status of a group has changed. No decision depends on it. */
  record GroupStatus(GroupId group) implements Change {}

  /**
   * A group is new, or its definition has changed.
   *
   * @param vms that it lists or listed before, because other groups may list them, too
   */
  record GroupSpec(GroupId group, Set<String> vms) implements Change {}

  /**
   * An operation in {@code dr-<d>} has changed.
   *
   * @param group of the operation, if it is determined
   */
  record Operation(String name, Optional<GroupId> group) implements Change {}

  /** The view may have versions of these objects that their cluster has lost. */
  record Overtaken(CollectionKey collection) implements Change {}

  /** Heartbeats that an operation was waiting for have arrived. */
  record HeartbeatsReceived() implements Change {}

  /**
   * Any other custom resource has changed. Each capability selects the kinds that it reconciles, so
   * a new kind needs no variant of its own.
   *
   * @param group that its {@code status.group} names; the group's status may show the object
   */
  record Resource(FactKey object, Optional<GroupId> group) implements Change {

    public boolean is(ResourceKind kind) {
      return object.kind().equals(kind.qualified());
    }

    public boolean has(CustomKind.Trait trait) {
      return CustomKind.with(trait).stream().anyMatch(this::is);
    }
  }
}
