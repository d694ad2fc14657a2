package io.siterecovery.failover.failovers.store;

import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.FailoverStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a Failover. A condition stays true until the failover is rolled back or
 * finishes.
 */
final class FailoverConditions {

  private static final String FORCED_TAINTS =
      "taints were removed by force although these groups have running VMs on the nodes: ";

  private static final String OVERRIDDEN = ConditionType.SAFETY_OVERRIDDEN.type();
  private static final String HELD = "Held";
  private static final String WAS_HELD = "VerifiedWhileHeld";
  private static final String JOINED = "AllVmsJoined";
  private static final String CONFIRMED = "Confirmed";

  private static final String CLIENT_PREFIX = " (requested through ";

  /** The reason if an admission policy of the cluster refuses to start the VMs. */
  private static final String ADMISSION = "Admission";

  private final Map<String, Condition> all = new LinkedHashMap<>();
  private final FailoverRequest request;
  private final Instant now;

  private FailoverConditions(
      FailoverRequest request, @Nullable List<Condition> before, Instant now) {
    this.request = request;
    if (before != null) {
      before.forEach(c -> all.put(c.type(), c));
    }
    this.now = now;
  }

  static List<Condition> of(Stored stored, FailoverState next, Progress progress, Instant now) {
    FailoverStatus before = stored.status();
    FailoverConditions conditions =
        new FailoverConditions(stored.request(), before.conditions(), now);
    conditions.update(next, progress, String.valueOf(before.sourceCluster()));
    conditions.overrides(next, before, FailoverStatuses.client(before, progress));
    return List.copyOf(conditions.all.values());
  }

  static boolean isHeld(FailoverStatus status) {
    return status.conditions() != null
        && status.conditions().stream().anyMatch(c -> c.type().equals(HELD));
  }

  static Optional<Instant> heldSince(FailoverStatus status) {
    return Objects.requireNonNullElse(status.conditions(), List.<Condition>of()).stream()
        .filter(c -> c.type().equals(HELD))
        .findFirst()
        .map(Condition::lastTransitionTime);
  }

  static boolean wasHeld(FailoverStatus status) {
    return status.conditions() != null
        && status.conditions().stream().anyMatch(c -> c.type().equals(WAS_HELD));
  }

  static Optional<String> unjoined(FailoverStatus status) {
    return Objects.requireNonNullElse(status.conditions(), List.<Condition>of()).stream()
        .filter(c -> c.type().equals(JOINED))
        .findFirst()
        .map(Condition::message);
  }

  private void update(FailoverState next, Progress progress, String source) {
    AcceptedFailover accepted = FailoverStatuses.planOf(next);
    if (accepted != null && accepted.wasHeld() && !(next instanceof RollingBack)) {
      set(
          WAS_HELD,
          "True",
          "Verified",
          "%s has all data, so the failover can finish without %s"
              .formatted(accepted.target(), accepted.source()));
    } else {
      all.remove(WAS_HELD);
    }
    if (next instanceof Proving s && s.held()) {
      set(HELD, "True", "Verified", "waiting to be released");
    } else {
      all.remove(HELD);
    }
    switch (next) {
      case Pending _, Closing _, AwaitingOperator _ -> {}
      case StoppingVms s -> {
        locked(s.accepted());
        fenced(s.accepted(), progress.fence());
      }
      case Proving s -> {
        locked(s.accepted());
        if (!all.containsKey("SourceFenced")) {
          set(
              "SourceFenced",
              "Unknown",
              "Pending",
              s.accepted().source() + " is unreachable, so it is fenced only by DRBD");
        }
      }
      case Granting s -> verified(s);
      case RemovingTaints s -> {
        set("Granted", "True", "Granted", "ownership transferred to " + s.accepted().target());
        untainted(s.work());
      }
      case StartingVms s -> {
        set("Granted", "True", "Granted", "ownership transferred to " + s.accepted().target());
        notRecovered(s.accepted());
        s.work().ifPresent(this::untainted);
      }
      case RollingBack _ -> {
        // The source stays fenced until ownership has returned to it.
        if (progress.closedEpoch() == null) {
          rolledBack(source);
        }
      }
      case Completed _ when request.isReprotect() ->
          ended("True", "Completed", FailoverStatuses.message(request, next));
      case Completed c -> {
        notRecovered(c.accepted());
        c.unjoined().ifPresent(sentence -> set(JOINED, "False", "NotJoined", sentence));
        set("TargetRunning", "True", "Running", "VMs are running on " + c.accepted().target());
        ended("True", "Completed", FailoverStatuses.message(request, next));
      }
      case DryRunPassed _ -> ended("True", "DryRun", FailoverStatuses.message(request, next));
      case Failed f -> {
        if (f.rolledBack()) {
          rolledBack(source);
          set("RolledBack", "True", "Undone", "the failover was rolled back");
        }
        ended("False", f.why().reason(), FailoverStatuses.message(request, next));
      }
    }
  }

