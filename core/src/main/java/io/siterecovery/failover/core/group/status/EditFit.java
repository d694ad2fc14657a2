package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks {@link StartCheck} whether the edits that a standby site has not received would keep VMs
 * from starting there. Stopped VMs count too, because users stop a VM to edit it.
 */
public final class EditFit {
  private final GroupObservation observed;
  private final ClusterId standby;
  private final Usage usage;

  public EditFit(GroupObservation observed, ClusterId standby, RemainingQuota quota) {
    this.observed = observed;
    this.standby = standby;
    this.usage = Usage.UNREAD.withQuotas(Map.of(observed.group().namespace(), quota));
  }

  /**
   * @param vm the VM at the active site
   * @param edited what its definition needs of the standby site
   * @param sizeOnly whether to assume the scheduling rules of the standby VM
   */
  public Optional<Obstacle> obstacle(Member vm, Demand edited, boolean sizeOnly) {
    Site site = observed.site(standby).orElseThrow();
    if (site.member(vm.name())
        .flatMap(Member::demand)
        .filter(old -> !hasSameNeeds(old, edited))
        .isEmpty()) {
      return Optional.empty();
    }
    Demand previous =
        new GroupFit(observed)
            .all(standby).stream()
                .filter(demand -> demand.name().equals(vm.name()))
                .findAny()
                .orElseThrow();
    // A running pod may still have the size from before the edit.
    Optional<PodSize> size =
        new LauncherSizes(observed).of(vm).or(() -> vm.demand().flatMap(Demand::size));
    Demand next = edited.with(size, previous.ignored()).among(previous.replicas(), edited.taken());
    return StartCheck.addedByEdit(
        site.nodes(), usage, previous, sizeOnly ? next.withRulesOf(previous) : next);
  }

  /** An estimate for all VMs. Only the sync reads what each site changes in a definition. */
  public List<Obstacle> expected() {
    return observed.site(observed.otherThan(standby)).stream()
        .flatMap(site -> site.members().stream())
        .flatMap(vm -> vm.demand().flatMap(edited -> obstacle(vm, edited, false)).stream())
        .toList();
  }

  private static boolean hasSameNeeds(Demand one, Demand other) {
    return one.selectors().equals(other.selectors())
        && one.needs().equals(other.needs())
        && one.amounts().equals(other.amounts());
  }
}
