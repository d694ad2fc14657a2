package io.siterecovery.platform.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.kubernetes.transport.ApiResponses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An event of a watch, parsed from one line. */
sealed interface WatchEvent {

  record Stored(GenericKubernetesResource object) implements WatchEvent {}

  record Deleted(GenericKubernetesResource object) implements WatchEvent {}

  record Bookmark(String resourceVersion) implements WatchEvent {}

  record Failed(KubernetesFailure failure) implements WatchEvent {}

  /** An event in JSON. The objects of all types of events have the same structure. */
  record Line(@Nullable String type, @Nullable GenericKubernetesResource object) {}

  static WatchEvent parse(byte[] line) {
    Line event;
    try {
      event = KubernetesJson.mapper().readValue(line, Line.class);
    } catch (IOException e) {
      return new Failed(new KubernetesFailure(Reason.OTHER, 0, "a watch event is not JSON"));
    }
    GenericKubernetesResource object = event.object();
    String type = String.valueOf(event.type());
    if (object == null) {
      return new Failed(new KubernetesFailure(Reason.OTHER, 0, "a watch event has no object"));
    }
    return switch (type) {
      case "ADDED", "MODIFIED" -> new Stored(object);
      case "DELETED" -> new Deleted(object);
      case "BOOKMARK" -> new Bookmark(object.getMetadata().getResourceVersion());
      case "ERROR" -> {
        JsonNode status = KubernetesJson.tree(object);
        yield new Failed(ApiResponses.failure(status.path("code").asInt(), status.toString()));
      }
      default -> new Failed(new KubernetesFailure(Reason.OTHER, 0, "unknown watch event " + type));
    };
  }

  /**
   * Merges waiting events: only the latest state of each object remains. Deletions always remain,
   * because another object may have the same name now.
   */
  static List<WatchEvent> latest(List<WatchEvent> events) {
    Set<ObjectName> visited = new HashSet<>();
    List<WatchEvent> kept = new ArrayList<>();
    for (WatchEvent event : events.reversed()) {
      if (event instanceof Deleted(var object)) {
        visited.add(ObjectName.of(object));
      }
      if (!(event instanceof Stored(var object)) || visited.add(ObjectName.of(object))) {
        kept.add(event);
      }
    }
    return kept.reversed();
  }
}
