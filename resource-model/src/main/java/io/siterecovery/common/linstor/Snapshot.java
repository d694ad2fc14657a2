package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.VolumeOrigin;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A snapshot of one resource, from {@code /v1/view/snapshots}.
 *
 * @param nodes those that have it. A node whose own copy is being deleted is left out
 * @param takenAt by the clock of LINSTOR's controller
 * @param volumes by their numbers
 * @param origin the PVC that the resource was recorded for when the snapshot was taken
 */
public record Snapshot(
    String resource,
    String name,
    State state,
    Set<String> nodes,
    Optional<Instant> takenAt,
    Map<Integer, Volume> volumes,
    Optional<VolumeOrigin> origin)
    implements RestorePoint.Part {

  public enum State {
    /** It is being taken. It stays so for ever if that was interrupted. */
    UNFINISHED,
    FAILED,
    DELETING,
    SUCCESSFUL
  }

  public static Snapshot of(JsonNode snapshot) {
    List<JsonNode> copies = snapshot.path("snapshots").valueStream().toList();
    Set<String> nodes =
        snapshot
            .path("nodes")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.toCollection(TreeSet::new));
    copies.stream()
        .filter(copy -> Flags.hasAny(copy, "DELETE"))
        .forEach(copy -> nodes.remove(copy.path("node_name").asText()));
    return new Snapshot(
        snapshot.path("resource_name").asText(),
        snapshot.path("name").asText(),
        state(snapshot),
        nodes,
        copies.stream()
            .map(copy -> copy.path("create_timestamp"))
            .filter(JsonNode::isNumber)
            .map(millis -> Instant.ofEpochMilli(millis.asLong()))
            .findFirst(),
        Volume.byNumber(snapshot.path("volume_definitions"), "volume_definition_props"),
        VolumeOrigin.of(snapshot.path("resource_definition_props")));
  }

  /** The flags are those of {@code SnapshotDefinition.Flags} in linstor-server. */
  private static State state(JsonNode snapshot) {
    if (Flags.hasAny(snapshot, "DELETE")) {
      return State.DELETING;
    }
    if (Flags.hasAny(snapshot, "FAILED_DEPLOYMENT", "FAILED_DISCONNECT")) {
      return State.FAILED;
    }
    return Flags.hasAny(snapshot, "SUCCESSFUL") ? State.SUCCESSFUL : State.UNFINISHED;
  }

  public boolean isUnfinished() {
    return state == State.UNFINISHED;
  }

  public boolean isRestorable() {
    return state == State.SUCCESSFUL;
  }

  /** Whether a user can choose it by its time. */
  public boolean isRestorePoint() {
    return isRestorable() && takenAt.isPresent();
  }

  /** Whether one of these nodes could restore it, and will keep it. */
  public boolean survivesOn(Collection<Node> remaining) {
    return isRestorable()
        && remaining.stream().anyMatch(node -> node.isUsable() && nodes.contains(node.name()));
  }

  /** Only for one that {@link #isRestorePoint}. */
  @Override
  public Instant at() {
    return takenAt.orElseThrow();
  }
}
