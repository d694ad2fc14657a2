package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.membership.AffinityPolicy;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes protected VMs prefer the nodes that hold their replicas, as {@link AffinityPolicy} decides,
 * and removes the preference from VMs that could not lose it when they left their group.
 */
public final class ReplicaAffinities implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaAffinities.class);

  /** Limits the writes to a VM whose preference a policy refuses or a tool removes. */
  private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

  private static final int BAD_REQUEST = 400;

  private record Attempt(String uid, Map<String, Integer> weights, Instant repeatAt) {}

  private final TenantRuntime runtime;
  private final TenantView view;
  private final GroupViews views;
  private final AffinityWrites writes;
  private final ReconcileQueue<GroupAt> groups;
  private final ReconcileQueue<FactKey> leftOvers;
  private final Map<FactKey, Attempt> attempts = new HashMap<>();

  public ReplicaAffinities(DeploymentServices services) {
    this.runtime = services.runtime();
    this.view = services.view();
    this.views = services.views();
    this.writes = new AffinityWrites(services.ports(), view);
    this.groups = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
    this.leftOvers = runtime.queue(_ -> Urgency.TELLS, this::remove);
  }

  @Override
  public void changed(ChangeBatch batch) {
    batch.groups().forEach(this::enqueue);
    for (Change change : batch.changes()) {
      if (change instanceof Change.Machines(var namespace, var vms)) {
        enqueueLeftOvers(namespace, vms);
      } else if (change instanceof Change.Running(var namespace, var vms)) {
        enqueueLeftOvers(namespace, vms);
      }
    }
    if (batch.everything()) {
      Instant now = runtime.now();
      attempts.values().removeIf(attempt -> attempt.repeatAt().isBefore(now));
      views.sites().forEach(this::enqueueLeftOvers);
    }
  }

  @Override
  public void enqueue(GroupId group) {
    if (!views.isInOperation(group)) {
      views.sites().stream()
          .filter(views::known)
          .forEach(site -> groups.enqueue(new GroupAt(group, Optional.of(site))));
    }
  }

  private void enqueueLeftOvers(ClusterId site) {
    for (String namespace : view.namespaces(site.name(), ResourceKind.VIRTUAL_MACHINE)) {
      view.list(site.name(), ResourceKind.VIRTUAL_MACHINE, namespace)
          .forEach((name, vm) -> {
            if (isLeftOver(vm)) {
              leftOvers.enqueue(key(site, namespace, name));
            }
          });
    }
  }

  private void enqueueLeftOvers(String namespace, Collection<String> vms) {
    for (ClusterId site : views.sites()) {
      vms.stream()
          .map(name -> key(site, namespace, name))
          .filter(key -> view.get(key).filter(ReplicaAffinities::isLeftOver).isPresent())
          .forEach(leftOvers::enqueue);
    }
  }

  private Optional<Instant> reconcile(GroupAt at) {
    GroupId group = at.group();
    if (views.isInOperation(group) || views.leaving(group)) {
      return Optional.empty();
    }
    ClusterId site = at.site().orElseThrow();
    GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
    List<Instant> repeats = new ArrayList<>();
    for (AffinityPolicy.Update update : AffinityPolicy.updates(observed, site)) {
      if (views.isInOperation(group) || !runtime.mayActFor(group, views.ownership(group))) {
        return Optional.empty();
      }
      write(key(site, group.namespace(), update.name()), update.observed(), update.weights())
          .ifPresent(repeats::add);
    }
    return repeats.stream().min(Instant::compareTo);
  }

  private Optional<Instant> remove(FactKey key) {
    return runtime.isActive()
            && views.known(new ClusterId(key.cluster()))
            && views.memberOf(key.namespace(), key.name()).isEmpty()
            && view.get(key).orElse(null) instanceof VirtualMachineFact vm
            && AffinityPolicy.isLeftOver(vm)
        ? write(key, vm, Map.of())
        : Optional.empty();
  }

  /** Returns when the write may be repeated; empty if it waits for the VM to stop. */
  private Optional<Instant> write(
      FactKey key, VirtualMachineFact vm, Map<String, Integer> weights) {
    Attempt last = attempts.get(key);
    if (last != null
        && last.uid().equals(vm.meta().uid())
        && last.weights().equals(weights)
        && runtime.now().isBefore(last.repeatAt())) {
      return Optional.of(last.repeatAt());
    }
    try {
      if (await(writes.write(key, vm, weights)).isEmpty()) {
        return Optional.empty();
      }
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("vm", key)
          .addKeyValue("nodes", weights)
          .log("replica affinity updated");
    } catch (KubernetesFailure failure) {
      if (!isRefusal(failure)) {
        throw failure;
      }
      LOG.atWarn()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("vm", key)
          .addKeyValue("cause", failure.message())
          .log("replica affinity refused");
    }
    Instant repeatAt = runtime.now().plus(REPEAT_INTERVAL);
    attempts.put(key, new Attempt(vm.meta().uid(), weights, repeatAt));
    return Optional.of(repeatAt);
  }

  /** Admission webhooks that name no reason refuse with 400. */
  private static boolean isRefusal(KubernetesFailure failure) {
    return failure.reason() == Reason.FORBIDDEN
        || failure.reason() == Reason.INVALID
        || failure.code() == BAD_REQUEST;
  }

  private static boolean isLeftOver(ClusterFact fact) {
    return fact instanceof VirtualMachineFact vm && AffinityPolicy.isLeftOver(vm);
  }

  private static FactKey key(ClusterId site, String namespace, String name) {
    return new FactKey(site.name(), ResourceKind.VIRTUAL_MACHINE.qualified(), namespace, name);
  }
}
