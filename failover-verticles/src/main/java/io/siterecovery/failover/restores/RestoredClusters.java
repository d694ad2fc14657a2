package io.siterecovery.failover.restores;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.OvertakenRecord;
import io.siterecovery.failover.view.facts.Shelf;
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
 * Finds facts that a restore of etcd has undone. Restored objects have the resourceVersions of the
 * snapshot, also with {@code --bump-revision}, so the view takes their records for late ones. Only
 * the API server can tell the two cases apart.
 */
public final class RestoredClusters implements Capability {

    /** The kinds whose facts have a resourceVersion, by their names in keys. */
    public static final Map<String, ResourceKind> VERSIONED =
            Stream.concat(
                            ResourceKind.CONFIGURATION.stream(),
                            Stream.of(
                                    ResourceKind.VIRTUAL_MACHINE,
                                    ResourceKind.PERSISTENT_VOLUME_CLAIM,
                                    ResourceKind.PERSISTENT_VOLUME,
                                    ResourceKind.STORAGE_CLASS,
                                    ResourceKind.PROTECTION_GROUP,
                                    ResourceKind.FAILOVER,
                                    ResourceKind.TEST_FAILOVER,
                                    ResourceKind.GROUP_OWNERSHIP,
                                    ResourceKind.PROTECTION_ZONE,
                                    ResourceKind.PROTECTION_REQUEST,
                                    ResourceKind.DRBD_REPLICATION_POLICY,
                                    ResourceKind.DRBD_VOLUME,
                                    ResourceKind.ALIAS_PROTECTION_GROUP,
                                    ResourceKind.ALIAS_FAILOVER,
                                    ResourceKind.ALIAS_PROTECTION_REQUEST,
                                    ResourceKind.ALIAS_DRBD_REPLICATION_POLICY))
                    .collect(Collectors.toUnmodifiableMap(ResourceKind::qualified, kind -> kind));

    private static final Logger LOG = LoggerFactory.getLogger(RestoredClusters.class);

    private final DeploymentServices services;
    private final ReconcileQueue<Shelf> queue;

    public RestoredClusters(DeploymentServices services) {
        this.services = services;
        queue = services.runtime().queue(_ -> Urgency.NORMAL, this::compare);
    }

    @Override
    public void changed(ChangeBatch batch) {
        for (Change change : batch.changes()) {
            if (change instanceof Change.Overtaken(Shelf shelf)) {
                queue.wake(shelf);
            }
        }
    }

    private Optional<Instant> compare(Shelf shelf) {
        // Taken before the list is asked for: no object in the list can be older, unless it was
        // restored.
        List<OvertakenRecord> overtaken = services.view().overtaken(shelf);
        ResourceKind kind = VERSIONED.get(shelf.kind());
        if (overtaken.isEmpty() || kind == null) {
            return Optional.empty();
        }
        Map<String, String> versions = versions(shelf, kind);
        List<OvertakenRecord> undone =
                overtaken.stream()
                        .filter(record -> record.countsAgain(versions.get(record.key().name())))
                        .toList();
        undone.forEach(services.view()::rewind);
        if (!undone.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("tenant", services.tenant().name())
                    .addKeyValue("cluster", shelf.cluster())
                    .addKeyValue("kind", shelf.kind())
                    .addKeyValue("namespace", shelf.namespace())
                    .addKeyValue("objects", undone.size())
                    .log("objects went back to an earlier state, as after a restore of etcd");
        }
        return Optional.empty();
    }

    /** Lists the objects, because the roles do not allow {@code get} for every kind. */
    private Map<String, String> versions(Shelf shelf, ResourceKind kind) {
        String namespace = kind.namespaced() ? shelf.namespace() : null;
        Map<String, String> versions = new HashMap<>();
        for (GenericKubernetesResource object :
                await(services.ports().cluster(shelf.cluster()).list(kind, namespace, null))) {
            versions.put(object.getMetadata().getName(), object.getMetadata().getResourceVersion());
        }
        return versions;
    }

    @Override
    public void close() {
        queue.close();
    }
}
