package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the API server's responses to our writes into facts, so that the view is updated before
 * the watch reports the change.
 */
public final class ResponseFacts {

  public static CustomResourceFact customResource(GenericKubernetesResource response) {
    return new CustomResourceFact(
        meta(response),
        Objects.requireNonNullElse(response.getMetadata().getFinalizers(), List.of()),
        part(response, "spec"),
        part(response, "status"),
        response.getMetadata().getLabels());
  }

  public static ConfigurationFact configuration(GenericKubernetesResource object) {
    return new ConfigurationFact(meta(object));
  }

  static FenceFact fence(GenericKubernetesResource response) {
    Map<String, String> tokens = new LinkedHashMap<>();
    part(response, "data").properties().forEach(e -> tokens.put(e.getKey(), e.getValue().asText()));
    return new FenceFact(meta(response), tokens);
  }

  /**
   * A VM after our patch. Other fields keep their observed values, which is safe because the patch
   * had a resourceVersion precondition.
   */
  public static VirtualMachineFact patched(
      VirtualMachineFact observed, GenericKubernetesResource response) {
    JsonNode spec = part(response, "spec");
    return new VirtualMachineFact(
        meta(response),
        spec.hasNonNull("running") ? spec.get("running").asBoolean() : null,
        spec.hasNonNull("runStrategy") ? spec.get("runStrategy").asText() : null,
        observed.claims(),
        observed.unprotectable(),
        observed.printableStatus(),
        observed.definition(),
        null,
        null,
        part(response, "status").path("stateChangeRequests").isEmpty()
            ? null
            : observed.startRequested(),
        observed.revisionPins().stream()
            .filter(pin -> spec.path(pin.field()).has("revisionName"))
            .toList());
  }

  /** The power state of a VM. */
  public static VirtualMachineFact power(GenericKubernetesResource response) {
    JsonNode spec = part(response, "spec");
    return new VirtualMachineFact(
        meta(response),
        spec.hasNonNull("running") ? spec.get("running").asBoolean() : null,
        spec.hasNonNull("runStrategy") ? spec.get("runStrategy").asText() : null,
        List.of(),
        List.of(),
        null,
        null);
  }

  public static boolean isNotFound(Throwable failure) {
    return failure instanceof KubernetesFailure f && f.reason() == Reason.NOT_FOUND;
  }

  /**
   * Stores a response in the view. If the write removed the last finalizer from a terminating
   * object, the object is removed instead.
   */
  public static CustomResourceFact store(
      TenantView view, FactKey key, GenericKubernetesResource response) {
    CustomResourceFact fact = customResource(response);
    if (fact.meta().deleting() && fact.finalizers().isEmpty()) {
      view.deleted(key);
    } else {
      view.applyResponse(key, fact);
    }
    return fact;
  }

  /**
   * Removes an object from the view if a write or delete returns NotFound. Its deletion was missed,
   * and the call would otherwise be retried forever.
   *
   * <p>While starting, an API server returns 404 for entire kinds, with a different message. Those
   * objects must stay in the view: the next list finds them unchanged and does not republish them.
   */
  public static <T> Future<T> evictIfNotFound(TenantView view, FactKey key, Future<T> call) {
    Optional<ClusterFact> observed = view.get(key);
    return call.onFailure(failure -> {
      if (isGone(key, failure)) {
        observed.ifPresent(fact -> view.notFound(key, fact));
      }
    });
  }

  static boolean isGone(FactKey key, Throwable failure) {
    return isNotFound(failure)
        && String.valueOf(failure.getMessage()).endsWith("\"%s\" not found".formatted(key.name()));
  }

  public static GenericKubernetesResource object(
      ResourceKind kind,
      String namespace,
      String name,
      Map<String, String> annotations,
      Map<String, Object> parts) {
    GenericKubernetesResource object = new GenericKubernetesResource();
    object.setApiVersion(kind.apiVersion());
    object.setKind(kind.kind());
    object.setMetadata(
        new ObjectMetaBuilder()
            .withName(name)
            .withNamespace(namespace)
            .withAnnotations(new TreeMap<>(annotations))
            .build());
    parts.forEach(object::setAdditionalProperty);
    return object;
  }

  private static ObjectMeta meta(GenericKubernetesResource response) {
    io.fabric8.kubernetes.api.model.ObjectMeta meta = response.getMetadata();
    Map<String, String> ours = new LinkedHashMap<>();
    Objects.requireNonNullElse(meta.getAnnotations(), Map.<String, String>of())
        .forEach((key, value) -> {
          if (key.startsWith(ApiGroups.PREFIX)) {
            ours.put(key, value);
          }
        });
    return new ObjectMeta(
        meta.getUid(),
        meta.getResourceVersion(),
        meta.getGeneration() == null ? 0 : meta.getGeneration(),
        instant(meta.getCreationTimestamp(), Instant.EPOCH),
        meta.getDeletionTimestamp() == null
            ? null
            : instant(meta.getDeletionTimestamp(), Instant.EPOCH),
        ours);
  }

  private static Instant instant(@Nullable String text, Instant otherwise) {
    return text == null ? otherwise : Instant.parse(text);
  }

  private static JsonNode part(GenericKubernetesResource response, String name) {
    Object value = response.getAdditionalProperties().get(name);
    return value == null
        ? JsonNodeFactory.instance.objectNode()
        : ResourceJson.mapper().valueToTree(value);
  }

  private ResponseFacts() {}
}
