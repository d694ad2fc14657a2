package io.siterecovery.sandbox.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps {@code metadata.managedFields}, from the first apply on. Fields of an older object belong
 * to {@code before-first-apply}, as on a real API server for objects from before that feature.
 */
public final class ManagedFields {

  private static final String FIELD = "managedFields";
  private static final String EARLIER = "before-first-apply";

  /** Fields without a manager, because the server owns them or they identify the object. */
  private static final List<String> UNMANAGED =
      List.of(
          "name",
          "namespace",
          "creationTimestamp",
          "selfLink",
          "uid",
          "generation",
          "resourceVersion",
          FIELD);

  /** The key of an entry. */
  private record Manager(String name, String operation, String apiVersion, String subresource) {
    String shown() {
      return "\""
          + name
          + "\""
          + (subresource.isEmpty() ? "" : " with subresource \"" + subresource + "\"")
          + (operation.equals("Update") ? " using " + apiVersion : "");
    }
  }

  private final ApiResource resource;
  private final MergeRule root;
  private final Map<Manager, FieldSet> sets = new LinkedHashMap<>();
  private final Map<Manager, String> times = new LinkedHashMap<>();

  private ManagedFields(ApiResource resource, JsonNode object) {
    this.resource = resource;
    this.root = MergeRule.of(resource);
    for (JsonNode entry : object.path("metadata").path(FIELD)) {
      Manager manager =
          new Manager(
              Json.text(entry, "manager"),
              Json.text(entry, "operation"),
              Json.text(entry, "apiVersion"),
              Json.text(entry, "subresource"));
      sets.put(manager, FieldSet.read(entry.path("fieldsV1")));
      times.put(manager, Json.text(entry, "time"));
    }
  }

  /** Creates an object from the configuration. */
  public static ObjectNode create(ApiResource resource, ObjectNode desired, String manager) {
    ManagedFields managed = new ManagedFields(resource, Json.object());
    managed.put(managed.applier(manager, ""), managed.fields(desired, ""));
    return managed.writeTo(desired.deepCopy());
  }

  /**
   * Merges the configuration into the object.
   *
   * @throws ApiError a conflict that names fields of other managers, unless it is forced
   */
  public static ObjectNode apply(
      ApiResource resource,
      ObjectNode live,
      ObjectNode desired,
      String manager,
      String subresource,
      boolean force) {
    ManagedFields managed = new ManagedFields(resource, live);
    if (managed.sets.isEmpty()) {
      Manager earlier = new Manager(EARLIER, "Update", resource.apiVersion(), "");
      managed.put(earlier, managed.fields(live, "all"));
    }
    Manager applier = managed.applier(manager, subresource);
    FieldSet now = managed.fields(desired, subresource);
    FieldSet last = managed.sets.getOrDefault(applier, new FieldSet());
    FieldSet kept = now;
    for (Map.Entry<Manager, FieldSet> other : managed.sets.entrySet()) {
      if (!other.getKey().equals(applier)) {
        kept = kept.union(other.getValue());
      }
    }
    ObjectNode config = managed.stripped(desired, subresource);
    JsonNode merged = Merge.merge(managed.root, live, config);
    ObjectNode next = (ObjectNode) Merge.prune(managed.root, merged, last, kept);
    FieldSet yielding = manager.equals("kubectl") ? managed.appliedByClient(live) : new FieldSet();
    managed.settle(applier, Merge.Difference.between(managed.root, live, next), force, yielding);
    managed.put(applier, now);
    return managed.writeTo(next);
  }

  /**
   * Records the creator of a Failover or TestFailover, on which their history limit depends. A real
   * API server does so for every object; here that would slow down each later write.
   */
  public static void created(ApiResource resource, ObjectNode object, String manager) {
    if (resource.kind().endsWith("Failover") && manager.equals("kubectl-create")) {
      ManagedFields managed = new ManagedFields(resource, Json.object());
      managed.put(
          new Manager(manager, "Update", resource.apiVersion(), ""), managed.fields(object, ""));
      managed.writeTo(object);
    }
  }

  /** Records the author of an update, if the object has managed fields. */
  public static void update(
      ApiResource resource,
      ObjectNode next,
      ObjectNode before,
      String manager,
      String subresource) {
    ManagedFields managed = new ManagedFields(resource, next);
    if (managed.sets.isEmpty() || next.equals(before)) {
      return;
    }
    Merge.Difference difference = Merge.Difference.between(managed.root, before, next);
    managed.strip(difference.changed());
    managed.strip(difference.removed());
    if (difference.changed().isEmpty() && difference.removed().isEmpty()) {
      return;
    }
    Manager updater = new Manager(manager, "Update", resource.apiVersion(), subresource);
    FieldSet own = managed.sets.getOrDefault(updater, new FieldSet());
    managed.settle(updater, difference, true, new FieldSet());
    managed.put(updater, own.union(difference.changed()).minus(difference.removed()));
    managed.writeTo(next);
  }

