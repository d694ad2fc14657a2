package io.siterecovery.failover.core.status;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a user has to know about disks that are paused, or whose VM was deleted or created again.
 */
final class DiskFindings {

  static String missingVm(GroupId group, String vm) {
    return ("%1$s is missing. If you just create it again, it may get empty disks, so first run: pgctl explain \"deleted by mistake\"."
            + " If you meant to delete it, run: pgctl remove vm %1$s --group %2$s -n %3$s")
        .formatted(vm, group.name(), group.namespace());
  }

  /** It has no action, because only the VM's owner knows which data is wanted. */
  static Optional<Finding> replaced(ReportedGroup group, List<ReplacedDisk> disks) {
    List<String> vms = disks.stream().map(ReplacedDisk::vm).distinct().toList();
    if (vms.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        FindingType.NEW_DISKS
            .raise(
                group.subject(),
                "%s: %s on new disks, without the data of the previous ones: %s"
                    .formatted(
                        group.id(),
                        UserText.count(vms.size(), "VM"),
                        UserText.names(vms, vm -> vm)))
            .withSubjects(vms.stream().map(vm -> Subject.vm(group.id().namespace(), vm)).toList())
            .withDetails(
                Stream.concat(
                        Stream.of(
                            "Nothing was deleted. To go back to the previous data, or to discard it, run: pgctl explain \"new disks\""),
                        disks.stream().map(DiskFindings::described))
                    .toList()));
  }

  static Optional<Finding> terminating(ReportedGroup group, List<String> pvcs) {
    return pvcs.isEmpty()
        ? Optional.empty()
        : Optional.of(
            FindingType.REPLICA_TERMINATING
                .raise(
                    group.subject(),
                    "%s: someone has deleted %s below DRBD"
                        .formatted(group.id(), UserText.count(pvcs.size(), "PVC")))
                .withDetails(pvcs));
  }

  /** For a pause that holds up no guest, such as one at the standby site alone. */
  static Optional<Finding> paused(ReportedGroup group, List<String> resumeCommands) {
    if (resumeCommands.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        FindingType.WRITES_PAUSED
            .raise(
                group.subject(),
                group.id() + ": writes to a replica are still paused, so no VM can start on it")
            .withDetails(resumeCommands)
            .withAction(Finding.Action.of(Finding.Action.EXPLAIN)));
  }

  static Finding withResumeCommands(Finding finding, List<String> commands) {
    return finding.withDetails(
        Stream.concat(finding.details().stream(), commands.stream()).toList());
  }

  private static String described(ReplacedDisk disk) {
    return "%s: the previous data of PVC %s is in the Released PersistentVolume %s on %s"
        .formatted(disk.vm(), disk.pvc(), disk.volume(), disk.site());
  }

  private DiskFindings() {}
}
