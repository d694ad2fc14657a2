package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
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
 * Cleans up what a removed deployment leaves on a site: admission policies, start guards, fences,
 * fencing tokens, and statuses that still report a group as protected.
 *
 * @param namespaces the deployment's namespaces on this site; empty means all
 */
public record SiteLeftovers(KubernetesCluster site, String deployment, List<String> namespaces) {

  private static final List<ResourceKind> GROUPS =
      List.of(ResourceKind.PROTECTION_GROUP, ResourceKind.ALIAS_PROTECTION_GROUP);

  /**
   * Runs the cleanup. It is idempotent, and neither starts nor stops VMs.
   *
   * @throws KubernetesFailure if the site is unreachable or denies a request
   */
  public void remove(Instant now, DeletionEvents deletions) {
    // Delete the policies first, because one of them protects the fence ConfigMap.
    for (FencePolicy.PolicyObject policy :
        FencePolicy.of(deployment, namespaces, "", "").reversed()) {
      String name = policy.object().at("/metadata/name").asText();
      for (String version : List.of("v1", "v1beta1")) {
        ResourceKind kind = policy.kind().at(version);
        unlessGone(() -> {
          await(site.delete(kind, "", name, null));
          deletions.deleted(site, kind, "", name, Cause.DEPLOYMENT_REMOVED);
        });
      }
    }
    removeStartGuards();
    for (JsonNode fence : all(ResourceKind.CONFIG_MAP, Selector.named(ApiGroups.FENCE))) {
      removeOurs(ResourceKind.CONFIG_MAP, fence, fence.path("data"), "data");
    }
    for (JsonNode vm : all(ResourceKind.VIRTUAL_MACHINE, Selector.METADATA)) {
      JsonNode token = vm.at("/metadata/annotations").path(ApiGroups.CLAIM);
      if (isOurs(token)) {
        ObjectNode patch = KubernetesJson.mapper().createObjectNode();
        patch.putObject("metadata").putObject("annotations").putNull(ApiGroups.CLAIM);
        merge(ResourceKind.VIRTUAL_MACHINE, vm, patch);
      }
    }
    for (ResourceKind kind : GROUPS) {
      all(kind, Selector.ALL).forEach(group -> release(kind, group, now));
    }
  }

  private void removeStartGuards() {
    for (var namespace :
        await(site.list(ResourceKind.NAMESPACE, null, StartGuard.label(deployment)))) {
      merge(ResourceKind.NAMESPACE, KubernetesJson.tree(namespace), StartGuard.removal(deployment));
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

  private boolean isOurs(JsonNode token) {
    return token.asText("").startsWith(deployment + "/");
  }

  /**
   * Writes a final status and removes our finalizer, which would otherwise block deletion forever.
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
            "activeCluster", "ownershipEpoch", "virtualMachines", "dataAtRisk", "pastDataAtRisk")) {
      status.putNull(field);
    }
    String message =
        "this group is no longer protected because deployment "
            + deployment
            + " was removed. Its VMs were left unchanged. Delete the group, or create a deployment for this namespace";
    status.putArray("warnings").add(message);
    status
        .putArray("conditions")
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

  /** The objects in the deployment's namespaces; empty if the site does not serve the kind. */
  private List<JsonNode> all(ResourceKind kind, Selector selector) {
    List<JsonNode> found = new ArrayList<>();
    List<String> scopes = namespaces.isEmpty() ? List.of("") : namespaces;
    for (String namespace : scopes) {
      unlessGone(() ->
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
