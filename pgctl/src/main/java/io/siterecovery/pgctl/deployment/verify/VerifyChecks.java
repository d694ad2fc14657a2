package io.siterecovery.pgctl.deployment.verify;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.deployment.verify.VerifyState.Blocked;
import io.siterecovery.pgctl.deployment.verify.VerifyState.Failed;
import io.siterecovery.pgctl.deployment.verify.VerifyState.Waiting;
import io.siterecovery.pgctl.guest.GuestLog;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.Zone;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides what each object of a verification says about its step. Pure. */
final class VerifyChecks {

  /** The target owns the group, but the Failover gave up waiting for the VM. */
  static final String SLOW_START = "TargetDidNotStart";

  private static final String LINSTOR = "linstor.csi.linbit.com";
  static final String NO_STATUS = "the control plane has not responded. Run pgctl status";
  private static final String PORTS =
      ". Check that the storage nodes of both sites can reach each other on TCP ports 7000 to 7999";

  private static final Set<String> VM_ERRORS =
      Set.of(
          "ErrorUnschedulable",
          "ErrImagePull",
          "ImagePullBackOff",
          "ErrorPvcNotFound",
          "CrashLoopBackOff");

  private static final Set<String> VOLUME_ERRORS =
      Set.of("FailedAttachVolume", "FailedMapVolume", "FailedMount");

  static VerifyState sites(Zone zone) {
    for (String site : zone.sites()) {
      String status = zone.siteStatus(site).map(one -> one.verdict()).orElse("Unknown");
      if (status.equals("LinkDown")) {
        return new Blocked("replication between the sites is down" + PORTS);
      }
      if (!status.equals("Healthy")) {
        return new Blocked(
            "the status of %s is %s. Run pgctl explain %2$s".formatted(site, status));
      }
    }
    return VerifyState.DONE;
  }

  /**
   * What is plainly wrong with a class for LINSTOR. This saves the start of a VM; the validation of
   * the group decides all other cases.
   */
  static Optional<String> unreplicated(JsonNode storageClass) {
    String name = "storage class " + storageClass.at("/metadata/name").asText();
    String provisioner = storageClass.path("provisioner").asText();
    if (!provisioner.equals(LINSTOR)) {
      return Optional.of(
          "%s has the provisioner %s, but this deployment protects only volumes of %s"
              .formatted(name, provisioner, LINSTOR));
    }
    return storageClass
        .path("parameters")
        .propertyStream()
        .filter(one ->
            one.getKey().toLowerCase(Locale.ROOT).matches("(.*/)?(placementcount|autoplace)"))
        .filter(one -> one.getValue().asText().strip().equals("1"))
        .findFirst()
        .map(one ->
            "%s has one replica (%s: 1). Use a class with a replica at each site"
                .formatted(name, one.getKey()));
  }

  /**
   * @param events the Warning Events of the run
   */
  static VerifyState fillPod(JsonNode pod, JsonNode pvc, List<JsonNode> events) {
    JsonNode container = pod.at("/status/containerStatuses/0/state");
    String phase = pod.at("/status/phase").asText();
    if (phase.equals("Succeeded")) {
      return VerifyState.DONE;
    }
    if (phase.equals("Failed")) {
      String output =
          container.at("/terminated/message").asText(pod.at("/status/message").asText());
      return new Failed(
          "the pod that writes the guest to the disk failed: "
              + output.strip()
              + (output.contains("Permission denied")
                  ? ". Set device_ownership_from_security_context in the container runtime, as CDI also requires"
                  : ""));
    }
    String waiting = container.at("/waiting/reason").asText();
    if (waiting.contains("Image")) {
      return new Blocked(
          "cannot pull %s (%s). Set --image to an image with sh and dd that the nodes can pull"
              .formatted(pod.at("/spec/containers/0/image").asText(), waiting));
    }
    if (waiting.endsWith("Error")) {
      return new Blocked(waiting + ": " + container.at("/waiting/message").asText());
    }
    Optional<String> unscheduled = condition(pod, "PodScheduled", "False");
    if (pvc.at("/status/phase").asText().equals("Bound")) {
      return unscheduled
          .<VerifyState>map(why -> new Blocked("no node can run the pod: " + why))
          .or(() -> volumeObstacle(pod, events))
          .orElse(new Waiting("the pod that writes the guest has not finished"));
    }
    return latest(
            events.stream()
                .filter(e -> e.path("reason").asText().equals("ProvisioningFailed"))
                .toList())
        .or(() -> unscheduled)
        .<VerifyState>map(why -> new Blocked("the PVC has no volume: " + why))
        .orElse(new Waiting("the PVC has no volume yet"));
  }

