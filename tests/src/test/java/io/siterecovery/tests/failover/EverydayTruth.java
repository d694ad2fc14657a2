package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Request;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What is really the case in a sandbox, read from its API servers, its DRBD and its LINSTOR. */
final class EverydayTruth {

  static final List<String> SITES = List.of("cluster1", "cluster2");
  static final List<String> NODES =
      SITES.stream().flatMap(site -> Stream.of(1, 2, 3).map(n -> site + "-node" + n)).toList();
  static final String VMS = "virtualmachines.kubevirt.io";
  static final String PVCS = "persistentvolumeclaims";
  static final String PVS = "persistentvolumes";

  /**
   * What is left of one snapshot of a VM.
   *
   * @param at when the first of these disks was taken
   * @param sites for each of the VM's present disks that it has, the sites with the data
   */
  record Saved(Instant at, Map<String, Set<String>> sites) {

    Set<String> disks() {
      return sites.keySet();
    }

    boolean isOn(String site) {
      return sites.values().stream().allMatch(some -> some.contains(site));
    }

    private Saved and(Saved other) {
      Map<String, Set<String>> both = new TreeMap<>(sites);
      both.putAll(other.sites);
      return new Saved(at.isBefore(other.at) ? at : other.at, both);
    }
  }

  private final EmbeddedWorld world;
  private final DrbdWorld drbd;
  private final Map<String, Instant> wiped = new ConcurrentHashMap<>();

  EverydayTruth(EmbeddedWorld world) {
    this.world = world;
    this.drbd = world.drbd();
  }

  List<JsonNode> all(String cluster, String resource) {
    return world.apiServer(cluster).objects(resource).stream().map(EverydayTruth::tree).toList();
  }

  private static JsonNode tree(String json) {
    try {
      return ResourceJson.mapper().readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(json, e);
    }
  }

