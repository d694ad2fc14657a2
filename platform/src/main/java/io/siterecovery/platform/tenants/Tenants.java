package io.siterecovery.platform.tenants;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.Watch;
import io.siterecovery.platform.sharding.Isolation;
import io.siterecovery.platform.sharding.PartitionAssignment;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers deployments and runs those assigned to this instance. A deployment is a namespace
 * {@code dr-<d>} on the quorum cluster with our label and a ProtectionZone, whether the
 * tenant-manager, a GitOps tool or a user created it. Each one in our {@link PartitionAssignment}
 * has a {@link TenantSupervisor}.
 */
public final class Tenants {

  private static final Logger LOG = LoggerFactory.getLogger(Tenants.class);
  private static final String NAMESPACE_PREFIX = "dr-";

  /** Startup mostly waits for I/O, so several can run per CPU alongside running deployments. */
  private static final int MAX_STARTS = 3 * Runtime.getRuntime().availableProcessors();

  private final KubernetesApi quorum;
  private final TenantSupervisor.Factory supervisors;
  private final TenantStartQueue startQueue = new TenantStartQueue(MAX_STARTS);
  private final Map<String, NamespaceSettings> settings = new HashMap<>();
  private final Map<String, Map<String, GenericKubernetesResource>> zones = new HashMap<>();
  private final NamespaceAllocator allocator = new NamespaceAllocator();
  private final DnsDomains domains = new DnsDomains();
  private final VerifiedClusters clusters = new VerifiedClusters();
  private final Map<String, String> faults = new ConcurrentHashMap<>();
  private final Map<String, TenantSupervisor> running = new ConcurrentHashMap<>();
  private final List<Watch> watches = new ArrayList<>();
  private PartitionAssignment share;
  private volatile boolean namespacesKnown;
  private volatile boolean zonesKnown;
  private volatile Optional<String> dedicatedProblem = Optional.empty();

  /**
   * The settings of a deployment on its namespace.
   *
   * @param allocate the annotations that hold the tenant policy
   */
  private record NamespaceSettings(
      String deployment, Isolation isolation, Map<String, String> granted) {

    static NamespaceSettings of(String deployment, ObjectMeta meta) {
      Map<String, String> granted =
          new TreeMap<>(Objects.requireNonNullElse(meta.getAnnotations(), Map.of()));
      granted.keySet().retainAll(Granted.ANNOTATIONS);
      String isolation = meta.getLabels().get(ApiGroups.ISOLATION_LABEL);
      return new NamespaceSettings(deployment, Isolation.of(isolation), Map.copyOf(granted));
    }
  }

  /**
   * Prepares the search. No deployment runs before partitions are assigned.
   *
   * @param mode which deployments this instance may run
   */
  public Tenants(
      KubernetesApi quorum, PartitionAssignment.Mode mode, TenantSupervisor.Factory supervisors) {
    this.quorum = quorum;
    this.share = PartitionAssignment.nothing(mode);
    this.supervisors = supervisors;
  }

  /** Starts the watches. All work happens on the context of this call. */
  public void start() {
    watches.add(
        quorum.follow(
            ResourceKind.NAMESPACE,
            null,
            Selector.labels(ApiGroups.DEPLOYMENT_LABEL),
            new Namespaces()));
    watches.add(quorum.follow(ResourceKind.PROTECTION_ZONE, null, Selector.ALL, new Zones()));
    // One watch per name serves all deployments, because RBAC grants the watch by Secret name.
    for (String secret : List.of(TenantVerticle.PRIMARY_KUBECONFIG, TenantVerticle.DR_KUBECONFIG)) {
      watches.add(
          quorum.follow(
              ResourceKind.SECRET,
              onlyNamespace(),
              Selector.named(secret).metadata(),
              new Kubeconfigs()));
    }
  }

  /**
   * Sets the partitions of this instance. Must be called on the context of {@link #start()}.
   *
   * @return completes when the deployments that it no longer runs have stopped
   */
  public Future<Void> share(PartitionAssignment now) {
    share = now;
    updateAll();
    return Future.join(
            running.values().stream()
                .filter(run -> !run.isDesired())
                .map(TenantSupervisor::gone)
                .toList())
        .mapEmpty();
  }

  public Future<Void> stop() {
    watches.forEach(Watch::close);
    return Future.join(running.values().stream().map(TenantSupervisor::end).toList()).mapEmpty();
  }

  /** What is not ready, by tenant; empty if all of this instance's deployments are running. */
  public Map<String, String> notReady() {
    Map<String, String> missing = new TreeMap<>(faults);
    missing.putAll(instanceNotReady());
    dedicatedProblem.ifPresent(what -> missing.put("(deployment)", what));
    running.values().forEach(run -> run.notReady().ifPresent(why -> missing.put(run.name(), why)));
    return missing;
  }

