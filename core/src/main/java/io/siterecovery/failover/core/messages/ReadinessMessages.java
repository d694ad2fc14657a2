package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.refusal.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Messages for groups and sites that are not ready for a failover. */
final class ReadinessMessages {

  private static final String CHECK_API_SERVER =
      "check that its API server is running and reachable from the quorum cluster";

  static Message of(ReadinessCause cause) {
    return switch (cause) {
      case ReadinessCause.NoActiveSite c ->
          Message.of(Reason.UNCLAIMED, "%s has no active site, so it cannot fail over", c.group())
              .next(
                  "a new group gets one when both sites are reachable and its VMs run at only one of them."
                      + " Check the Owned condition: %s",
                  Commands.describeGroup(c.group()))
              .details(c.failure().stream().toList());
      case ReadinessCause.BetweenSites c ->
          Message.of(
                  Reason.BETWEEN_SITES,
                  "%s has no active site: a failover from %s to %s did not finish",
                  c.group(),
                  c.source(),
                  c.target())
              .next(
                  "%s",
                  FailureMessages.awaitRollback(
                      c.source(), Commands.runEmergency(c.group(), c.target())));
      case ReadinessCause.Frozen c ->
          Message.of(
                  Reason.FROZEN,
                  "%s is frozen: its VMs record a more recent failover than the quorum cluster does."
                      + " The quorum cluster was probably restored from a backup",
                  c.group())
              .next(
                  "decide which site is active; nothing is changed until then. The Owned condition shows"
                      + " the command: %s",
                  Commands.describeGroup(c.group()))
              .details(List.of(c.evidence()));
      case ReadinessCause.GroupFailed c ->
          fixGroup(
                  Message.of(Reason.GROUP_FAILED, "%s is in the Failed state", c.group()),
                  c.group())
              .details(List.of(c.failure()));
      case ReadinessCause.AlreadyThere c ->
          Message.of(
              Reason.ALREADY_THERE,
              "%s is already running on %s; nothing to do",
              c.group(),
              c.target());
      case ReadinessCause.ActiveSiteDown c -> activeSiteDown(c);
      case ReadinessCause.TargetUnreachable c ->
          Message.of(
                  Reason.NOT_ANSWERING,
                  "%s is unreachable, so VMs cannot be started there",
                  c.target())
              .next(CHECK_API_SERVER);
      case ReadinessCause.TargetUnreadable c ->
          Message.of(
                  Reason.NOT_ANSWERING,
                  "%s is reachable, but the control plane cannot read all of its resources, so VMs"
                      + " cannot be started there",
                  c.target())
              .next(
                  "check that all CRDs are installed there and that the control plane's service account has"
                      + " the permissions in rbac-workload.yaml, then %s",
                  Message.RETRY)
              .details(List.of(c.error()));
      case ReadinessCause.SiteUnreachable c -> siteUnreachable(c);
      case ReadinessCause.CannotStart c ->
          Message.of(reason(c), "some VMs of %s cannot start on %s", c.group(), c.target())
              .next("%s", c.remedy())
              .details(c.obstacles());
      case ReadinessCause.ResourcesMissing c -> resourcesMissing(c);
      case ReadinessCause.Resyncing c ->
          Message.of(Reason.REPROTECTING, "%s is still resyncing: %s", c.group(), c.remaining())
              .next(
                  "wait for the resync to finish; a planned failover requires all data at the target")
              .details(c.replication());
      case ReadinessCause.ReplicationNotHealthy c ->
          fixGroup(
                  Message.of(
                      Reason.REPLICATION_NOT_HEALTHY,
                      "replication of %s is %s, and a planned failover requires healthy replication",
                      c.group(),
                      c.degraded() ? "Degraded" : "Unknown"),
                  c.group())
              .details(c.replication());
      case ReadinessCause.Busy c ->
          Message.of(Reason.BUSY, "routine work on the disks of %s has not finished", c.group())
              .next("wait for it to finish")
              .details(c.disks());
      case ReadinessCause.SnapshotRunning c ->
          Message.of(
                  Reason.SNAPSHOT_RUNNING,
                  "VMs of %s cannot be stopped while a KubeVirt snapshot, restore or volume migration"
                      + " is in progress",
                  c.group())
              .next("wait for it to finish, or cancel it on %s", c.source())
              .details(c.operations());
      case ReadinessCause.NodesLost c -> nodesLost(c);
      case ReadinessCause.LeftoverPrimary c ->
          Message.of(
                  Reason.LEFTOVER_PRIMARY,
                  "a disk of %s is still DRBD Primary on a node where no VM uses it, so no other node"
                      + " can open it",
                  c.group())
              .next("%s", ReplicaMessages.manualAction(c.demotion()));
      case ReadinessCause.VolumeAttached c ->
          Message.of(
                  Reason.VOLUME_ATTACHED,
                  "disks of %s are still attached to nodes of %s where no VM uses them, so the VMs"
                      + " cannot be confirmed as stopped",
                  c.group(),
                  c.source())
              .next(
                  "find out what keeps them attached, such as a finalizer that blocks their deletion; %s",
                  Commands.runOn(c.source(), Commands.DESCRIBE_ATTACHMENTS))
              .details(c.attachments());
      case ReadinessCause.UnsafeTaints c -> unsafeTaints(c);
      case ReadinessCause.TaintsNotChecked c ->
          Message.of(
                  Reason.TAINTS_NOT_CHECKED,
                  "cannot list the VMs on the tainted nodes of %s, so DRBD's taints cannot be removed"
                      + " safely; nothing was changed",
                  c.target())
              .next(
                  "check that its API server is responsive and that the control plane's service account can"
                      + " list VMs there")
              .details(List.of(c.taints()));
      case ReadinessCause.OnlySomeVms c ->
          Message.of(c.cause())
              .next(
                  "to fail over the other VMs now and leave %s stopped at both sites, %s with partial: Allow",
                  String.join(", ", c.vms()), Message.RETRY);
    };
  }

