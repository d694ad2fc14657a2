package io.siterecovery.pgctl;

import io.siterecovery.pgctl.failover.OperatorCommands;
import java.util.ArrayList;
import java.util.List;

/** Reports failovers in progress, and any DRBD commands that they are waiting for. */
final class RunningFailoverAdvice implements Advisor {

    @Override
    public List<Advice> advise(Overview overview) {
        List<OpenFailover> open = overview.openFailovers();
        List<Advice> all = new ArrayList<>();
        OperatorCommands commands =
                OperatorCommands.in(open.stream().map(OpenFailover::message).toList());
        if (!commands.isEmpty()) {
            all.add(
                    Advice.error(
                            "AwaitingOperator",
                            OperatorCommands.HEADING + "\n" + String.join("\n", commands.lines())));
        }
        // While a site is lost, the recovery command also watches these failovers.
        boolean watch = overview.replies().stream().noneMatch(overview::isLost);
        all.addAll(Advice.bounded(open.stream().map(one -> running(one, watch)).toList()));
        return all;
    }

    private static Advice running(OpenFailover failover, boolean watch) {
        Advice advice =
                Advice.info(
                        "InOperation",
                        failover.group()
                                + (failover.isRepair()
                                        ? " is being repaired: "
                                        : " is failing over: ")
                                + failover.message()
                                        .lines()
                                        .findFirst()
                                        .orElse("waiting for the control plane"));
        return watch
                ? advice.then(
                        "Watch progress",
                        "pgctl watch " + failover.name() + " -n " + failover.namespace())
                : advice;
    }
}