  /** The reasons for which this instance can run no deployment. */
  public Map<String, String> instanceNotReady() {
    return namespacesKnown && zonesKnown
        ? Map.of()
        : Map.of("(quorum)", "deployments have not been listed yet");
  }

  public List<String> names() {
    return running.values().stream().map(TenantSupervisor::name).sorted().toList();
  }

  private void update(String namespace) {
    if (!namespacesKnown || !zonesKnown) {
      return;
    }
    Optional<Tenant> wanted = Optional.empty();
    faults.remove(namespace);
    try {
      wanted = tenantOf(namespace);
    } catch (IllegalArgumentException e) {
      faults.put(namespace, String.valueOf(e.getMessage()));
      LOG.atWarn()
          .addKeyValue("namespace", namespace)
          .addKeyValue("reason", e.getMessage())
          .log("deployment configuration is invalid");
    }
    TenantSupervisor run = running.get(namespace);
    if (run == null && wanted.isPresent()) {
      run = supervisors.create(wanted.get().name(), startQueue, () -> running.remove(namespace));
      running.put(namespace, run);
    }
    if (run != null) {
      run.setDesired(wanted.orElse(null));
    }
    dedicatedProblem = findDedicatedProblem();
  }

  private void updateAll() {
    if (namespacesKnown && zonesKnown) {
      settings.keySet().forEach(this::update);
      dedicatedProblem = findDedicatedProblem();
    }
  }

  /**
   * The reason why a dedicated instance does not run its deployment. A pooled instance has many,
   * and reports none.
   */
  private Optional<String> findDedicatedProblem() {
    return switch (share.mode()) {
      case PartitionAssignment.Mode.Pooled _ -> Optional.empty();
      case PartitionAssignment.Mode.Dedicated(String deployment) ->
          whyNotDedicated(NAMESPACE_PREFIX + deployment, deployment);
    };
  }

  private Optional<String> whyNotDedicated(String namespace, String deployment) {
    NamespaceSettings own = settings.get(namespace);
    if (own == null || !own.deployment().equals(deployment)) {
      return Optional.of(
          "the namespace %s with the label %s: %s does not exist"
              .formatted(namespace, ApiGroups.DEPLOYMENT_LABEL, deployment));
    }
    if (own.isolation() != Isolation.DEDICATED) {
      return Optional.of(
          "namespace %s does not have the label %s: %s, which a dedicated instance requires"
              .formatted(namespace, ApiGroups.ISOLATION_LABEL, Isolation.DEDICATED_WORD));
    }
    return zones.getOrDefault(namespace, Map.of()).isEmpty()
        ? Optional.of("namespace " + namespace + " has no ProtectionZone")
        : Optional.empty();
  }

  private Optional<Tenant> tenantOf(String namespace) {
    NamespaceSettings own = settings.get(namespace);
    Map<String, GenericKubernetesResource> zonesHere = zones.getOrDefault(namespace, Map.of());
    if (own == null
        || zonesHere.isEmpty()
        || own.isolation() == Isolation.UNASSIGNED
        || !share.covers(own.deployment(), own.isolation())) {
      return Optional.empty();
    }
    String deployment = own.deployment();
    if (own.isolation() == Isolation.UNKNOWN) {
      throw new IllegalArgumentException(
          "label %s of namespace %s must be %s or absent"
              .formatted(ApiGroups.ISOLATION_LABEL, namespace, Isolation.DEDICATED_WORD));
    }
    if (!namespace.equals(NAMESPACE_PREFIX + deployment)) {
      throw new IllegalArgumentException(
          "the namespace of deployment " + deployment + " must be dr-" + deployment);
    }
    GenericKubernetesResource zone = zoneOf(namespace);
    if (zone == null) {
      throw new IllegalArgumentException(
          zonesHere.size() + " ProtectionZones exist, but none is named " + deployment);
    }
    ProtectionZoneSpec requested = KubernetesJson.part(zone, "spec", ProtectionZoneSpec.class);
    Map<String, String> policy = new HashMap<>(domains.exclusive(namespace, own.granted()));
    if (ReplacedSites.read(policy.get(ApiGroups.REPLACED_SITES)).retired().isEmpty()) {
      // The zone says the same, so recording its clusters must not restart the deployment.
      policy.remove(ApiGroups.REPLACED_SITES);
    }
    Granted granted = Granted.read(policy);
    Tenant tenant =
        new Tenant(
            deployment,
            namespace,
            allocator.allocate(namespace, requested),
            granted,
            clusters.foreignTo(namespace, requested));
    tenant
        .fault()
        .ifPresent(fault -> {
          throw new IllegalArgumentException(fault);
        });
    return Optional.of(tenant);
  }

