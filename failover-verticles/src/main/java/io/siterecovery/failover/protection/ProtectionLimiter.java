package io.siterecovery.failover.protection;

import io.siterecovery.common.RestartStep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Limits how many VMs of a deployment are synced and restarted concurrently, oldest request first.
 * An initial sync reads production disks and uses the inter-site link.
 *
 * @param isStarting whether a request's VM has its new disks but is not running yet
 */
record ProtectionLimiter(
    List<ObservedRequest> requests, Predicate<ObservedRequest> isStarting, Instant now) {

  private static final int MAX_COPIES = 4;
  private static final Duration MAX_START = Duration.ofMinutes(10);
  private static final Set<String> COPYING =
      Set.of("Pending", "Validating", "CreatingDRBD", "Syncing");

  /** Whether entering this step stops a running VM. */
  static boolean takesDown(RestartStep before, RestartStep next) {
    return next == RestartStep.STOPPING && !before.keepsVmStopped();
  }

  Optional<String> copyWaits(ObservedRequest own) {
    List<ObservedRequest> before =
        older(own).stream().filter(r -> COPYING.contains(r.phase())).toList();
    return before.size() < MAX_COPIES
        ? Optional.empty()
        : Optional.of(
            "validated; queued behind %d older requests (%d sync at a time)"
                .formatted(before.size(), MAX_COPIES));
  }

  /**
   * The reason why a VM must not be stopped yet. Each cluster restarts one VM at a time: if VMs do
   * not start on their new disks, only one is down.
   */
  Optional<String> restartWaits(ObservedRequest own) {
    return requests.stream()
        .filter(r -> !r.name().equals(own.name()) && isNear(r, own))
        .filter(r -> isDown(r) || isBefore(r, own))
        .findFirst()
        .map(r -> "waiting for request " + r.name() + " to restart its VM first");
  }

  private static boolean isNear(ObservedRequest other, ObservedRequest own) {
    String cluster = other.status().cluster();
    return cluster == null || Objects.equals(cluster, own.status().cluster());
  }

  private boolean isDown(ObservedRequest request) {
    return request.step().keepsVmStopped() || (isStarted(request) && isStarting.test(request));
  }

  /**
   * Whether the VM was started recently. A deleted request may wait days for a lost cluster; if its
   * VM is not running then, the cause lies elsewhere.
   */
  private boolean isStarted(ObservedRequest request) {
    Instant since = request.status().since();
    return request.step() == RestartStep.STARTING
        || (request.step() == RestartStep.REMOVING
            && since != null
            && now.isBefore(since.plus(MAX_START)));
  }

  private static boolean isBefore(ObservedRequest other, ObservedRequest own) {
    return !own.deleting()
        && !other.deleting()
        && other.phase().equals("ReadyToActivate")
        && ObservedRequest.BY_AGE.compare(other, own) < 0;
  }

  private List<ObservedRequest> older(ObservedRequest own) {
    return requests.stream()
        .filter(r -> !r.deleting() && ObservedRequest.BY_AGE.compare(r, own) < 0)
        .toList();
  }
}