  /** A missing node if there is no such object. */
  JsonNode get(String cluster, String resource, String namespace, String name) {
    return world.apiServer(cluster).objects(resource).stream()
        .filter(json -> json.contains('"' + name + '"'))
        .filter(json -> namespace.isEmpty() || json.contains('"' + namespace + '"'))
        .map(EverydayTruth::tree)
        .filter(one -> nameOf(one).equals(name))
        .filter(one -> one.at("/metadata/namespace").asText().equals(namespace))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  static String nameOf(JsonNode object) {
    return object.at("/metadata/name").asText();
  }

  JsonNode guest(String site, EverydayVm vm) {
    return get(site, "virtualmachineinstances.kubevirt.io", vm.namespace, vm.name);
  }

  List<String> sitesThatRun(EverydayVm vm) {
    return SITES.stream()
        .filter(site -> guest(site, vm).at("/status/phase").asText().equals("Running"))
        .filter(site -> drbd.isPowered(guest(site, vm).at("/status/nodeName").asText()))
        .toList();
  }

  boolean runsOn(String node, EverydayVm vm) {
    return guest(vm.site, vm).at("/status/nodeName").asText().equals(node);
  }

  /** The PVC of each volume of the VM at a site. */
  Map<String, String> claims(String site, EverydayVm vm) {
    Map<String, String> claims = new LinkedHashMap<>();
    for (JsonNode volume :
        get(site, VMS, vm.namespace, vm.name).at("/spec/template/spec/volumes")) {
      String ofCdi = volume.at("/dataVolume/name").asText();
      claims.put(
          volume.path("name").asText(),
          volume.at("/persistentVolumeClaim/claimName").asText(ofCdi));
    }
    return claims;
  }

  JsonNode volume(String site, String namespace, String claim) {
    return get(site, PVS, "", get(site, PVCS, namespace, claim).at("/spec/volumeName").asText());
  }

  /** The DRBD resource below a PVC. */
  Optional<String> resource(String site, String namespace, String claim) {
    JsonNode volume = volume(site, namespace, claim);
    String handle = volume.at("/spec/csi/volumeHandle").asText();
    return Optional.of(volume.at("/metadata/annotations/drbd.io~1resource").asText(handle))
        .filter(drbd::exists);
  }

  /** Why the standby site could not run the VM with all its data. Empty if it could. */
  List<String> gaps(EverydayVm vm) {
    List<String> gaps = new ArrayList<>();
    Map<String, String> there = claims(vm.standby(), vm);
    claims(vm.site, vm)
        .forEach((disk, claim) ->
            gap(vm, claim, there.getOrDefault(disk, ""))
                .ifPresent(gap -> gaps.add("disk %s of %s %s".formatted(disk, vm, gap))));
    if (!claims(vm.site, vm).keySet().containsAll(there.keySet())) {
      gaps.add("%s has the disks %s on %s".formatted(vm, there.keySet(), vm.standby()));
    }
    return gaps;
  }

  private Optional<String> gap(EverydayVm vm, String here, String there) {
    Optional<String> resource = resource(vm.site, vm.namespace, here);
    if (resource.isEmpty()) {
      return Optional.of("is not on DRBD");
    }
    if (!resource.equals(resource(vm.standby(), vm.namespace, there))) {
      return Optional.of("is missing or another disk on " + vm.standby());
    }
    String size = "/spec/capacity/storage";
    if (!volume(vm.site, vm.namespace, here)
        .at(size)
        .equals(volume(vm.standby(), vm.namespace, there).at(size))) {
      return Optional.of("has another size on " + vm.standby());
    }
    return SITES.stream()
        .filter(site -> !hasAllData(site, resource.get()) || isDoomed(site, vm, resource.get()))
        .findFirst()
        .map(site -> "has no complete and lasting replica on " + site);
  }

  private boolean hasAllData(String site, String resource) {
    return NODES.stream()
        .filter(node -> node.startsWith(site) && drbd.isPowered(node))
        .anyMatch(node -> drbd.resources().isUpToDate(node, resource));
  }

  /** Whether a PVC that the DRBD Operator has put below the resource is gone, or about to go. */
  private boolean isDoomed(String site, EverydayVm vm, String resource) {
    return world.apiServer(site).objects("pods").stream()
        .filter(json -> json.contains(resource))
        .map(EverydayTruth::tree)
        .filter(pod -> pod.at("/metadata/labels/drbd.io~1resource").asText().equals(resource))
        .flatMap(holder -> holder.findValuesAsText("claimName").stream())
        .map(claim -> get(site, PVCS, vm.namespace, claim))
        .anyMatch(
            claim -> claim.isMissingNode() || claim.path("metadata").has("deletionTimestamp"));
  }

  boolean hasReplicaOn(String node, EverydayVm vm) {
    return claims(vm.site, vm).values().stream()
        .flatMap(claim -> resource(vm.site, vm.namespace, claim).stream())
        .anyMatch(resource -> drbd.hasDisk(node, resource));
  }

  /** The disks of a node are gone, and with them its snapshots. */
  void wipe(String node) {
    wiped.put(node, Instant.now());
  }

  /**
   * The snapshots of the VM's disks and of their predecessors, oldest first. The sandbox gives the
   * disks of one VirtualMachineSnapshot the same name, which a real CSI driver does not.
   */
  List<Saved> snapshots(EverydayVm vm) {
    Map<String, Saved> byName = new HashMap<>();
    vm.resources.forEach((disk, resources) ->
        snapshotsOf(resources)
            .filter(one -> !sitesWith(one).isEmpty())
            .forEach(one ->
                byName.merge(
                    one.path("name").asText(),
                    new Saved(time(one), Map.of(disk, sitesWith(one))),
                    Saved::and)));
    return byName.values().stream().sorted(Comparator.comparing(Saved::at)).toList();
  }

  private Stream<JsonNode> snapshotsOf(Set<String> resources) {
    List<String> path = List.of("v1", "view", "snapshots");
    return world
        .linstor()
        .respond(new Request("GET", path, List.copyOf(resources), MissingNode.getInstance()))
        .body()
        .valueStream()
        .filter(one -> resources.contains(one.path("resource_name").asText()))
        .filter(one -> one.at("/flags/0").asText().equals("SUCCESSFUL"));
  }

  private static Instant time(JsonNode snapshot) {
    return Instant.ofEpochMilli(snapshot.at("/snapshots/0/create_timestamp").asLong());
  }

  private Set<String> sitesWith(JsonNode snapshot) {
    return snapshot.path("snapshots").findValuesAsText("node_name").stream()
        .filter(node -> wiped.getOrDefault(node, Instant.MIN).isBefore(time(snapshot)))
        .map(node -> drbd.siteOf(node).orElseThrow())
        .collect(Collectors.toSet());
  }

  long writes(EverydayVm vm) {
    return drbd.writes().of(vm.toString());
  }

  /** One line for each disk on which the guest has started without its latest writes. */
  List<String> losses(EverydayVm vm) {
    return drbd.writes().lost().stream().filter(line -> line.startsWith(vm + " ")).toList();
  }
}
