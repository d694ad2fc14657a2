package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ClusterIdentity;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.Watch;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A cluster that stores objects by kind and name, without any further rules. */
public final class InMemoryCluster implements KubernetesApi {

  private final String name;
  private final Map<String, GenericKubernetesResource> objects = new TreeMap<>();
  private final Set<String> denied = new HashSet<>();
  private final Set<ResourceKind> unreadable = new HashSet<>();
  private final Set<ResourceKind> unserved = new HashSet<>();
  private final List<String> requests = new ArrayList<>();
  private boolean refusesRequests;
  private int writes;
  private int reads;
  private Runnable duringReads = () -> {};
  private Function<ServiceRequest, Future<ServiceAnswer>> service =
      request -> {
        throw new UnsupportedOperationException(request.path());
      };

  public InMemoryCluster(String name) {
    this.name = name;
  }

  public Optional<GenericKubernetesResource> kept(ResourceKind kind, String named) {
    return Optional.ofNullable(objects.get(kind.kind() + " " + named));
  }

  /** Refuses reads of this kind, as for an account that may only write it. */
  public void hide(ResourceKind kind) {
    unreadable.add(kind);
  }

  /** Runs an action whenever an object is read, before the answer arrives. */
  public void duringReads(Runnable action) {
    duringReads = action;
  }

  void serveNo(ResourceKind kind) {
    unserved.add(kind);
  }

  /** The number of attempted writes since the last call. */
  int writes() {
    int before = writes;
    writes = 0;
    return before;
  }

  /** The number of reads since the last call. */
  int reads() {
    int before = reads;
    reads = 0;
    return before;
  }

  /** The calls that were not about an object, in order. */
  public List<String> requests() {
    return requests;
  }

  public void refuseRequests() {
    refusesRequests = true;
  }

  @Override
  public Future<Void> put(String path, ObjectNode request) {
    requests.add(path.replaceFirst(".*/(?=.*/)", ""));
    return refusesRequests
        ? Future.failedFuture(new KubernetesFailure(Reason.OTHER, 500, "no agent"))
        : Future.succeededFuture();
  }

  @Override
  public Future<Void> endPod(String namespace, String named, String uid) {
    requests.add("end " + named + " " + uid);
    return Future.succeededFuture();
  }

  /** Sets the answers to requests to services of the cluster. */
  public void answer(Function<ServiceRequest, ServiceAnswer> by) {
    service = request -> Future.succeededFuture(by.apply(request));
  }

  /** Sets the answers to requests to services, which are sent when their futures complete. */
  public void answerLater(Function<ServiceRequest, Future<ServiceAnswer>> by) {
    service = by;
  }

