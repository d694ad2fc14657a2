package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.ClusterFact;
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
 * Converts the answers of API servers to our writes into facts, so that the view is updated before
 * the watch reports the change.
 */
public final class ResponseFacts {

    public static CustomResourceFact customResource(GenericKubernetesResource answer) {
        return new CustomResourceFact(
                meta(answer),
                Objects.requireNonNullElse(answer.getMetadata().getFinalizers(), List.of()),
                part(answer, "spec"),
                part(answer, "status"));
    }

    static FenceFact fence(GenericKubernetesResource answer) {
        Map<String, String> claims = new LinkedHashMap<>();
        part(answer, "data")
                .properties()
                .forEach(e -> claims.put(e.getKey(), e.getValue().asText()));
        return new FenceFact(meta(answer), claims);
    }

    /**
     * A VM after our patch. The other fields are as they were seen, because the patch has tested
     * the version.
     */
    public static VirtualMachineFact patched(
            VirtualMachineFact seen, GenericKubernetesResource answer) {
        JsonNode spec = part(answer, "spec");
        return new VirtualMachineFact(
                meta(answer),
                spec.hasNonNull("running") ? spec.get("running").asBoolean() : null,
                spec.hasNonNull("runStrategy") ? spec.get("runStrategy").asText() : null,
                seen.claims(),
                seen.unprotectable(),
                seen.printableStatus(),
                seen.definition(),
                null,
                null,
                part(answer, "status").path("stateChangeRequests").isEmpty()
                        ? null
                        : seen.startRequested(),
                seen.revisionPins().stream()
                        .filter(pin -> spec.path(pin.field()).has("revisionName"))
                        .toList());
    }

    /** The power state of a VM. */
    public static VirtualMachineFact power(GenericKubernetesResource answer) {
        JsonNode spec = part(answer, "spec");
        return new VirtualMachineFact(
                meta(answer),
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

    /** Passes the answer to a write of a custom resource on to the view. */
    public static Future<GenericKubernetesResource> learn(
            TenantView view, FactKey key, Future<GenericKubernetesResource> write) {
        return forgetMissing(view, key, write).onSuccess(answer -> take(view, key, answer));
    }

    /**
     * Stores an answer in the view. If the write removed the last finalizer of a deleted object,
     * the object is gone.
     */
    public static CustomResourceFact take(
            TenantView view, FactKey key, GenericKubernetesResource answer) {
        CustomResourceFact fact = customResource(answer);
        if (fact.meta().deleting() && fact.finalizers().isEmpty()) {
            view.deleted(key);
        } else {
            view.answered(key, fact);
        }
        return fact;
    }

    /**
     * Removes an object from the view if a write or a deletion does not find it. Its deletion was
     * missed, and the call would be repeated for ever.
     *
     * <p>An API server that starts answers 404 for whole kinds, in other words. Their objects stay:
     * the next list finds them unchanged, and no fact of them would be published again.
     */
    public static <T> Future<T> forgetMissing(TenantView view, FactKey key, Future<T> call) {
        Optional<ClusterFact> seen = view.get(key);
        return call.onFailure(
                failure -> {
                    if (isNotFound(failure)
                            && String.valueOf(failure.getMessage())
                                    .endsWith("\"%s\" not found".formatted(key.name()))) {
                        seen.ifPresent(fact -> view.notFound(key, fact));
                    }
                });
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

    private static ObjectMeta meta(GenericKubernetesResource answer) {
        io.fabric8.kubernetes.api.model.ObjectMeta meta = answer.getMetadata();
        Map<String, String> ours = new LinkedHashMap<>();
        Objects.requireNonNullElse(meta.getAnnotations(), Map.<String, String>of())
                .forEach(
                        (key, value) -> {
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

    private static JsonNode part(GenericKubernetesResource answer, String name) {
        Object value = answer.getAdditionalProperties().get(name);
        return value == null
                ? JsonNodeFactory.instance.objectNode()
                : ResourceJson.mapper().valueToTree(value);
    }

    private ResponseFacts() {}
}
