package io.siterecovery.failover.core.plan.run;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.GroupOutcome;
import io.siterecovery.model.GroupOutcome.MeasuredLoss;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Adds to a finished run the data loss that its Failovers measured when the source returned. It
 * changes nothing that the digest of the run's report covers.
 */
public final class MeasuredLossPolicy {

  public static boolean isMeasured(CustomResourceFact failover) {
    return failover.status().path("dataLoss").has("measuredAt");
  }

  /**
   * The run's next status; empty if there is nothing to add.
   *
   * @param measured the Failovers whose loss is measured, by UID
   */
  public static Optional<RecoveryRunStatus> next(
      RecoveryRunStatus run, Map<String, CustomResourceFact> measured) {
    if (run.state() == null || run.outcomes() == null) {
      return Optional.empty();
    }
    List<MeasuredLoss> known = Objects.requireNonNullElse(run.measuredLosses(), List.of());
    List<MeasuredLoss> losses = new ArrayList<>(known);
    run.outcomes().stream()
        .map(GroupOutcome::lossyFailovers)
        .filter(Objects::nonNull)
        .flatMap(List::stream)
        .filter(uid -> known.stream().noneMatch(loss -> loss.failoverUid().equals(uid)))
        .map(measured::get)
        .filter(Objects::nonNull)
        .limit(Math.max(0, RecoveryRunStatus.MAX_MEASURED_LOSSES - known.size()))
        .forEach(failover -> losses.add(loss(failover)));
    if (losses.size() == known.size()) {
      return Optional.empty();
    }
    ObjectNode status = ResourceJson.write(run);
    status.set("measuredLosses", ResourceJson.mapper().valueToTree(losses));
    return Optional.of(ResourceJson.read("status", status, RecoveryRunStatus.class));
  }

  private static MeasuredLoss loss(CustomResourceFact failover) {
    FailoverStatus status = ResourceJson.read("status", failover.status(), FailoverStatus.class);
    return new MeasuredLoss(
        failover.meta().uid(),
        Objects.requireNonNull(status.dataLoss()).verdict(),
        Steps.shortened(DataLossText.detailed(status)));
  }

  private MeasuredLossPolicy() {}
}
