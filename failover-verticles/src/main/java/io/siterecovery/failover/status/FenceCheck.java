package io.siterecovery.failover.status;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.common.ParameterCache;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out with a dry run whether each site's API server still sees changes to the fence. {@link
 * ParameterCache} explains why it may not.
 */
public final class FenceCheck implements Capability {
  private static final Logger LOG = LoggerFactory.getLogger(FenceCheck.class);

  /** A running cache has a write, and the API server a new policy, long before this. */
  private static final Duration TO_CONFIRM = Duration.ofSeconds(15);

  private static final Duration RETRY = Duration.ofSeconds(3);
  private static final Duration MIN_INTERVAL = Duration.ofMinutes(1);

  private final DeploymentServices services;
  private final ReconcileQueue<ClusterId> queue;
  private final Map<ClusterId, Instant> outdatedSince = new HashMap<>();
  private final Set<ClusterId> checked = new HashSet<>();

  public FenceCheck(DeploymentServices services) {
    this.services = services;
    this.queue = services.runtime().queue(_ -> Urgency.NORMAL, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    services.views().sites().stream()
        .filter(
            site -> batch.everything() || (!checked.contains(site) && !batch.groups().isEmpty()))
        .forEach(site -> queue.enqueueAfter(site, RETRY));
  }

  private Optional<Instant> reconcile(ClusterId site) {
    Optional<String> namespace = namespace(site);
    if (!services.runtime().isActive()
        || !services.views().known(site)
        || namespace.isEmpty()
        || !services.policies().isInstalled(site).orElse(false)) {
      return Optional.empty();
    }
    KubernetesApi cluster = services.ports().cluster(site.name());
    Optional<Boolean> isCurrent = isCurrent(cluster, namespace.get());
    Instant now = services.runtime().now();
    boolean stopped = isCurrent.equals(Optional.of(false));
    if (!stopped) {
      outdatedSince.remove(site);
    } else if (outdatedSince.computeIfAbsent(site, _ -> now).plus(TO_CONFIRM).isAfter(now)) {
      return Optional.of(now.plus(RETRY));
    }
    if (isCurrent.isPresent() && services.policies().recordCache(site, stopped)) {
      LOG.atWarn()
          .addKeyValue("tenant", services.runtime().tenant())
          .addKeyValue("cluster", site.name())
          .log(
              stopped
                  ? "the API server ignores changes to the fence; restart it"
                  : "the API server enforces the fence again");
      services.view().siteWarning(site, OutageMessages.fenceIgnored(site), stopped);
      services.policies().repair(cluster);
      services.everythingChanged().run();
    }
    checked.add(site);
    queue.throttleUntil(site, now.plus(MIN_INTERVAL));
    return Optional.of(now.plus(MIN_INTERVAL)).filter(_ -> stopped);
  }

  /** One that has a fence, or else one of a group that is active here, and so exists. */
  private Optional<String> namespace(ClusterId site) {
    GroupViews views = services.views();
    return services.view().namespaces(site.name(), ResourceKind.CONFIG_MAP).stream()
        .filter(name ->
            services
                .view()
                .list(site.name(), ResourceKind.CONFIG_MAP, name)
                .containsKey(ApiGroups.FENCE))
        .min(Comparator.naturalOrder())
        .or(() ->
            views.groups().stream()
                .filter(group ->
                    views
                        .ownership(group)
                        .filter(o -> o.ownership().owner().isAt(site))
                        .isPresent())
                .map(GroupId::namespace)
                .min(Comparator.naturalOrder()));
  }

  /** Empty if the cluster refuses a request for a reason of its own. */
  private Optional<Boolean> isCurrent(KubernetesApi cluster, String namespace) {
    String version = "";
    try {
      version =
          writtenAfter(cluster, namespace, await(services.policies().keepCacheRunning(cluster)));
      await(
          cluster.dryRunPatch(
              ResourceKind.CONFIG_MAP,
              namespace,
              ApiGroups.FENCE,
              JsonPatch.create().testVersion(version)));
      return Optional.of(false);
    } catch (KubernetesFailure e) {
      if (e.message().contains(ParameterCache.denial(""))) {
        return Optional.of(e.message().endsWith(ParameterCache.denial(version)));
      }
      return switch (e.reason()) {
        case FORBIDDEN, INVALID, NOT_FOUND -> Optional.empty();
        case CONFLICT, ALREADY_EXISTS, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> throw e;
      };
    }
  }

  /**
   * The version of the fence, which is written once for each new binding. The cache can have
   * stopped only before that binding existed, and would look current for as long as the fence is
   * unchanged.
   */
  private static String writtenAfter(KubernetesApi cluster, String namespace, String binding) {
    GenericKubernetesResource fence =
        await(cluster.get(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE)).orElse(null);
    if (fence == null) {
      fence =
          await(
              cluster.create(
                  ResourceKind.CONFIG_MAP,
                  ResponseFacts.object(
                      ResourceKind.CONFIG_MAP,
                      namespace,
                      ApiGroups.FENCE,
                      Map.of(ParameterCache.WRITTEN_AFTER, binding),
                      Map.of())));
    } else if (!KubernetesJson.tree(fence)
        .at("/metadata/annotations")
        .path(ParameterCache.WRITTEN_AFTER)
        .asText()
        .equals(binding)) {
      ObjectNode patch = KubernetesJson.mapper().createObjectNode();
      patch
          .putObject("metadata")
          .put("resourceVersion", fence.getMetadata().getResourceVersion())
          .putObject("annotations")
          .put(ParameterCache.WRITTEN_AFTER, binding);
      fence = await(cluster.mergePatch(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE, patch));
    }
    return fence.getMetadata().getResourceVersion();
  }
}