  /**
   * The ProtectionZone of a namespace. If there are several, it is the one with the deployment's
   * name. It names the recorded clusters, so that an edited clusterId cannot hide that a namespace
   * belongs to another deployment.
   */
  private @Nullable GenericKubernetesResource zoneOf(String namespace) {
    Map<String, GenericKubernetesResource> zonesHere = zones.getOrDefault(namespace, Map.of());
    GenericKubernetesResource zone =
        zonesHere.size() == 1
            ? zonesHere.values().iterator().next()
            : zonesHere.get(namespace.replaceFirst("^" + NAMESPACE_PREFIX, ""));
    NamespaceSettings own = settings.get(namespace);
    if (zone == null || own == null) {
      return zone;
    }
    try {
      ReplacedSites recorded = ReplacedSites.read(own.granted().get(ApiGroups.REPLACED_SITES));
      return KubernetesJson.object((ObjectNode) recorded.pin(KubernetesJson.tree(zone)));
    } catch (IllegalArgumentException stopsTheDeployment) {
      return zone;
    }
  }

  private void zonesChanged(String namespace) {
    Set<String> affected = allocator.update(namespace, zoneOf(namespace));
    update(namespace);
    affected.forEach(this::update);
  }

  private final class Namespaces implements Follower {

    @Override
    public void observed(GenericKubernetesResource object) {
      String name = object.getMetadata().getName();
      Map<String, String> labels =
          Objects.requireNonNullElse(object.getMetadata().getLabels(), Map.of());
      String deployment = labels.get(ApiGroups.DEPLOYMENT_LABEL);
      boolean deleting = object.getMetadata().getDeletionTimestamp() != null;
      if (deleting || deployment == null) {
        vanished("", name);
      } else {
        set(
            name,
            NamespaceSettings.of(deployment, object.getMetadata()),
            domains.update(name, object.getMetadata()));
      }
    }

    @Override
    public void vanished(String namespace, String name) {
      set(name, null, domains.update(name, null));
    }

    @Override
    public void listed() {
      namespacesKnown = true;
      updateAll();
    }

    @Override
    public void lost(KubernetesFailure failure) {
      warn("namespaces", failure);
    }

    private void set(String name, @Nullable NamespaceSettings own, boolean affectsOthers) {
      NamespaceSettings before = own == null ? settings.remove(name) : settings.put(name, own);
      boolean clustersChanged =
          clusters.update(name, own == null ? null : own.granted().get(ApiGroups.REPLACED_SITES));
      if (!Objects.equals(before, own)) {
        zonesChanged(name);
      }
      if (affectsOthers || clustersChanged) {
        updateAll();
      }
    }
  }

  private final class Zones implements Follower {

    @Override
    public void observed(GenericKubernetesResource object) {
      String namespace = object.getMetadata().getNamespace();
      zones
          .computeIfAbsent(namespace, none -> new HashMap<>())
          .put(object.getMetadata().getName(), object);
      zonesChanged(namespace);
    }

    @Override
    public void vanished(String namespace, String name) {
      Map<String, GenericKubernetesResource> zonesHere = zones.get(namespace);
      if (zonesHere != null) {
        zonesHere.remove(name);
        zonesChanged(namespace);
      }
    }

    @Override
    public void listed() {
      zonesKnown = true;
      updateAll();
    }

    @Override
    public void lost(KubernetesFailure failure) {
      warn("protection zones", failure);
    }
  }

  /** Watches the metadata of the Secrets. Their contents are read when needed. */
  private final class Kubeconfigs implements Follower {

    @Override
    public void observed(GenericKubernetesResource secret) {
      TenantSupervisor run = running.get(secret.getMetadata().getNamespace());
      if (run != null) {
        run.kubeconfigWritten(secret.getMetadata().getName());
      }
    }

    @Override
    public void vanished(String namespace, String name) {
      // The tenant continues with the kubeconfig that it has read.
    }

    @Override
    public void listed() {
      // Each deployment reads its own Secrets when it starts.
    }

    @Override
    public void lost(KubernetesFailure failure) {
      warn("kubeconfigs", failure);
    }
  }

  private @Nullable String onlyNamespace() {
    return switch (share.mode()) {
      case PartitionAssignment.Mode.Pooled _ -> null;
      case PartitionAssignment.Mode.Dedicated(String deployment) -> NAMESPACE_PREFIX + deployment;
    };
  }

  private static void warn(String what, KubernetesFailure failure) {
    LOG.atWarn()
        .addKeyValue("kind", what)
        .addKeyValue("reason", failure.reason())
        .addKeyValue("detail", failure.message())
        .log("watch interrupted");
  }
}
