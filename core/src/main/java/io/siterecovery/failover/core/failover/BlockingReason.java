package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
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
import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.refusal.ManualAction;
import io.siterecovery.failover.core.refusal.SuspendedIo;
import io.siterecovery.failover.core.repair.DrbdCommands;
import io.siterecovery.failover.core.status.Outage;
import java.util.List;
import java.util.Optional;

/**
 * Explains why a failover is still in its current step, by finding the reason it would fail with if
 * its deadline had passed. Empty if the step needs no explanation.
 */
public final class BlockingReason {

  public static final String BEHIND = "waiting: " + OutageMessages.BEHIND;

  private static final int MAX_NAMES = 5;

  public static String of(FailoverRequest request, Preflight.Observed observed) {
    Optional<Outage> outage = Outage.ofAllSites(observed.clusters().values());
    if (outage.isPresent()) {
      return of(outage.get());
    }
    FailoverState atTheDeadline =
        Preflight.evaluate(
            new Pending(FailoverTimeouts.justPassed(observed.now())), request, observed);
    Optional<String> why =
        atTheDeadline instanceof Failed failed
            ? Optional.of(soFar(failed.why()))
            : observed
                .lockReleasePending()
                .or(observed::queueReason)
                .or(() -> wouldBeLeft(atTheDeadline));
    return why.map(w -> "waiting: " + w).orElse("");
  }

  /** The VMs that the others wait for, and would fail over without. */
  private static Optional<String> wouldBeLeft(FailoverState atTheDeadline) {
    List<NotRecovered> left =
        switch (atTheDeadline) {
          case Active active -> active.accepted().notRecovered();
          case DryRunPassed passed -> passed.accepted().notRecovered();
          default -> List.of();
        };
    return left.isEmpty() ? Optional.empty() : Optional.of(NotRecovered.describe(left));
  }

  public static String of(Outage outage) {
    return "waiting: " + outage.description();
  }

  public static String of(Active state, Observation observed, String deployment) {
    return switch (state) {
      case StoppingVms s ->
          joined(
              namesOfVmsNot(Power.DOWN, observed.source()),
              VmMessages.hint(
                  PendingCommands.frozenSource(s.accepted(), StepScope.of(s, observed))));
      case StartingVms s ->
          joined(
              namesOfVmsNot(Power.UP, observed.target()),
              manualAction(PendingCommands.toStart(s, observed))
                  + VmMessages.hint(AfterTransfer.obstacles(s.accepted(), observed)));
      case RollingBack _ -> namesOfVmsNot(Power.UP, observed.source());
      case Proving s when s.held() -> "";
      case Proving s -> late(s, FailoverPolicy.atDeadline(s, observed, deployment));
      case AwaitingOperator s -> besidesCommands(s, observed, deployment);
      case Closing _, Granting _, RemovingTaints _ -> "";
    };
  }

  /** The commands that keep VMs from stopping or starting until an administrator runs them. */
  public static List<String> commands(Active state, Observation observed) {
    return switch (state) {
      case StoppingVms s ->
          PendingCommands.frozenSource(s.accepted(), StepScope.of(s, observed))
              .filter(SuspendedIo::emergency)
              .flatMap(SuspendedIo::release)
              .map(ManualAction::commands)
              .orElse(List.of());
      case StartingVms s -> DrbdCommands.texts(PendingCommands.toStart(s, observed).manual());
      case Closing _, Proving _, AwaitingOperator _, Granting _, RemovingTaints _, RollingBack _ ->
          List.of();
    };
  }

  /** Explains why the commands are manual, or what is still missing after they have run. */
  private static String besidesCommands(
      AwaitingOperator s, Observation observed, String deployment) {
    Optional<PendingCommands> pending =
        FailoverPolicy.pending(s, observed, deployment).filter(p -> !p.all().isEmpty());
    if (pending.isPresent()) {
      return pending.get().awaitsAgents()
          ? ""
          : "node agents cannot run these commands: " + pending.get().whyManual();
    }
    return FailoverPolicy.atDeadline(s, observed, deployment) instanceof RollingBack undone
        ? "waiting: " + soFar(undone.why())
        : "";
  }

  /** Each of the clauses begins with a semicolon. */
  private static String joined(String vms, String clauses) {
    return vms.isEmpty() ? clauses.replaceFirst("^; ", "") : vms + clauses;
  }

  private static String soFar(Refusal refusal) {
    return Message.of(refusal.cause()).textWhileWaiting();
  }

  private static String manualAction(PendingCommands pending) {
    return pending.manual().isEmpty() ? "" : "; " + DrbdCommands.manualAction(pending.manual());
  }

  private static String late(Proving now, FailoverState then) {
    return switch (then) {
      case RollingBack undone -> "waiting: " + soFar(undone.why());
      case Failed failed -> "waiting: " + soFar(failed.why());
      case Granting(var accepted, _, _, _, _) when !accepted.equals(now.accepted()) ->
          "waiting: "
              + NotRecovered.describe(
                  accepted.notRecovered().stream()
                      .filter(l -> !now.accepted().notRecovered().contains(l))
                      .toList());
      default -> "";
    };
  }

  private static String namesOfVmsNot(Power end, Side side) {
    if (!side.reachable()) {
      return VmMessages.API_UNREACHABLE;
    }
    List<String> names = side.vms().stream().filter(vm -> vm.power() != end).map(Vm::name).toList();
    if (names.isEmpty()) {
      return "";
    }
    String shown = String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())));
    int more = names.size() - MAX_NAMES;
    return (end == Power.UP ? "not running yet: " : "not stopped yet: ")
        + shown
        + (more > 0 ? " and " + more + " more" : "");
  }

  private BlockingReason() {}
}
