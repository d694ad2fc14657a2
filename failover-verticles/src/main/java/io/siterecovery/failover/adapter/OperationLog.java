package io.siterecovery.failover.adapter;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.operation.OperationStep;
import io.siterecovery.failover.adapter.KubernetesEvents.InvolvedObject;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.DeferredWork;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each step of an operation to {@code dr-<d>.operations}, and as a Kubernetes Event on the
 * Failover and on its request. No failover waits for these writes.
 */
public final class OperationLog {

  private static final Logger LOG = LoggerFactory.getLogger(OperationLog.class);

  private final Ports ports;
  private final KubernetesEvents events;
  private final DeferredWork deferred;

  public OperationLog(Ports ports, DeferredWork deferred) {
    this.ports = ports;
    this.deferred = deferred;
    this.events = new KubernetesEvents(ports);
  }

  /**
   * @param name of the Failover in {@code dr-<d>}
   * @param details observed values by name
   */
  public void step(
      GroupId group,
      String name,
      CustomResourceFact failover,
      String step,
      String message,
      long epoch,
      Instant at,
      Map<String, String> details) {
    OperationStep record =
        new OperationStep(
            group.namespace(),
            group.name(),
            name,
            failover.meta().uid(),
            step,
            message,
            epoch,
            at,
            details);
    publish(record);
    boolean ended = step.equals("Completed") || step.equals("Failed");
    String text =
        ended
            ? message + "\nRequested by " + details.getOrDefault("orderedBy", "unknown")
            : message;
    deferred.run(() -> writeEvents(name, failover, step, text, at));
  }

  void publish(OperationStep step) {
    String key = step.groupNamespace() + "/" + step.group();
    EventHeaders headers =
        new EventHeaders(
            UUID.randomUUID().toString(),
            EventType.OPERATION_STEP,
            "/clusters/quorum",
            key,
            step.at(),
            ports.tenant().name(),
            null,
            step.uid());
    ports
        .writer()
        .publish(Topics.operations(ports.tenant().name()), key, step, headers)
        .onFailure(e -> logFailure(step, e));
  }

  private void writeEvents(
      String name, CustomResourceFact failover, String step, String message, Instant at) {
    // A dry run changes nothing, and every preview creates some.
    boolean warning =
        (step.endsWith("Failed") || step.equals("RollingBack"))
            && !failover.spec().path("dryRun").asBoolean();
    events.write(
        ports.quorum(),
        new InvolvedObject(
            ResourceKind.FAILOVER, ports.tenant().namespace(), name, failover.meta().uid()),
        step,
        message,
        warning,
        at);
    ObjectRef origin = RequestOrigin.of(ports.tenant(), failover).orElse(null);
    String originUid = failover.meta().annotations().get(ApiGroups.ORIGIN_UID);
    if (origin != null && originUid != null) {
      events.write(
          ports.cluster(origin.cluster()),
          new InvolvedObject(origin.kind(), origin.namespace(), origin.name(), originUid),
          step,
          message,
          warning,
          at);
    }
  }

  private void logFailure(OperationStep step, Throwable e) {
    LOG.atWarn()
        .addKeyValue("tenant", ports.tenant().name())
        .addKeyValue("step", step.step())
        .addKeyValue("reason", String.valueOf(e.getMessage()))
        .log("failed to publish operation step");
  }
}