  private static Message fixGroup(Message message, GroupId group) {
    return message.next("fix the problems listed by %s", Commands.describeGroup(group));
  }

  private static Message activeSiteDown(ReadinessCause.ActiveSiteDown c) {
    Message message =
        Message.of(
            Reason.NOT_ANSWERING,
            "%s is already the active site of %s, and it is down",
            c.site(),
            c.group());
    return c.other()
        .map(other ->
            message.next(
                "to recover the group on %s, %s", other, Commands.runEmergency(c.group(), other)))
        .orElse(message);
  }

  private static Message siteUnreachable(ReadinessCause.SiteUnreachable c) {
    Message message =
        Message.of(
                Reason.NOT_ANSWERING,
                "%s is unreachable, and a planned failover requires both sites",
                c.site())
            .details(c.replication());
    return c.site().equals(c.target())
        ? message.next(CHECK_API_SERVER)
        : message.next(
            "if %s is down, start an emergency failover. To do so, %s",
            c.site(), Commands.runEmergency(c.group(), c.target()));
  }

  private static Reason reason(ReadinessCause.CannotStart cause) {
    return switch (cause.first()) {
      case LINSTOR_DOWN -> Reason.LINSTOR_UNAVAILABLE;
      case UNKNOWN_RESOURCE, CSI_CONTROLLER, STORAGE_NODE, SHARED_DISK -> Reason.CANNOT_ATTACH;
      case CAPACITY, QUOTA -> Reason.INSUFFICIENT_CAPACITY;
      case POD_AT_SOURCE -> Reason.VOLUME_ATTACHED;
      case VMI_TERMINATING -> Reason.VMI_TERMINATING;
      case REQUIREMENTS, REPLICA_NODE, ANTI_AFFINITY, CORDONED, NOT_READY -> Reason.NO_FIT_NODE;
    };
  }

  /** Each missing resource is a detail of its own, so that no command in one is truncated. */
  private static Message resourcesMissing(ReadinessCause.ResourcesMissing c) {
    Message message =
        Message.of(
                Reason.DEFINITIONS_MISSING,
                "%s cannot start on %s because resources are missing",
                c.group(),
                c.target())
            .details(
                Stream.concat(
                        c.missing().stream()
                            .map(what -> VmMessages.missing(c.target(), List.of(what))),
                        c.syncErrors().stream())
                    .toList());
    return c.unknownVms().isEmpty()
        ? message.next(
            "check the Synced condition to see why they were not synced: %s",
            Commands.describeGroup(c.group()))
        : message.next(
            "neither site has a VM named %s; correct or remove the name with %s",
            String.join(", ", c.unknownVms()), Commands.editGroup(c.group()));
  }

  private static Message nodesLost(ReadinessCause.NodesLost c) {
    Set<String> vms = new TreeSet<>();
    List<String> details = new ArrayList<>();
    c.vmsByNode()
        .forEach((node, onNode) -> {
          vms.addAll(onNode);
          details.add(
              "%s last ran on %s, whose node agent is not reporting and which has no DRBD connection to %s"
                  .formatted(String.join(", ", onNode), node, c.target()));
        });
    String nodes =
        (c.vmsByNode().size() == 1 ? "node %s is" : "nodes %s are")
            .formatted(String.join(", ", c.vmsByNode().keySet()));
    if (!c.alive().isEmpty()) {
      return Message.of(
              Reason.HOST_LOST,
              "%s cannot be confirmed as stopped on %s, because the node agent is not reporting on %s",
              String.join(", ", vms),
              c.source(),
              String.join(", ", c.vmsByNode().keySet()))
          .next(
              "check the node agent and the storage network of %s. Kubernetes or DRBD still shows it as running, so do not force a failover",
              String.join(", ", c.alive()))
          .details(details);
    }
    return Message.of(
            Reason.HOST_LOST,
            "%s cannot be stopped on %s because %s unreachable",
            String.join(", ", vms),
            c.source(),
            nodes)
        .next(
            "make sure that %s powered off or disconnected from the storage network, then start an emergency"
                + " failover with force: true. To do so, %s",
            nodes, Commands.runForcedEmergency(c.group(), c.target()))
        .details(details);
  }

  /** The product documentation prescribes the first two lines. */
  private static Message unsafeTaints(ReadinessCause.UnsafeTaints c) {
    return Message.of(
        Reason.UNSAFE_TO_REMOVE_TAINTS,
        """
        UNSAFE to remove taints on %s - other Protection Groups have running VMs
        Conflicting PGs: %s
        This group's VMs are blocked by %s, and removing taints would affect the other groups. \
        Nothing was changed. Wait until their VMs have left those nodes, or %s\
        """,
        c.target(),
        c.conflictingGroups(),
        c.taints(),
        c.canForce()
            ? Message.RETRY
                + " with force: true, which overrides this check only for groups of this deployment"
            : "contact the platform administrator: force cannot override groups of other deployments");
  }

  private ReadinessMessages() {}
}
