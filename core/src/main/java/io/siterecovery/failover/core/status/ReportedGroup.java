package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.items;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A group, with its status at the active site or, if that is unreachable, at the other site. */
public record ReportedGroup(
    GroupId id, ProtectionGroupStatus status, @Nullable Integer rpoSeconds) {

  /** DRBD disk states from which a failover can start a VM. */
  private static final Set<String> USABLE_DISKS = Set.of("UpToDate", "Consistent");

  Subject subject() {
    return Subject.group(id.namespace(), id.name());
  }

  Stream<MemberStatus> vms() {
    return items(status.virtualMachines());
  }

  static boolean isNotRecovered(MemberStatus vm) {
    return vm.state().equals("LeftBehind");
  }

  /** Whether the site of this status has the VM's data. Only a dry run checks everything. */
  boolean canStart(MemberStatus vm) {
    return vm.volumes() == null
        ? ConditionType.VALIDATION_FAILED.problemIn(status.conditions()).isEmpty()
        : unusableDisks(vm).findAny().isEmpty();
  }

  static Stream<String> unusableDisks(MemberStatus vm) {
    return items(vm.volumes())
        .filter(disk -> !USABLE_DISKS.contains(String.valueOf(disk.localDisk())))
        .map(disk -> "%s: disk %s is %s".formatted(vm.name(), disk.pvc(), disk.localDisk()));
  }

  /** The VMs that are down until they are recovered from a lost site. */
  List<MemberStatus> strandedAt(String site) {
    String owned = reason(ConditionType.OWNED);
    boolean all =
        site.equals(status.activeCluster())
            || owned.equals("Moving")
            || owned.equals("LeftBetween");
    return owned.equals("Frozen")
        ? List.of()
        : vms().filter(vm -> all || isNotRecovered(vm)).toList();
  }

  boolean recoversUnattended() {
    return reason(ConditionType.READY_FOR_EMERGENCY).equals("Unattended")
        && vms().noneMatch(ReportedGroup::isNotRecovered);
  }

  boolean isReady() {
    return reason(ConditionType.READY_FOR_FAILOVER).equals("Ready");
  }

  boolean isResyncing() {
    return ConditionType.REPROTECTING.problemIn(status.conditions()).isPresent();
  }

  boolean isInSync() {
    return "InSync".equals(status.syncState());
  }

  /** Whether its replicas would stay disconnected on a perfect network. */
  boolean explainsDisconnection() {
    return hasDiverged()
        || has(FindingType.STAND_ALONE)
        || has(FindingType.HOST_LOST)
        || has(FindingType.REPLICA_NODE_LOST)
        || has(FindingType.REPLICA_NODE_DRAINED);
  }

  boolean has(FindingType type) {
    return items(status.findings()).anyMatch(finding -> FindingType.of(finding) == type);
  }

  boolean hasDiverged() {
    return reason(ConditionType.SPLIT_BRAIN_SUSPECTED).equals("Diverged");
  }

  /** Whether it may have a split brain, which cannot be examined because an agent is silent. */
  boolean wasStandAlone() {
    return reason(ConditionType.REPROTECTING).equals("WasStandAlone");
  }

  /** Whether routine work explains anything that its conditions show. */
  boolean isSound() {
    return status.findings() != null
        && FindingLists.blocker(status.findings()).isEmpty()
        && !has(FindingType.IN_OPERATION)
        && !has(FindingType.NOT_ANSWERING);
  }

  private String reason(ConditionType type) {
    return type.reasonIn(status.conditions());
  }
}
