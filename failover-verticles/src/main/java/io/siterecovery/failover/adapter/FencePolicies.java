package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.ParameterCache;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.FencePolicy.PolicyObject;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.Watch;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the fencing admission policies on each cluster, well before a failover needs them: a new
 * policy takes a moment to become effective, but a change to its parameter does not.
 */
public final class FencePolicies {

  private static final Logger LOG = LoggerFactory.getLogger(FencePolicies.class);

  /**
   * API versions of the policies. Clusters before Kubernetes 1.30 serve the beta version if they
   * are configured to.
   */
  private static final List<String> VERSIONS = List.of("v1", "v1beta1");

  /** What an API server adds to a policy, apart from empty selectors. */
  private static final Map<String, String> SERVER_DEFAULTS =
      Map.of("matchPolicy", "Equivalent", "scope", "*");

  private final Tenant tenant;
  private final String policyName;
  private final Map<ClusterId, String> served = new ConcurrentHashMap<>();
  private final Map<ClusterId, Boolean> isInstalled = new ConcurrentHashMap<>();
  private final Map<ClusterId, List<String>> installed = new ConcurrentHashMap<>();
  private final Set<ClusterId> withStoppedCache = ConcurrentHashMap.newKeySet();

  public FencePolicies(Tenant tenant) {
    this.tenant = tenant;
    this.policyName = FencePolicy.fenceName(tenant.name());
  }

  /** Whether the policy is enforced on a cluster; empty if unknown. */
  public Optional<Boolean> isEnforced(ClusterId cluster) {
    return isInstalled(cluster).map(there -> there && !hasStoppedCache(cluster));
  }

  /** Whether a cluster has the policies; empty if unknown. */
  public Optional<Boolean> isInstalled(ClusterId cluster) {
    return Optional.ofNullable(isInstalled.get(cluster));
  }

  /** Whether a cluster's API server no longer notices changes to the fence. */
  private boolean hasStoppedCache(ClusterId cluster) {
    return withStoppedCache.contains(cluster);
  }

  /**
   * Records the result of a dry run, and returns whether it is news. {@link #repair} applies it.
   */
  public boolean recordCache(ClusterId cluster, boolean stopped) {
    return stopped ? withStoppedCache.add(cluster) : withStoppedCache.remove(cluster);
  }

  /** Installs the {@link ParameterCache} policy if it is missing, and returns its binding's UID. */
  public Future<String> keepCacheRunning(KubernetesApi cluster) {
    String version = version(cluster);
    List<PolicyObject> objects = ParameterCache.objects();
    PolicyObject binding = objects.getLast().at(version);
    return ensure(cluster, objects.getFirst().at(version))
        .compose(_ -> ensure(cluster, binding))
        .compose(_ -> cluster.get(binding.kind(), "", ParameterCache.NAME))
        .map(found -> found.orElseThrow().getMetadata().getUid());
  }

  /**
   * Installs the policies. If the cluster refuses them, its groups report that.
   *
   * @param namespaces of the deployment on this cluster; null: all
   */
  public Future<Void> install(KubernetesApi cluster, @Nullable List<String> namespaces) {
    List<String> locations = Objects.requireNonNullElse(namespaces, List.of());
    // Without our username, the guard policy would deny our own writes.
    return cluster
        .identify()
        .compose(identity ->
            identity
                .user()
                .map(user -> install(cluster, user, locations))
                .orElseGet(() -> Future.failedFuture(unknownUser())))
        .onSuccess(_ -> isInstalled.put(new ClusterId(cluster.name()), true))
        .recover(e -> withoutPolicy(cluster, e))
        .onSuccess(_ -> installed.put(new ClusterId(cluster.name()), locations));
  }

  /**
   * The namespaces for which the policies were last installed on a cluster; an empty list means
   * all.
   */
  public Optional<List<String>> installedFor(ClusterId cluster) {
    return Optional.ofNullable(installed.get(cluster));
  }

