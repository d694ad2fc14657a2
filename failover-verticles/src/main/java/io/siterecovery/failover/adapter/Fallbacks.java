package io.siterecovery.failover.adapter;

import io.siterecovery.failover.core.group.power.Fallback;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a {@link Fallback} as a Warning Event on the VM, in the log, and in a metric. */
public final class Fallbacks {

  private static final Logger LOG = LoggerFactory.getLogger(Fallbacks.class);

  /** Minimum interval between reports for a write that is retried. */
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(10);

  /** Beyond this many reports, the oldest is evicted and may be repeated early. */
  private static final int MAX_REMEMBERED = 1_000;

  private static final int MAX_CAUSE_CHARS = 500;

  /**
   * The VM that a fallback applies to.
   *
   * @param occasion differs between operations, so that each of them is reported
   */
  public record Subject(
      String cluster, String namespace, String name, String uid, String occasion) {}

  private record Report(Subject vm, Fallback.Kind kind) {}

  private final Ports ports;
  private final KubernetesEvents events;
  private final SequencedMap<Report, Instant> reported = new LinkedHashMap<>();

  public Fallbacks(Ports ports) {
    this.ports = ports;
    this.events = new KubernetesEvents(ports);
  }

  /**
   * Builds the fallback for a failed call.
   *
   * @param nextStep what to do unless the call was forbidden
   */
  public static Fallback after(Throwable failure, Fallback.Kind kind, String nextStep) {
    String cause = String.valueOf(failure.getMessage()).strip().replaceAll("\\s+", " ");
    return new Fallback(
        kind,
        cause.substring(0, Math.min(cause.length(), MAX_CAUSE_CHARS)),
        isForbidden(failure) ? Fallback.APPLY_ROLES : nextStep);
  }

  public static boolean isForbidden(Throwable failure) {
    return failure instanceof KubernetesFailure f
        && f.reason() == KubernetesFailure.Reason.FORBIDDEN;
  }

  public void report(Subject vm, Fallback fallback) {
    Instant now = ports.clock().instant();
    Report report = new Report(vm, fallback.kind());
    Instant last = reported.get(report);
    if (last != null && now.isBefore(last.plus(REPORT_INTERVAL))) {
      return;
    }
    reported.putLast(report, now);
    if (reported.size() > MAX_REMEMBERED) {
      reported.pollFirstEntry();
    }
    String reason = fallback.kind().reason();
    LOG.atWarn()
        .addKeyValue("tenant", ports.tenant().name())
        .addKeyValue("cluster", vm.cluster())
        .addKeyValue("vm", vm.namespace() + "/" + vm.name())
        .addKeyValue("event", reason)
        .addKeyValue("reason", fallback.message())
        .log("using a fallback for VM");
    ports.counters().count(Metric.FALLBACKS, Map.of(Label.FALLBACK, reason));
    events.write(
        ports.cluster(vm.cluster()),
        new KubernetesEvents.InvolvedObject(
            ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name(), vm.uid()),
        reason,
        fallback.message(),
        true,
        now);
  }
}
