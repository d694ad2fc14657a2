package io.siterecovery.tenants.reconciler;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.CustomKind;
import io.siterecovery.model.CustomKind.Trait;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tenants.core.KafkaResources.ClientRole;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.Removal;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.core.ZoneProgress;
import io.siterecovery.tenants.core.ZoneProgress.Observed;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes deployments. Our finalizer holds a deleted ProtectionZone until all of the deployment's
 * resources are gone, so an interrupted removal resumes.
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

  /**
   * Zone annotation: remove the deployment even if groups are failed over or a site is unreachable.
   * Groups that can be released within 60 s still are.
   */
  static final String FORCED = ApiGroups.PREFIX + "force-removal";

  /** Zone annotation: also delete the namespace, even if the tenant-manager did not create it. */
  static final String REMOVE_NAMESPACE = ApiGroups.PREFIX + "remove-namespace";

  /** What blocks a removal. */
  List<String> blockers(String deployment, JsonNode zone) {
    String namespace = Manifests.namespaceOf(deployment);
    return Removal.blockers(
        list(ResourceKind.GROUP_OWNERSHIP, namespace),
        list(ResourceKind.FAILOVER, namespace),
        list(ResourceKind.RECOVERY_RUN, namespace),
        list(ResourceKind.PROTECTION_REQUEST, namespace),
        zone.path("spec").path("primary").path("name").asText());
  }

  Optional<Duration> remove(String deployment, JsonNode zone) {
    JsonNode annotations = zone.path("metadata").path("annotations");
    boolean force = annotations.path(FORCED).asText().equals("true");
    if (!ZoneWrites.hasFinalizer(zone)) {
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
                    ? "removing fencing tokens, synced resources, and Kafka topics and users"
                    : String.join("; ", blockers)
                        + ". Fail back and let running operations finish, or set the annotation "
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
    List<String> left = checks.cleanUp(deployment, zone, policyOf(deployment));
    if (!left.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("tenant", deployment)
          .addKeyValue("sites", left)
          .log(
              "failed to remove the deployment's admission policies and fences from these sites; see \"After a removal\" in docs/troubleshooting/control-plane.md");
      boolean retry = !Removal.isOverdue(ZoneWrites.status(zone), clock.instant());
      if (retry) {
        return Optional.of(RETRY_WHILE_IN_USE);
      }
    }
    // Delete the request first, or it would recreate the deployment.
    deleteRequest(deployment);
    removeResources(deployment);
    boolean requested = annotations.path(REMOVE_NAMESPACE).asText().equals("true");
    quorum
        .get(ResourceKind.NAMESPACE, "", namespace)
        .filter(present -> requested || Quorum.isOurs(present))
        .ifPresent(
            present -> quorum.delete(ResourceKind.NAMESPACE, present, Cause.DEPLOYMENT_REMOVED));
    CustomKind.with(Trait.FINALIZER).forEach(kind -> removeFinalizers(kind, namespace));
    // Release the zone last: without it, an interrupted removal would not resume.
    zones.removeFinalizer(zone);
    LOG.atInfo()
        .addKeyValue("tenant", deployment)
        .addKeyValue("force", force)
        .log("deployment removed");
    return Optional.empty();
  }

  private TenantPolicy policyOf(String deployment) {
    return deployments
        .namespace(deployment)
        .map(DeploymentReconciler::policyOf)
        .orElse(TenantPolicy.DEFAULT);
  }

  /** Removes whatever a cancelled request has created. */
  Optional<Duration> forget(String deployment) {
    removeResources(deployment);
    deleteIfOurs(ResourceKind.NAMESPACE, "", Manifests.namespaceOf(deployment));
    deleteRequest(deployment);
    return Optional.empty();
  }

  private void deleteRequest(String deployment) {
    deleteIfOurs(
        ResourceKind.SECRET,
        deployments.platformNamespace(),
        Deployments.requestSecretName(deployment));
  }

  private void deleteIfOurs(ResourceKind kind, String namespace, String name) {
    quorum.deleteIfOurs(kind, namespace, name, Cause.DEPLOYMENT_REMOVED);
  }

  /**
   * Removes our finalizers. The control plane does not run the deployment any more, so it cannot do
   * so.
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
          .put(ApiGroups.ISOLATION_LABEL, TenantPolicy.UNASSIGNED);
      // A later deployment in this namespace may have other clusters.
      unassigned.withObject("/metadata/annotations").putNull(ApiGroups.REPLACED_SITES);
      quorum.merge(ResourceKind.NAMESPACE, "", namespace, unassigned);
    }
    kafka.remove(
        KafkaResources.prefix(deployment),
        List.of(Topics.dedicatedInstances(deployment)),
        Cause.DEPLOYMENT_REMOVED);
    for (ClientRole party : ClientRole.values()) {
      deleteIfOurs(ResourceKind.SECRET, namespace, party.secret());
    }
    Manifests.namespaceResources(deployment)
        .forEach(made -> deleteIfOurs(made.kind(), made.namespace(), made.name()));
  }

  private List<JsonNode> list(ResourceKind kind, String namespace) {
    try {
      return await(quorum.cluster().list(kind, namespace, (String) null)).stream()
          .map(KubernetesJson::tree)
          .toList();
    } catch (KubernetesFailure e) {
      boolean lacksRight =
          e.reason() == Reason.FORBIDDEN && CustomKind.with(Trait.OPTIONAL).contains(kind);
      if (e.reason() == Reason.NOT_FOUND || lacksRight) {
        // The kind is not installed, so it has no objects.
        return List.of();
      }
      throw e;
    }
  }
}
