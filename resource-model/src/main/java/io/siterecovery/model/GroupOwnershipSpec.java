package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group's active site and failover lock. This is the only linearizable record of both, and only
 * the control plane writes it.
 */
@Rule(value = "self.epoch >= oldSelf.epoch", message = "epoch must not decrease")
@Rule(
    value = "self.holder == oldSelf.holder || self.epoch > oldSelf.epoch",
    message = "epoch must increase when holder changes")
@Rule(
    value =
        "!has(self.instance) || !has(oldSelf.instance)"
            + " || self.instance.term >= oldSelf.instance.term",
    message = "instance.term must not decrease")
public record GroupOwnershipSpec(
    @Schema(
            value = "Namespace of the ProtectionGroup and its VMs.",
            pattern = Names.LABEL,
            maxLength = Names.LABEL_LENGTH)
        @Rule(value = "self == oldSelf", message = "namespace is immutable")
        String namespace,
    @Schema(
            value = "Name of the ProtectionGroup.",
            pattern = Names.SUBDOMAIN,
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Rule(value = "self == oldSelf", message = "group is immutable")
        String group,
    @Schema("The site that owns the group and may run its VMs.") Holder holder,
    @Schema(value = "Ownership epoch. It increases with every change of holder.", min = 0)
        long epoch,
    @Schema(
            value =
                "UID of the Failover that holds the lock. Unset if no failover "
                    + "is in progress.",
            minLength = 1,
            maxLength = 128)
        @Nullable String operation,
    @Schema(
            value = "The Failover that holds the lock, as <namespace>/<name>.",
            maxLength = 2 * Names.SUBDOMAIN_LENGTH)
        @Nullable String operationName,
    @Schema("Control plane instance that manages the group.") @Nullable Instance instance,
    @Schema(value = "Most recent Failovers, oldest first.", maxItems = 200)
        @Nullable List<Past> history,
    @Schema(
            value =
                "Pending desired state of the VMs at the active site. Cleared "
                    + "once it has been written to the ProtectionGroup at that site.",
            words = {"running", "stopped"})
        @Nullable String meant,
    @Schema(
            value =
                "VMs that were not recovered by a failover. They are fenced at "
                    + "both sites until another failover recovers them.",
            maxItems = Names.MEMBERS)
        @Nullable List<String> leftBehind,
    @Schema(
            value =
                "VMs that a failover has recovered from a snapshot. Each stays fenced "
                    + "until the control plane has given it the restored disks, and is then removed from this list.",
            maxItems = Names.MEMBERS)
        @Nullable List<FailoverSpec.FromSnapshot> fromSnapshots,
    @Schema(
            value =
                "VMs that have joined the group. Each was fenced at the standby site before it was "
                    + "added, and stays until it has been released. Unset until the first VMs have joined.",
            maxItems = 4096)
        @Nullable List<Member> members) {

  /** A VM that has joined the group. */
  public record Member(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(value = "PVCs that lead to its replicated disks at either site.", maxItems = 1024)
          List<String> claims) {}

  @Rule(
      value =
          "(has(self.at) ? 1 : 0) + (has(self.moving) ? 1 : 0)"
              + " + (has(self.unclaimed) ? 1 : 0) == 1",
      message = "exactly one of at, moving and unclaimed must be set")
  @Rule(
      value = "!has(self.unclaimed) || self.unclaimed",
      message = "unclaimed must be true or unset")
  public record Holder(
      @Schema(value = "The active cluster.", minLength = 1, maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String at,
      @Schema("Set while the group is failing over. Neither site may start its " + "VMs.")
          @Nullable Moving moving,
      @Schema("Set until the VMs are observed running at exactly one site.")
          @Nullable Boolean unclaimed) {}

  public record Moving(
      @Schema(value = "Source cluster.", minLength = 1, maxLength = Names.SUBDOMAIN_LENGTH)
          String from,
      @Schema(value = "Target cluster.", minLength = 1, maxLength = Names.SUBDOMAIN_LENGTH)
          String to) {}

  public record Instance(
      @Schema(value = "Name of the instance.", minLength = 1, maxLength = 253) String id,
      @Schema(value = "Number of times that an instance has taken over the group.", min = 0)
          long term) {}

  /** A Failover that has run. A Failover with the same name does not run again. */
  public record Past(
      @Schema(
              value = "Where the Failover was created, as <cluster>/<namespace>.",
              maxLength = 2 * Names.SUBDOMAIN_LENGTH)
          String origin,
      @Schema(value = "Name of the Failover.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(value = "UID of the Failover.", maxLength = 128) String uid) {}
}