  @Override
  public Future<ServiceAnswer> callService(ServiceRequest request) {
    return service.apply(request);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Future<Optional<GenericKubernetesResource>> get(
      ResourceKind kind, String namespace, String named) {
    reads++;
    duringReads.run();
    return unreadable.contains(kind)
        ? Future.failedFuture(new KubernetesFailure(Reason.FORBIDDEN, 403, named))
        : Future.succeededFuture(kept(kind, namespace + "/" + named));
  }

  @Override
  public Future<GenericKubernetesResource> create(
      ResourceKind kind, GenericKubernetesResource object) {
    if (unserved.contains(kind)) {
      return Future.failedFuture(new KubernetesFailure(Reason.NOT_FOUND, 404, "no kind"));
    }
    writes++;
    String namespace = Objects.requireNonNullElse(object.getMetadata().getNamespace(), "");
    String key = key(kind, namespace, object.getMetadata().getName());
    if (objects.containsKey(key)) {
      return Future.failedFuture(new KubernetesFailure(Reason.ALREADY_EXISTS, 409, key));
    }
    object.getMetadata().setUid("uid of " + key);
    object.getMetadata().setResourceVersion("1");
    objects.put(key, object);
    return Future.succeededFuture(object);
  }

  @Override
  public Future<GenericKubernetesResource> mergePatch(
      ResourceKind kind, String namespace, String named, ObjectNode patch) {
    writes++;
    GenericKubernetesResource object = objects.get(key(kind, namespace, named));
    if (object == null) {
      return Future.failedFuture(notFound(kind, named));
    }
    for (var part : patch.properties()) {
      if (part.getKey().equals("metadata")) {
        Map<String, String> labels = new TreeMap<>(labels(object));
        part.getValue()
            .path("labels")
            .properties()
            .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
        object.getMetadata().setLabels(labels);
      } else {
        object.setAdditionalProperty(part.getKey(), part.getValue());
      }
    }
    return Future.succeededFuture(object);
  }

  @Override
  public Future<Void> delete(
      ResourceKind kind, String namespace, String named, @Nullable String uid) {
    return objects.remove(key(kind, namespace, named)) == null
        ? Future.failedFuture(notFound(kind, named))
        : Future.succeededFuture();
  }

  @Override
  public Future<Void> deleteUnchanged(
      ResourceKind kind, String namespace, String named, String resourceVersion) {
    return delete(kind, namespace, named, null);
  }

  @Override
  public Watch follow(
      ResourceKind kind, @Nullable String namespace, Selector selector, Follower handler) {
    return () -> {};
  }

  /** Makes access reviews deny a verb. */
  public void deny(String verb) {
    denied.add(verb);
  }

  @Override
  public Future<Boolean> isAllowed(String verb, ResourceKind kind, String namespace, String named) {
    return Future.succeededFuture(!denied.contains(verb));
  }

  @Override
  public Future<ClusterIdentity> identify() {
    return Future.succeededFuture(new ClusterIdentity("site", Optional.of("site-recovery")));
  }

  @Override
  public Future<List<GenericKubernetesResource>> list(
      ResourceKind kind, @Nullable String namespace, @Nullable String labelSelector) {
    reads++;
    if (unreadable.contains(kind)) {
      return Future.failedFuture(new KubernetesFailure(Reason.FORBIDDEN, 403, kind.kind()));
    }
    String from = kind.kind() + " " + (namespace == null ? "" : namespace + "/");
    return Future.succeededFuture(
        objects.entrySet().stream()
            .filter(each -> each.getKey().startsWith(from))
            .map(Map.Entry::getValue)
            .filter(object -> labelSelector == null || has(object, labelSelector))
            .toList());
  }

  private static boolean has(GenericKubernetesResource object, String label) {
    return labels(object).entrySet().stream()
        .anyMatch(one -> label.equals(one.getKey() + "=" + one.getValue()));
  }

  private static Map<String, String> labels(GenericKubernetesResource object) {
    return Objects.requireNonNullElse(object.getMetadata().getLabels(), Map.of());
  }

  @Override
  public Future<GenericKubernetesResource> patch(
      ResourceKind kind, String namespace, String named, JsonPatch patch) {
    if (!objects.containsKey(key(kind, namespace, named))) {
      return Future.failedFuture(notFound(kind, named));
    }
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<GenericKubernetesResource> patchStatus(
      ResourceKind kind, String namespace, String named, JsonPatch patch) {
    return patch(kind, namespace, named, patch);
  }

  /** Answers the probe of the fence as a cluster does that enforces it. */
  @Override
  public Future<GenericKubernetesResource> dryRunCreate(
      ResourceKind kind, GenericKubernetesResource object) {
    boolean isFenced =
        kept(kind, object.getMetadata().getNamespace() + "/" + ApiGroups.FENCE)
            .map(fence -> KubernetesJson.tree(fence).path("data"))
            .filter(fence ->
                KubernetesJson.tree(object)
                    .path("data")
                    .propertyStream()
                    .allMatch(entry -> fence.has(entry.getKey())))
            .isPresent();
    return isFenced
        ? Future.failedFuture(new KubernetesFailure(Reason.FORBIDDEN, 403, FencePolicy.DENIAL))
        : Future.succeededFuture(object);
  }

  @Override
  public Future<GenericKubernetesResource> dryRunPatch(
      ResourceKind kind, String namespace, String named, JsonPatch patch) {
    throw new UnsupportedOperationException();
  }

  /** A field of an object, as text. */
  public static String text(GenericKubernetesResource object, String pointer) {
    return KubernetesJson.tree(object).at(pointer).asText();
  }

  private static KubernetesFailure notFound(ResourceKind kind, String named) {
    String message = "%s \"%s\" not found".formatted(kind.qualified(), named);
    return new KubernetesFailure(Reason.NOT_FOUND, 404, message);
  }

  private static String key(ResourceKind kind, String namespace, String named) {
    return kind.kind() + " " + namespace + "/" + named;
  }
}
