package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.SiteUsage;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryRunStatus;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the pods and the quota at the target of a planned failover, before anything is changed. */
final class TargetUsage {

  /** The failovers of a whole site arrive together, and share one list of all its pods. */
  private static final Duration SHARED_FOR = Duration.ofSeconds(2);

  private record Read(Future<Usage> pods, Instant at) {}

  private final DeploymentServices services;
  private final Map<ClusterId, Read> last = new HashMap<>();

  TargetUsage(DeploymentServices services) {
    this.services = services;
  }

  Usage read(AcceptedFailover accepted, CustomResourceFact failover) {
    SiteUsage site = new SiteUsage(services.ports(), accepted.target());
    var quotas = site.quotas(List.of(accepted.group().namespace()));
    Usage pods = hasRoomMade(failover) ? Usage.UNREAD : await(pods(site));
    return pods.withQuotas(await(quotas));
  }

  private Future<Usage> pods(SiteUsage site) {
    Instant now = services.runtime().now();
    Read read = last.get(site.site());
    if (read == null || (read.pods().isComplete() && !now.isBefore(read.at().plus(SHARED_FOR)))) {
      read = new Read(site.pods(), now);
      last.put(site.site(), read);
    }
    return read.pods();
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
