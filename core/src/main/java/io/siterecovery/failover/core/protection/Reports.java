package io.siterecovery.failover.core.protection;

import static io.siterecovery.failover.core.protection.ProtectionPolicy.MAX_SILENCE;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.disks;
import static io.siterecovery.failover.core.protection.ProtectionPolicy.isOver;
import static java.util.stream.Collectors.joining;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.failover.core.messages.ReplicaMessages;
import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The messages of a ProtectionRequest that several phases share. */
final class Reports {

  static final String VM_DELETED = "the VM was deleted; delete this ProtectionRequest";

  static final String BYPASSED =
      "the VM was started on its original PVC, underneath DRBD, so the other cluster's"
          + " replica is no longer valid. The VM has all its data, but cannot fail over; delete"
          + " and recreate this ProtectionRequest";

  static String volumes(ProtectionRequestStatus status) {
    int count = disks(status).size();
    return count == 1 ? "1 volume" : count + " volumes";
  }

  static String copying(ProtectionRequestStatus status) {
    return "DRBD initial sync in progress for " + volumes(status);
  }

  /** A cluster, DRBDVolume or operator that is not there. */
  static Optional<String> absent(ProtectionRequestStatus status, ProtectionObservation observed) {
    for (Replica replica : observed.replicas().toList()) {
      if (!replica.reachable()) {
        return Optional.of(replica.cluster() + " is unreachable");
      }
      if (replica.isMissing()) {
        return Optional.of(deleted(replica));
      }
      if (replica.status().phase() == null && isOver(status, MAX_SILENCE, observed)) {
        return Optional.of(
            ("the DRBD Operator on %s reports no status for its DRBDVolumes; check that it is"
                    + " running. The VM is not affected")
                .formatted(replica.cluster()));
      }
    }
    return Optional.empty();
  }

  static String deleted(Replica replica) {
    return "a DRBDVolume of the VM was deleted on %s, so its disk is not replicated; delete and recreate this ProtectionRequest"
        .formatted(replica.cluster());
  }

  static String behind(Replica replica) {
    return "the replica on %s is %s; it cannot be failed over to until DRBD has resynced it"
        .formatted(replica.cluster(), replica.status().diskState());
  }

  static String down(Replica replica) {
    return "the replica on %s is not known to be up: %s"
        .formatted(
            replica.cluster(),
            Objects.requireNonNullElse(replica.status().message(), "no reason reported"));
  }

  static String disconnected(ProtectionObservation observed) {
    return "the nodes of the two clusters cannot connect for replication; check ports 7000 to"
        + " 7999 between them (nc -zv <node> 7000)"
        + operatorMessage(observed);
  }

  static String operatorMessage(ProtectionObservation observed) {
    return observed
        .replicas()
        .map(replica -> replica.status().message())
        .filter(Objects::nonNull)
        .filter(message -> !message.isEmpty())
        .findFirst()
        .map(message -> ". The DRBD Operator reports: " + message)
        .orElse("");
  }

  static String fault(ProtectionObservation observed) {
    boolean underVm = observed.isSwitched() && !observed.allHere(r -> !r.is("Failed"));
    return observed.operatorFault().orElse("")
        + ". Fix this on that cluster, for example by freeing space; the sync then resumes automatically"
        + (underVm ? "" : ". The VM is not affected");
  }

  static String replicated(ProtectionObservation observed) {
    String originals =
        observed.volumes().stream().map(v -> v.disk().claim()).collect(joining(", "));
    // Users are told to delete a PVC only if both replicas are known to be on other PVCs.
    return observed.volumes().stream().allMatch(Volume::isCopied)
        ? OperatorModel.REPLICATED
            + ". The VM's original PVCs are kept; delete them when you no"
            + " longer need them: "
            + originals
        : OperatorModel.REPLICATED
            + ". Do not delete the VM's original PVCs, which hold its data: "
            + originals;
  }

  /** Disks that the VM has got since its protection. */
  static Optional<String> addedDisks(ProtectionObservation observed) {
    List<String> added =
        observed.vm() instanceof Machine.Observed vm
            ? vm.disks().stream()
                .filter(
                    claim -> observed.volumes().stream().noneMatch(v -> v.isAmong(Set.of(claim))))
                .sorted()
                .toList()
            : List.of();
    return added.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "disks that were added after the VM's protection are not replicated: %s. To replicate them, run: %s"
                .formatted(UserText.names(added, claim -> claim), OperatorModel.PROTECT_AGAIN));
  }

  /** A PVC below DRBD that is being deleted. The VM's own data comes first. */
  static Optional<String> terminating(ProtectionObservation observed) {
    return Stream.concat(
            observed.volumes().stream().map(Volume::here).filter(Replica::losesData),
            observed.replicas())
        .filter(replica -> !replica.terminating().isEmpty())
        .findFirst()
        .map(replica ->
            ReplicaMessages.terminating(replica.terminating().getFirst(), replica.cluster()));
  }

  static String deletedVm(ProtectionRequestStatus status) {
    return "the VM was deleted, and its disks are kept. Create it again with the PVCs %s, or delete this ProtectionRequest"
        .formatted(UserText.names(disks(status), disk -> String.valueOf(disk.frontend())));
  }

  static String changedBack(ProtectionRequestStatus status, ProtectionObservation observed) {
    return "the VM no longer references its replicated disks and would start %s. Use these PVCs in the VM spec, including any copy in Git: %s"
        .formatted(
            observed.isInPlace() ? "without replication" : "with stale data",
            disks(status).stream()
                .map(disk -> disk.frontend() + " instead of " + disk.claim())
                .collect(joining(", ")));
  }

  private Reports() {}
}
