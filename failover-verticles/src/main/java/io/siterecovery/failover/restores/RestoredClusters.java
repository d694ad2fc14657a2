package io.siterecovery.failover.restores;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.CollectionKey;
import io.siterecovery.failover.view.facts.OvertakenRecord;
import io.siterecovery.model.CustomKind;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects facts that an etcd restore has reverted. Restored objects keep the resourceVersions of
 * the snapshot, even with {@code --bump-revision}, so the view mistakes their records for delayed
 * ones. Only the API server can distinguish the two cases.
 */
public final class RestoredClusters implements Capability {

  /** The kinds whose facts have a resourceVersion, by their names in keys. */
  public static final Map<String, ResourceKind> VERSIONED =
      Stream.of(
              ResourceKind.CONFIGURATION.stream(),
              CustomKind.ALL.stream().map(CustomKind::resource),
              Stream.of(
                  ResourceKind.VIRTUAL_MACHINE,
                  ResourceKind.PERSISTENT_VOLUME_CLAIM,
                  ResourceKind.PERSISTENT_VOLUME,
                  ResourceKind.STORAGE_CLASS))
          .flatMap(kinds -> kinds)
          .collect(Collectors.toUnmodifiableMap(ResourceKind::qualified, kind -> kind));

  private static final Logger LOG = LoggerFactory.getLogger(RestoredClusters.class);

  private final DeploymentServices services;
  private final ReconcileQueue<CollectionKey> queue;

  public RestoredClusters(DeploymentServices services) {
    this.services = services;
    queue = services.runtime().queue(_ -> Urgency.NORMAL, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    for (Change change : batch.changes()) {
      if (change instanceof Change.Overtaken(CollectionKey collection)) {
        queue.enqueue(collection);
      }
    }
  }

  private Optional<Instant> reconcile(CollectionKey collection) {
    // Captured before listing, so an older object in the list must have been restored.
    List<OvertakenRecord> overtaken = services.view().overtaken(collection);
    ResourceKind kind = VERSIONED.get(collection.kind());
    if (overtaken.isEmpty() || kind == null) {
      return Optional.empty();
    }
    Map<String, String> versions = versions(collection, kind);
    List<OvertakenRecord> undone =
        overtaken.stream()
            .filter(record -> record.countsAgain(versions.get(record.key().name())))
            .toList();
    undone.forEach(services.view()::rewind);
    if (!undone.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("tenant", services.tenant().name())
          .addKeyValue("cluster", collection.cluster())
          .addKeyValue("kind", collection.kind())
          .addKeyValue("namespace", collection.namespace())
          .addKeyValue("objects", undone.size())
          .log("objects reverted to older versions; etcd may have been restored");
    }
    return Optional.empty();
  }

  /** Lists the objects, because the roles do not allow {@code get} for every kind. */
  private Map<String, String> versions(CollectionKey collection, ResourceKind kind) {
    String namespace = kind.namespaced() ? collection.namespace() : null;
    Map<String, String> versions = new HashMap<>();
    for (GenericKubernetesResource object :
        await(services.ports().cluster(collection.cluster()).list(kind, namespace, null))) {
      versions.put(object.getMetadata().getName(), object.getMetadata().getResourceVersion());
    }
    return versions;
  }
}
