package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.VmPreview;
import io.siterecovery.pgctl.operation.VmPreview.Kind;
import io.siterecovery.pgctl.resource.Group;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The state of one group's VMs when a command with {@code --all} finishes. */
record GroupResult(Group group, Outcome outcome, List<Vm> vms) {

  enum State {
    RUNNING,
    /** At the target, and still powered off as its owner left it. */
    OFF,
    IN_PROGRESS,
    UNCONFIRMED,
    MISSING
  }

  record Vm(String name, State state) {
    boolean hasArrived() {
      return state == State.RUNNING || state == State.OFF;
    }
  }

  /** No Failover was created. */
  static GroupResult untouched(GroupPreview preview) {
    return of(
        preview, preview.isDone() ? Outcome.SUCCEEDED : Outcome.REFUSED, GroupResult::asPreviewed);
  }

  /** The Failover continues, and pgctl does not wait for it. */
  static GroupResult unfinished(GroupPreview preview, Outcome outcome) {
    return of(
        preview,
        outcome,
        vm ->
            vm.kind() == Kind.READY || vm.kind() == Kind.IN_PROGRESS
                ? State.IN_PROGRESS
                : asPreviewed(vm));
  }

  /** Something else has brought the group to the target. */
  static GroupResult arrived(GroupPreview preview) {
    return of(preview, Outcome.SUCCEEDED, vm -> vm.staysOff() ? State.OFF : State.RUNNING);
  }

  static GroupResult ended(GroupPreview preview, FailoverStatus end) {
    Outcome outcome = Outcome.of(end);
    boolean granted = outcome == Outcome.SUCCEEDED || outcome == Outcome.INCOMPLETE;
    return of(preview, outcome, vm -> granted ? asReported(vm, end) : asPreviewed(vm));
  }

  private static GroupResult of(
      GroupPreview preview, Outcome outcome, Function<VmPreview, State> state) {
    return new GroupResult(
        preview.group(),
        outcome,
        preview.vms().stream().map(vm -> new Vm(vm.name(), state.apply(vm))).toList());
  }

  private static State asPreviewed(VmPreview vm) {
    return switch (vm.kind()) {
      case AT_TARGET -> vm.staysOff() ? State.OFF : State.RUNNING;
      case NEEDS_CONFIRMATION -> State.UNCONFIRMED;
      case READY, WAITING, IN_PROGRESS, BLOCKED -> State.MISSING;
    };
  }

  /** A completed failover leaves a VM stopped only if its desired state is off. */
  private static State asReported(VmPreview vm, FailoverStatus end) {
    Optional<String> state =
        Objects.requireNonNullElse(end.virtualMachines(), List.<MemberProgress>of()).stream()
            .filter(
                one -> one.name().equals(vm.name()) && one.cluster().equals(end.targetCluster()))
            .map(MemberProgress::state)
            .findFirst();
    if (state.filter("Running"::equals).isPresent()) {
      return State.RUNNING;
    }
    boolean off = state.filter("Stopped"::equals).isPresent();
    return off && (Outcome.isCompleted(end) || vm.staysOff()) ? State.OFF : asPreviewed(vm);
  }

  int count(State state) {
    return (int) vms.stream().filter(vm -> vm.state() == state).count();
  }

  int arrived() {
    return (int) vms.stream().filter(Vm::hasArrived).count();
  }

  boolean isComplete() {
    return arrived() == vms.size();
  }
}
