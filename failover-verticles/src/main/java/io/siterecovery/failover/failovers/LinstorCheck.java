package io.siterecovery.failover.failovers;

import io.siterecovery.failover.adapter.LinstorProxy;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Finds out before a planned failover whether LINSTOR's controller is down, in which case the
 * target could not attach the disks of the VMs that the source has stopped.
 *
 * <p>Only a Service without ready pods proves that. A failover does not need the controller to be
 * reachable from here, so a timeout, a missing Service or a missing permission refuses nothing. For
 * the same reason, a controller at {@code spec.linstor.url} is not asked.
 */
final class LinstorCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The failovers of a whole site arrive together, and share one call. */
  private static final Duration SHARED_FOR = Duration.ofSeconds(2);

  private final DeploymentServices services;
  private Future<Optional<Refusal>> last = Future.succeededFuture(Optional.empty());
  private Instant askedAt = Instant.MIN;

  LinstorCheck(DeploymentServices services) {
    this.services = services;
  }

  Future<Optional<Refusal>> refusal() {
    LinstorService where = services.tenant().zone().linstor();
    if (services.tenant().usesDrbdOperator() || (where != null && where.url() != null)) {
      return Future.succeededFuture(Optional.empty());
    }
    Instant now = services.runtime().now();
    if (last.isComplete() && !now.isBefore(askedAt.plus(SHARED_FOR))) {
      askedAt = now;
      last = ask(LinstorProxy.of(services.ports()));
    }
    return last;
  }

  private static Future<Optional<Refusal>> ask(LinstorProxy proxy) {
    Refusal down =
        new Refusal(new ReadinessCause.LinstorDown(proxy.cluster().name(), proxy.namespace()));
    return proxy
        .call("GET", "/v1/controller/version", null, TIMEOUT)
        .map(Optional.<Refusal>empty())
        .otherwise(failure -> Optional.of(down).filter(_ -> hasNoEndpoints(failure)));
  }

  private static boolean hasNoEndpoints(Throwable failure) {
    return failure instanceof KubernetesFailure refused
        && refused.code() == 503
        && refused.message().startsWith("no endpoints available");
  }
}
