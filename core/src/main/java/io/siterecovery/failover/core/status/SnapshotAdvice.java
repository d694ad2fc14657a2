package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.items;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.FindingActionBuilder;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.UserText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The way out for VMs whose replicas at the surviving site are of no use. */
final class SnapshotAdvice {

  /** A disk in any other state may be usable, or has not been reported. */
  private static final Set<String> LOST_DISKS = Set.of("Inconsistent", "Outdated");

  /**
   * Adds each VM's newest snapshot to a finding, and the action for the first VM that has one.
   *
   * @param vms those that wait for a site which is unreachable
   */
  static Finding addTo(Finding finding, ReportedGroup group, Stream<MemberStatus> vms) {
    List<MemberStatus> lost = vms.filter(vm -> hasLostDisk(vm) && canHaveSnapshots(vm)).toList();
    return finding
        .withDetails(
            Stream.concat(
                    finding.details().stream(),
                    lost.stream().limit(UserText.MAX_NAMED).map(vm -> described(group, vm)))
                .toList())
        .withAction(
            lost.stream()
                .filter(vm -> newest(vm).isPresent())
                .findFirst()
                .map(vm ->
                    FindingActionBuilder.builder()
                        .type(Action.RESTORE)
                        .name(vm.name())
                        .confirm(true)
                        .build())
                .orElse(null));
  }

  /** Keeps the command of a finding that is summed up with others, and so loses its action. */
  static Stream<String> commandOf(Finding finding) {
    Action action = finding.action();
    Finding.Subject group = finding.about();
    return action != null && group != null && action.type().equals(Action.RESTORE)
        ? Stream.of(
            "If %s cannot wait, make sure that its site is off, then run: %s"
                .formatted(
                    action.name(),
                    Commands.restoreLatest(
                        String.valueOf(group.namespace()), String.valueOf(action.name()))))
        : Stream.empty();
  }

  /** For a group that cannot be recovered while its active site is still there. */
  static Stream<String> duringResync(ReportedGroup group) {
    return "Syncing".equals(group.status().syncState())
            && group.vms().allMatch(vm -> newest(vm).isEmpty() && canHaveSnapshots(vm))
        ? Stream.of(
            "A replica is unusable until its resync has ended. With LINSTOR, spec.snapshots keeps an older copy to start from")
        : Stream.empty();
  }

  private static boolean canHaveSnapshots(MemberStatus vm) {
    return items(vm.volumes()).noneMatch(disk -> OperatorModel.owns(disk.drbdResource()));
  }

  private static boolean hasLostDisk(MemberStatus vm) {
    return items(vm.volumes())
        .anyMatch(disk -> LOST_DISKS.contains(String.valueOf(disk.localDisk())));
  }

  private static String described(ReportedGroup group, MemberStatus vm) {
    String doubt =
        ConditionType.SNAPSHOTS_CURRENT.reasonIn(group.status().conditions()).equals("Unverified")
            ? ". It is not known whether LINSTOR still has that snapshot at this site"
            : "";
    return newest(vm)
        .map(at ->
            "%s can wait for the lost site, or start from its snapshot of %s without the later writes%s"
                .formatted(vm.name(), DataLossText.time(at), doubt))
        .orElseGet(() ->
            "%s has no scheduled snapshot at this site. With LINSTOR, look for others: %s"
                .formatted(vm.name(), Commands.listSnapshots(group.id(), vm.name())));
  }

  private static Optional<Instant> newest(MemberStatus vm) {
    return items(vm.snapshots()).findFirst();
  }

  private SnapshotAdvice() {}
}