  private void locked(AcceptedFailover accepted) {
    set("LockHeld", "True", "Closed", "this failover holds the lock on " + accepted.group());
  }

  /**
   * @param by absent if this instance has not checked the fence; the condition then stays as it is
   */
  private void fenced(AcceptedFailover accepted, @Nullable String by) {
    if (by == null && all.containsKey("SourceFenced")) {
      return;
    }
    if (ADMISSION.equals(by)) {
      set("SourceFenced", "True", ADMISSION, "VMs cannot be started on " + accepted.source());
    } else {
      set(
          "SourceFenced",
          "False",
          "NotEnforced",
          accepted.source() + " does not enforce the fence");
    }
  }

  private void verified(Granting s) {
    String source = s.accepted().source().name();
    // Without force, only the out-of-service taint lets a failover skip a node.
    boolean byTaint = !s.accepted().isConfirmed() && !s.overridden().isEmpty();
    String how =
        switch (s.by()) {
          case P ->
              "no VMs are running on %s, and all data is replicated to %s"
                  .formatted(source, s.accepted().target());
          case R -> "no VMs are running on " + source;
          case Q -> source + " has lost DRBD quorum and can no longer write";
          case F ->
              byTaint
                  ? "no VMs are running on %s, whose out-of-service nodes count as powered off"
                      .formatted(source)
                  : "the nodes of %s are unreachable, and a user confirmed that they are powered off"
                      .formatted(source);
        };
    set("SourceStopped", "True", s.by().name(), how);
  }

  /** Lists every check that was overridden so far, under the reason of the first. */
  private void overrides(FailoverState next, FailoverStatus before, @Nullable String client) {
    AcceptedFailover accepted = FailoverStatuses.planOf(next);
    if (accepted == null) {
      return;
    }
    FailoverStatus.Operation was = before.operation();
    List<String> skipped =
        Objects.requireNonNullElse(FailoverStatuses.skippedNodes(next, was), List.of());
    Map<String, String> byReason = new LinkedHashMap<>();
    if (!accepted.isConfirmed() && !skipped.isEmpty()) {
      byReason.put(
          "OutOfService",
          "unreachable nodes of %s count as powered off: %s"
              .formatted(accepted.source(), String.join(", ", skipped)));
    } else {
      if (Rule.F.name().equals(FailoverStatuses.rule(next, was))) {
        byReason.put(
            CONFIRMED,
            "could not verify that %s had stopped; a user confirmed it by setting force"
                .formatted(accepted.source()));
      }
      if (!skipped.isEmpty()) {
        byReason.put(
            "HostsPassedOver",
            "replica problems accepted for the start on %s: %s"
                .formatted(accepted.target(), String.join(", ", skipped)));
      }
    }
    Optional.ofNullable(FailoverStatuses.taints(next, was))
        .map(FailoverStatus.Taints::despite)
        .filter(groups -> !groups.isEmpty())
        .map(groups -> AffectedGroups.ofNames(groups).described(accepted.group().namespace()))
        .ifPresent(groups -> byReason.put("TaintsRemoved", FORCED_TAINTS + groups));
    // Clients choose their own field manager name, so it is not verified.
    String through = client == null ? "" : CLIENT_PREFIX + client + ", unverified)";
    byReason.keySet().stream()
        .findFirst()
        .ifPresent(reason ->
            set(OVERRIDDEN, "True", reason, String.join("; ", byReason.values()) + through));
  }

  private void notRecovered(AcceptedFailover accepted) {
    if (!accepted.notRecovered().isEmpty()) {
      set(
          "LeftBehind",
          "True",
          "HeldStopped",
          "not recovered on "
              + accepted.target()
              + ": "
              + NotRecovered.describe(accepted.notRecovered()));
    }
  }

  private void rolledBack(String source) {
    String message = "rolled back; " + source + " is the active site again";
    setFalse("SourceFenced", "GivenBack", message);
    setFalse("SourceStopped", "GivenBack", message);
  }

  private void ended(String succeeded, String reason, String message) {
    setFalse("LockHeld", "Released", "the failover has finished");
    set("Succeeded", succeeded, reason, message);
  }

  private void untainted(TaintRemovalRecord work) {
    if (!work.waitsFor().isEmpty()) {
      set("TaintsRemoved", "False", "Waiting", work.waitsFor());
    } else if (!work.removed().isEmpty()) {
      set("TaintsRemoved", "True", "Removed", String.join(", ", work.removed()));
    }
  }

  /** Sets a condition to false, if it was ever true. */
  private void setFalse(String type, String reason, String message) {
    if (all.containsKey(type)) {
      set(type, "False", reason, message);
    }
  }

  private void set(String type, String status, String reason, String message) {
    Condition old = all.get(type);
    Instant since =
        old != null && old.status().equals(status) && old.lastTransitionTime() != null
            ? old.lastTransitionTime()
            : now;
    all.put(type, new Condition(type, status, reason, message, since, null));
  }
}