  /** Restores any policy or binding that was deleted or modified since it was installed. */
  public Future<Void> repair(KubernetesApi cluster) {
    return installedFor(new ClusterId(cluster.name()))
        .map(locations -> install(cluster, locations))
        .orElseGet(Future::succeededFuture);
  }

  /** Watches the installed policies and their bindings. */
  public List<Watch> follow(KubernetesApi cluster, Follower follower) {
    Selector ours = Selector.labels(ownLabel()).metadata();
    return Stream.of(ResourceKind.ADMISSION_POLICY, ResourceKind.ADMISSION_POLICY_BINDING)
        .map(kind -> cluster.follow(kind.at(version(cluster)), null, ours, follower))
        .toList();
  }

  private String version(KubernetesApi cluster) {
    return served.getOrDefault(new ClusterId(cluster.name()), VERSIONS.getFirst());
  }

  private String ownLabel() {
    return ApiGroups.DEPLOYMENT_LABEL + "=" + tenant.name();
  }

  /** Whether a cluster's API server enforces all of these entries of a namespace's fence now. */
  public static Future<Boolean> enforces(
      KubernetesApi cluster, String namespace, Set<String> entries) {
    Map<String, String> data = new TreeMap<>();
    entries.forEach(entry -> data.put(entry, ""));
    return cluster
        .dryRunCreate(
            ResourceKind.CONFIG_MAP,
            ResponseFacts.object(
                ResourceKind.CONFIG_MAP,
                namespace,
                FencePolicy.PROBE,
                Map.of(),
                Map.of("data", data)))
        .map(false)
        .recover(e ->
            is(e, Reason.FORBIDDEN)
                    || is(e, Reason.INVALID)
                    || is(e, Reason.NOT_FOUND)
                    || is(e, Reason.ALREADY_EXISTS)
                ? Future.succeededFuture(
                    String.valueOf(e.getMessage()).contains(FencePolicy.DENIAL))
                : Future.failedFuture(e));
  }

  private static KubernetesFailure unknownUser() {
    return new KubernetesFailure(
        Reason.NOT_FOUND,
        0,
        "the cluster does not report the control plane's username (SelfSubjectReview)");
  }

  private Future<Void> withoutPolicy(KubernetesApi cluster, Throwable e) {
    boolean unsupported = is(e, Reason.NOT_FOUND) || is(e, Reason.FORBIDDEN);
    if (!unsupported) {
      return Future.failedFuture(e);
    }
    if (Boolean.FALSE.equals(isInstalled.put(new ClusterId(cluster.name()), false))) {
      return Future.succeededFuture();
    }
    LOG.atWarn()
        .addKeyValue("tenant", tenant.name())
        .addKeyValue("cluster", cluster.name())
        .addKeyValue("reason", String.valueOf(e.getMessage()))
        .log(
            "cannot install the fencing admission policy, so no disk is copied to this cluster and planned failovers are refused");
    return Future.succeededFuture();
  }

  private Future<Void> install(KubernetesApi cluster, String user, List<String> namespaces) {
    return install(cluster, user, namespaces, VERSIONS.getFirst())
        .recover(e ->
            is(e, Reason.NOT_FOUND)
                ? install(cluster, user, namespaces, VERSIONS.getLast())
                : Future.failedFuture(e));
  }

  private Future<Void> install(
      KubernetesApi cluster, String user, List<String> namespaces, String version) {
    String otherSite = cluster.name().equals(tenant.primary()) ? tenant.dr() : tenant.primary();
    Future<List<JsonNode>> policies = present(cluster, ResourceKind.ADMISSION_POLICY, version);
    Future<List<JsonNode>> bindings =
        present(cluster, ResourceKind.ADMISSION_POLICY_BINDING, version);
    return Future.all(policies, bindings)
        .compose(_ -> {
          Future<Void> done = Future.succeededFuture();
          for (PolicyObject policy : FencePolicy.of(tenant.name(), namespaces, user, otherSite)) {
            boolean binds = policy.kind().equals(ResourceKind.ADMISSION_POLICY_BINDING);
            if (binds
                && hasStoppedCache(new ClusterId(cluster.name()))
                && policyName.equals(policy.object().at("/metadata/name").asText())) {
              // The old entries in the cache would keep VMs from starting after a failover.
              policy.object().withObject("/spec").putArray("validationActions").add("Audit");
            }
            if (!isIn((binds ? bindings : policies).result(), policy)) {
              done = done.compose(_ -> ensure(cluster, policy.at(version)));
            }
          }
          return done;
        })
        .onSuccess(_ -> served.put(new ClusterId(cluster.name()), version));
  }

