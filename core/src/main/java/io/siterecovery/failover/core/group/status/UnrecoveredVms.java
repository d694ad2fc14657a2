package io.siterecovery.failover.core.group.status;

import static java.util.stream.Collectors.groupingBy;

import io.siterecovery.failover.core.failover.MissingPrerequisite;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.model.Condition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reports the VMs that a failover did not recover.
 *
 * @param all each VM with the current reason, which may differ from the reason at failover time
 */
record UnrecoveredVms(List<NotRecovered> all) {

  static UnrecoveredVms of(GroupObservation observed, StartResources provision) {
    Optional<Site> holder = observed.activeSite().flatMap(observed::site);
    Set<String> left = holder.map(s -> observed.notRecoveredAt(s.cluster())).orElse(Set.of());
    if (left.isEmpty()) {
      return new UnrecoveredVms(List.of());
    }
    Site site = holder.orElseThrow();
    Map<String, String> why = new LinkedHashMap<>();
    left.stream()
        .sorted()
        .forEach(vm -> why.put(vm, "to start it, request another failover to " + site.cluster()));
    provision.missingAt(site).stream()
        .collect(groupingBy(lacking -> lacking.vm().orElse("")))
        .forEach((vm, all) -> why.replace(vm, MissingPrerequisite.remedy(all, site.cluster())));
    return new UnrecoveredVms(
        why.entrySet().stream().map(e -> new NotRecovered(e.getKey(), e.getValue())).toList());
  }

  Optional<String> why(String vm) {
    return all.stream().filter(l -> l.vm().equals(vm)).map(NotRecovered::why).findFirst();
  }

  Optional<Condition> condition() {
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(
            GroupConditions.condition(
                "LeftBehind",
                "True",
                "HeldStopped",
                "not recovered, and not started: " + NotRecovered.describe(all)));
  }
}
