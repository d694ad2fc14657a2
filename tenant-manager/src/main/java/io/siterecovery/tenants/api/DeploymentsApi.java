package io.siterecovery.tenants.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.api.Callers.Caller;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.Access;
import io.siterecovery.tenants.core.Limits;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.OnboardingPreflight;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.reconciler.ClusterChecks;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Implements the API operations for an authenticated caller. A deployment that the caller cannot
 * view is reported as not found. An unauthorized operation on a visible deployment is forbidden.
 */
final class DeploymentsApi {

  private static final List<String> POLICY_FIELDS =
      List.of("isolation", "allowedCidrs", "limits", "platformSite");

  private final KnownDeployments known;
  private final DeploymentReconciler reconciler;
  private final Quorum quorum;
  private final ClusterChecks checks;
  private final Callers callers;

  DeploymentsApi(
      KnownDeployments known,
      DeploymentReconciler reconciler,
      Quorum quorum,
      ClusterChecks checks,
      Callers callers) {
    this.known = known;
    this.reconciler = reconciler;
    this.quorum = quorum;
    this.checks = checks;
    this.callers = callers;
  }

  /**
   * Lists deployments in pages.
   *
   * @param after last name of the previous page; null for the first page
   */
  ObjectNode list(Caller caller, int limit, @Nullable String after) {
    boolean all = callers.isAllowed(caller, Access.LIST, Optional.empty());
    SortedSet<String> names = new TreeSet<>(known.all().names());
    ObjectNode page = ResourceJson.mapper().createObjectNode();
    var items = page.putArray("items");
    String last = "";
    for (String name : after == null ? names : names.tailSet(after + "\0")) {
      if (!all && !callers.isAllowed(caller, Access.VIEW, Optional.of(name))) {
        continue;
      }
      if (items.size() == limit) {
        page.put("continue", last);
        break;
      }
      items.add(known.view(name));
      last = name;
    }
    return page;
  }

  ObjectNode get(String name) {
    return known.view(name);
  }

  /** Authorizes the caller, whether or not the deployment exists. */
  void authorize(Caller caller, Access access, String name) {
    if (!callers.isAllowed(caller, Access.VIEW, Optional.of(name))) {
      throw notFound(name);
    }
    if (access != Access.VIEW && !callers.isAllowed(caller, access, Optional.of(name))) {
      requireExisting(name);
      throw new Problem(
          Kind.FORBIDDEN,
          "you do not have permission to perform this operation on deployment " + name);
    }
  }

  void requireExisting(String name) {
    if (!known.exists(name)) {
      throw notFound(name);
    }
  }

  private static Problem notFound(String name) {
    return new Problem(
        Kind.NOT_FOUND,
        "deployment " + name + " does not exist, or you do not have permission to view it");
  }

  /**
   * The uid of the deployment's zone; empty while it is being created. Another deployment that
   * reuses the name has another uid.
   */
  String uid(String name) {
    return known.all().zone(name).map(zone -> zone.at("/metadata/uid").asText()).orElse("");
  }

  /** Consumer group of the instances that can run a deployment. */
  String instances(String name) {
    return known.policy(name).isolation().equals("dedicated")
        ? Topics.dedicatedInstances(name)
        : Topics.POOLED_INSTANCES;
  }

  void requireCreate(Caller caller, String action) {
    if (!callers.isAllowed(caller, Access.CREATE, Optional.empty())) {
      throw new Problem(Kind.FORBIDDEN, "only platform administrators may " + action);
    }
  }

  ObjectNode change(Caller caller, String name, JsonNode body) {
    boolean changesPolicy = POLICY_FIELDS.stream().anyMatch(body::has);
    if (changesPolicy && !callers.isAllowed(caller, Access.SET_POLICY, Optional.of(name))) {
      throw new Problem(
          Kind.FORBIDDEN,
          "only platform administrators may change " + String.join(", ", POLICY_FIELDS));
    }
    JsonNode zone = known.zone(name);
    ObjectNode spec = body.deepCopy();
    JsonNode namespace = known.all().namespace(name).orElseThrow();
    TenantPolicy before = DeploymentReconciler.policyOf(namespace);
    TenantPolicy after = changed(before, spec);
    spec.remove(POLICY_FIELDS);
    refuseMoreNamespaces(caller, name, zone, spec);
    DeploymentValidation.check(DeploymentValidation.settings(zone, after).setAll(spec));
    refuseForeignNamespaces(zone, spec);
    if (changesPolicy) {
      quorum.merge(
          ResourceKind.NAMESPACE,
          "",
          Manifests.namespaceOf(name),
          after.patch(body.propertyStream().map(Map.Entry::getKey).toList()));
    }
    if (!spec.isEmpty()) {
      ObjectNode patch = KubernetesJson.mapper().createObjectNode();
      patch.set("spec", spec);
      quorum.merge(
          ResourceKind.PROTECTION_ZONE,
          Manifests.namespaceOf(name),
          zone.at("/metadata/name").asText(),
          patch);
    }
    return known.afterWrite(name);
  }

