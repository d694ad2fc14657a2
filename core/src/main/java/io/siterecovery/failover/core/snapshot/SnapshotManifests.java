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
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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

  /** KubeVirt lists a disk that it could not save in the same way as a cloud-init volume. */
  private static final String DISKS = ApiGroups.PREFIX + "disks";

  private static final String VM = ApiGroups.PREFIX + "virtual-machine";

  private static final int MAX_LABEL = 63;
  private static final int MAX_PROBLEM = 300;

  /** Selects the snapshots of a group in its namespace. */
  public static String selector(GroupId group) {
    return GROUP + "=" + label(group);
  }

  /** The same VM and time give the same name, so that two instances create only one snapshot. */
  private static ObjectNode object(ResourceKind kind, GroupId group, Member vm, Instant due) {
    ObjectNode snapshot = JsonNodeFactory.instance.objectNode();
    snapshot.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    ObjectNode metadata = snapshot.putObject("metadata");
    metadata.put("name", name(vm.name(), due)).put("namespace", group.namespace());
    metadata.putObject("labels").put(GROUP, label(group));
    metadata.putObject("annotations").put(ApiGroups.SCHEDULED_FOR, due.toString());
    return snapshot;
  }

  /**
   * @param kind VolumeGroupSnapshot, in the version that the site serves
   */
  public static ObjectNode ofConsistencyGroup(
      ResourceKind kind, String snapshotClass, GroupId group, Member vm, Instant due) {
    ObjectNode snapshot = object(kind, group, vm, due);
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

  public static ObjectNode of(GroupId group, Member vm, Instant due) {
    ObjectNode snapshot = object(ResourceKind.VM_SNAPSHOT, group, vm, due);
    snapshot.withObject("/metadata/annotations").put(DISKS, String.valueOf(disks(vm).size()));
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
   */
  public static Optional<Snapshot> read(
      ClusterId site, ResourceKind kind, JsonNode object, Instant now) {
    JsonNode metadata = object.path("metadata");
    String name = metadata.path("name").asText();
    boolean isOfKubeVirt = kind.equals(ResourceKind.VM_SNAPSHOT);
    String vm =
        (isOfKubeVirt ? object.at("/spec/source/name") : metadata.path("annotations").path(VM))
            .asText();
    Instant requested = time(metadata.path("creationTimestamp")).orElse(now);
    Result result =
        isOfKubeVirt
            ? result(object, now.isAfter(requested.plus(MAX_DURATION)))
            : groupResult(object.path("status"), now.isAfter(requested.plus(DEADLINE)));
    return time(metadata.path("annotations").path(ApiGroups.SCHEDULED_FOR))
        .filter(due -> name.equals(name(vm, due)) && !metadata.has("deletionTimestamp"))
        .map(
            due ->
                new Snapshot(
                    site,
                    kind,
                    name,
                    metadata.path("uid").asText(),
                    vm,
                    due,
                    result.state(),
                    time(object.at("/status/creationTime")).orElse(requested),
                    UserText.line(result.problem(), MAX_PROBLEM)));
  }

  private record Result(State state, String problem) {}

  private static Result result(JsonNode object, boolean isLate) {
    JsonNode status = object.path("status");
    String phase = status.path("phase").asText();
    if (phase.equals("Succeeded") && status.path("readyToUse").asBoolean()) {
      int saved = status.at("/snapshotVolumes/includedVolumes").size();
      int disks = object.at("/metadata/annotations").path(DISKS).asInt(1);
      return saved >= disks
          ? new Result(State.READY, disks > 1 ? whyNotFrozen(status) : "")
          : new Result(
              State.EMPTY,
              "KubeVirt saved %d of %s. Create a VolumeSnapshotClass for LINSTOR at that site"
                  .formatted(saved, UserText.count(disks, "disk")));
    }
    return phase.equals("Failed") || isLate ? failure(status) : new Result(State.TAKING, "");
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

  /** KubeVirt takes the disks one after another, so they match only if the guest wrote nothing. */
  private static String whyNotFrozen(JsonNode status) {
    Set<String> indications = new HashSet<>(status.findValuesAsText("indication"));
    status.path("indications").forEach(one -> indications.add(one.asText()));
    if (indications.contains("Paused")) {
      return "";
    }
    if (indications.contains("NoGuestAgent")) {
      return "no guest agent froze the file systems. Install the QEMU guest agent";
    }
    return indications.contains("QuiesceTimeout") || indications.contains("QuiesceFailed")
        ? "the guest agent did not keep the file systems frozen. Check its log"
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
    return ScheduledTestPolicy.name(shortened(vm) + "-scheduled", due);
  }

  private static String label(GroupId group) {
    return shortened(group.name());
  }

  private static String shortened(String name) {
    return name.length() <= MAX_LABEL ? name : "%.55s%08x".formatted(name, name.hashCode());
  }

  private SnapshotManifests() {}
}