  private Manager applier(String name, String subresource) {
    return new Manager(name, "Apply", resource.apiVersion(), subresource);
  }

  /** The fields of a former client-side apply by kubectl, which may continue with them. */
  private FieldSet appliedByClient(ObjectNode live) {
    String last =
        Json.text(
            live, "metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration");
    return last.isEmpty()
        ? new FieldSet()
        : fields(Json.reread(last.getBytes(StandardCharsets.UTF_8)), "");
  }

  /**
   * Takes changed fields from their other managers, or refuses to.
   *
   * @param yielding fields that are no conflict
   */
  private void settle(Manager by, Merge.Difference difference, boolean force, FieldSet yielding) {
    Map<Manager, FieldSet> conflicts = new LinkedHashMap<>();
    for (Map.Entry<Manager, FieldSet> other : Map.copyOf(sets).entrySet()) {
      if (other.getKey().equals(by)) {
        continue;
      }
      FieldSet conflict = other.getValue().common(difference.changed());
      FieldSet refused = conflict.minus(yielding);
      if (!refused.isEmpty()) {
        conflicts.put(other.getKey(), refused);
      }
      put(other.getKey(), other.getValue().minus(conflict).minus(difference.removed()));
    }
    if (!force && !conflicts.isEmpty()) {
      throw refusal(conflicts);
    }
  }

  private static ApiError refusal(Map<Manager, FieldSet> conflicts) {
    int count = conflicts.values().stream().mapToInt(set -> set.paths().size()).sum();
    StringBuilder message =
        new StringBuilder("Apply failed with ")
            .append(count)
            .append(count == 1 ? " conflict: " : " conflicts: ");
    ApiError details = new ApiError(409, "Conflict", "");
    ArrayNode causes = details.details().putArray("causes");
    String separator = "";
    for (Map.Entry<Manager, FieldSet> conflict : conflicts.entrySet()) {
      List<String> paths = conflict.getValue().paths();
      Manager manager = conflict.getKey();
      String who = manager.shown();
      message.append(separator);
      if (paths.size() == 1) {
        message.append("conflict with ").append(who).append(": ").append(paths.getFirst());
      } else {
        message.append("conflicts with ").append(who).append(":");
        paths.forEach(path -> message.append("\n- ").append(path));
      }
      separator = "\n";
      paths.forEach(path ->
          causes
              .addObject()
              .put("reason", "FieldManagerConflict")
              .put("message", "conflict with " + who)
              .put("field", path));
    }
    return new ApiError(409, "Conflict", message.toString(), details.details());
  }

  private FieldSet fields(ObjectNode object, String subresource) {
    FieldSet set = new FieldSet();
    Merge.collect(root, subresource.equals("all") ? object : stripped(object, subresource), set);
    strip(set);
    return set;
  }

  /** The part of a configuration that the request may write. */
  private ObjectNode stripped(ObjectNode desired, String subresource) {
    ObjectNode part = desired.deepCopy();
    if (subresource.equals("status")) {
      part.retain("apiVersion", "kind", "metadata", "status");
    } else if (resource.statusSubresource()) {
      part.remove("status");
    }
    if (part.get("metadata") instanceof ObjectNode meta) {
      meta.remove(List.of("creationTimestamp", "managedFields", "uid", "resourceVersion"));
    }
    return part;
  }

  private void strip(FieldSet set) {
    set.remove("f:apiVersion");
    set.remove("f:kind");
    FieldSet meta = set.children().get("f:metadata");
    if (meta != null) {
      UNMANAGED.forEach(field -> meta.remove("f:" + field));
      if (meta.children().isEmpty()) {
        set.remove("f:metadata");
      }
    }
  }

  private void put(Manager manager, FieldSet set) {
    FieldSet old = sets.get(manager);
    if (set.isEmpty()) {
      sets.remove(manager);
      times.remove(manager);
    } else if (old == null || !old.write().equals(set.write())) {
      sets.put(manager, set);
      times.put(manager, Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }
  }

  private ObjectNode writeTo(ObjectNode object) {
    ArrayNode entries = Json.array();
    sets.forEach((manager, set) -> {
      ObjectNode entry = entries.addObject();
      entry.put("manager", manager.name()).put("operation", manager.operation());
      entry.put("apiVersion", manager.apiVersion());
      entry.put("time", times.get(manager)).put("fieldsType", "FieldsV1");
      entry.set("fieldsV1", set.write());
      if (!manager.subresource().isEmpty()) {
        entry.put("subresource", manager.subresource());
      }
    });
    ObjectNode meta = Json.meta(object);
    if (entries.isEmpty()) {
      meta.remove(FIELD);
    } else {
      meta.set(FIELD, entries);
    }
    return object;
  }
}
