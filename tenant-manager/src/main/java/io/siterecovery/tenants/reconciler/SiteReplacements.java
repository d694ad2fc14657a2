package io.siterecovery.tenants.reconciler;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.InspectionResult;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.InspectionResult.Reachable;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.OnboardingPreflight;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.SiteReplacement;
import io.siterecovery.tenants.core.SiteReplacement.Decision;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.core.TenantPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a lost site with a new cluster. The commit point is a single write of {@link
 * ReplacedSites} to the Namespace. Before it, the control plane rejects the new kubeconfig; after
 * it, the reconciler finishes the job. An interruption at any point is therefore harmless.
 */
public record SiteReplacements(Quorum quorum, ClusterChecks checks, Deployments deployments) {

  private static final Logger LOG = LoggerFactory.getLogger(SiteReplacements.class);

  /** Agents send a heartbeat every second. */
  private static final Duration REPORTING_WITHIN = Duration.ofSeconds(10);

  /**
   * @param abandoned groups, as {@code <namespace>/<name>}, whose VMs need not be recovered
   */
  public record Request(
      String deployment,
      SiteRole role,
      SecretText kubeconfig,
      Set<String> abandoned,
      boolean dryRun) {}

  /** Validates the request and applies it, unless it is rejected or a dry run. */
  public Decision replace(Request request, JsonNode zone) {
    SiteRecords records = new SiteRecords(quorum);
    JsonNode namespace = records.namespace(request.deployment());
    Decision decision = decide(request, zone, namespace);
    if (request.dryRun()) {
      return decision;
    }
    switch (decision) {
      case Decision.Replace(ReplacedSites next) -> {
        new Kubeconfigs(quorum).stage(request.deployment(), request.role(), request.kubeconfig());
        records.write(namespace, next);
        LOG.atInfo()
            .addKeyValue("tenant", request.deployment())
            .addKeyValue("role", request.role().value())
            .addKeyValue("retired", next.retired().getLast().clusterId())
            .addKeyValue("clusterId", next.clusterId(request.role().value()))
            .addKeyValue("abandoned", request.abandoned())
            .log("site replaced");
        complete(request, zone, next);
      }
      case Decision.AlreadyReplaced _ -> complete(request, zone, SiteRecords.in(namespace));
      case Decision.Unsuitable _, Decision.InUse _ -> {}
    }
    return decision;
  }

  private Decision decide(Request request, JsonNode zone, JsonNode namespace) {
    SiteRole role = request.role();
    TenantPolicy terms = DeploymentReconciler.policyOf(namespace);
    String site = zone.path("spec").path(role.value()).path("name").asText();
    InspectionResult cluster = checks.of(request.deployment(), site, request.kubeconfig(), terms);
    List<Finding> findings = checks.ofReplacement(request.deployment(), zone, role, cluster, terms);
    if (!(cluster instanceof Reachable candidate) || !OnboardingPreflight.passed(findings)) {
      return new Decision.Unsuitable(
          "the new cluster failed preflight checks: " + OnboardingPreflight.summary(findings));
    }
    ReplacedSites replaced = SiteRecords.in(namespace);
    Decision decision =
        new SiteReplacement(
                zone,
                role,
                replaced,
                candidate.uid(),
                reachable(request, site, terms),
                reportingNodes(SiteReplacement.clusterId(zone, role, replaced)),
                ownerships(request.deployment()),
                request.abandoned(),
                checks.clock().instant())
            .decide();
    if (!(decision instanceof Decision.Replace)) {
      return decision;
    }
    ObjectNode next = zone.deepCopy();
    next.withObject("/spec/" + role.value()).put("clusterId", candidate.uid());
    return deployments.refusal(next).<Decision>map(Decision.Unsuitable::new).orElse(decision);
  }

  private Set<String> reachable(Request request, String site, TenantPolicy terms) {
    return new Kubeconfigs(quorum)
        .stored(request.deployment(), request.role()).stream()
            .flatMap(kubeconfig -> checks.uid(site, kubeconfig, terms).stream())
            .collect(Collectors.toSet());
  }

  private List<String> reportingNodes(String clusterId) {
    Instant since = checks.clock().instant().minus(REPORTING_WITHIN);
    return Deployments.siteOf(clusterId).stream()
        .flatMap(site -> checks.agents().at(site).stream())
        .filter(agent -> agent.lastHeartbeat().isAfter(since))
        .map(Agent::node)
        .toList();
  }

  private List<JsonNode> ownerships(String deployment) {
    return await(
            quorum
                .cluster()
                .list(
                    ResourceKind.GROUP_OWNERSHIP, Manifests.namespaceOf(deployment), (String) null))
        .stream()
        .map(KubernetesJson::tree)
        .toList();
  }

  private void complete(Request request, JsonNode zone, ReplacedSites replaced) {
    new Kubeconfigs(quorum).replace(request.deployment(), request.role(), request.kubeconfig());
    new ZoneWrites(quorum, checks.clock()).pinSites(zone, replaced);
  }
}
