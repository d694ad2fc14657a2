package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Predicate;

/**
 * A resource on one node, from {@code /v1/view/resources}.
 *
 * <p>The disk state alone does not make a replica a copy of the data. It is what DRBD last
 * reported, while the flags say what LINSTOR is going to do. A replica whose deletion waits for an
 * offline node is still UpToDate, and is deleted as soon as that node is removed.
 *
 * @param pool that of its first volume; empty if it has none
 * @param sizeKib the usable size of its volumes
 * @param allocatedKib the space that they take in the pool
 */
public record Replica(
    String resource,
    String node,
    String pool,
    State state,
    boolean inUse,
    boolean resizing,
    long sizeKib,
    long allocatedKib) {

  public enum State {
    /** A client or a tie-breaker. */
    DISKLESS,
    /** It has a disk, which LINSTOR has deactivated, or is deleting or moving away. */
    WITHDRAWN,
    /** It has a disk that is syncing, outdated or failed, or its satellite is offline. */
    NOT_UP_TO_DATE,
    USABLE
  }

  public static Replica of(JsonNode replica) {
    JsonNode volumes = replica.path("volumes");
    return new Replica(
        replica.path("name").asText(),
        replica.path("node_name").asText(),
        volumes.path(0).path("storage_pool_name").asText(),
        state(replica),
        replica.at("/state/in_use").asBoolean(),
        any(volumes, volume -> Flags.hasAny(volume, "RESIZE", "DRBD_RESIZE")),
        sum(replica.at("/layer_object/drbd/drbd_volumes"), "usable_size_kib"),
        sum(volumes, "allocated_size_kib"));
  }

  /** Whether it has all the data, and will keep it. Nothing else counts as a surviving copy. */
  public boolean isUsable() {
    return state == State.USABLE;
  }

  /** Whether it is usable, or can become so without anyone changing it in LINSTOR. */
  public boolean isInService() {
    return state == State.USABLE || state == State.NOT_UP_TO_DATE;
  }

  /** Whether it may hold data, in whatever state. */
  public boolean hasDisk() {
    return state != State.DISKLESS;
  }

  /** The flags are those of {@code Resource.Flags} and {@code Volume.Flags} in linstor-server. */
  private static State state(JsonNode replica) {
    if (Flags.hasAny(replica, "DISKLESS", "DRBD_DISKLESS", "TIE_BREAKER")) {
      return State.DISKLESS;
    }
    JsonNode volumes = replica.path("volumes");
    if (Flags.hasAny(
            replica,
            "DELETE",
            "DRBD_DELETE",
            "INACTIVE",
            "INACTIVATING",
            "EVICTED",
            "EVACUATE",
            "DISK_REMOVE_REQUESTED",
            "DISK_REMOVING")
        || any(volumes, volume -> Flags.hasAny(volume, "DELETE", "DRBD_DELETE"))) {
      return State.WITHDRAWN;
    }
    return volumes.isEmpty()
            || Flags.hasAny(replica, "DISK_ADD_REQUESTED", "DISK_ADDING")
            || any(volumes, volume -> !volume.at("/state/disk_state").asText().equals("UpToDate"))
        ? State.NOT_UP_TO_DATE
        : State.USABLE;
  }

  private static boolean any(JsonNode volumes, Predicate<JsonNode> test) {
    return volumes.valueStream().anyMatch(test);
  }

  private static long sum(JsonNode volumes, String field) {
    return volumes.valueStream().mapToLong(volume -> volume.path(field).asLong()).sum();
  }
}
