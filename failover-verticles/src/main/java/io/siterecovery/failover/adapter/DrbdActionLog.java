package io.siterecovery.failover.adapter;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.operation.OperationStep;
import io.siterecovery.failover.adapter.Events.About;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.runtime.DeferredWork;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records each DRBD action and its outcome in {@code dr-<d>.operations}, and as a Kubernetes Event
 * on the Failover that it belongs to, or else on the group.
 */
public final class DrbdActionLog {

    private static final Logger LOG = LoggerFactory.getLogger(DrbdActionLog.class);

    private final Ports ports;
    private final DeferredWork afterwards;
    private final OperationLog operations;
    private final Events events;

    public DrbdActionLog(Ports ports, DeferredWork afterwards) {
        this.ports = ports;
        this.afterwards = afterwards;
        this.operations = new OperationLog(ports, afterwards);
        this.events = new Events(ports);
    }

    void requested(GroupObservation seen, ActionOrigin origin, DrbdActionRequest request) {
        record(seen, origin, request, "DRBDActionRequested", "requested");
    }

    void ended(
            GroupObservation seen,
            ActionOrigin origin,
            DrbdActionRequest request,
            DrbdActionResult result) {
        if (result.outcome().is(ActionOutcome.SUCCEEDED)) {
            record(seen, origin, request, "DRBDActionSucceeded", "succeeded");
        } else {
            record(seen, origin, request, "DRBDActionFailed", "failed: " + result.message());
        }
    }

    private void record(
            GroupObservation seen,
            ActionOrigin origin,
            DrbdActionRequest request,
            String step,
            String outcome) {
        Map<String, String> details = new TreeMap<>();
        details.put("action", request.action().raw());
        details.put("node", request.node());
        details.put("resource", request.resource());
        details.put("request", request.id());
        String by =
                switch (origin) {
                    case ActionOrigin.Failover failover -> {
                        String user = failover.confirmedBy().orElse("unknown");
                        details.put("confirmedBy", user);
                        yield "confirmed by " + user;
                    }
                    case ActionOrigin.Automatic _ -> "automatic";
                };
        String message =
                "DRBD action %s (%s) for %s on %s %s"
                        .formatted(
                                request.action().raw(),
                                by,
                                seen.replication().disksOf(request.resource()),
                                request.node(),
                                outcome);
        LOG.atInfo()
                .addKeyValue("tenant", request.deployment())
                .addKeyValue("group", seen.group())
                .addKeyValue("correlationid", request.operation())
                .addKeyValue("reason", message)
                .log("DRBD action");
        switch (origin) {
            case ActionOrigin.Failover(var name, var fact) ->
                    operations.step(
                            seen.group(),
                            name,
                            fact,
                            step,
                            message,
                            request.epoch(),
                            seen.now(),
                            details);
            case ActionOrigin.Automatic(var uid) -> {
                operations.publish(
                        new OperationStep(
                                request.namespace(),
                                request.group(),
                                "",
                                uid,
                                step,
                                message,
                                request.epoch(),
                                seen.now(),
                                details));
                afterwards.run(() -> writeOnGroup(seen, step, message));
            }
        }
    }

    private void writeOnGroup(GroupObservation seen, String step, String message) {
        for (Site site : seen.sites()) {
            if (site.known() && site.copy().isPresent()) {
                events.write(
                        ports.cluster(site.cluster().name()),
                        new About(
                                ResourceKind.PROTECTION_GROUP,
                                seen.group().namespace(),
                                seen.group().name(),
                                site.copy().get().meta().uid()),
                        step,
                        message,
                        step.endsWith("Failed"),
                        seen.now());
            }
        }
    }
}
