package io.siterecovery.tenants.reconciler;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.GrantedTerms;
import io.siterecovery.tenants.core.KafkaPlan;
import io.siterecovery.tenants.core.KafkaPlan.Party;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.Removal;
import io.siterecovery.tenants.core.ZoneProgress;
import io.siterecovery.tenants.core.ZoneProgress.Observed;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes deployments. Our finalizer keeps a deleted ProtectionZone until all resources of its
 * deployment are gone. An interrupted removal is therefore noticed and continued.
 */
record Removals(
        Quorum quorum,
        KafkaAccess kafka,
        Deployments deployments,
        ClusterChecks checks,
        ZoneWrites zones,
        Clock clock) {

    private static final Logger LOG = LoggerFactory.getLogger(Removals.class);
    private static final Duration RETRY_WHILE_IN_USE = Duration.ofSeconds(5);
    private static final Duration RETRY_WHILE_RELEASING = Duration.ofSeconds(1);

    /** Kinds with a finalizer that the control plane removes after its clean-up. */
    private static final List<ResourceKind> WITH_FINALIZER =
            List.of(
                    ResourceKind.FAILOVER,
                    ResourceKind.ALIAS_FAILOVER,
                    ResourceKind.TEST_FAILOVER,
                    ResourceKind.PROTECTION_REQUEST,
                    ResourceKind.PROTECTION_GROUP,
                    ResourceKind.ALIAS_PROTECTION_GROUP,
                    ResourceKind.GROUP_OWNERSHIP);

    /** Roles of earlier releases do not list these. */
    private static final List<ResourceKind> UNKNOWN_TO_OLD_ROLES =
            List.of(ResourceKind.TEST_FAILOVER, ResourceKind.PROTECTION_REQUEST);

    /**
     * On a zone: remove the deployment even if groups are failed over or a site is silent. Groups
     * that can be released within 60 s still are.
     */
    static final String FORCED = ApiGroups.PREFIX + "force-removal";

    /** On a zone: also remove the namespace, even if Git or a user created it. */
    static final String REMOVE_NAMESPACE = ApiGroups.PREFIX + "remove-namespace";

    /** The reasons against a removal. */
    List<String> blockers(String deployment, JsonNode zone) {
        String namespace = Manifests.namespaceOf(deployment);
        return Removal.blockers(
                list(ResourceKind.GROUP_OWNERSHIP, namespace),
                list(ResourceKind.FAILOVER, namespace),
                zone.path("spec").path("primary").path("name").asText());
    }

    Optional<Duration> remove(String deployment, JsonNode zone) {
        JsonNode annotations = zone.path("metadata").path("annotations");
        boolean force = annotations.path(FORCED).asText().equals("true");
        if (!ZoneWrites.isHeld(zone)) {
            return Optional.empty();
        }
        List<String> blockers = force ? List.of() : blockers(deployment, zone);
        zones.report(
                zone,
                ZoneProgress.REMOVING,
                List.of(
                        new Observed(
                                ZoneProgress.REMOVABLE,
                                blockers.isEmpty(),
                                blockers.isEmpty() ? "Leaving" : "InUse",
                                blockers.isEmpty()
                                        ? "claims, copies, topics and users are being removed"
                                        : String.join("; ", blockers)
                                                + ". Fail back first, or set the annotation "
                                                + FORCED
                                                + "=true")));
        if (!blockers.isEmpty()) {
            return Optional.of(RETRY_WHILE_IN_USE);
        }
        String namespace = Manifests.namespaceOf(deployment);
        boolean overdue = force && Removal.isOverdue(ZoneWrites.status(zone), clock.instant());
        if (!overdue && !list(ResourceKind.GROUP_OWNERSHIP, namespace).isEmpty()) {
            return Optional.of(RETRY_WHILE_RELEASING);
        }
        List<String> left = checks.removeTraces(deployment, zone, termsOf(deployment));
        if (!left.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("tenant", deployment)
                    .addKeyValue("sites", left)
                    .log(
                            "admission policies and fences of the deployment stay on these sites;"
                                    + " see docs/runbook.md, After a removal");
            boolean retry = !Removal.isOverdue(ZoneWrites.status(zone), clock.instant());
            if (retry) {
                return Optional.of(RETRY_WHILE_IN_USE);
            }
        }
        // The order goes first. While it exists, it would create the deployment again.
        deleteOrder(deployment);
        removeResources(deployment);
        boolean requested = annotations.path(REMOVE_NAMESPACE).asText().equals("true");
        quorum.get(ResourceKind.NAMESPACE, "", namespace)
                .filter(present -> requested || Quorum.isOurs(present))
                .ifPresent(
                        present ->
                                quorum.delete(
                                        ResourceKind.NAMESPACE, present, Cause.DEPLOYMENT_REMOVED));
        WITH_FINALIZER.forEach(kind -> removeFinalizers(kind, namespace));
        // The zone goes last. Without it, an interrupted removal would not be continued.
        zones.release(zone);
        LOG.atInfo()
                .addKeyValue("tenant", deployment)
                .addKeyValue("force", force)
                .log("deployment removed");
        return Optional.empty();
    }

    private GrantedTerms termsOf(String deployment) {
        return deployments
                .namespace(deployment)
                .map(DeploymentReconciler::termsOf)
                .orElse(GrantedTerms.STRICTEST);
    }

    /** Removes the resources that a withdrawn order has created. */
    Optional<Duration> forget(String deployment) {
        removeResources(deployment);
        deleteIfOurs(ResourceKind.NAMESPACE, "", Manifests.namespaceOf(deployment));
        deleteOrder(deployment);
        return Optional.empty();
    }

    private void deleteOrder(String deployment) {
        deleteIfOurs(
                ResourceKind.SECRET,
                deployments.platformNamespace(),
                Deployments.orderName(deployment));
    }

    private void deleteIfOurs(ResourceKind kind, String namespace, String name) {
        quorum.deleteIfOurs(kind, namespace, name, Cause.DEPLOYMENT_REMOVED);
    }

    /**
     * Removes our finalizers. The control plane does not run the deployment any more, so it cannot
     * do so.
     */
    private void removeFinalizers(ResourceKind kind, String namespace) {
        for (JsonNode object : list(kind, namespace)) {
            List<String> all =
                    object.at("/metadata/finalizers").valueStream().map(JsonNode::asText).toList();
            List<String> others = all.stream().filter(f -> !f.equals(ApiGroups.FINALIZER)).toList();
            if (!others.equals(all)) {
                ObjectNode patch = KubernetesJson.mapper().createObjectNode();
                ObjectNode metadata = patch.putObject("metadata");
                metadata.set("resourceVersion", object.at("/metadata/resourceVersion"));
                others.forEach(metadata.putArray("finalizers")::add);
                quorum.merge(kind, namespace, object.at("/metadata/name").asText(), patch);
            }
        }
    }

    private void removeResources(String deployment) {
        String namespace = Manifests.namespaceOf(deployment);
        if (quorum.get(ResourceKind.NAMESPACE, "", namespace).isPresent()) {
            ObjectNode unassigned = KubernetesJson.mapper().createObjectNode();
            unassigned
                    .withObject("/metadata/labels")
                    .put(ApiGroups.ISOLATION_LABEL, GrantedTerms.UNASSIGNED);
            quorum.merge(ResourceKind.NAMESPACE, "", namespace, unassigned);
        }
        kafka.remove(
                KafkaPlan.prefix(deployment),
                List.of(Topics.dedicatedInstances(deployment)),
                Cause.DEPLOYMENT_REMOVED);
        for (Party party : Party.values()) {
            deleteIfOurs(ResourceKind.SECRET, namespace, party.secret());
        }
        Manifests.guards(deployment)
                .forEach(made -> deleteIfOurs(made.kind(), made.namespace(), made.name()));
    }

    private List<JsonNode> list(ResourceKind kind, String namespace) {
        try {
            return await(quorum.cluster().list(kind, namespace, (String) null)).stream()
                    .map(KubernetesJson::tree)
                    .toList();
        } catch (KubernetesFailure e) {
            boolean lacksRight =
                    e.reason() == Reason.FORBIDDEN && UNKNOWN_TO_OLD_ROLES.contains(kind);
            if (e.reason() == Reason.NOT_FOUND || lacksRight) {
                // The kind is not installed, so it has no objects.
                return List.of();
            }
            throw e;
        }
    }
}
