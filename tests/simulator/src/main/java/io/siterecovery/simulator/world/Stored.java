package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.watchers.core.Projections;
import io.siterecovery.watchers.core.WatchedKind;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One immutable version of one object. */
public final class Stored {

  private final ObjectKey key;
  private final ObjectNode tree;
  private final long version;
  private final Map<WatchedKind, ClusterFact> facts = new LinkedHashMap<>();
  private @Nullable GenericKubernetesResource object;

  Stored(ObjectKey key, ObjectNode tree, long version) {
    this.key = key;
    this.tree = tree;
    this.version = version;
  }

  public ObjectKey key() {
    return key;
  }

  /** The object as a tree, which must not be modified. */
  public ObjectNode tree() {
    return tree;
  }

  public long version() {
    return version;
  }

  /** The object as a client gets it, which must not be modified. */
  public GenericKubernetesResource object() {
    if (object == null) {
      object = KubernetesJson.object(tree);
    }
    return object;
  }

  /** The fact that watchers publish for it. It is computed once for all processes. */
  public ClusterFact fact(WatchedKind kind) {
    return facts.computeIfAbsent(kind, k -> Projections.project(k, object()));
  }

  public String uid() {
    return text("metadata", "uid");
  }

  public boolean deleting() {
    return at("metadata", "deletionTimestamp").isTextual();
  }

  public JsonNode at(String... path) {
    JsonNode found = tree;
    for (String step : path) {
      found = found.path(step);
    }
    return found;
  }

  public String text(String... path) {
    return at(path).asText("");
  }

  public String annotation(String name) {
    return text("metadata", "annotations", name);
  }
}
