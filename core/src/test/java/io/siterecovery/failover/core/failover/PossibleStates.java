package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;

import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import io.siterecovery.model.FailoverSpec.RestoredPvc;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Draws the stored state of a running failover. */
final class PossibleStates {

  static final FromSnapshot FROM_SNAPSHOT =
      new FromSnapshot(
          "vm",
          NOW.minusSeconds(3600),
          List.of(new RestoredPvc(Fixtures.replication().volumes().getFirst().pvc(), "restored")));

  private static final AcceptedFailover USUAL = Fixtures.accepted();
  private static final Instant BEFORE_OPERATOR_TIMEOUT =
      NOW.minus(USUAL.limits().operator()).minusSeconds(1);

  private final Choices choose;
  private final List<Supplier<Active>> states;

  PossibleStates(Choices choose) {
    this.choose = choose;
    this.states =
        List.of(
            () -> new Closing(accepted(), choose.deadline()),
            () -> new StoppingVms(accepted(), choose.deadline()),
            () ->
                new Proving(
                    accepted(), proofFrom(), /* held= */ choose.either(), choose.deadline()),
            () -> new AwaitingOperator(accepted(), proofFrom(), commands(), choose.deadline()),
            () ->
                new Granting(
                    accepted(),
                    proofFrom(),
                    choose.anyOf(Rule.values()),
                    overridden(),
                    choose.deadline()),
            () -> new RemovingTaints(accepted(), taintRemoval()),
            () ->
                new StartingVms(
                    accepted(), choose.rarely(taintRemoval()), waiting(), choose.deadline()),
            () -> new RollingBack(accepted(), rollbackReason(), waiting(), choose.deadline()));
  }

  Active active() {
    return choose.anyOf(states).get();
  }

  private AcceptedFailover accepted() {
    boolean retry = choose.rarely();
    boolean recall = !retry && choose.either();
    Kind kind = choose.oftenFirstOf(List.of(Kind.values()));
    return new AcceptedFailover(
        USUAL.uid(),
        USUAL.name(),
        USUAL.origin(),
        USUAL.originName(),
        GROUP,
        /* source= */ retry ? TARGET : SOURCE,
        TARGET,
        kind,
        /* forced= */ kind == Kind.CONFIRMED_EMERGENCY || choose.rarely(),
        /* startedAt= */ choose.either() ? NOW : BEFORE_OPERATOR_TIMEOUT,
        USUAL.limits(),
        choose.rarelyOneOf(List.of(new NotRecovered("b", "it did not stop"))),
        /* recalled= */ recall ? Set.of("vm") : Set.of(),
        /* wasHeld= */ choose.either(),
        kind == Kind.CONFIRMED_EMERGENCY ? choose.rarely(FROM_SNAPSHOT) : Optional.empty());
  }

  /** Rarely beyond the end of the topics, as after they were recreated. */
  private Map<String, Long> proofFrom() {
    return choose.rarely() ? Map.of("site1", 1_000L, "site2", 2_000L) : CLOSED_AT;
  }

  private List<String> commands() {
    return choose.either() ? List.of() : List.of("drbdsetup primary --force pvc-1");
  }

  private List<String> overridden() {
    return choose.rarelyOneOf(List.of("n3 is unreachable"));
  }

  private TaintRemovalRecord taintRemoval() {
    return TaintRemovalRecord.until(choose.deadline());
  }

  private Optional<List<String>> waiting() {
    return choose.rarely(List.of("b"));
  }

  private Refusal rollbackReason() {
    return new Refusal(
        choose.either()
            ? new FailureCause.Cancelled()
            : new FailureCause.SourceLost(GROUP, SOURCE, TARGET));
  }
}
