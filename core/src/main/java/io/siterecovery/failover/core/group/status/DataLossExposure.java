package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.forecast.ResourceOutlook;
import io.siterecovery.failover.core.forecast.ResourceOutlook.Lag;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.loss.LastContacts;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The data that would be lost if the active site failed now. It is either verified to be none or
 * unknown, because DRBD's counters are only samples while VMs write.
 */
final class DataLossExposure {

  /**
   * @param allResolved whether the DRBD resource of every disk is known
   * @param before the stored value. Its time is kept if the agents have forgotten theirs
   */
  static DataAtRisk of(
      List<ResourceOutlook> resources, boolean allResolved, @Nullable DataAtRisk before) {
    List<Lag> lags = resources.stream().flatMap(r -> r.lag().stream()).toList();
    if (lags.isEmpty()) {
      return new DataAtRisk(0, null, allResolved ? null : true);
    }
    List<Optional<Instant>> times =
        lags.stream().filter(Lag::interrupted).map(Lag::lastInSync).toList();
    Optional<Instant> since =
        times.stream().allMatch(Optional::isPresent)
            ? times.stream().flatMap(Optional::stream).min(Instant::compareTo)
            : Optional.ofNullable(before).map(DataAtRisk::since);
    return new DataAtRisk(
        ReplicationHealth.roundedUp(lags.stream().mapToLong(Lag::measured).sum()),
        since.filter(_ -> allResolved).orElse(null),
        true,
        LastContacts.together(lags.stream().map(Lag::lastContact).toList())
            .filter(_ -> allResolved)
            .orElse(null));
  }

  private DataLossExposure() {}
}
