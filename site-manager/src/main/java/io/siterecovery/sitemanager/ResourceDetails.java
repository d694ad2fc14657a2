package io.siterecovery.sitemanager;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Complete resources of some kinds. They are too many to send to every browser, so a view requests
 * the few that it shows.
 */
final class ResourceDetails {

  record Key(String cluster, String kind, String namespace, String name) {}

  private final Set<String> kinds;
  private final Map<Key, String> objects = new HashMap<>();

  ResourceDetails(Set<String> kinds) {
    this.kinds = kinds;
  }

  void apply(JsonObject resource) {
    Key key =
        new Key(
            resource.getString("cluster", "").intern(),
            resource.getString("kind", "").intern(),
            resource.getString("namespace", "").intern(),
            resource.getString("name", ""));
    JsonObject object = resource.getJsonObject("object");
    if (object == null) {
      objects.remove(key);
    } else if (kinds.contains(key.kind())) {
      objects.put(key, object.encode());
    }
  }

  /** The matching resources, in the form of the stream's events. */
  JsonArray find(Predicate<Key> wanted) {
    JsonArray found = new JsonArray();
    objects.forEach((key, object) -> {
      if (wanted.test(key)) {
        found.add(
            new JsonObject()
                .put("cluster", key.cluster())
                .put("kind", key.kind())
                .put("namespace", key.namespace())
                .put("name", key.name())
                .put("object", new JsonObject(object)));
      }
    });
    return found;
  }
}
