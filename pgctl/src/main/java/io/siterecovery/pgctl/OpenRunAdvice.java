package io.siterecovery.pgctl;

import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.pgctl.plan.RunAdvice;
import java.util.List;
import java.util.Objects;

/** Reports the open runs of plans, and the answer that each is waiting for. */
record OpenRunAdvice(SiteCatalog catalog) implements Advisor {

    @Override
    public List<Advice> advise(Overview overview) {
        // While a site is lost, the recovery command also watches these runs.
        boolean watch = overview.lostSite().isEmpty();
        return Advice.bounded(
                catalog.openRuns().stream().map(run -> of(run, overview, watch)).toList());
    }

    private static Advice of(StoredRun run, Overview overview, boolean watch) {
        RecoveryRunStatus status = run.status();
        String message =
                "Run %s%s: %s"
                        .formatted(
                                run.name(),
                                run.spec().plan() == null ? "" : " of plan " + run.spec().plan(),
                                RunAdvice.forPgctl(
                                        Objects.requireNonNullElse(
                                                status.message(), "not started yet")));
        String named =
                run.name()
                        + (overview.zones().size() > 1
                                ? " --deployment " + PlanOptions.deploymentOf(run.resource())
                                : "");
        if (status.phase() != Phase.WAITING) {
            Advice running = Advice.info("InOperation", message);
            return watch ? running.then("Watch progress", "pgctl plan watch " + named) : running;
        }
        Advice waiting = Advice.error("RunWaiting", message);
        // Any other answer depends on a cause, which the timeline shows.
        return RunAdvice.answers(
                        status, (verb, options) -> "pgctl plan " + verb + " " + named + options)
                .stream()
                .filter(command -> command.startsWith("pgctl plan approve "))
                .findFirst()
                .map(command -> waiting.then("To continue, an approver runs", command))
                .orElseGet(() -> waiting.then("See the choices", "pgctl plan watch " + named));
    }
}
