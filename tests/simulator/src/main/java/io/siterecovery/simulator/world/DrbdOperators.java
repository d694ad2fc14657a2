package io.siterecovery.simulator.world;

import static io.siterecovery.simulator.world.PlainVm.NAMESPACE;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import io.siterecovery.simulator.engine.EventQueue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The DRBD Operators of both sites, as docs/reference/drbd-operator-contract.md describes them.
 * They do what a spec says even if that loses data, so that the control plane's mistakes show.
 */
public final class DrbdOperators {

  /** How long an initial sync takes. No VM may be down for as long. */
  public static final long SYNC_TIME = 50 * EventQueue.SECOND;

  private static final long TICK = 500 * EventQueue.MILLI;
  private static final long SIZE = 1L << 30;
  private static final String FINALIZER = "drbd.io/operator";

  private final World world;
  private final List<PlainDisk> disks;
  private final EventQueue events;
  private final boolean inPlace;
  private final Map<String, Long> synced = new TreeMap<>();
  private boolean down;
  private boolean full;

  /**
   * Makes the deployment use the DRBD Operator, before the control plane starts.
   *
   * @param inPlace whether DRBD goes underneath the VM's PVCs; otherwise they are copied
   */
  public DrbdOperators(World world, List<PlainDisk> disks, EventQueue events, boolean inPlace) {
    this.world = world;
    this.disks = disks;
    this.events = events;
    this.inPlace = inPlace;
    world.tenants().replaceAll(DrbdOperators::withOperator);
    events.after(TICK, this::tick);
  }

  private static Tenant withOperator(Tenant tenant) {
    return new Tenant(
        tenant.name(),
        tenant.namespace(),
        new ProtectionZoneSpec(
            new ProtectionZoneSpec.Site(World.EAST, null, null),
            new ProtectionZoneSpec.Site(World.WEST, null, null),
            "drbd-operator",
            List.of(NAMESPACE),
            "Manual",
            60,
            "Remove",
            null,
            null,
            null));
  }

  /** Stops or continues the operators. DRBD keeps running. */
  public void down(boolean now) {
    down = now;
  }

  /** Whether the second site is out of space. */
  public void full(boolean now) {
    full = now;
  }

  public boolean areWell() {
    return !down && !full;
  }

  /**
   * Gives each disk the state that its stored DRBDVolume reports.
   *
   * @param claims the PVCs that the stored VM names
   */
  public void resume(List<String> claims) {
    for (PlainDisk disk : disks) {
      Optional<Stored> volume = volume(World.EAST, disk).filter(_ -> !inPlace);
      String phase = volume.map(v -> v.text("status", "phase")).orElse("");
      boolean returned = !inPlace && claims.contains(backing(World.EAST, disk));
      if (volume.isPresent() || returned) {
        provision(World.EAST, disk);
      }
      if (returned || phase.equals("Synced") || phase.equals("Ready")) {
        synced.put(disk.claim, SYNC_TIME);
        disk.local.put(backing(World.EAST, disk), disk.acknowledged);
        disk.remote = disk.acknowledged;
        disk.underDrbd = phase.equals("Ready") ? backing(World.EAST, disk) : "";
      }
      if (volume.filter(v -> !hasSource(v)).isPresent()) {
        disk.local.put(disk.claim, PlainDisk.NOTHING);
      }
    }
  }

  /** The shared secret that a replica has been given; empty if there is none. */
  private String secret(String site, PlainDisk disk) {
    return volume(site, disk)
        .map(volume -> volume.text("spec", "peer", "secretName"))
        .flatMap(name -> world.at(site).get(ResourceKind.SECRET, NAMESPACE, name))
        .map(secret -> secret.text("data", DrbdVolumeSpec.SECRET_KEY))
        .orElse("");
  }

  private Optional<Stored> volume(String site, PlainDisk disk) {
    return world.at(site).get(ResourceKind.DRBD_VOLUME, NAMESPACE, disk.claim);
  }

  private void tick() {
    events.after(TICK, this::tick);
    collect(world.at(World.QUORUM), ResourceKind.DRBD_VOLUME, ResourceKind.PROTECTION_REQUEST);
    collect(world.at(World.EAST), ResourceKind.SECRET, ResourceKind.DRBD_VOLUME);
    collect(world.at(World.WEST), ResourceKind.SECRET, ResourceKind.DRBD_VOLUME);
    for (PlainDisk disk : disks) {
      if (!down) {
        volume(World.EAST, disk).ifPresent(volume -> openOrClose(volume, disk));
      }
      replicate(disk);
      for (String site : down ? List.<String>of() : List.of(World.EAST, World.WEST)) {
        volume(site, disk).ifPresent(volume -> reconcile(site, volume, disk));
      }
    }
  }

  private void openOrClose(Stored volume, PlainDisk disk) {
    provision(World.EAST, disk);
    String backing = backing(World.EAST, disk);
    if (!isCutOver(volume) || volume.deleting()) {
      disk.underDrbd = disk.inUse ? disk.underDrbd : "";
    } else if (inPlace || !hasSource(volume)) {
      disk.underDrbd = backing;
    } else if (disk.underDrbd.isEmpty() && isSynced(disk) && disk.connected) {
      disk.local.put(backing, disk.local.getOrDefault(disk.claim, PlainDisk.NOTHING));
      disk.underDrbd = backing;
      disk.sync();
    }
  }

