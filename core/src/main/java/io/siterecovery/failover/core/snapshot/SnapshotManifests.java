package io.siterecovery.failover.core.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.ConsistencyGroups;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.model.definition.DefinitionCopy;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Writes and reads the VirtualMachineSnapshots of a schedule, and the VolumeGroupSnapshots for VMs
 * with a {@link ConsistencyGroup}. They are its only stored state.
 */
public final class SnapshotManifests {

  /**
   * KubeVirt fails a snapshot after this time. It is also how long a guest's file systems stay
   * frozen if the storage does not respond, so it is shorter than KubeVirt's default.
   */
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  /** A snapshot that KubeVirt has not even failed by then counts as failed. */
  static final Duration MAX_DURATION = Duration.ofMinutes(5);

  private static final String GROUP = ApiGroups.PREFIX + "snapshot-of";

  /**
   * The names of the volumes that must be saved. KubeVirt lists a disk that it could not save in
   * the same way as a cloud-init volume, and a saved CD-ROM in the same way as a disk.
   */
  private static final String VOLUMES = ApiGroups.PREFIX + "volumes";

  /** Their number, which is all that the snapshots of earlier releases have. */
  private static final String DISKS = ApiGroups.PREFIX + "disks";

  /** An annotation with the VM's name, and a label with as much of it as fits. */
  private static final String VM = ApiGroups.PREFIX + "virtual-machine";

  private static final String LAYOUT = ApiGroups.PREFIX + "stand-in-for-layout";

  private static final int VMS_PER_SELECTOR = 50;
  private static final int MAX_LABEL = 63;
  private static final int MAX_PROBLEM = 300;

  /**
   * A snapshot to take.
   *
   * @param layout as in {@link Snapshot}
   */
  public record Request(Member vm, Instant due, String layout) {}

  /** Select the snapshots of a group in its namespace, and those that its VMs had in others. */
  public static List<String> selectors(GroupId group, List<String> vms) {
    return Stream.concat(
            Stream.of(GROUP + "=" + label(group)),
            vms.stream()
                .map(SnapshotManifests::shortened)
                .gather(Gatherers.windowFixed(VMS_PER_SELECTOR))
                .map(some ->
                    "%s,%1$s!=%s,%s in (%s)"
                        .formatted(GROUP, label(group), VM, String.join(",", some))))
        .toList();
  }

  /** The same VM and time give the same name, so that two instances create only one snapshot. */
  private static ObjectNode object(ResourceKind kind, GroupId group, Request request) {
    String vm = request.vm().name();
    ObjectNode snapshot = JsonNodeFactory.instance.objectNode();
    snapshot.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    ObjectNode metadata = snapshot.putObject("metadata");
    metadata.put("name", name(vm, request.due())).put("namespace", group.namespace());
    metadata.putObject("labels").put(GROUP, label(group)).put(VM, shortened(vm));
    ObjectNode annotations = metadata.putObject("annotations");
    annotations.put(ApiGroups.SCHEDULED_FOR, request.due().toString());
    if (!request.layout().isEmpty()) {
      annotations.put(LAYOUT, request.layout());
    }
    return snapshot;
  }

  /**
   * @param kind VolumeGroupSnapshot, in the version that the site serves
   */
  public static ObjectNode ofConsistencyGroup(
      ResourceKind kind, String snapshotClass, GroupId group, Request request) {
    Member vm = request.vm();
    ObjectNode snapshot = object(kind, group, request);
    snapshot.withObject("/metadata/annotations").put(VM, vm.name());
    ArrayNode values =
        snapshot
            .putObject("spec")
            .put("volumeGroupSnapshotClassName", snapshotClass)
            .withArray("/source/selector/matchExpressions")
            .addObject()
            .put("key", ConsistencyGroups.LABEL)
            .put("operator", "In")
            .putArray("values");
    ConsistencyGroup.labels(vm).forEach(values::add);
    return snapshot;
  }

  /**
   * @param object the VirtualMachine, which alone has the names of its volumes
   */
  public static ObjectNode of(GroupId group, Request request, JsonNode object) {
    Member vm = request.vm();
    List<String> claims = disks(vm);
    ObjectNode snapshot = object(ResourceKind.VM_SNAPSHOT, group, request);
    snapshot
        .withObject("/metadata/annotations")
        .put(DISKS, String.valueOf(claims.size()))
        .put(
            VOLUMES,
            object
                .at("/spec/template/spec/volumes")
                .valueStream()
                .filter(volume -> claims.contains(DefinitionCopy.claimOf(volume)))
                .map(volume -> volume.path("name").asText())
                .collect(Collectors.joining(",")));
    snapshot
        .putObject("spec")
        .put("failureDeadline", DEADLINE.toSeconds() + "s")
        .putObject("source")
        .put("apiGroup", ResourceKind.VIRTUAL_MACHINE.group())
        .put("kind", ResourceKind.VIRTUAL_MACHINE.kind())
        .put("name", vm.name());
    return snapshot;
  }

  /** The PVCs that the guest writes to. */
  static List<String> disks(Member vm) {
    List<String> discs =
        vm.vm()
            .map(VirtualMachineFact::definition)
            .map(VirtualMachineDefinition::discs)
            .orElse(List.of());
    return vm.vm().stream()
        .flatMap(spec -> spec.claims().stream())
        .filter(claim -> !discs.contains(claim) && !vm.localDiscs().contains(claim))
        .toList();
  }