  /**
   * Why a pod that is still Pending does not get its volume. A single failure is normal while the
   * volume is detached from another node.
   */
  static Optional<VerifyState> volumeObstacle(JsonNode pod, List<JsonNode> events) {
    if (!pod.at("/status/phase").asText().equals("Pending")) {
      return Optional.empty();
    }
    return latest(
            events.stream()
                .filter(e -> e.at("/involvedObject/name").equals(pod.at("/metadata/name")))
                .filter(e -> VOLUME_ERRORS.contains(e.path("reason").asText()))
                .filter(e -> e.path("count").asInt() > 1)
                .toList())
        .map(why ->
            new Blocked(
                "node %s cannot use the volume: %s%s"
                    .formatted(pod.at("/spec/nodeName").asText(), why, PORTS)));
  }

  /** The state of a VM whose guest has not reported yet. */
  static VerifyState starting(JsonNode vm) {
    String status = vm.at("/status/printableStatus").asText("not started yet");
    Optional<String> refusal = condition(vm, "Failure", "True");
    if (refusal.isEmpty() && !VM_ERRORS.contains(status)) {
      return new Waiting(
          status.equals("Running")
              ? "the VM is Running, but its guest has not reported"
              : "the VM is " + status);
    }
    return new Blocked(
        "the VM is "
            + status
            + refusal
                .or(() -> condition(vm, "PodScheduled", "False"))
                .map(why -> ": " + why)
                .orElse(""));
  }

  /**
   * Done once the guest has found all acknowledged writes, and has made one of its own.
   *
   * @return empty if the guest has not reported yet
   */
  static Optional<VerifyState> boot(GuestLog log, long acknowledged) {
    if (log.unreadable()) {
      return Optional.of(new Failed("the guest got an I/O error when it read its disk"));
    }
    return log.start()
        .map(start ->
            start
                .loss(acknowledged)
                .<VerifyState>map(loss -> new Failed("data was lost: " + loss))
                .orElseGet(() -> writes(log, start.highest())));
  }

  /** Done once the guest has made a later write than this one. */
  static VerifyState writes(GuestLog log, long after) {
    return ioErrors(log)
        .<VerifyState>map(Failed::new)
        .orElse(
            log.lastWrite() > after
                ? VerifyState.DONE
                : new Blocked("the disk has not acknowledged write " + (after + 1)));
  }

  static Optional<String> ioErrors(GuestLog log) {
    return log.failedWrites() == 0
        ? Optional.empty()
        : Optional.of(
            "the guest got an I/O error for " + UserText.count(log.failedWrites(), "write"));
  }

  /**
   * @param volumes the VM's DRBDVolumes at both sites
   */
  static VerifyState protection(JsonNode request, List<JsonNode> volumes) {
    ProtectionRequestStatus status = LenientRecords.status(request, ProtectionRequestStatus.class);
    String phase = Objects.requireNonNullElse(status.phase(), "");
    String message = Objects.requireNonNullElse(status.message(), phase);
    if (phase.equals("Protected")) {
      return VerifyState.DONE;
    }
    if (phase.isEmpty() || phase.equals("Failed")) {
      return new Blocked(phase.isEmpty() ? NO_STATUS : message);
    }
    boolean connecting =
        volumes.stream()
            .map(volume -> LenientRecords.status(volume, DrbdVolumeStatus.class))
            .map(volume -> Objects.requireNonNullElse(volume.connection(), ""))
            .anyMatch(state -> !state.isEmpty() && !state.equals("Connected"));
    return connecting && phase.equals("Syncing")
        ? new Blocked("the replicas do not connect" + PORTS)
        : new Waiting(message);
  }

