package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.ArrayList;
import java.util.List;

/**
 * The DRBD Operators of VMs that are already protected; {@link DrbdOperators} gets a VM there. Each
 * site has its own local volume for a disk, and DRBD comes up only once the operator's pod runs.
 */
final class OperatorReplicas {

  private static final String FRONTEND_CLASS = "drbd-frontend";
  private static final long SIZE = 1L << 30;
  private static final int MAX_POD_START_SECONDS = 25;

  private record Volume(ObjectKey key, String frontend, Replica replica) {}

  private final World world;
  private final EventQueue events;
  private final RandomSource random;
  private final RunTrace trace;
  private final List<Volume> volumes = new ArrayList<>();

  OperatorReplicas(World world, EventQueue events, RandomSource random, RunTrace trace) {
    this.world = world;
    this.events = events;
    this.random = random;
    this.trace = trace;
  }

  void start() {
    for (Group group : world.layout().groups()) {
      group.machines().forEach(machine -> protect(group, machine));
    }
    report();
  }

  private void protect(Group group, Machine machine) {
    ObjectNode request =
        Objects.object(ResourceKind.PROTECTION_REQUEST, "dr-" + group.deployment(), machine.name());
    request.withObject("/metadata").putArray("finalizers").add(ApiGroups.FINALIZER);
    request
        .putObject("spec")
        .put("vmName", machine.name())
        .put("vmNamespace", machine.namespace())
        .put("sourceCluster", World.EAST);
    ArrayNode disks =
        request
            .putObject("status")
            .put("phase", "Protected")
            .put("cluster", World.EAST)
            .put("observedGeneration", 1)
            .putArray("disks");
    for (String frontend : machine.claims()) {
      String backing = frontend + "-data";
      disks.addObject().put("claim", backing).put("volume", backing).put("frontend", frontend);
      DrbdResource disk = world.disk(machine, frontend);
      disk.starter = this::startLater;
      disk.replicas().forEach(replica -> create(machine, frontend, backing, replica));
    }
    ApiServer quorum = world.at(World.QUORUM);
    Stored stored = quorum.create(Author.SYSTEM, ResourceKind.PROTECTION_REQUEST, request);
    quorum.update(
        Author.SYSTEM,
        stored.key(),
        tree -> tree.withObject("/metadata/annotations").put(ApiGroups.TAKEN_ON, stored.uid()));
  }

  private void create(Machine machine, String frontend, String backing, Replica replica) {
    ApiServer server = world.at(replica.site);
    String name = replica.resource.name() + "-" + replica.site;
    ObjectNode pv = Objects.volume(machine, frontend, name);
    pv.withObject("/spec").remove("csi");
    pv.withObject("/spec")
        .put("storageClassName", FRONTEND_CLASS)
        .putObject("local")
        .put("path", "/dev/drbd" + port(replica));
    pv.withObject("/status").put("phase", "Bound");
    server.create(Author.SYSTEM, ResourceKind.PERSISTENT_VOLUME, pv);
    ObjectNode pvc = Objects.claim(machine, frontend, name);
    pvc.withObject("/spec").put("storageClassName", FRONTEND_CLASS);
    server.create(Author.SYSTEM, ResourceKind.PERSISTENT_VOLUME_CLAIM, pvc);

    Replica peer = replica.links.getFirst().peer;
    ObjectNode volume = Objects.object(ResourceKind.DRBD_VOLUME, machine.namespace(), backing);
    volume
        .putObject("spec")
        .put("sizeBytes", SIZE)
        .put("volumeMode", "Block")
        .put("storageClassName", Objects.STORAGE_CLASS)
        .put("protocol", world.layout().drbd().asynchronous() ? "A" : "C")
        .put("role", replica.site.equals(World.EAST) ? "Primary" : "Secondary")
        .put("cutover", true)
        .put("backingPVC", backing)
        .put("nodeId", replica.id)
        .putObject("peer")
        .put("cluster", peer.site)
        .put("endpoint", endpoint(peer))
        .put("nodeName", peer.node)
        .put("secretName", backing + "-drbd-peer");
    ObjectKey key = server.create(Author.SYSTEM, ResourceKind.DRBD_VOLUME, volume).key();
    volumes.add(new Volume(key, frontend, replica));
  }

  private void startLater(Replica replica) {
    int boot = world.hosts().boots(replica.node);
    events.after(
        random.between(1, MAX_POD_START_SECONDS) * EventQueue.SECOND,
        () -> {
          if (!replica.up
              && world.hosts().isOn(replica.node)
              && world.hosts().boots(replica.node) == boot) {
            trace.log("operator", () -> "brings " + replica + " up");
            replica.resource.switchTo(replica, true);
          }
        });
  }

  private void report() {
    events.after(EventQueue.SECOND, this::report);
    for (Volume volume : volumes) {
      ApiServer server = world.at(volume.replica().site);
      server
          .get(volume.key())
          .filter(_ -> !server.isOff())
          .ifPresent(stored -> {
            ObjectNode status = status(volume, stored);
            if (!status.equals(stored.at("status"))) {
              server.update(Author.SYSTEM, volume.key(), tree -> tree.set("status", status));
            }
          });
    }
  }

  private ObjectNode status(Volume volume, Stored stored) {
    Replica replica = volume.replica();
    ObjectNode status =
        stored
            .tree()
            .objectNode()
            .put("observedGeneration", stored.at("metadata", "generation").asInt())
            .put("drbdResource", replica.resource.name())
            .put("frontendPVC", volume.frontend())
            .put("backingPVC", volume.key().name())
            .put("nodeName", replica.node)
            .put("endpoint", endpoint(replica));
    return !replica.up
        ? status.put("phase", "Pending")
        : status
            .put("phase", replica.upToDate() || replica.open ? "Ready" : "Syncing")
            .put("role", replica.primary ? "Primary" : "Secondary")
            .put("diskState", replica.disk.word())
            .put("connection", replica.links.getFirst().connection.word());
  }

  private String endpoint(Replica replica) {
    return replica.node + ":" + port(replica);
  }

  private int port(Replica replica) {
    return 7000 + List.copyOf(world.resources().keySet()).indexOf(replica.resource.name());
  }
}
