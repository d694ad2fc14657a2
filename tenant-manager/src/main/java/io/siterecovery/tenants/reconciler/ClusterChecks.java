package io.siterecovery.tenants.reconciler;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.AddressRules.Cidr;
import io.siterecovery.tenants.adapter.AgentHeartbeats;
import io.siterecovery.tenants.adapter.CredentialReader;
import io.siterecovery.tenants.adapter.Inspection;
import io.siterecovery.tenants.adapter.LinstorController;
import io.siterecovery.tenants.adapter.LinstorInspection;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.AgentActionCheck;
import io.siterecovery.tenants.core.DrbdCheck;
import io.siterecovery.tenants.core.InspectionResult;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.InspectionResult.Reachable;
import io.siterecovery.tenants.core.InspectionResult.Rejected;
import io.siterecovery.tenants.core.LinstorChecks;
import io.siterecovery.tenants.core.LinstorChecks.OnQuorum;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.NodeNameCheck;
import io.siterecovery.tenants.core.OnboardingPreflight;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.core.StartupTaintCheck;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.core.ZoneProgress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks the clusters of a deployment, within the address ranges that the platform allows.
 *
 * @param addresses rules for all deployments
 * @param observedUids UID of each cluster that responded, by deployment and role
 */
public record ClusterChecks(
    Quorum quorum,
    Inspection inspection,
    AgentHeartbeats agents,
    AddressRules addresses,
    Clock clock,
    Map<String, Map<SiteRole, String>> observedUids) {

  private static final String LINSTOR = "linstor";

  public ClusterChecks(
      Quorum quorum,
      Inspection inspection,
      AgentHeartbeats agents,
      AddressRules addresses,
      Clock clock) {
    this(quorum, inspection, agents, addresses, clock, new ConcurrentHashMap<>());
  }

  /** Checks both clusters with the kubeconfigs that are in use. */
  public Map<SiteRole, List<Finding>> preflight(
      String deployment, JsonNode zone, TenantPolicy terms) {
    Map<SiteRole, List<Finding>> findings = new EnumMap<>(SiteRole.class);
    Map<SiteRole, Reachable> reachable = new EnumMap<>(SiteRole.class);
    for (SiteRole role : SiteRole.values()) {
      JsonNode site = zone.path("spec").path(role.value());
      InspectionResult cluster = inspect(deployment, zone, role, terms);
      remember(deployment, role, cluster);
      List<Finding> found = new ArrayList<>(evaluate(cluster, site, zone));
      kubeconfig(deployment, role)
          .map(CredentialReader::lifetime)
          .map(life -> life.finding(role, clock.instant()))
          .ifPresent(found::add);
      if (cluster instanceof Reachable answered) {
        reachable.put(role, answered);
        found.add(fence(deployment, zone, role, terms));
        DrbdCheck.of(
                answered.agents(),
                answered.agentNodes(),
                acceptedDrbdVersions(zone),
                isActive(zone))
            .ifPresent(found::add);
        StartupTaintCheck.of(answered.agents()).ifPresent(found::add);
        if (zone.at("/spec/drbdActions").asText().equals(ProtectionZoneSpec.AGENT)) {
          AgentActionCheck.of(answered.agents()).ifPresent(found::add);
        }
      }
      findings.put(role, found);
    }
    if (storageModel(zone).equals(LINSTOR)) {
      Map<SiteRole, Linstor> linstor = new EnumMap<>(SiteRole.class);
      List<JsonNode> registered =
          read(LinstorController.NODES, deployment, zone, terms, reachable.values());
      List<JsonNode> pools =
          registered.isEmpty()
              ? List.of()
              : read(LinstorController.POOLS, deployment, zone, terms, reachable.values());
      reachable.forEach(
          (role, cluster) -> linstor.put(role, cluster.linstor().with(registered, pools)));
      addLinstorChecks(findings, linstor, zone);
    } else if (reachable.size() == 2) {
      List<List<Agent>> sites = reachable.values().stream().map(Reachable::agents).toList();
      NodeNameCheck.of(sites.getFirst(), sites.getLast())
          .ifPresent(shared -> findings.values().forEach(found -> found.add(shared)));
    }
    return findings;
  }

  /** Checks a cluster that is to take over a role, also against the surviving site. */
  List<Finding> ofReplacement(
      String deployment,
      JsonNode zone,
      SiteRole role,
      InspectionResult cluster,
      TenantPolicy terms) {
    List<Finding> findings =
        new ArrayList<>(
            OnboardingPreflight.evaluate(cluster, null, storageModel(zone), clock.instant()));
    // The agents get their credential only after the replacement.
    findings.removeIf(finding -> finding.check() == OnboardingPreflight.Check.AGENTS);
    if (storageModel(zone).equals(LINSTOR) && cluster instanceof Reachable candidate) {
      // The survivor's own kubeconfig is refused later, with a better message.
      Linstor other =
          inspect(deployment, zone, role.other(), terms) instanceof Reachable survivor
                  && !survivor.uid().equals(candidate.uid())
              ? survivor.linstor()
              : Linstor.UNKNOWN;
      // LINSTOR's API is not read, because it may still list the lost nodes of these names.
      // The checks of the quorum cluster only warn, so they cannot refuse a replacement.
      findings.addAll(LinstorChecks.evaluate(candidate.linstor(), other, OnQuorum.NOTHING, false));
    }
    return findings;
  }

  private InspectionResult inspect(
      String deployment, JsonNode zone, SiteRole role, TenantPolicy terms) {
    String site = zone.path("spec").path(role.value()).path("name").asText();
    return kubeconfig(deployment, role)
        .map(text -> of(deployment, site, text, terms))
        .orElse(new Rejected("the Secret " + role.kubeconfigSecret() + " is missing"));
  }

  /** A list in LINSTOR's API; not read unless a site has LINSTOR nodes. */
  private List<JsonNode> read(
      String path,
      String deployment,
      JsonNode zone,
      TenantPolicy terms,
      Collection<Reachable> sites) {
    if (sites.stream().allMatch(site -> site.linstor().nodes().isEmpty())) {
      return List.of();
    }
    return new LinstorController(quorum, inspection, rules(terms))
        .list(path, deployment, zone.at("/spec/linstor"), role -> kubeconfig(deployment, role));
  }

  private void addLinstorChecks(
      Map<SiteRole, List<Finding>> findings, Map<SiteRole, Linstor> sites, JsonNode zone) {
    OnQuorum onQuorum =
        sites.values().stream().allMatch(site -> site.nodes().isEmpty())
            ? OnQuorum.NOTHING
            : LinstorInspection.ofQuorum(quorum.cluster());
    sites.forEach((role, site) -> {
      Linstor other = sites.getOrDefault(role.other(), Linstor.UNKNOWN);
      Objects.requireNonNull(findings.get(role))
          .addAll(LinstorChecks.evaluate(site, other, onQuorum, isActive(zone)));
    });
  }

  private static boolean isActive(JsonNode zone) {
    return zone.at("/status/phase").asText().equals(ZoneProgress.ACTIVE);
  }

  private static List<String> acceptedDrbdVersions(JsonNode zone) {
    return zone.at("/spec/acceptedDrbdVersions").valueStream().map(JsonNode::asText).toList();
  }

  private static String storageModel(JsonNode zone) {
    return zone.at("/spec/storageModel").asText(LINSTOR);
  }

  private Finding fence(String deployment, JsonNode zone, SiteRole role, TenantPolicy terms) {
    String site = zone.path("spec").path(role.value()).path("name").asText();
    return OnboardingPreflight.fence(
        kubeconfig(deployment, role)
            .map(text ->
                inspection.conflictingPolicies(
                    site, text, rules(terms), deployment, namespaces(zone)))
            .orElse(List.of()));
  }

  private Optional<SecretText> kubeconfig(String deployment, SiteRole role) {
    return quorum
        .secret(Manifests.namespaceOf(deployment), role.kubeconfigSecret())
        .map(secret -> secret.getOrDefault("kubeconfig", SecretText.of("")));
  }

  private static List<String> namespaces(JsonNode zone) {
    return zone.at("/spec/namespaces").valueStream().map(JsonNode::asText).toList();
  }

  /** Checks one cluster with a new kubeconfig. */
  public List<Finding> validate(
      String deployment, JsonNode zone, SiteRole role, SecretText kubeconfig, TenantPolicy terms) {
    JsonNode site = zone.path("spec").path(role.value());
    return evaluate(of(deployment, site.path("name").asText(), kubeconfig, terms), site, zone);
  }

  /** Whether a kubeconfig leads to the address that a site has now. */
  public boolean keepsAddress(String deployment, SiteRole role, SecretText kubeconfig) {
    return new SiteAddresses(quorum).has(deployment, role, kubeconfig);
  }

  /** Why a kubeconfig is rejected before connecting to its cluster; empty if it can be tried. */
  public Optional<String> refusal(SecretText kubeconfig, TenantPolicy terms) {
    return inspection.refusal(kubeconfig, rules(terms));
  }

  /** The UID of the cluster that a kubeconfig points to; empty if it cannot be read now. */
  Optional<String> uid(String name, SecretText kubeconfig, TenantPolicy terms) {
    return inspection.uid(name, kubeconfig, rules(terms));
  }

  /**
   * Removes the objects that a deployment has left on its sites.
   *
   * @return the reason for each site where some remain; empty if none do
   */
  List<String> cleanUp(String deployment, JsonNode zone, TenantPolicy terms) {
    List<String> left = new ArrayList<>();
    for (SiteRole role : SiteRole.values()) {
      String site = zone.path("spec").path(role.value()).path("name").asText();
      kubeconfig(deployment, role)
          .flatMap(text ->
              inspection.cleanUp(
                  site, text, rules(terms), deployment, allNamespaces(zone), quorum.deletions()))
          .ifPresent(why -> left.add(site + ": " + why));
    }
    return left;
  }

  /** The deployment's namespaces, including those that it has not released yet; empty means all. */
  private static List<String> allNamespaces(JsonNode zone) {
    Set<String> names = new TreeSet<>(namespaces(zone));
    if (!names.isEmpty()) {
      zone.at("/status/namespaces")
          .forEach(entry -> names.add(entry.asText().replaceFirst("^[^/]*/", "")));
    }
    return names.contains("*") ? List.of() : List.copyOf(names);
  }

  Map<SiteRole, String> observedSites(String deployment) {
    return observedUids.getOrDefault(deployment, Map.of());
  }

  InspectionResult of(String deployment, String name, SecretText kubeconfig, TenantPolicy terms) {
    AddressRules rules;
    try {
      rules = rules(terms);
    } catch (IllegalArgumentException e) {
      return new Rejected("an allowed address range is invalid: " + e.getMessage());
    }
    InspectionResult cluster = inspection.of(name, kubeconfig, rules);
    if (!(cluster instanceof Reachable reachable)) {
      return cluster;
    }
    if (!terms.platformSite() && isQuorum(reachable)) {
      return new Rejected("the kubeconfig points to the quorum cluster, which cannot be a site");
    }
    List<Agent> reporting = agents.at(reachable.siteId());
    // Last, so that no other claim is accepted before the caller has remembered this one.
    return new SiteAddresses(quorum)
            .isCredible(deployment, kubeconfig, reachable.uid(), observedUids)
        ? reachable.with(reporting)
        : new Rejected(
            "the API server claims to be a cluster that another deployment reaches at another"
                + " address. Ask the platform administrator for that address, and use it in the kubeconfig");
  }

  private boolean isQuorum(Reachable cluster) {
    return await(
        quorum
            .cluster()
            .identify()
            .map(ours -> ours.siteId().equals(cluster.siteId()))
            .otherwise(false));
  }

  private void remember(String deployment, SiteRole role, InspectionResult cluster) {
    if (cluster instanceof Reachable reachable) {
      observedUids
          .computeIfAbsent(deployment, none -> new ConcurrentHashMap<>())
          .put(role, reachable.uid());
    }
  }

  private List<Finding> evaluate(InspectionResult cluster, JsonNode site, JsonNode zone) {
    String expected = site.path("clusterId").asText("");
    return OnboardingPreflight.evaluate(
        cluster, expected.isEmpty() ? null : expected, storageModel(zone), clock.instant());
  }

  private AddressRules rules(TenantPolicy terms) {
    return addresses
        .allowing(terms.allowedCidrs().stream().map(Cidr::parse).toList())
        .onPlatformSite(terms.platformSite());
  }
}
