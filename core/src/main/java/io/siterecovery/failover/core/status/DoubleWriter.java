package io.siterecovery.failover.core.status;

import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Optional;

/**
 * A VM whose guests at both sites can write to the same disk now.
 *
 * @param stoppingAt a site at which it has been told to stop
 * @param standby empty if it is not certain which site is active
 */
public record DoubleWriter(String vm, Optional<ClusterId> stoppingAt, Optional<ClusterId> standby) {

  public String nextStep(String namespace) {
    return stoppingAt
        .map(site -> "%s is being stopped on %s".formatted(vm, site))
        .orElseGet(() ->
            "Stop %s on %s now: %s"
                .formatted(
                    vm,
                    standby.map(ClusterId::name).orElse("one of the sites"),
                    Commands.stopVm(vm, namespace)));
  }
}