  /** As {@link #ready}, for a new group, whose faults will not resolve themselves. */
  static VerifyState validated(Group group, String site) {
    return group.is(Group.INVALID)
        ? new Failed("validation failed: " + group.message(Group.INVALID))
        : ready(group, site);
  }

  /** Done once the group runs at this site, and a planned failover would be accepted. */
  static VerifyState ready(Group group, String site) {
    if (group.condition(Group.READY).isEmpty()) {
      return new Blocked(NO_STATUS);
    }
    boolean healthy = group.isReplicationHealthy();
    if (group.isReady() && healthy && site.equals(group.activeSite())) {
      return VerifyState.DONE;
    }
    String replication = group.message("ReplicationHealthy");
    if (isDisconnected(group)) {
      return new Blocked("the replicas do not connect: " + replication + PORTS);
    }
    return group.isResyncing()
        ? new Waiting(group.message("Reprotecting"))
        : new Blocked(
            "the group is not ready (%s): %s"
                .formatted(
                    group.readiness(), group.isReady() ? replication : group.message(Group.READY)));
  }

  private static boolean isDisconnected(Group group) {
    List<MemberStatus> vms =
        Objects.requireNonNullElse(group.status().virtualMachines(), List.of());
    return "Degraded".equals(group.status().replicationHealth())
        && vms.stream()
            .flatMap(vm -> vm.volumes() == null ? Stream.of() : vm.volumes().stream())
            .anyMatch(
                disk -> "Off".equals(disk.replication()) || "Unknown".equals(disk.replication()));
  }

  static VerifyState test(JsonNode test) {
    TestFailoverStatus status = LenientRecords.status(test, TestFailoverStatus.class);
    String message =
        Objects.requireNonNullElse(
            status.message(), Objects.requireNonNullElse(status.phase(), ""));
    return switch (Objects.requireNonNullElse(status.result(), "")) {
      case "" -> message.isEmpty() ? new Blocked(NO_STATUS) : new Waiting(message);
      case "Succeeded" -> VerifyState.DONE;
      default ->
          new Failed(
              Stream.concat(
                      Stream.of(message),
                      orEmpty(status.virtualMachines()).stream()
                          .flatMap(vm -> Stream.ofNullable(vm.message()))
                          .filter(text -> !message.contains(text)))
                  .collect(Collectors.joining(": ")));
    };
  }

  /** Done once the target owns the group, even if the Failover gave up waiting for the VM. */
  static VerifyState failover(JsonNode failover) {
    FailoverStatus progress = LenientRecords.status(failover, FailoverStatus.class);
    String message = Objects.requireNonNullElse(progress.message(), "");
    if (progress.state() == null) {
      return message.isEmpty() ? new Blocked(NO_STATUS) : new Waiting(message);
    }
    FailoverStatus status = status(failover);
    String reason = Outcome.reason(status);
    return Outcome.of(status) == Outcome.SUCCEEDED || reason.equals(SLOW_START)
        ? VerifyState.DONE
        : new Failed(message + " (" + reason + ")");
  }

  static FailoverStatus status(JsonNode failover) {
    return ResourceJson.read("status", failover.path("status"), FailoverStatus.class);
  }

  /** The reason and message of the most recent Event. */
  static Optional<String> latest(List<JsonNode> events) {
    return events.stream()
        .max(
            Comparator.comparing(
                event -> event.path("lastTimestamp").asText(event.path("eventTime").asText())))
        .map(event -> event.path("reason").asText() + ": " + event.path("message").asText());
  }

  private static Optional<String> condition(JsonNode object, String type, String status) {
    return object
        .at("/status/conditions")
        .valueStream()
        .filter(one -> one.path("type").asText().equals(type))
        .filter(one -> one.path("status").asText().equals(status))
        .map(one -> one.path("message").asText())
        .findFirst();
  }

  private VerifyChecks() {}
}
