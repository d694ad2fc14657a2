package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The objects and marks of a deployment that remain on one of its sites: admission policies,
 * fences, claims, and statuses that report a group as protected.
 *
 * @param namespaces of the deployment on this site; empty: all
 */
public record SiteLeftovers(KubernetesCluster site, String deployment, List<String> namespaces) {

    private static final List<ResourceKind> GROUPS =
            List.of(ResourceKind.PROTECTION_GROUP, ResourceKind.ALIAS_PROTECTION_GROUP);

    /**
     * Removes them. VMs are not changed. Can be repeated.
     *
     * @throws KubernetesFailure if the site does not answer, or denies a right
     */
    public void remove(Instant now, DeletionEvents deletions) {
        // The policies are first, because one of them protects the fence.
        for (FencePolicy.PolicyObject policy :
                FencePolicy.of(deployment, namespaces, "").reversed()) {
            String name = policy.object().at("/metadata/name").asText();
            for (String version : List.of("v1", "v1beta1")) {
                ResourceKind kind = policy.kind().at(version);
                unlessGone(
                        () -> {
                            await(site.delete(kind, "", name, null));
                            deletions.deleted(site, kind, "", name, Cause.DEPLOYMENT_REMOVED);
                        });
            }
        }
        for (JsonNode fence : all(ResourceKind.CONFIG_MAP, Selector.named(ApiGroups.FENCE))) {
            removeOurs(ResourceKind.CONFIG_MAP, fence, fence.path("data"), "data");
        }
        for (JsonNode vm : all(ResourceKind.VIRTUAL_MACHINE, Selector.METADATA)) {
            JsonNode claim = vm.at("/metadata/annotations").path(ApiGroups.CLAIM);
            if (isOurs(claim)) {
                ObjectNode patch = KubernetesJson.mapper().createObjectNode();
                patch.putObject("metadata").putObject("annotations").putNull(ApiGroups.CLAIM);
                merge(ResourceKind.VIRTUAL_MACHINE, vm, patch);
            }
        }
        for (ResourceKind kind : GROUPS) {
            all(kind, Selector.ALL).forEach(group -> release(kind, group, now));
        }
    }

    private void removeOurs(ResourceKind kind, JsonNode object, JsonNode values, String field) {
        ObjectNode patch = KubernetesJson.mapper().createObjectNode();
        ObjectNode gone = patch.putObject(field);
        values.properties().stream()
                .filter(entry -> isOurs(entry.getValue()))
                .forEach(entry -> gone.putNull(entry.getKey()));
        if (!gone.isEmpty()) {
            merge(kind, object, patch);
        }
    }

    private boolean isOurs(JsonNode claim) {
        return claim.asText("").startsWith(deployment + "/");
    }

    /**
     * Writes a last status, and removes our finalizer, which would otherwise keep the object
     * forever.
     */
    private void release(ResourceKind kind, JsonNode group, Instant now) {
        List<String> all =
                group.at("/metadata/finalizers").valueStream().map(JsonNode::asText).toList();
        if (all.contains(ApiGroups.FINALIZER)) {
            ObjectNode patch = KubernetesJson.mapper().createObjectNode();
            var kept = patch.putObject("metadata").putArray("finalizers");
            all.stream().filter(one -> !one.equals(ApiGroups.FINALIZER)).forEach(kept::add);
            merge(kind, group, patch);
        }
        if (group.path("status").isEmpty()) {
            return;
        }
        ObjectNode patch = KubernetesJson.mapper().createObjectNode();
        patch.set("status", lastStatus(group, now));
        unlessGone(() -> await(site.mergePatchStatus(kind, namespace(group), name(group), patch)));
    }

    private ObjectNode lastStatus(JsonNode group, Instant now) {
        ObjectNode status = KubernetesJson.mapper().createObjectNode();
        status.put("state", "Failed").put("currentState", "unknown");
        status.put("replicationHealth", "Unknown").put("syncState", "Unknown");
        for (String field :
                List.of(
                        "activeCluster",
                        "ownershipEpoch",
                        "virtualMachines",
                        "dataAtRisk",
                        "pastDataAtRisk")) {
            status.putNull(field);
        }
        String message =
                "nothing protects this group: its deployment "
                        + deployment
                        + " was removed. Its VMs stay as they are. Delete the group, or create a"
                        + " deployment for this namespace";
        status.putArray("warnings").add(message);
        status.putArray("conditions")
                .addObject()
                .put("type", "ReadyForFailover")
                .put("status", "False")
                .put("reason", "DeploymentRemoved")
                .put("message", message)
                .put("lastTransitionTime", now.toString())
                .put("observedGeneration", group.at("/metadata/generation").asLong());
        return status;
    }

    private void merge(ResourceKind kind, JsonNode object, ObjectNode patch) {
        unlessGone(() -> await(site.mergePatch(kind, namespace(object), name(object), patch)));
    }

    /** The objects in the deployment's namespaces; none if the site does not know the kind. */
    private List<JsonNode> all(ResourceKind kind, Selector selector) {
        List<JsonNode> found = new ArrayList<>();
        List<String> places = new ArrayList<>(namespaces);
        if (places.isEmpty()) {
            places.add("");
        }
        for (String namespace : places) {
            unlessGone(
                    () ->
                            await(site.list(kind, namespace.isEmpty() ? null : namespace, selector))
                                    .forEach(object -> found.add(KubernetesJson.tree(object))));
        }
        return found;
    }

    private static void unlessGone(Runnable call) {
        try {
            call.run();
        } catch (KubernetesFailure e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
    }

    private static String namespace(JsonNode object) {
        return object.at("/metadata/namespace").asText("");
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }
}
