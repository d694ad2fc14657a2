package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.SiteUsage;
import io.siterecovery.failover.adapter.StorageReader;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.core.plan.model.TargetCapacity;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads a run's target, and what the run's VMs need of it. */
record CapacityReader(DeploymentServices services, Run run) {

  /** Includes the VMs that the run may suspend. */
  TargetCapacity read() {
    Usage usage = usage();
    RecoveryPlanSpec.Suspend allowed = run.plan().suspend();
    if (allowed == null || run.isTest()) {
      return capacity(usage);
    }
    try {
      return capacity(
          usage.withSuspendable(
              new Suspensions(services, run, run.target())
                  .offered(allowed.namespaces()).stream().map(SiteObjectName::toString).toList()));
    } catch (KubernetesFailure failure) {
      // Any of the pods might have made room.
      return capacity(usage.withoutPods("the VMs to suspend cannot be read: " + failure.message()));
    }
  }

  /** Counts on no other VMs to stop than those that the run has chosen. */
  TargetCapacity readAgain() {
    return capacity(usage().withSuspendable(run.suspended()));
  }

  /** The copies of a test run in a namespace of their own. */
  private Usage usage() {
    SiteUsage target = new SiteUsage(services.ports(), run.target());
    var pods = target.pods();
    var quotas =
        target.quotas(
            run.isTest()
                ? List.of()
                : run.groups().stream().map(GroupId::namespace).distinct().toList());
    var storage = storage();
    return await(pods).withQuotas(await(quotas)).withStorage(await(storage));
  }

  /**
   * A planned run stops its stages in turn, so the last one's own preflight would come too late.
   */
  private Future<Storage> storage() {
    Map<String, List<Storage.Volume>> volumes = new TreeMap<>();
    if (!run.isEmergency() && !run.isTest()) {
      run.groups().forEach(group -> volumes.putAll(fit(group).volumes(run.target())));
    }
    return new StorageReader(services.ports(), services.runtime())
        .read(volumes, Optional.of(run.source()), run.target(), StorageReader.TIMEOUT);
  }

  private GroupFit fit(GroupId group) {
    return new GroupFit(
        services.views().observe(group, services.runtime().instanceId(), services.runtime().now()));
  }

  private TargetCapacity capacity(Usage usage) {
    return new TargetCapacity(
        services.views().nodes(run.target()),
        usage,
        run.plan().stages().stream().map(this::demands).toList());
  }

  private List<Demand> demands(RecoveryPlanSpec.Stage stage) {
    return stage.namedGroups().stream()
        .map(group -> new GroupId(group.namespace(), group.name()))
        .map(this::fit)
        .flatMap(group ->
            (run.isTest() ? group.all(run.target()) : group.starting(run.target())).stream())
        .toList();
  }
}
