package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.SharedReads;
import io.siterecovery.failover.adapter.SiteUsage;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryRunStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Reads the pods and the quota at the target of a planned failover, before anything is changed. */
final class TargetUsage {

  private final DeploymentServices services;
  private final SharedReads<Usage> pods;
  private final SharedReads<Map<String, RemainingQuota>> quotas;

  TargetUsage(DeploymentServices services) {
    this.services = services;
    this.pods = new SharedReads<>(services.runtime()::now, Duration.ofSeconds(2));
    // A user may raise a quota and try again at once.
    this.quotas = new SharedReads<>(services.runtime()::now, Duration.ZERO);
  }

  Usage read(AcceptedFailover accepted, CustomResourceFact failover) {
    SiteUsage site = new SiteUsage(services.ports(), accepted.target());
    String name = accepted.target().name();
    String namespace = accepted.group().namespace();
    var remaining = quotas.get(name + "/" + namespace, () -> site.quotas(List.of(namespace)));
    Usage used = hasRoomMade(failover) ? Usage.UNREAD : await(pods.get(name, site::pods));
    return used.withQuotas(await(remaining));
  }

  /** A run that suspends VMs checks the room itself: their pods are still there. */
  private boolean hasRoomMade(CustomResourceFact failover) {
    String uid = failover.meta().annotations().get(ApiGroups.RUN_UID);
    return uid != null
        && services.store(TypedKind.RECOVERY_RUN).cached().stream()
            .filter(run -> run.meta().uid().equals(uid))
            .flatMap(run -> run.readableStatus().map(RecoveryRunStatus::plan).stream())
            .anyMatch(plan -> plan.resolved().suspend() != null);
  }
}
