package io.siterecovery.failover.plans;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.operation.RecoveryRunDecided;
import io.siterecovery.events.operation.RecoveryRunEnded;
import io.siterecovery.events.operation.RecoveryRunStep;
import io.siterecovery.failover.adapter.KubernetesEvents;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.RunReport;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports what changed in a stored run: in the log, as Events, on Kafka and in metrics. No run
 * waits for these.
 */
final class RunReports {

  private static final Logger LOG = LoggerFactory.getLogger(RunReports.class);

  private final Ports ports;
  private final KubernetesEvents events;

  RunReports(Ports ports) {
    this.ports = ports;
    this.events = new KubernetesEvents(ports);
  }

  void changed(Run before, Run run, Instant now) {
    String uid = run.meta().uid();
    run.decisions().stream()
        .skip(before.decisions().size())
        .forEach(d ->
            publish(
                run,
                new RecoveryRunDecided(
                    run.name(),
                    uid,
                    d.step(),
                    d.attempt(),
                    d.action().toString(),
                    now,
                    d.user(),
                    d.reason()),
                now));
    Map<String, Step> former =
        before.steps().stream().collect(Collectors.toMap(Step::name, step -> step));
    for (Step step : run.steps()) {
      Step was = former.get(step.name());
      // A run may add a step when its turn comes.
      boolean changed =
          was == null
              ? before.hasStarted() && step.attempt() > 0
              : was.state() != step.state() || was.attempt() != step.attempt();
      if (changed && step.state() != StepState.PENDING) {
        publish(
            run,
            new RecoveryRunStep(
                run.name(),
                uid,
                step.name(),
                step.attempt(),
                step.state().toString(),
                now,
                step.child(),
                step.message()),
            now);
      }
    }
    if (before.status().phase() != run.status().phase()) {
      entered(run, now);
    }
    if (run.hasEnded()) {
      ended(run, now);
    }
  }

  void notReleased(Run run, List<String> problems, Instant now) {
    events.write(
        ports.quorum(),
        involved(run),
        "ReleaseFailed",
        "suspended VMs were not restarted, and the run will try again: " + problems.getFirst(),
        true,
        now);
  }

  private void entered(Run run, Instant now) {
    Phase phase = run.status().phase();
    String message = String.valueOf(run.status().message());
    LOG.atInfo()
        .addKeyValue("tenant", ports.tenant().name())
        .addKeyValue("run", run.name())
        .addKeyValue("correlationid", run.meta().uid())
        .addKeyValue("to", phase)
        .addKeyValue("reason", message)
        .log("recovery run phase");
    events.write(
        ports.quorum(),
        involved(run),
        String.valueOf(phase),
        message,
        phase == Phase.FAILED || phase == Phase.ROLLING_BACK,
        now);
  }

  private void ended(Run run, Instant now) {
    RecoveryRunStatus status = run.status();
    String state = String.valueOf(status.state());
    ports
        .counters()
        .count(
            Metric.RUNS,
            Map.of(Label.TYPE, run.isDryRun() ? "dry-run" : run.type(), Label.RESULT, state));
    publish(
        run,
        new RecoveryRunEnded(
            run.name(),
            run.meta().uid(),
            run.type(),
            run.isDryRun(),
            state,
            String.valueOf(status.result()),
            String.valueOf(status.message()),
            now,
            run.spec().plan(),
            status.plan() == null ? null : status.plan().digest(),
            status.requestedBy(),
            status.rtoSeconds(),
            RunReport.of(ports.tenant().name(), run.name(), run.meta().uid(), run.spec(), status)
                .digest()),
        now);
  }

  private void publish(Run run, Record event, Instant now) {
    String tenant = ports.tenant().name();
    String key = ports.tenant().namespace() + "/" + run.name();
    EventHeaders headers =
        new EventHeaders(
            UUID.randomUUID().toString(),
            EventType.of(event),
            "/clusters/quorum",
            key,
            now,
            tenant,
            null,
            run.meta().uid());
    ports
        .writer()
        .publish(Topics.operations(tenant), key, event, headers)
        .onFailure(e ->
            LOG.atWarn()
                .addKeyValue("tenant", tenant)
                .addKeyValue("run", run.name())
                .addKeyValue("reason", String.valueOf(e.getMessage()))
                .log("failed to publish recovery run event"));
  }

  private KubernetesEvents.InvolvedObject involved(Run run) {
    return new KubernetesEvents.InvolvedObject(
        ResourceKind.RECOVERY_RUN, ports.tenant().namespace(), run.name(), run.meta().uid());
  }
}
