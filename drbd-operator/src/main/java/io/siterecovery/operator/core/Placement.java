package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.util.Map;

/**
 * Where a replica lives. It is stored in the annotations of the frontend PersistentVolume, which no
 * tenant can write, so it is the only source of the paths that the privileged node process uses.
 *
 * @param volumeUid of the DRBDVolume
 * @param port also the device's minor number
 * @param backingVolume the PersistentVolume of the backing PVC
 * @param holderUid of the last holder pod that ran. The kubelet's paths contain it
 * @param obstacle why the disks or the frontend PVC cannot be used now; empty if they can
 */
public record Placement(
    String resource,
    String namespace,
    String volume,
    String volumeUid,
    String node,
    int port,
    String backingClaim,
    String backingVolume,
    String metadataVolume,
    String holderUid,
    String obstacle) {

  /** A label of all that the operator creates, except backing PVCs, and an annotation of PVs. */
  public static final String RESOURCE = "drbd.io/resource";

  /** An annotation with the UID of the DRBDVolume for which an object was created. */
  public static final String VOLUME_UID = "drbd.io/volume-uid";

  private static final String VOLUME = "drbd.io/volume";
  private static final String NODE = "drbd.io/node";
  private static final String PORT = "drbd.io/port";
  private static final String BACKING_CLAIM = "drbd.io/backing-pvc";
  private static final String BACKING_VOLUME = "drbd.io/backing-pv";
  private static final String METADATA_VOLUME = "drbd.io/metadata-pv";
  private static final String HOLDER = "drbd.io/holder-uid";
  private static final String OBSTACLE = "drbd.io/obstacle";

  public static Placement of(PersistentVolume frontend) {
    Map<String, String> stored = frontend.getMetadata().getAnnotations();
    String[] volume = stored.getOrDefault(VOLUME, "/").split("/", 2);
    String port = stored.getOrDefault(PORT, "");
    return new Placement(
        stored.getOrDefault(RESOURCE, ""),
        volume[0],
        volume[volume.length - 1],
        stored.getOrDefault(VOLUME_UID, ""),
        stored.getOrDefault(NODE, ""),
        port.matches("\\d{1,5}") ? Integer.parseInt(port) : 0,
        stored.getOrDefault(BACKING_CLAIM, ""),
        stored.getOrDefault(BACKING_VOLUME, ""),
        stored.getOrDefault(METADATA_VOLUME, ""),
        stored.getOrDefault(HOLDER, ""),
        stored.getOrDefault(OBSTACLE, ""));
  }

  Map<String, String> annotations() {
    return Map.of(
        RESOURCE, resource,
        VOLUME, namespace + "/" + volume,
        VOLUME_UID, volumeUid,
        NODE, node,
        PORT, Integer.toString(port),
        BACKING_CLAIM, backingClaim,
        BACKING_VOLUME, backingVolume,
        METADATA_VOLUME, metadataVolume,
        HOLDER, holderUid,
        OBSTACLE, obstacle);
  }

  /** The name is unique for a port on a node, so creating the PV allocates the port. */
  String frontendVolume() {
    return "drbd-" + Volume.hash(node, 12) + "-" + port;
  }

  /** Marks DRBD's metadata as this replica's. A new PVC may contain someone else's. */
  public String stamp() {
    return Volume.hash(resource + "/" + metadataVolume, 16);
  }

  Placement with(String holder, String why) {
    return new Placement(
        resource,
        namespace,
        volume,
        volumeUid,
        node,
        port,
        backingClaim,
        backingVolume,
        metadataVolume,
        holder,
        why);
  }
}
