package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.model.RunObservation.Owned;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A run whose Failovers, hooks and approver do their part, as far as the sites let them. */
abstract class RunWorld extends RunScene {

  private static final int MAX_TICKS = 200;

  boolean targetUp = true;
  boolean guestsHang;

  /** The run's Failovers that took a group after someone else had moved it. */
  final List<String> touchedAfterOthers = new ArrayList<>();

  private final Set<String> movedByOthers = new HashSet<>();
  private final Set<String> closed = new HashSet<>();
  private final Set<String> verified = new HashSet<>();

  RunWorld() {
    stages = DATA + APPROVAL + "}," + FRONT;
    extras =
        ",'beforeStop':[{'name':'drain','job':{'cronJob':'shop/drain'}}]"
            + ",'verify':[{'name':'check','job':{'cronJob':'shop/check'}}]"
            + ",'afterRollback':[{'name':'undrain','job':{'cronJob':'shop/undrain'}}]";
    for (String group : List.of(DB, WEB)) {
      groups.put(group, state(EAST, new Owned(1, true, Optional.empty())));
    }
  }

  /** As in the control plane, a run that has ended is not decided again. */
  @Override
  void reconcile() {
    if (!run.hasEnded()) {
      super.reconcile();
    }
  }

  /** In Stopping and RollingBack, web is held and db is stopping. */
  void reach(String phase) {
    if (phase.equals("emergency")) {
      start("'type':'emergency'");
      until(() -> run.status().phase() == Phase.WAITING);
      return;
    }
    startPlanned();
    if (phase.equals("Stopping") || phase.equals("RollingBack")) {
      until(() -> closed.size() == 2);
    }
    if (phase.equals("RollingBack")) {
      cancel();
    }
    until(() -> String.valueOf(run.status().phase()).equals(phase));
  }

  void settle() {
    reconcile();
    until(() -> run.hasEnded() || isPaused());
  }

  private boolean isPaused() {
    List<Step> waiting = run.steps().stream().filter(Step::awaitsDecision).toList();
    return !waiting.isEmpty() && waiting.stream().allMatch(Steps::hasFailed);
  }

  String outcome() {
    return (run.hasEnded() ? run.status().result() : run.status().phase())
        + " "
        + site(DB)
        + site(WEB);
  }

  /** Another Failover takes the group, which ends the run's own. */
  void move(String group, ClusterId to, String failover) {
    open().stream().filter(step -> step.name().equals(group)).forEach(this::fail);
    own(group, null, failover);
    own(group, to, failover);
    movedByOthers.add(group);
  }

  void delete(String group) {
    Owned before = owned(group);
    groups.put(
        group,
        new GroupState(
            Optional.empty(),
            false,
            false,
            Optional.empty(),
            Optional.of(new Owned(before.epoch() + 1, false, before.lastFailover()))));
    movedByOthers.add(group);
  }

  /** The first decision of a new instance knows only the quorum cluster. */
  void restart() {
    Map<String, GroupState> known = Map.copyOf(groups);
    Source before = source;
    done.clear();
    source = new Source.Unknown();
    sitesRespond = false;
    groups.replaceAll((_, group) ->
        new GroupState(group.activeSite(), false, group.busy(), Optional.empty(), group.owned()));
    reconcile();
    groups.putAll(known);
    source = before;
    sitesRespond = true;
  }

  void expireHolds() {
    pass(3600);
    open().forEach(this::fail);
  }

  void failUnverified() {
    Source lost = source;
    source = new Source.Reachable(now);
    open().stream().filter(step -> !verified.contains(step.child())).forEach(this::fail);
    source = lost;
  }

  private void until(BooleanSupplier reached) {
    for (int tick = 0; !reached.getAsBoolean(); tick++) {
      if (tick == MAX_TICKS) {
        throw new AssertionError("the run is stuck: " + run.status().message());
      }
      List<Step> steps = run.steps();
      open().forEach(this::play);
      steps.stream().filter(step -> !step.isGroup()).forEach(this::act);
      pass(10);
    }
  }

  private void act(Step step) {
    if (step.state() == StepState.WAITING) {
      answer("dba", step.name(), step.attempt(), Action.APPROVE);
    } else if (step.state() == StepState.RUNNING) {
      exit(step.name(), step.name().equals("check") && !targetUp ? 1 : 0);
    }
  }

  private List<Step> open() {
    return run.steps().stream()
        .filter(step -> step.isGroup() && GroupSteps.isActive(step))
        .toList();
  }

  private void play(Step step) {
    String name = child(step.name());
    boolean needsSource = !run.isEmergency() && !verified.contains(name);
    if (spec(step.name()).path("cancel").asBoolean()
        || !targetUp
        || (needsSource && source instanceof Source.Unreachable)
        || (guestsHang && closed.contains(name) && !verified.contains(name))) {
      fail(step);
    } else if (closed.add(name)) {
      if (movedByOthers.contains(step.name())) {
        touchedAfterOthers.add(name);
      }
      own(step.name(), null, name);
      reconcile();
    } else if (spec(step.name()).path("hold").asBoolean()) {
      verified.add(name);
      hold(step.name());
    } else {
      own(step.name(), WEST, name);
      report(step.name(), "{'state':'Completed','message':'it has ended'}");
    }
  }

  private void fail(Step step) {
    String name = child(step.name());
    if (closed.contains(name) && !(source instanceof Source.Unreachable)) {
      own(step.name(), EAST, name);
    } else if (source instanceof Source.Unreachable) {
      GroupState group = Objects.requireNonNull(groups.get(step.name()));
      groups.put(
          step.name(),
          new GroupState(group.activeSite(), false, false, Optional.empty(), group.owned()));
    }
    report(step.name(), "{'state':'Failed','message':'it has ended'}");
  }

  private void own(String group, @Nullable ClusterId site, String failover) {
    groups.put(
        group, state(site, new Owned(owned(group).epoch() + 1, true, Optional.of(failover))));
  }

  private static GroupState state(@Nullable ClusterId site, Owned owned) {
    return new GroupState(
        Optional.ofNullable(site),
        site != null,
        site == null,
        Optional.empty(),
        Optional.of(owned));
  }

  private Owned owned(String group) {
    return Objects.requireNonNull(groups.get(group)).owned().orElseThrow();
  }

  private String site(String group) {
    return Objects.requireNonNull(groups.get(group))
        .activeSite()
        .map(site -> site.equals(EAST) ? "s" : "t")
        .orElse("-");
  }
}