  /**
   * Empty for a snapshot that is being deleted, and for one that a user made, even from a copy of
   * our manifest under another name.
   *
   * @param clockAhead how far the site's clock, which has dated the object, is ahead of {@code now}
   */
  public static Optional<Snapshot> read(
      ClusterId site, ResourceKind kind, JsonNode object, Instant now, Duration clockAhead) {
    JsonNode metadata = object.path("metadata");
    String name = metadata.path("name").asText();
    boolean isOfKubeVirt = kind.equals(ResourceKind.VM_SNAPSHOT);
    String vm =
        (isOfKubeVirt ? object.at("/spec/source/name") : metadata.path("annotations").path(VM))
            .asText();
    Instant requested =
        time(metadata.path("creationTimestamp")).map(at -> at.minus(clockAhead)).orElse(now);
    Result result =
        isOfKubeVirt
            ? result(object, now.isAfter(requested.plus(MAX_DURATION)))
            : groupResult(object.path("status"), now.isAfter(requested.plus(DEADLINE)));
    return time(metadata.path("annotations").path(ApiGroups.SCHEDULED_FOR))
        .filter(due -> name.equals(name(vm, due)) && !metadata.has("deletionTimestamp"))
        .map(due ->
            new Snapshot(
                site,
                kind,
                name,
                metadata.path("uid").asText(),
                vm,
                due,
                result.state(),
                requested,
                time(object.at("/status/creationTime"))
                    .map(at -> at.minus(clockAhead))
                    .orElse(requested),
                UserText.line(result.problem(), MAX_PROBLEM),
                metadata.path("annotations").path(LAYOUT).asText()));
  }

  private record Result(State state, String problem) {}

  private static Result result(JsonNode object, boolean isLate) {
    JsonNode status = object.path("status");
    String phase = status.path("phase").asText();
    if (phase.equals("Succeeded") && status.path("readyToUse").asBoolean()) {
      return succeeded(object.at("/metadata/annotations"), status);
    }
    if (!phase.equals("Failed") && !isLate) {
      return new Result(State.TAKING, "");
    }
    // KubeVirt overwrites the condition that said what it was waiting for.
    return status.has("virtualMachineSnapshotContentName") || status.has("error")
        ? failure(status)
        : new Result(
            State.FAILED,
            "KubeVirt did not start it. Check that all the VM's PVCs are bound and populated, also those of CD-ROMs, and that no pod uses them while the VM is stopped");
  }

  private static Result succeeded(JsonNode annotations, JsonNode status) {
    List<String> saved =
        status.at("/snapshotVolumes/includedVolumes").valueStream().map(JsonNode::asText).toList();
    int disks = annotations.path(DISKS).asInt(1);
    List<String> missing =
        Stream.of(annotations.path(VOLUMES).asText().split(",", -1))
            .filter(volume -> !volume.isEmpty() && !saved.contains(volume))
            .toList();
    if (missing.isEmpty() && saved.size() >= disks) {
      return new Result(State.READY, whyNotFrozen(status, disks));
    }
    return new Result(
        State.EMPTY,
        "KubeVirt saved %d of %s%s. Create a VolumeSnapshotClass for LINSTOR at that site"
            .formatted(
                Math.min(saved.size(), disks - missing.size()),
                UserText.count(disks, "disk"),
                missing.isEmpty() ? "" : ", and left out " + UserText.names(missing, v -> v)));
  }

  /** The snapshot controller never gives up, so a failed one can still become ready. */
  private static Result groupResult(JsonNode status, boolean isLate) {
    if (status.path("readyToUse").asBoolean()) {
      return new Result(State.READY, "");
    }
    return isLate ? failure(status) : new Result(State.TAKING, "");
  }

  private static Result failure(JsonNode status) {
    String error = status.at("/error/message").asText();
    return new Result(
        State.FAILED,
        error.isEmpty()
            ? "it did not finish in time. Check that the snapshot controller and LINSTOR's CSI controller are running"
            : error);
  }

  /**
   * KubeVirt takes the disks one after another, so they match only if the guest wrote nothing. A
   * single disk needs no agent, but its owner relies on one that is installed.
   */
  private static String whyNotFrozen(JsonNode status, int disks) {
    Set<String> indications = new HashSet<>(status.findValuesAsText("indication"));
    status.path("indications").forEach(one -> indications.add(one.asText()));
    if (indications.contains("Paused")) {
      return "";
    }
    if (indications.contains("QuiesceTimeout")) {
      return "the freeze ended early (QuiesceTimeout), as it does after 10 seconds on Windows. "
          + (disks > 1
              ? "Put the disks into a consistency group"
              : "Check why LINSTOR took that long");
    }
    if (indications.contains("QuiesceFailed")) {
      return "the guest agent did not keep the file systems frozen (QuiesceFailed). Check its log";
    }
    return disks > 1 && indications.contains("NoGuestAgent")
        ? "no guest agent froze the file systems. Install the QEMU guest agent"
        : "";
  }

  private static Optional<Instant> time(JsonNode text) {
    try {
      return Optional.ofNullable(text.textValue()).map(Instant::parse);
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  private static String name(String vm, Instant due) {
    long standIn = Math.floorMod(due.getEpochSecond(), 60);
    return ScheduledTestPolicy.name(shortened(vm) + "-scheduled", due)
        + (standIn == 0 ? "" : "-" + standIn);
  }

  private static String label(GroupId group) {
    return shortened(group.name());
  }

  private static String shortened(String name) {
    return name.length() <= MAX_LABEL ? name : "%.55s%08x".formatted(name, name.hashCode());
  }

  private SnapshotManifests() {}
}
