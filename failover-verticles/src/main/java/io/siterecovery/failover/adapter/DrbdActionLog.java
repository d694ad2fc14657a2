package io.siterecovery.failover.adapter;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.operation.OperationStep;
import io.siterecovery.failover.adapter.KubernetesEvents.InvolvedObject;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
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
  private final DeferredWork deferred;
  private final OperationLog operations;
  private final KubernetesEvents events;

  public DrbdActionLog(Ports ports, DeferredWork deferred) {
    this.ports = ports;
    this.deferred = deferred;
    this.operations = new OperationLog(ports, deferred);
    this.events = new KubernetesEvents(ports);
  }

  void requested(GroupObservation observed, ActionOrigin origin, DrbdActionRequest request) {
    record(observed, origin, request, "DRBDActionRequested", "requested");
  }

  void ended(
      GroupObservation observed,
      ActionOrigin origin,
      DrbdActionRequest request,
      DrbdActionResult result) {
    if (result.outcome().is(ActionOutcome.SUCCEEDED)) {
      record(observed, origin, request, "DRBDActionSucceeded", "succeeded");
    } else {
      record(observed, origin, request, "DRBDActionFailed", "failed: " + result.message());
    }
  }

  private void record(
      GroupObservation observed,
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
                observed.replication().disksOf(request.resource()),
                request.node(),
                outcome);
    LOG.atInfo()
        .addKeyValue("tenant", request.deployment())
        .addKeyValue("group", observed.group())
        .addKeyValue("correlationid", request.operation())
        .addKeyValue("reason", message)
        .log("DRBD action");
    switch (origin) {
      case ActionOrigin.Failover(var name, var fact) ->
          operations.step(
              observed.group(),
              name,
              fact,
              step,
              message,
              request.epoch(),
              observed.now(),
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
                observed.now(),
                details));
        deferred.run(() -> writeOnGroup(observed, step, message));
      }
    }
  }

  private void writeOnGroup(GroupObservation observed, String step, String message) {
    for (Site site : observed.sites()) {
      if (site.known() && site.copy().isPresent()) {
        events.write(
            ports.cluster(site.cluster().name()),
            new InvolvedObject(
                ResourceKind.PROTECTION_GROUP,
                observed.group().namespace(),
                observed.group().name(),
                site.copy().get().meta().uid()),
            step,
            message,
            step.endsWith("Failed"),
            observed.now());
      }
    }
  }
}
