package io.siterecovery.pgctl;

import static io.siterecovery.pgctl.StatusCommand.count;

import java.util.List;

/** Reports groups that are failed over, and the command that fails them back. */
record FailbackAdvice(SiteCatalog catalog) implements Advisor {

    @Override
    public List<Advice> advise(Overview overview) {
        List<Group> away =
                overview.groups().stream()
                        .filter(group -> overview.isFailedOver(group))
                        .filter(group -> !overview.isFailingOver(group))
                        .toList();
        if (away.isEmpty()) {
            return List.of();
        }
        Advice advice =
                Advice.info(
                        "FailbackPending",
                        "Failback pending: %s in %s: %s"
                                .formatted(
                                        count(away.stream().mapToInt(Group::size).sum(), "VM"),
                                        count(away.size(), "group"),
                                        Advice.names(away, Group::id)));
        // Repair a split brain first, so that a single failback covers every group.
        boolean works =
                overview.allReachable()
                        && overview.canFailOver()
                        && catalog.openRuns().isEmpty()
                        && overview.lostSite().isEmpty()
                        && away.stream().noneMatch(Group::hasDiverged)
                        && away.stream().anyMatch(group -> group.isReady() || group.isResyncing());
        return List.of(works ? advice.then("Fail back", "pgctl failback --all") : advice);
    }
}
