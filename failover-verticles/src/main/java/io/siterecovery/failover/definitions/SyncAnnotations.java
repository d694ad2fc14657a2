package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.adapter.KubernetesEvents;
import io.siterecovery.failover.adapter.Seals;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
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
 * Writes the annotations that decide whether a resource may be deleted or overwritten: the seal and
 * the last-sync record. Without them the resource is kept, so a rejected write is not reported.
 */
record SyncAnnotations(DeploymentServices services, SyncCache memory) {

  /** Seals new copies and those from earlier releases. Uses facts only; no object is read. */
  void seal(List<DefinitionPair> pairs) {
    List<Future<?>> running = new ArrayList<>();
    for (DefinitionPair pair : pairs) {
      meta(memory.direction.to(), pair.id())
          .flatMap(copy -> seal(pair, copy).or(() -> relink(pair, copy)))
          .ifPresent(running::add);
      if (running.size() == SyncPass.MAX_CONCURRENT) {
        await(Future.join(running));
        running.clear();
      }
    }
    await(Future.join(running));
  }

  private Optional<Future<Void>> seal(DefinitionPair pair, ObjectMeta copy) {
    ObjectRef id = pair.id();
    String source = meta(memory.direction.from(), id).map(ObjectMeta::uid).orElse("");
    Optional<String> seal =
        Provenance.of(id.namespace(), id.name(), copy, source)
            .missingSeal(copy.uid(), memory.isInSync(pair));
    if (seal.isEmpty()) {
      memory.seals.remove(id);
    }
    KubernetesEvents.InvolvedObject object =
        new KubernetesEvents.InvolvedObject(id.kind(), id.namespace(), id.name(), copy.uid());
    return seal.filter(value -> !copy.deleting() && !value.equals(memory.seals.get(id)))
        .map(value ->
            ignoreRejection(Seals.write(standby(), object, value))
                .onSuccess(_ -> memory.seals.put(id, value)));
  }

  /**
   * Points the copy of a recreated VM at its new source. Otherwise that VM would not count as the
   * original, and would not receive edits after a failover.
   */
  private Optional<Future<Void>> relink(DefinitionPair pair, ObjectMeta copy) {
    ObjectRef id = pair.id();
    if (!id.kind().equals(ResourceKind.VIRTUAL_MACHINE) || !memory.isInSync(pair)) {
      return Optional.empty();
    }
    return meta(memory.direction.from(), id)
        .filter(source -> !source.annotations().containsKey(ApiGroups.COPY_OF))
        .map(ObjectMeta::uid)
        .filter(uid -> !uid.equals(copy.annotations().getOrDefault(ApiGroups.COPY_OF, uid)))
        .filter(uid -> Provenance.of(id.namespace(), id.name(), copy, uid).mayOverwrite())
        .map(uid ->
            ignoreRejection(
                standby()
                    .patch(
                        id.kind(),
                        id.namespace(),
                        id.name(),
                        JsonPatch.create()
                            .testVersion(copy.resourceVersion())
                            .add(path(ApiGroups.COPY_OF), uid))));
  }

  private static String path(String annotation) {
    return "/metadata/annotations/" + JsonPatch.escape(annotation);
  }

  /**
   * Records that two objects are in sync. If another tool removes the record, it is not rewritten.
   */
  Future<Void> record(ObjectRef id, JsonNode source, JsonNode found) {
    Optional<String> record =
        new Overwrite(id.kind(), source, found)
            .missingRecord()
            .filter(value -> !value.equals(memory.records.get(id)));
    if (record.isEmpty()) {
      return Future.succeededFuture();
    }
    JsonPatch patch = JsonPatch.create().test("/metadata/uid", found.at("/metadata/uid").asText());
    if (found.path("metadata").has("annotations")) {
      patch.add(path(ApiGroups.LAST_SYNC), record.get());
    } else {
      patch
          .testVersion(found.at("/metadata/resourceVersion").asText())
          .add("/metadata/annotations", Map.of(ApiGroups.LAST_SYNC, record.get()));
    }
    return ignoreRejection(
        standby()
            .patch(id.kind(), id.namespace(), id.name(), patch)
            .onSuccess(_ -> memory.records.put(id, record.get())));
  }

  /** Fails only if a retry could succeed. */
  private static Future<Void> ignoreRejection(Future<?> write) {
    return write
        .<Void>mapEmpty()
        .recover(failure ->
            failure instanceof KubernetesFailure response && isFinal(response)
                ? Future.succeededFuture()
                : Future.failedFuture(failure));
  }

  private static boolean isFinal(KubernetesFailure failure) {
    return switch (failure.reason()) {
      case FORBIDDEN, INVALID, NOT_FOUND, CONFLICT, ALREADY_EXISTS -> true;
      case UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> false;
    };
  }

  private Optional<ObjectMeta> meta(ClusterId site, ObjectRef id) {
    return services
        .view()
        .get(ClusterFact.class, site.name(), id.kind(), id.namespace(), id.name())
        .map(Facts::meta);
  }

  private KubernetesApi standby() {
    return services.ports().cluster(memory.direction.to().name());
  }
}