  /**
   * Lists the installed policies or bindings in one request, which keeps a takeover of hundreds of
   * deployments cheap. Objects from earlier releases lack the label, so they are not listed and get
   * labelled.
   */
  private Future<List<JsonNode>> present(KubernetesApi cluster, ResourceKind kind, String version) {
    return cluster
        .list(kind.at(version), null, ownLabel())
        .map(found -> found.stream().<JsonNode>map(KubernetesJson::tree).toList());
  }

  private static boolean isIn(List<JsonNode> present, PolicyObject wanted) {
    JsonNode name = wanted.object().at("/metadata/name");
    return present.stream()
        .anyMatch(found -> found.at("/metadata/name").equals(name) && isAsWritten(found, wanted));
  }

  /**
   * A field that was added counts as a change, because a selector or a condition can exempt all.
   */
  private static boolean isAsWritten(JsonNode present, PolicyObject wanted) {
    JsonNode spec = present.path("spec").deepCopy();
    SERVER_DEFAULTS.forEach((field, value) ->
        spec.findParents(field).stream()
            .filter(parent -> parent.path(field).asText().equals(value))
            .forEach(parent -> ((ObjectNode) parent).remove(field)));
    return KubernetesJson.covers(present, content(wanted))
        && KubernetesJson.covers(wanted.object().path("spec"), spec);
  }

  /** The parts of a policy that this process writes. */
  private static ObjectNode content(PolicyObject policy) {
    ObjectNode content = ResourceJson.mapper().createObjectNode();
    content.putObject("metadata").set("labels", policy.object().at("/metadata/labels"));
    content.set("spec", policy.object().path("spec").deepCopy());
    return content;
  }

  /** Writes a policy only if it differs, because an earlier process has usually installed it. */
  private static Future<Void> ensure(KubernetesApi cluster, PolicyObject policy) {
    String name = policy.object().path("metadata").path("name").asText();
    return cluster
        .get(policy.kind(), "", name)
        .compose(found -> {
          if (found.isEmpty()) {
            return create(cluster, policy)
                .recover(e ->
                    is(e, Reason.ALREADY_EXISTS)
                        ? cluster.mergePatch(policy.kind(), "", name, content(policy)).mapEmpty()
                        : Future.failedFuture(e));
          }
          JsonNode present = KubernetesJson.tree(found.get());
          if (isAsWritten(present, policy)) {
            return Future.succeededFuture();
          }
          ObjectNode patch = content(policy);
          removeOtherFields(patch.withObject("/spec"), present.path("spec"));
          return cluster.mergePatch(policy.kind(), "", name, patch).mapEmpty();
        });
  }

  /** A merge patch keeps the fields that it omits. */
  private static void removeOtherFields(ObjectNode patch, JsonNode present) {
    present.forEachEntry((field, value) -> {
      if (!patch.has(field)) {
        patch.putNull(field);
      } else if (patch.get(field) instanceof ObjectNode inner) {
        removeOtherFields(inner, value);
      }
    });
  }

  private static boolean is(Throwable e, Reason reason) {
    return e instanceof KubernetesFailure f && f.reason() == reason;
  }

  private static Future<Void> create(KubernetesApi cluster, PolicyObject policy) {
    return cluster.create(policy.kind(), KubernetesJson.object(policy.object())).mapEmpty();
  }
}
