package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.sandbox.kubernetes.patch.JsonPatch;
import io.siterecovery.sandbox.kubernetes.patch.MergePatch;
import io.siterecovery.sandbox.kubernetes.patch.PatchFailure;
import io.siterecovery.simulator.engine.EventQueue;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Objects of one cluster, with versions, conflicts, finalizers and admission. Every call takes
 * effect at once. {@code Network} adds delays and losses.
 */
public final class ApiServer {

  /** Kinds whose status is a subresource. */
  private static final Set<String> WITH_STATUS =
      Set.of(
          "ProtectionGroup",
          "Failover",
          "VirtualMachine",
          "RecoveryPlan",
          "RecoveryRun",
          "RecoveryDecision");

  /**
   * An object was stored or removed.
   *
   * @param before null: the object is new
   * @param now null: the object was removed
   */
  public record Change(
      ApiServer server,
      Author author,
      ObjectKey key,
      @Nullable Stored before,
      @Nullable Stored now,
      long version) {}

  private final String name;
  private final String siteId;
  private final Clocks clocks;
  private final Admission admission;
  private final TreeMap<ObjectKey, Stored> objects = new TreeMap<>();
  private final List<Consumer<Change>> listeners = new ArrayList<>();
  private final Set<ResourceKind> overQuota = new HashSet<>();
  private final Set<String> requiredNamespaces = new HashSet<>();
  private boolean off;
  private long version = 100;
  private long uids;

  /**
   * @param siteId first characters of the UID of kube-system
   */
  ApiServer(
      String name,
      String siteId,
      EventQueue events,
      Clocks clocks,
      boolean servesAdmissionPolicies) {
    this.name = name;
    this.siteId = siteId;
    this.clocks = clocks;

    this.admission = new Admission(this, events, servesAdmissionPolicies);
  }

  public String name() {
    return name;
  }

  public String siteId() {
    return siteId;
  }

  /** Its time, in the whole seconds of timestamps. */
  private Instant date() {
    return clocks.now(name).truncatedTo(ChronoUnit.SECONDS);
  }

  public String dateHeader() {
    return DateTimeFormatter.RFC_1123_DATE_TIME.format(date().atOffset(ZoneOffset.UTC));
  }

  /** The simulated time of an object's creationTimestamp, in microseconds. */
  public long createdAt(Stored object) {
    return clocks.micros(name, Instant.parse(object.text("metadata", "creationTimestamp")));
  }

  public Admission admission() {
    return admission;
  }

  public void listen(Consumer<Change> listener) {
    listeners.add(listener);
  }

  /** Loses the API server with its site. The clients there do not write either. */
  public void off(boolean now) {
    off = now;
  }

  /** While the quota is exhausted, no object of the kind can be created. */
  public void exhaustQuota(ResourceKind kind, boolean now) {
    if (now) {
      overQuota.add(kind);
    } else {
      overQuota.remove(kind);
    }
  }

  /** Objects can be created in this namespace only once it exists. Other namespaces always do. */
  public void requireNamespace(String namespace) {
    requiredNamespaces.add(namespace);
  }

  public boolean isOff() {
    return off;
  }

  private void requireReachable(Author author) {
    if (off && author.human()) {
      throw new KubernetesFailure(Reason.UNREACHABLE, 0, name + " is off");
    }
  }

  public Optional<Stored> get(ObjectKey key) {
    return Optional.ofNullable(objects.get(key));
  }

  public Optional<Stored> get(ResourceKind kind, String namespace, String name) {
    return get(new ObjectKey(kind, namespace, name));
  }

  /**
   * @param namespace null for all
   */
  public Stream<Stored> list(ResourceKind kind, @Nullable String namespace) {
    ObjectKey from = new ObjectKey(kind, namespace == null ? "" : namespace, "");
    ObjectKey to = new ObjectKey(kind, namespace == null ? "\uffff" : namespace, "\uffff");
    return List.copyOf(objects.subMap(from, true, to, true).values()).stream();
  }

  /** An older cluster serves only the beta version of admission policies. */
  public void requireServed(ResourceKind kind) {
    if (kind.equals(ResourceKind.ADMISSION_POLICY) && !admission.served()) {
      throw new KubernetesFailure(Reason.NOT_FOUND, 404, "the server does not serve this kind");
    }
  }

  public Stored create(Author author, ResourceKind kind, ObjectNode given) {
    requireReachable(author);
    ObjectNode tree = given.deepCopy();
    ObjectNode meta = (ObjectNode) tree.get("metadata");
    String namespace = meta.path("namespace").asText("");
    ObjectKey key = new ObjectKey(kind, namespace, meta.path("name").asText());
    requireServed(kind);
    if (objects.containsKey(key)) {
      throw new KubernetesFailure(Reason.ALREADY_EXISTS, 409, key + " already exists");
    }
    if (requiredNamespaces.contains(namespace)
        && get(ResourceKind.NAMESPACE, "", namespace).isEmpty()) {
      throw new KubernetesFailure(
          Reason.NOT_FOUND, 404, "namespaces \"%s\" not found".formatted(namespace));
    }
    if (overQuota.contains(kind)) {
      throw new KubernetesFailure(Reason.FORBIDDEN, 403, "exceeded quota");
    }
    if (WITH_STATUS.contains(kind.kind())) {
      tree.remove("status");
    }
    admission.check(author, key, null, tree);
    meta.put("uid", name + "-" + ++uids);
    meta.put("creationTimestamp", date().toString());
    meta.put("generation", 1);
    return store(author, key, null, tree);
  }

