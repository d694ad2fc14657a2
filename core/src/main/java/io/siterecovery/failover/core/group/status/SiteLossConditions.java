package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.failover.core.forecast.ResourceOutlook;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Problem;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the {@link SiteLossOutlook} for a group's status and dry runs. It is computed lazily,
 * because most decisions write no status.
 */
public final class SiteLossConditions {

  private final GroupObservation observed;
  private @Nullable SiteLossOutlook outlook;

  public SiteLossConditions(GroupObservation observed) {
    this.observed = observed;
  }

  /** {@code ReadyForEmergency} and {@code ToleratesStandbyLoss}. */
  List<Condition> conditions(Predicate<Problem> excused) {
    if (observed.ownership().flatMap(o -> o.ownership().lock()).isPresent()) {
      return unknown("InOperation", "A failover of the group is in progress");
    }
    return outlook()
        .map(known -> List.of(known.ready(excused), known.tolerates()))
        .orElseGet(() -> unknown("NoHolder", "The group has no active site"));
  }

  /** Absent if the group has no active site or no disks. */
  public @Nullable DataAtRisk dataAtRisk(@Nullable DataAtRisk before) {
    return outlook().map(known -> known.dataAtRisk(before)).orElse(null);
  }

  /**
   * Remarks for the dry run of an emergency. It needs no confirmation while the source is
   * reachable, because the VMs can be stopped there. That says nothing about a lost source, so the
   * forecast is added.
   */
  List<String> remarks(Optional<ClusterId> target) {
    List<String> remarks = new ArrayList<>();
    if (!target.equals(observed.activeSite())
        && observed.activeSite().flatMap(observed::site).filter(Site::reachable).isPresent()) {
      outlook().ifPresent(known -> remarks.add(known.ready().message()));
    }
    return remarks;
  }

  /** Empty while the group has no active site. */
  Map<String, ResourceOutlook> byPvc() {
    return outlook().map(SiteLossOutlook::byPvc).orElse(Map.of());
  }

  private Optional<SiteLossOutlook> outlook() {
    if (outlook == null) {
      outlook = SiteLossOutlook.of(observed).orElse(null);
    }
    return Optional.ofNullable(outlook);
  }

  private static List<Condition> unknown(String reason, String message) {
    return Stream.of(SiteLossOutlook.READY, SiteLossOutlook.TOLERATES)
        .map(type -> condition(type, "Unknown", reason, message))
        .toList();
  }
}
