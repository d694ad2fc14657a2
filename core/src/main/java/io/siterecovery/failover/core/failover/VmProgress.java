package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.failover.FailoverState.Active;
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
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatusMemberProgressBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the progress of each VM as it stops at the source or starts at the active site. */
public final class VmProgress {

  /** The site where VMs are stopped or started, and the power state that they are to reach. */
  private record Goal(ClusterId cluster, Power end) {}

  /**
   * @param was the state to which {@code observed} belongs, which began at {@code since}
   * @param next the state that is about to be stored; the same while the step lasts
   * @param before the stored progress: a VM that had reached its power state keeps its time
   * @return empty if no VM has been asked to stop or start yet
   */
  public static List<MemberProgress> of(
      Active was,
      Instant since,
      FailoverState next,
      Observation observed,
      @Nullable List<MemberProgress> before) {
    Optional<Goal> old = goal(was);
    Optional<Goal> goal = goal(next).or(() -> old);
    if (goal.isEmpty()) {
      return List.of();
    }
    Instant requestedAt = goal.equals(old) ? since : observed.now();
    double seconds = Duration.between(requestedAt, observed.now()).toMillis() / 1000.0;
    Observation scope = StepScope.of(next instanceof Active active ? active : was, observed);
    Side side =
        goal.get().cluster().equals(was.accepted().target()) ? scope.target() : scope.source();
    List<NotRecovered> left =
        next instanceof RollingBack ? List.of() : leftBehind(was, next, observed);
    Indexed<MemberProgress> stored =
        Indexed.by(MemberProgress::name, before == null ? List.of() : before);
    // A recall that fails before its transfer reports its VMs at the source.
    Indexed<Vm> shown = Indexed.by(Vm::name, side.vms());
    return Stream.concat(
            side.vms().stream()
                .map(vm -> of(vm, side.reachable(), goal.get(), seconds, stored.with(vm.name()))),
            left.stream()
                .filter(l -> shown.with(l.vm()).isEmpty())
                .map(l -> leftBehind(l, was.accepted().target())))
        .toList();
  }

  private static List<NotRecovered> leftBehind(
      Active was, FailoverState next, Observation observed) {
    AcceptedFailover accepted = was.accepted();
    return switch (next) {
      case Active active -> active.accepted().notRecovered();
      case Completed(var last, _) -> last.notRecovered();
      case Failed(_, var rolledBack) when !rolledBack ->
          NotRecovered.withOthers(accepted, observed.target()).notRecovered();
      case Pending _, DryRunPassed _, Failed _ -> accepted.notRecovered();
    };
  }

  /** The VMs that the plan does not recover. */
  public static List<MemberProgress> leftBehind(AcceptedFailover accepted) {
    return accepted.notRecovered().stream().map(l -> leftBehind(l, accepted.target())).toList();
  }

  private static MemberProgress leftBehind(NotRecovered left, ClusterId target) {
    return FailoverStatusMemberProgressBuilder.builder()
        .name(left.vm())
        .cluster(target.name())
        .state("LeftBehind")
        .reason(left.why())
        .build();
  }

  private static MemberProgress of(
      Vm vm, boolean reachable, Goal goal, double seconds, List<MemberProgress> before) {
    String cluster = goal.cluster().name();
    if (!reachable) {
      return FailoverStatusMemberProgressBuilder.builder()
          .name(vm.name())
          .cluster(cluster)
          .state("Unknown")
          .build();
    }
    String state = state(vm, goal.end());
    if (vm.power() != goal.end()) {
      return FailoverStatusMemberProgressBuilder.builder()
          .name(vm.name())
          .cluster(cluster)
          .state(state)
          .build();
    }
    return before.stream()
        .filter(m -> m.cluster().equals(cluster))
        .filter(m -> m.state().equals(state) && m.seconds() != null)
        .findFirst()
        .orElseGet(() ->
            FailoverStatusMemberProgressBuilder.builder()
                .name(vm.name())
                .cluster(cluster)
                .state(state)
                .seconds(seconds)
                .build());
  }

  private static String state(Vm vm, Power end) {
    return switch (vm.power()) {
      case UP -> "Running";
      case UNKNOWN -> "Unknown";
      case DOWN -> end == Power.DOWN || vm.waitsFor().isEmpty() ? "Stopped" : "Waiting";
      case BETWEEN -> end == Power.DOWN ? "Stopping" : "Starting";
    };
  }

  private static Optional<Goal> goal(FailoverState state) {
    return switch (state) {
      case StoppingVms s -> Optional.of(new Goal(s.accepted().source(), Power.DOWN));
      case Proving s -> Optional.of(new Goal(s.accepted().source(), Power.DOWN));
      case AwaitingOperator s -> Optional.of(new Goal(s.accepted().source(), Power.DOWN));
      case Granting s -> Optional.of(new Goal(s.accepted().source(), Power.DOWN));
      case RemovingTaints s -> Optional.of(new Goal(s.accepted().target(), Power.UP));
      case StartingVms s -> Optional.of(new Goal(s.accepted().target(), Power.UP));
      case Completed s -> Optional.of(new Goal(s.accepted().target(), Power.UP));
      case RollingBack s -> Optional.of(new Goal(s.accepted().source(), Power.UP));
      case Pending _, Closing _, DryRunPassed _, Failed _ -> Optional.empty();
    };
  }

  private VmProgress() {}
}
