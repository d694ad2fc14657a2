package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.HaController;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exempts the pods of protected VMs from evictions by LINBIT's HA controller.
 *
 * <p>A guest at a site that is cut off is frozen, and its group may fail over. When the link
 * returns, DRBD demotes the guest's disks, and the HA controller evicts its pod within seconds.
 * Until the control plane has fenced that site, KubeVirt then starts the VM again. No node has
 * booted, so the start guard does not stop it, and linstor-csi allows a second Primary.
 *
 * <p>The annotation goes on the pod, because one in the VM's template would apply only after the
 * next restart, and would differ from Git.
 */
public final class EvictionExemptions implements Capability {
  private static final Logger LOG = LoggerFactory.getLogger(EvictionExemptions.class);

  /** Any value exempts the pod. This one shows that Site Recovery may remove the annotation. */
  private static final String OURS = "site-recovery";

  private static final Duration DEBOUNCE = Duration.ofMillis(200);

  private final DeploymentServices services;
  private final ReconcileQueue<String> queue;

  public EvictionExemptions(DeploymentServices services) {
    this.services = services;
    this.queue = services.runtime().queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.groups().forEach(this::enqueue);
  }

  @Override
  public void enqueue(GroupId group) {
    if (!services.tenant().usesDrbdOperator()) {
      queue.enqueueAfter(group.namespace(), DEBOUNCE);
    }
  }

  private Optional<Instant> reconcile(String namespace) {
    GroupViews views = services.views();
    List<Future<?>> writes = new ArrayList<>();
    for (ClusterId site : views.sites()) {
      if (services.runtime().isActive() && views.isQuorumListed() && views.known(site)) {
        services
            .view()
            .list(site.name(), ResourceKind.POD, namespace)
            .forEach((name, fact) -> {
              if (fact instanceof LauncherPodFact pod && isOutdated(namespace, pod)) {
                writes.add(toggle(site, namespace, name, pod));
              }
            });
      }
    }
    await(Future.join(writes));
    return Optional.empty();
  }

  private boolean isOutdated(String namespace, LauncherPodFact pod) {
    if (pod.meta().deleting() || Set.of("Succeeded", "Failed").contains(pod.phase())) {
      return false;
    }
    Optional<GroupId> group = services.views().memberOf(namespace, pod.vm());
    String value = pod.meta().annotations().get(HaController.IGNORE_FAIL_OVER);

    return value == null
        ? group.isPresent()
        : value.equals(OURS)
            && group.isEmpty()
            && services.views().sites().stream().allMatch(services.views()::known);
  }

  private Future<?> toggle(ClusterId site, String namespace, String name, LauncherPodFact pod) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    patch
        .putObject("metadata")
        .put("uid", pod.meta().uid())
        .putObject("annotations")
        .put(
            HaController.IGNORE_FAIL_OVER,
            pod.meta().annotations().containsKey(HaController.IGNORE_FAIL_OVER) ? null : OURS);
    return services
        .ports()
        .cluster(site.name())
        .mergePatch(ResourceKind.POD, namespace, name, patch)
        .onSuccess(_ -> record(site, false))
        .recover(e -> {
          if (e instanceof KubernetesFailure f
              && f.reason() == KubernetesFailure.Reason.FORBIDDEN) {
            record(site, true);
            queue.throttleUntil(namespace, services.runtime().now().plus(Duration.ofMinutes(1)));
            return Future.succeededFuture();
          }
          return ResponseFacts.isNotFound(e) ? Future.succeededFuture() : Future.failedFuture(e);
        });
  }

  private void record(ClusterId site, boolean refused) {
    if (services.view().siteWarning(site, OutageMessages.podsNotExempt(site), refused) && refused) {
      LOG.atWarn()
          .addKeyValue("tenant", services.runtime().tenant())
          .addKeyValue("cluster", site.name())
          .log("cannot annotate the pods of VMs; apply rbac-workload.yaml");
    }
  }
}
