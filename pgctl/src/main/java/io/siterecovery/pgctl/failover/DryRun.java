package io.siterecovery.pgctl.failover;

import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Groups;
import java.util.List;
import java.util.Optional;

/** {@code pgctl failover --dry-run}: reports what a failover would do. */
final class DryRun {

  private final Connection clusters;
  private final Terminal terminal;
  private final FailoverLocation location;
  private final FailoverRequest request;

  DryRun(Connection clusters, FailoverLocation location, FailoverRequest request) {
    this.clusters = clusters;
    this.terminal = clusters.terminal();
    this.location = location;
    this.request = request;
  }

  int report(FailoverStatus result) {
    terminal.println("Pre-flight checks:");
    boolean passed = Outcome.isCompleted(result);
    String reason = Outcome.reason(result);
    List<Group> observed =
        clusters.workloads().stream()
            .flatMap(site -> Groups.find(site, location.name()).stream())
            .toList();
    check(passed, observed.size() >= 2, "Protection Group exists on both clusters", "");
    Optional<Condition> synced =
        observed.stream().flatMap(group -> group.condition(Group.SYNCED).stream()).findFirst();
    boolean defined =
        synced.filter(one -> one.status().equals("True")).isPresent()
            && !reason.equals("DefinitionsMissing");
    String detail = defined ? "" : synced.map(Condition::message).orElse("no status yet");
    check(passed, defined, "VM definitions exist on target cluster", detail);
    check(passed, defined, "PVC definitions exist on target cluster", "");
    check(passed, defined, "PV definitions exist on target cluster", "");
    check(
        passed,
        !reason.equals("UnsafeToRemoveTaints"),
        "No other Protection Groups running on target nodes with DRBD taints",
        "");
    boolean healthy = observed.stream().anyMatch(Group::isReplicationHealthy);
    check(passed, healthy, "DRBD replication healthy", "");
    terminal.println("Estimated failover time: " + estimate(result));
    FailoverSummary.forecast(terminal, location.name(), result);
    terminal.println("Ready for failover: " + readiness(result));
    return passed
        ? Outcome.SUCCEEDED.code()
        : new FailoverSummary(terminal, location.name(), request, location).refused(result);
  }

  private String readiness(FailoverStatus result) {
    if (!Outcome.isCompleted(result)) {
      return terminal.red("NO");
    }
    return Outcome.notRecovered(result).isEmpty()
        ? terminal.green("YES")
        : terminal.yellow("PARTLY");
  }

  /**
   * The control plane decides, and these lines are read from the group's status. An emergency
   * failover needs less than they describe, so only a refusal has failed checks.
   */
  private void check(boolean isAccepted, boolean isTrue, String what, String detail) {
    String more = detail.isEmpty() ? "" : ". " + detail;
    if (isTrue) {
      terminal.success(what);
    } else if (isAccepted) {
      terminal.warning(what + ": not confirmed, but not required for this failover" + more);
    } else {
      terminal.failure(what + ": failed" + more);
    }
  }

  /** Scripts match the word "seconds" in this line. */
  private static String estimate(FailoverStatus dryRun) {
    return dryRun.estimate() == null
        ? "unknown (no previous failover)"
        : dryRun.estimate().described(seconds -> seconds + " seconds");
  }
}
