package io.siterecovery.failover.failovers;

import io.siterecovery.failover.adapter.StorageReader;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the VMs of one failover wait for disks that cannot be attached. An emergency
 * failover has not checked that before. Nothing waits for the answer. In the recovery of a site,
 * hundreds of starts are merely slow, so a check that finds nothing is repeated less and less
 * often.
 */
final class StalledStart {

  /** A repaired driver causes no event. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Duration MAX_INTERVAL = Duration.ofSeconds(40);

  private Duration interval = INTERVAL;
  private @Nullable Instant due;
  private List<Obstacle> found = List.of();

  /**
   * @param changed is run when the {@link #hint} has changed
   */
  void check(StorageReader reader, GroupObservation group, ClusterId target, Runnable changed) {
    Instant now = group.now();
    if (due == null) {
      due = now.plus(INTERVAL);
    } else if (!now.isBefore(due)) {
      interval =
          found.isEmpty()
              ? Collections.min(List.of(interval.multipliedBy(2), MAX_INTERVAL))
              : INTERVAL;
      due = now.plus(interval);
      GroupFit fit = new GroupFit(group);
      reader
          .read(fit.volumes(target), Optional.empty(), target, StorageReader.TIMEOUT)
          .map(storage -> fit.unattached(target, storage))
          .onSuccess(obstacles -> {
            if (!obstacles.equals(found)) {
              found = obstacles;
              changed.run();
            }
          });
    }
  }

  Optional<Instant> due() {
    return Optional.ofNullable(due);
  }

  /** The end of the failover's message; empty if nothing was found. */
  String hint() {
    return found.isEmpty()
        ? ""
        : "; disks cannot be attached: %s\nNext: %s"
            .formatted(
                Message.list(Obstacle.describe(found, Obstacle::vm)), Obstacle.remedy(found));
  }
}
