package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates an operator of another vendor that follows the released contract: it copies {@code
 * sourcePVC} to a new backing PVC. It shows that Site Recovery still works with such DRBDVolumes.
 */
final class CopyingOperator {

  private final DrbdWorld drbd;
  private final List<OperatorSite> sites;
  private final Set<String> open = new HashSet<>();

  CopyingOperator(DrbdWorld drbd, List<OperatorSite> sites) {
    this.drbd = drbd;
    this.sites = sites;
  }

  private static String contentOf(String resource) {
    return DrbdOperator.contentOf(resource);
  }

  /**
   * @param takesNew whether it takes on DRBDVolumes that have no operator yet
   */
  void round(boolean takesNew) throws InterruptedException {
    Map<String, Map<OperatorSite, ObjectNode>> all = new TreeMap<>();
    for (OperatorSite site : sites) {
      site.volumes()
          .forEach((name, volume) -> {
            String finalizer = volume.at("/metadata/finalizers/0").asText();
            if (finalizer.equals(OperatorSite.FINALIZER) || (takesNew && finalizer.isEmpty())) {
              all.computeIfAbsent(name, _ -> new LinkedHashMap<>()).put(site, volume);
            }
          });
    }
    for (var volume : all.entrySet()) {
      DrbdOperator.attempt(() -> reconcile(volume.getKey(), volume.getValue()));
    }
  }

  /**
   * The name under which writes to a backing PVC are counted while DRBD uses it; empty otherwise.
   */
  String contentBelow(String claim) {
    return open.stream()
        .filter(name -> claim.equals(namespace(name) + "/" + backing(name)))
        .findFirst()
        .map(name -> contentOf(resource(name)))
        .orElse("");
  }

  private void reconcile(String name, Map<OperatorSite, ObjectNode> both)
      throws IOException, InterruptedException {
    String resource = resource(name);
    for (var one : both.entrySet()) {
      if (!one.getKey().answers()) {
        continue;
      }
      if (one.getValue().at("/metadata/deletionTimestamp").isTextual()) {
        remove(name, resource, one.getKey(), one.getValue());
        return;
      }
      one.getKey().hold(one.getValue());
    }
    boolean isNew = !drbd.resources().exists(resource);
    if (both.size() < sites.size() || (isNew && !sites.stream().allMatch(OperatorSite::answers))) {
      for (var one : both.entrySet()) {
        report(one, Map.of("phase", "Pending", "message", "waits for the other cluster"));
      }
      return;
    }
    if (isNew) {
      create(name, resource, both);
    }
    follow(name, resource, both);
  }

  private void create(String name, String resource, Map<OperatorSite, ObjectNode> both)
      throws IOException, InterruptedException {
    for (var one : both.entrySet()) {
      ObjectNode spec = (ObjectNode) one.getValue().path("spec");
      one.getKey()
          .createDisk(
              namespace(name),
              backing(name),
              one.getValue().at("/metadata/labels"),
              spec,
              spec.path("storageClassName").asText(),
              Map.of("driver", DrbdOperator.PLAIN_DRIVER, "volumeHandle", backing(name)));
      one.getKey()
          .createDisk(
              namespace(name),
              frontend(name),
              MissingNode.getInstance(),
              spec,
              DrbdOperator.STORAGE_CLASS,
              Map.of(
                  "driver",
                  DrbdOperator.DRIVER,
                  "volumeHandle",
                  name,
                  "volumeAttributes",
                  Map.of(DrbdOperator.RESOURCE, resource)));
    }
    ObjectNode primary = primary(both).getValue();
    Protocol protocol = Protocol.valueOf(primary.at("/spec/protocol").asText("C"));
    List<String> nodes = both.keySet().stream().map(site -> node(site, name)).toList();
    drbd.resources()
        .create(
            resource,
            primary.at("/spec/sizeBytes").asLong(),
            nodes,
            new Options(protocol, Quorum.OFF));
    drbd.resources().copyAll(node(primary(both).getKey(), name), resource);
  }