  /** Stores an object as it was recorded, with its UID, generation and status. */
  public void restore(ResourceKind kind, ObjectNode tree) {
    JsonNode meta = tree.path("metadata");
    ObjectKey key =
        new ObjectKey(kind, meta.path("namespace").asText(), meta.path("name").asText());
    store(Author.SYSTEM, key, objects.get(key), tree);
  }

  /** Applies a JSON Patch whose tests are the guard. */
  public Stored patch(
      Author author, ObjectKey key, JsonNode patch, boolean status, boolean dryRun) {
    Stored before = existing(key);
    ObjectNode tree;
    try {
      tree = (ObjectNode) JsonPatch.apply(before.tree().deepCopy(), patch);
    } catch (PatchFailure e) {
      throw new KubernetesFailure(
          guarded(patch) ? Reason.CONFLICT : Reason.INVALID, 422, String.valueOf(e.getMessage()));
    }
    if (dryRun) {
      admission().checkDryRun(before);
    }
    return write(author, before, tree, status, dryRun);
  }

  public Stored mergePatch(Author author, ObjectKey key, ObjectNode patch) {
    Stored before = existing(key);
    ObjectNode tree = (ObjectNode) MergePatch.apply(before.tree().deepCopy(), patch);
    return write(author, before, tree, false, false);
  }

  /** Replaces the whole object, as {@code kubectl apply} does. */
  public Stored replace(Author author, ObjectKey key, ObjectNode tree) {
    return write(author, existing(key), tree, false, false);
  }

  /** A controller's write: changes the current version without a comparison. */
  public void update(Author author, ObjectKey key, Consumer<ObjectNode> change) {
    Stored before = objects.get(key);
    if (before != null) {
      ObjectNode tree = before.tree().deepCopy();
      change.accept(tree);
      finish(author, before, tree);
    }
  }

  /**
   * @param uid null: any
   */
  public void deleteUnchanged(Author author, ObjectKey key, String resourceVersion) {
    if (!existing(key).at("metadata", "resourceVersion").asText().equals(resourceVersion)) {
      throw new KubernetesFailure(Reason.CONFLICT, 409, "resourceVersion precondition failed");
    }
    delete(author, key, null);
  }

  public void delete(Author author, ObjectKey key, @Nullable String uid) {
    requireReachable(author);
    Stored before = existing(key);
    if (uid != null && !uid.equals(before.uid())) {
      throw new KubernetesFailure(Reason.CONFLICT, 409, "UID precondition failed");
    }
    admission.check(author, key, before.tree(), null);
    if (before.at("metadata", "finalizers").isEmpty()) {
      remove(author, before);
    } else if (!before.deleting()) {
      ObjectNode tree = before.tree().deepCopy();
      ((ObjectNode) tree.get("metadata")).put("deletionTimestamp", date().toString());
      store(author, key, before, tree);
    }
  }

  private Stored write(
      Author author, Stored before, ObjectNode tree, boolean status, boolean dryRun) {
    requireReachable(author);
    ObjectNode meta = (ObjectNode) tree.get("metadata");
    if (!meta.path("resourceVersion").equals(before.at("metadata", "resourceVersion"))) {
      throw new KubernetesFailure(
          Reason.CONFLICT, 409, "the object has been modified; apply to the latest");
    }
    keepApart(before, tree, status);
    admission.check(author, before.key(), before.tree(), tree);
    if (dryRun) {
      return new Stored(before.key(), tree, before.version());
    }
    return finish(author, before, tree);
  }

  /**
   * Discards changes of the status in a write of the object, and changes of the object in a write
   * of the status.
   */
  private static void keepApart(Stored before, ObjectNode tree, boolean status) {
    if (!WITH_STATUS.contains(before.key().kind().kind())) {
      return;
    }
    if (status) {
      JsonNode written = tree.path("status");
      tree.removeAll();
      tree.setAll(before.tree());
      tree.set("metadata", before.tree().get("metadata").deepCopy());
      tree.set("status", written);
    } else if (before.tree().has("status")) {
      tree.set("status", before.tree().get("status"));
    } else {
      tree.remove("status");
    }
  }

  private Stored finish(Author author, Stored before, ObjectNode tree) {
    if (tree.equals(before.tree())) {
      return before;
    }
    ObjectNode meta = (ObjectNode) tree.get("metadata");
    if (!tree.path("spec").equals(before.tree().path("spec"))) {
      meta.put("generation", before.at("metadata", "generation").asLong() + 1);
    }
    if (before.deleting() && meta.path("finalizers").isEmpty()) {
      remove(author, before);
      meta.put("resourceVersion", Long.toString(version));
      return new Stored(before.key(), tree, version);
    }
    return store(author, before.key(), before, tree);
  }

  private Stored store(Author author, ObjectKey key, @Nullable Stored before, ObjectNode tree) {
    version++;
    ((ObjectNode) tree.get("metadata")).put("resourceVersion", Long.toString(version));
    Stored now = new Stored(key, tree, version);
    objects.put(key, now);
    notifyListeners(new Change(this, author, key, before, now, version));
    return now;
  }

  private void remove(Author author, Stored before) {
    version++;
    objects.remove(before.key());
    notifyListeners(new Change(this, author, before.key(), before, null, version));
  }

  private void notifyListeners(Change change) {
    listeners.forEach(listener -> listener.accept(change));
  }

  private Stored existing(ObjectKey key) {
    Stored found = objects.get(key);
    if (found == null) {
      throw new KubernetesFailure(
          Reason.NOT_FOUND, 404, "%s \"%s\" not found".formatted(key.kind().kind(), key.name()));
    }
    return found;
  }

  private static boolean guarded(JsonNode patch) {
    for (JsonNode operation : patch) {
      if (operation.path("op").asText().equals("test")) {
        return true;
      }
    }
    return false;
  }
}
