package io.siterecovery.failover.core.group;

import static java.util.stream.Collectors.groupingBy;

import io.siterecovery.failover.core.failover.LeftBehind;
import io.siterecovery.failover.core.failover.MissingPrerequisite;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.model.Condition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * VMs that were left behind when their group was moved, as they are reported to users.
 *
 * @param all each VM with the reason why it is down now, which may differ from the reason at the
 *     failover
 */
record UnmovedVms(List<LeftBehind> all) {

    static UnmovedVms of(GroupObservation seen, StartResources provision) {
        Optional<Site> holder = seen.holder().flatMap(seen::site);
        Set<String> left = holder.map(s -> seen.leftBehindAt(s.cluster())).orElse(Set.of());
        if (left.isEmpty()) {
            return new UnmovedVms(List.of());
        }
        Site site = holder.orElseThrow();
        Map<String, String> why = new LinkedHashMap<>();
        left.stream()
                .sorted()
                .forEach(vm -> why.put(vm, "order again to " + site.cluster() + " to start it"));
        provision.missingAt(site).stream()
                .collect(groupingBy(lacking -> lacking.vm().orElse("")))
                .forEach(
                        (vm, all) ->
                                why.replace(vm, MissingPrerequisite.remedy(all, site.cluster())));
        return new UnmovedVms(
                why.entrySet().stream()
                        .map(e -> new LeftBehind(e.getKey(), e.getValue()))
                        .toList());
    }

    Optional<String> why(String vm) {
        return all.stream().filter(l -> l.vm().equals(vm)).map(LeftBehind::why).findFirst();
    }

    Optional<Condition> condition() {
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        GroupConditions.condition(
                                "LeftBehind",
                                "True",
                                "HeldStopped",
                                "held stopped on both sites, since they did not come along: "
                                        + LeftBehind.shown(all)));
    }
}
