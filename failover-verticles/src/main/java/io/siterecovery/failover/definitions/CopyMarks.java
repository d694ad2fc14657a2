package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.adapter.Events;
import io.siterecovery.failover.adapter.Seals;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.Overwrite;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.Facts;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the annotations on which the rule for deleting and overwriting rests: the seal, and the
 * record of the last sync. Without them the rule errs towards keeping an object, so a refused write
 * is not reported.
 */
record CopyMarks(DeploymentServices services, DefinitionMemory memory) {

    /** Seals new copies and those of earlier releases. Facts suffice, so no object is read. */
    void seal(List<DefinitionPair> pairs) {
        List<Future<?>> running = new ArrayList<>();
        for (DefinitionPair pair : pairs) {
            meta(memory.way.to(), pair.id())
                    .flatMap(copy -> seal(pair, copy).or(() -> relink(pair, copy)))
                    .ifPresent(running::add);
            if (running.size() == DefinitionPass.AT_ONCE) {
                await(Future.join(running));
                running.clear();
            }
        }
        await(Future.join(running));
    }

    private Optional<Future<Void>> seal(DefinitionPair pair, ObjectMeta copy) {
        Named id = pair.id();
        String source = meta(memory.way.from(), id).map(ObjectMeta::uid).orElse("");
        Optional<String> seal =
                Provenance.of(id.namespace(), id.name(), copy, source)
                        .missingSeal(copy.uid(), memory.agrees(pair));
        if (seal.isEmpty()) {
            memory.seals.remove(id);
        }
        Events.About object = new Events.About(id.kind(), id.namespace(), id.name(), copy.uid());
        return seal.filter(value -> !copy.deleting() && !value.equals(memory.seals.get(id)))
                .map(
                        value ->
                                unlessRefused(Seals.write(standby(), object, value))
                                        .onSuccess(_ -> memory.seals.put(id, value)));
    }

    /**
     * Names the new source in the copy of a VM that was created again. Otherwise that VM would not
     * count as the original, and would get no edits after a failover.
     */
    private Optional<Future<Void>> relink(DefinitionPair pair, ObjectMeta copy) {
        Named id = pair.id();
        if (!id.kind().equals(ResourceKind.VIRTUAL_MACHINE) || !memory.agrees(pair)) {
            return Optional.empty();
        }
        return meta(memory.way.from(), id)
                .filter(source -> !source.annotations().containsKey(ApiGroups.COPY_OF))
                .map(ObjectMeta::uid)
                .filter(uid -> !uid.equals(copy.annotations().getOrDefault(ApiGroups.COPY_OF, uid)))
                .filter(uid -> Provenance.of(id.namespace(), id.name(), copy, uid).mayOverwrite())
                .map(
                        uid ->
                                unlessRefused(
                                        standby()
                                                .patch(
                                                        id.kind(),
                                                        id.namespace(),
                                                        id.name(),
                                                        JsonPatch.create()
                                                                .testVersion(copy.resourceVersion())
                                                                .add(
                                                                        path(ApiGroups.COPY_OF),
                                                                        uid))));
    }

    private static String path(String annotation) {
        return "/metadata/annotations/" + JsonPatch.escape(annotation);
    }

    /** Records that two objects agree. A record that another tool removes is not written again. */
    Future<Void> record(Named id, JsonNode source, JsonNode found) {
        Optional<String> record =
                new Overwrite(id.kind(), source, found)
                        .missingRecord()
                        .filter(value -> !value.equals(memory.records.get(id)));
        if (record.isEmpty()) {
            return Future.succeededFuture();
        }
        JsonPatch patch =
                JsonPatch.create().test("/metadata/uid", found.at("/metadata/uid").asText());
        if (found.path("metadata").has("annotations")) {
            patch.add(path(ApiGroups.LAST_SYNC), record.get());
        } else {
            patch.testVersion(found.at("/metadata/resourceVersion").asText())
                    .add("/metadata/annotations", Map.of(ApiGroups.LAST_SYNC, record.get()));
        }
        return unlessRefused(
                standby()
                        .patch(id.kind(), id.namespace(), id.name(), patch)
                        .onSuccess(_ -> memory.records.put(id, record.get())));
    }

    /** Fails only if another attempt may succeed. */
    private static Future<Void> unlessRefused(Future<?> write) {
        return write.<Void>mapEmpty()
                .recover(
                        failure ->
                                failure instanceof KubernetesFailure answer && isFinal(answer)
                                        ? Future.succeededFuture()
                                        : Future.failedFuture(failure));
    }

    private static boolean isFinal(KubernetesFailure failure) {
        return switch (failure.reason()) {
            case FORBIDDEN, INVALID, NOT_FOUND, CONFLICT, ALREADY_EXISTS -> true;
            case UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> false;
        };
    }

    private Optional<ObjectMeta> meta(ClusterId site, Named id) {
        return services.view()
                .get(ClusterFact.class, site.name(), id.kind(), id.namespace(), id.name())
                .map(Facts::meta);
    }

    private KubernetesApi standby() {
        return services.ports().cluster(memory.way.to().name());
    }
}
