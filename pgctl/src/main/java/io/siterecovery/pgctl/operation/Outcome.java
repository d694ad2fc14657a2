package io.siterecovery.pgctl.operation;

import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import java.util.List;
import java.util.Objects;

/** The result of a failover, and its exit code. */
public enum Outcome {
  SUCCEEDED(0),
  /** Nothing was changed. */
  REFUSED(1),
  /** The failover started and was rolled back. */
  ROLLED_BACK(3),
  /** The target owns the group, but some of its VMs are not running. */
  INCOMPLETE(4),
  /** pgctl stopped waiting. The failover continues. */
  TIMED_OUT(5),
  /** A recovery run is waiting for a decision. */
  WAITING(6);

  private final int code;

  Outcome(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** The outcome of a finished Failover. */
  public static Outcome of(FailoverStatus status) {
    if (isCompleted(status)) {
      return notRecovered(status).isEmpty() ? SUCCEEDED : INCOMPLETE;
    }
    if (is(status, "Granted")) {
      return INCOMPLETE;
    }
    return conditions(status).stream().anyMatch(c -> c.type().equals("LockHeld"))
        ? ROLLED_BACK
        : REFUSED;
  }

  /** True if the failover completed, or the dry run passed. */
  public static boolean isCompleted(FailoverStatus status) {
    return "Completed".equals(status.state());
  }

  /** The VMs that were not recovered. */
  public static List<MemberProgress> notRecovered(FailoverStatus status) {
    return Objects.requireNonNullElse(status.virtualMachines(), List.<MemberProgress>of()).stream()
        .filter(vm -> vm.state().equals("LeftBehind"))
        .toList();
  }

  public static boolean is(FailoverStatus status, String type) {
    return conditions(status).stream()
        .anyMatch(c -> c.type().equals(type) && c.status().equals("True"));
  }

  /** Message of a condition; empty if there is no such condition. */
  public static String message(FailoverStatus status, String type) {
    return conditions(status).stream()
        .filter(c -> c.type().equals(type))
        .map(Condition::message)
        .findFirst()
        .orElse("");
  }

  /** The reason code of the result, which {@code pgctl explain} can look up. */
  public static String reason(FailoverStatus status) {
    return reason(status, "Succeeded");
  }

  public static String reason(FailoverStatus status, String type) {
    return conditions(status).stream()
        .filter(c -> c.type().equals(type))
        .map(Condition::reason)
        .findFirst()
        .orElse("");
  }

  private static List<Condition> conditions(FailoverStatus status) {
    return Objects.requireNonNullElse(status.conditions(), List.of());
  }
}