  ObjectNode remove(String name, boolean force) {
    Optional<JsonNode> zone = known.all().zone(name);
    if (zone.isEmpty()) {
      reconciler.withdraw(name);
      return known.view(name);
    }
    List<String> blockers = force ? List.of() : reconciler.blockers(name, zone.get());
    if (!blockers.isEmpty()) {
      throw new Problem(
          Kind.IN_USE,
          "the deployment is in use; fail back its groups and let running failovers finish, or use ?force=true",
          null,
          blockers);
    }
    String namespace = Manifests.namespaceOf(name);
    String zoneName = zone.get().at("/metadata/name").asText();
    quorum.merge(
        ResourceKind.PROTECTION_ZONE, namespace, zoneName, removalPatch(zone.get(), force));
    quorum.delete(ResourceKind.PROTECTION_ZONE, zone.get(), Cause.REMOVAL_REQUESTED);
    ObjectNode view = known.afterWrite(name);
    view.put("phase", "Removing");
    return view;
  }

  /** The merge patch that tells the reconciler how to remove a deployment. */
  static ObjectNode removalPatch(JsonNode zone, boolean force) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    ObjectNode annotations = patch.withObject("/metadata/annotations");
    annotations.put(DeploymentReconciler.REMOVE_NAMESPACE, "true");
    if (force) {
      annotations.put(DeploymentReconciler.FORCE_REMOVAL, "true");
    } else if (!zone.at("/metadata/deletionTimestamp").isTextual()) {
      // It may have been set beforehand, for another occasion.
      annotations.putNull(DeploymentReconciler.FORCE_REMOVAL);
    }
    return patch;
  }

  ObjectNode preflight(String name) {
    JsonNode zone = known.zone(name);
    TenantPolicy terms = known.policy(name);
    Map<SiteRole, List<Finding>> findings = checks.preflight(name, zone, terms);
    Optional<String> invalid =
        known
            .all()
            .namespace(name)
            .flatMap(namespace -> DeploymentValidation.fault(zone, namespace))
            .or(() -> known.all().refusal(zone));
    ObjectNode response = ResourceJson.mapper().createObjectNode();
    response.put(
        "passed",
        invalid.isEmpty() && findings.values().stream().allMatch(OnboardingPreflight::passed));
    var clusters = response.putArray("clusters");
    findings.forEach((role, found) -> {
      ObjectNode cluster = clusters.addObject();
      cluster.put("name", zone.path("spec").path(role.value()).path("name").asText());
      cluster.put("role", role.value());
      var list = cluster.putArray("findings");
      invalid.ifPresent(why ->
          list.addObject().put("check", "settings").put("outcome", "failed").put("message", why));
      found.forEach(finding -> list.add(json(finding)));
    });
    return response;
  }

  ObjectNode cordon(String name, JsonNode body) {
    JsonNode zone = known.zone(name);
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    ObjectNode annotations = patch.withObject("/metadata/annotations");
    if (body.path("cordoned").asBoolean()) {
      annotations.put(ApiGroups.CORDONED, body.path("reason").asText("no reason given"));
    } else {
      annotations.putNull(ApiGroups.CORDONED);
    }
    quorum.merge(
        ResourceKind.PROTECTION_ZONE,
        Manifests.namespaceOf(name),
        zone.at("/metadata/name").asText(),
        patch);
    return known.afterWrite(name);
  }

  /** The rule of policy-zones.yaml, which sees only the tenant-manager as the writer. */
  private void refuseMoreNamespaces(Caller caller, String name, JsonNode zone, JsonNode change) {
    List<JsonNode> listed = zone.at("/spec/namespaces").valueStream().toList();
    Optional<JsonNode> added =
        change.path("namespaces").valueStream().filter(one -> !listed.contains(one)).findFirst();
    if (!listed.isEmpty()
        && added.isPresent()
        && !callers.isAllowed(caller, Access.SET_POLICY, Optional.of(name))) {
      throw new Problem(
          Kind.FORBIDDEN,
          "only platform administrators may give a deployment more namespaces; ask one to add "
              + added.get().asText(),
          "/namespaces",
          List.of());
    }
  }

  private void refuseForeignNamespaces(JsonNode zone, ObjectNode change) {
    if (!change.has("namespaces")) {
      return;
    }
    ObjectNode next = zone.deepCopy();
    next.withObject("/spec").set("namespaces", change.get("namespaces"));
    known
        .all()
        .refusal(next)
        .ifPresent(why -> {
          throw new Problem(Kind.REFUSED, why, "/namespaces", List.of());
        });
  }

  private TenantPolicy changed(TenantPolicy before, JsonNode change) {
    List<String> cidrs = new ArrayList<>(before.allowedCidrs());
    if (change.has("allowedCidrs")) {
      cidrs.clear();
      change.path("allowedCidrs").forEach(one -> cidrs.add(one.asText()));
    }
    Limits limits =
        change.has("limits")
            ? before.limits().with(RequestBody.read(change.path("limits"), Limits.class))
            : before.limits();
    return new TenantPolicy(
        change.path("isolation").asText(before.isolation()),
        before.protocol(),
        cidrs,
        limits,
        change.path("platformSite").asBoolean(before.platformSite()));
  }

  private static ObjectNode json(Finding finding) {
    return ResourceJson.mapper()
        .createObjectNode()
        .put("check", finding.check().word())
        .put("outcome", finding.outcome().word())
        .put("message", finding.message());
  }
}