  private void follow(String name, String resource, Map<OperatorSite, ObjectNode> both)
      throws IOException, InterruptedException {
    var primary = primary(both);
    String node = node(primary.getKey(), name);
    long left = drbd.resources().outOfSyncBytes(node, resource);
    boolean connected = drbd.resources().isConnected(node, resource);
    boolean desired = primary.getValue().at("/spec/cutover").asBoolean();
    boolean inUse = isInUse(resource);
    String source = primary.getValue().at("/spec/sourcePVC").asText();
    boolean isAdopted = source.isEmpty();
    boolean isCopied = left == 0 && connected;
    if (desired && !open.contains(name) && (isAdopted || isCopied)) {
      if (!isAdopted) {
        drbd.writes()
            .copy(primary.getKey().contentOf(namespace(name), source), contentOf(resource));
      }
      open.add(name);
    } else if (!desired && open.contains(name) && !inUse) {
      open.remove(name);
      putAside(name, resource, both.keySet());
    }
    boolean isOpen = open.contains(name);
    String phase = isOpen ? "Ready" : isAdopted || isCopied ? "Synced" : "Syncing";
    for (var one : both.entrySet()) {
      Map<String, Object> status = new LinkedHashMap<>();
      status.put("phase", phase);
      status.put(
          "message",
          !connected
              ? "no connection to " + one.getValue().at("/spec/peer/endpoint").asText()
              : isOpen && !desired ? "the frontend claim is in use" : "");
      status.put("drbdResource", resource);
      status.put("frontendPVC", frontend(name));
      status.put("backingPVC", backing(name));
      status.put("nodeName", node(one.getKey(), name));
      boolean usedHere = one.getKey().nodes.stream().anyMatch(n -> drbd.isOpen(n, resource));
      status.put("role", usedHere ? "Primary" : "Secondary");
      status.put(
          "diskState",
          drbd.resources().diskState(node(one.getKey(), name), resource).orElse("DUnknown"));
      status.put("connection", connected ? "Connected" : "Connecting");
      status.put("outOfSyncBytes", left);
      report(one, status);
    }
  }

  /** Removes DRBD from a disk. The disks below keep the data that was written until then. */
  private void putAside(String name, String resource, Set<OperatorSite> on) {
    for (OperatorSite site : on) {
      String disk = OperatorSite.volumeOf(namespace(name), backing(name));
      drbd.writes().copy(contentOf(resource), site.name + ":" + disk);
    }
  }

  private void remove(String name, String resource, OperatorSite site, ObjectNode volume)
      throws IOException, InterruptedException {
    if (isInUse(resource)) {
      return;
    }
    if (open.remove(name)) {
      putAside(name, resource, Set.copyOf(sites));
    }
    drbd.resources().delete(resource);
    site.deleteDisk(namespace(name), frontend(name));
    if (volume.at("/spec/role").asText().equals("Secondary")) {
      site.deleteDisk(namespace(name), backing(name));
    }
    site.removeFinalizer(volume);
  }

  private boolean isInUse(String resource) {
    return sites.stream()
        .flatMap(site -> site.nodes.stream())
        .anyMatch(node -> drbd.isOpen(node, resource));
  }

  private static Map.Entry<OperatorSite, ObjectNode> primary(Map<OperatorSite, ObjectNode> both) {
    return both.entrySet().stream()
        .filter(one -> one.getValue().at("/spec/role").asText().equals("Primary"))
        .findFirst()
        .orElseGet(() -> both.entrySet().iterator().next());
  }

  private static void report(Map.Entry<OperatorSite, ObjectNode> volume, Map<String, Object> words)
      throws IOException, InterruptedException {
    Map<String, Object> status = new LinkedHashMap<>(words);
    status.put("observedGeneration", volume.getValue().at("/metadata/generation").asLong());
    volume.getKey().report(volume.getValue(), status);
  }

  private static String resource(String name) {
    return "drbdvol-" + Integer.toHexString(name.hashCode());
  }

  private static String node(OperatorSite site, String name) {
    return site.nodes.get(Math.floorMod(name.hashCode(), site.nodes.size()));
  }

  private static String namespace(String name) {
    return name.substring(0, name.indexOf('/'));
  }

  private static String frontend(String name) {
    return name.substring(name.indexOf('/') + 1) + "-drbd";
  }

  private static String backing(String name) {
    return name.substring(name.indexOf('/') + 1) + "-backing";
  }
}