  private void replicate(PlainDisk disk) {
    disk.connected =
        !world.isReplicationCut()
            && isListening(World.EAST, World.WEST, disk)
            && isListening(World.WEST, World.EAST, disk);
    if (!disk.connected || full) {
      return;
    }
    synced.merge(disk.claim, TICK, Long::sum);
    if (disk.wasSynced()) {
      disk.resync();
    } else if (inPlace && isSynced(disk)) {
      disk.sync();
    }
  }

  private boolean isListening(String site, String other, PlainDisk disk) {
    Optional<Stored> volume = volume(site, disk);
    if (volume.isEmpty() || !inPlace) {
      return volume.isPresent();
    }
    return isCutOver(volume.get())
        && !disk.underDrbd.isEmpty()
        && volume.get().text("spec", "peer", "endpoint").equals(endpoint(other, disk))
        && volume.get().text("spec", "peer", "nodeName").equals(other + "-node1")
        && !secret(site, disk).isEmpty()
        && secret(site, disk).equals(secret(other, disk))
        && volume(other, disk)
            .filter(v -> !v.at("spec", "nodeId").equals(volume.get().at("spec", "nodeId")))
            .isPresent();
  }

  private void reconcile(String site, Stored volume, PlainDisk disk) {
    ApiServer server = world.at(site);
    if (volume.deleting()) {
      if (site.equals(World.WEST) || !disk.inUse) {
        server.update(
            Author.SYSTEM, volume.key(), tree -> tree.withObject("/metadata").remove("finalizers"));
      }
      return;
    }
    ObjectNode status = status(site, volume, disk);
    if (!status.equals(volume.at("status"))) {
      server.update(
          Author.SYSTEM,
          volume.key(),
          tree -> {
            tree.withObject("/metadata").putArray("finalizers").add(FINALIZER);
            tree.set("status", status);
          });
    }
  }

  /** Acts as Kubernetes' garbage collector. */
  private static void collect(ApiServer server, ResourceKind kind, ResourceKind ownerKind) {
    for (Stored object : server.list(kind, null).toList()) {
      String owner = object.tree().at("/metadata/ownerReferences/0/uid").asText();
      if (!owner.isEmpty()
          && server
              .list(ownerKind, object.key().namespace())
              .noneMatch(candidate -> candidate.uid().equals(owner))) {
        server.delete(Author.SYSTEM, object.key(), null);
      }
    }
  }

  private void provision(String site, PlainDisk disk) {
    ApiServer server = world.at(site);
    String backing = backing(site, disk);
    PlainVm.createPvc(server, disk.frontend());
    PlainVm.createPvc(server, backing);
    disk.local.putIfAbsent(backing, PlainDisk.NOTHING);
    // The holder pod keeps the backing PVC attached, also while the VM is down.
    if (server.get(ResourceKind.VOLUME_ATTACHMENT, "", backing).isEmpty()) {
      ObjectNode attachment = Objects.object(ResourceKind.VOLUME_ATTACHMENT, null, backing);
      attachment
          .putObject("spec")
          .put("nodeName", site + "-node1")
          .putObject("source")
          .put("persistentVolumeName", "pv-" + backing);
      server.create(Author.SYSTEM, ResourceKind.VOLUME_ATTACHMENT, attachment);
    }
  }

  private ObjectNode status(String site, Stored volume, PlainDisk disk) {
    boolean east = site.equals(World.EAST);
    boolean failed = full && !east;
    long left = SIZE - SIZE * Math.min(SYNC_TIME, synced.getOrDefault(disk.claim, 0L)) / SYNC_TIME;
    ObjectNode status = volume.tree().objectNode();
    status
        .put("observedGeneration", volume.at("metadata", "generation").asInt())
        .put("phase", failed ? "Failed" : phase(east, volume, disk))
        .put("message", failed ? "no space left in the storage pool" : "")
        .put("drbdResource", "drbd-" + disk.claim)
        .put("frontendPVC", disk.frontend())
        .put("backingPVC", backing(site, disk))
        .put("nodeName", site + "-node1")
        .put("diskState", east || isSynced(disk) ? "UpToDate" : "Inconsistent")
        .put("connection", disk.connected ? "Connected" : "Connecting")
        // In steps of a quarter, which keeps the number of status writes small.
        .put("outOfSyncBytes", (int) (Math.ceilDiv(left, SIZE / 4) * (SIZE / 4)));
    return inPlace ? status.put("endpoint", endpoint(site, disk)) : status;
  }

  private String phase(boolean east, Stored volume, PlainDisk disk) {
    boolean open = (east || !inPlace) ? !disk.underDrbd.isEmpty() : isCutOver(volume);
    if (!inPlace) {
      return open ? "Ready" : isSynced(disk) ? "Synced" : "Syncing";
    }
    return !open ? "Prepared" : east || disk.wasSynced() ? "Ready" : "Syncing";
  }

  private boolean isSynced(PlainDisk disk) {
    return synced.getOrDefault(disk.claim, 0L) >= SYNC_TIME;
  }

  private String backing(String site, PlainDisk disk) {
    return inPlace && site.equals(World.EAST) ? disk.claim : disk.claim + "-backing";
  }

  private String endpoint(String site, PlainDisk disk) {
    return site + "-node1:" + (7100 + disks.indexOf(disk));
  }

  private static boolean isCutOver(Stored volume) {
    return volume.at("spec", "cutover").asBoolean();
  }

  private static boolean hasSource(Stored volume) {
    return !volume.text("spec", "sourcePVC").isEmpty();
  }
}
