package io.siterecovery.pgctl.restore;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.LinstorClient;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What KubeVirt has recorded about a snapshot of a VM. LINSTOR knows neither the VM nor the state
 * of its guest. These objects exist only at the site that took the snapshot, and tenants can write
 * them, so they describe LINSTOR's snapshots and never grant access to one.
 *
 * @param volumes the PersistentVolume of each disk, by the disk's name
 * @param period in which the disks were taken, by LINSTOR's clock; empty unless it has succeeded
 */
record VmSnapshot(
    String vm, Map<String, String> volumes, Optional<Period> period, Consistency consistency) {

  /** The clocks are compared in whole seconds, as Kubernetes stores its times. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

  record Period(Instant from, Instant to) {

    /** Zero within the period. */
    Duration distance(Instant at) {
      Instant end = to.plusSeconds(1);
      return at.isBefore(from)
          ? Duration.between(at, from)
          : at.isAfter(end) ? Duration.between(end, at) : Duration.ZERO;
    }
  }

  /** Those of all VMs in the namespace, at each site that can be read. */
  static List<VmSnapshot> read(ProtectedVm vm, LinstorClient linstor) {
    List<VmSnapshot> all = new ArrayList<>(read(vm.api(), vm.namespace(), linstor));
    all.addAll(vm.atOtherSite(api -> read(api, vm.namespace(), linstor)).orElse(List.of()));
    return all;
  }

  private static List<VmSnapshot> read(ApiServer site, String namespace, LinstorClient linstor) {
    List<JsonNode> contents =
        list(site, ResourceKind.VM_SNAPSHOT_CONTENT, namespace, Set.of(Failure.Kind.NOT_FOUND));
    Map<String, JsonNode> byContent = new HashMap<>();
    // A restore works without them, and then calls the consistency unknown.
    list(
            site,
            ResourceKind.VM_SNAPSHOT,
            namespace,
            Set.of(Failure.Kind.NOT_FOUND, Failure.Kind.FORBIDDEN))
        .forEach(
            one -> byContent.put("vmsnapshot-content-" + one.at("/metadata/uid").asText(), one));
    return contents.stream()
        .map(content ->
            of(
                content,
                byContent.getOrDefault(
                    content.at("/metadata/name").asText(), MissingNode.getInstance()),
                linstor.clockAheadOf(site)))
        .toList();
  }

  private static List<JsonNode> list(
      ApiServer site, ResourceKind kind, String namespace, Set<Failure.Kind> tolerated) {
    try {
      return site.list(kind, namespace);
    } catch (Failure e) {
      if (!tolerated.contains(e.kind())) {
        throw e;
      }
      return List.of();
    }
  }

  /**
   * @param snapshot the VirtualMachineSnapshot of the content, or a missing node
   * @param linstorAhead how far LINSTOR's clock is ahead of the one that has dated them
   */
  static VmSnapshot of(JsonNode content, JsonNode snapshot, Duration linstorAhead) {
    Map<String, String> volumes = new TreeMap<>();
    for (JsonNode backup : content.at("/spec/volumeBackups")) {
      volumes.put(
          backup.path("volumeName").asText(),
          backup.at("/persistentVolumeClaim/spec/volumeName").asText());
    }
    JsonNode status = snapshot.path("status");
    Set<String> indications = new HashSet<>(status.findValuesAsText("indication"));
    status.path("indications").forEach(one -> indications.add(one.asText()));
    return new VmSnapshot(
        content.at("/spec/source/virtualMachine/metadata/name").asText(),
        volumes,
        time(content.at("/metadata/creationTimestamp"))
            .filter(_ -> status.path("phase").asText().equals("Succeeded"))
            .flatMap(from ->
                time(status.path("creationTime"))
                    .map(to -> new Period(from.plus(linstorAhead), to.plus(linstorAhead)))),
        Consistency.of(indications));
  }

  private static Optional<Instant> time(JsonNode text) {
    try {
      return Optional.ofNullable(text.textValue()).map(Instant::parse);
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /**
   * The ones that may have taken a snapshot. The objects do not name it, so its volume and its time
   * have to tell. Only the nearest count, because a schedule takes one right after the other.
   *
   * @param volume the PersistentVolume of the snapshot's resource
   */
  static List<VmSnapshot> thatTook(Snapshot snapshot, String volume, List<VmSnapshot> all) {
    TreeMap<Duration, List<VmSnapshot>> byDistance = new TreeMap<>();
    for (VmSnapshot one : all) {
      one.period
          .filter(_ -> one.volumes.containsValue(volume))
          .map(period -> period.distance(snapshot.at()))
          .filter(distance -> distance.compareTo(CLOCK_TOLERANCE) <= 0)
          .ifPresent(
              distance -> byDistance.computeIfAbsent(distance, _ -> new ArrayList<>()).add(one));
    }
    return byDistance.isEmpty() ? List.of() : byDistance.firstEntry().getValue();
  }
}
