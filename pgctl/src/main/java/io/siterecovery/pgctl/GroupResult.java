package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.VmPlan;
import io.siterecovery.pgctl.failover.VmPlan.Kind;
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
    static GroupResult untouched(GroupPlan plan) {
        return of(
                plan, plan.isDone() ? Outcome.SUCCEEDED : Outcome.REFUSED, GroupResult::asPlanned);
    }

    /** The Failover continues, and pgctl does not wait for it. */
    static GroupResult unfinished(GroupPlan plan, Outcome outcome) {
        return of(
                plan,
                outcome,
                vm ->
                        vm.kind() == Kind.READY || vm.kind() == Kind.IN_PROGRESS
                                ? State.IN_PROGRESS
                                : asPlanned(vm));
    }

    /** Something else has brought the group to the target. */
    static GroupResult arrived(GroupPlan plan) {
        return of(plan, Outcome.SUCCEEDED, vm -> vm.staysOff() ? State.OFF : State.RUNNING);
    }

    static GroupResult ended(GroupPlan plan, FailoverStatus end) {
        Outcome outcome = Outcome.of(end);
        boolean granted = outcome == Outcome.SUCCEEDED || outcome == Outcome.INCOMPLETE;
        return of(plan, outcome, vm -> granted ? asReported(vm, end) : asPlanned(vm));
    }

    private static GroupResult of(GroupPlan plan, Outcome outcome, Function<VmPlan, State> state) {
        return new GroupResult(
                plan.group(),
                outcome,
                plan.vms().stream().map(vm -> new Vm(vm.name(), state.apply(vm))).toList());
    }

    private static State asPlanned(VmPlan vm) {
        return switch (vm.kind()) {
            case AT_TARGET -> vm.staysOff() ? State.OFF : State.RUNNING;
            case NEEDS_CONFIRMATION -> State.UNCONFIRMED;
            case READY, WAITING, IN_PROGRESS, BLOCKED -> State.MISSING;
        };
    }

    /** A completed failover leaves a VM stopped only if its desired state is off. */
    private static State asReported(VmPlan vm, FailoverStatus end) {
        Optional<String> state =
                Objects.requireNonNullElse(end.virtualMachines(), List.<MemberProgress>of())
                        .stream()
                        .filter(
                                one ->
                                        one.name().equals(vm.name())
                                                && one.cluster().equals(end.targetCluster()))
                        .map(MemberProgress::state)
                        .findFirst();
        if (state.filter("Running"::equals).isPresent()) {
            return State.RUNNING;
        }
        boolean off = state.filter("Stopped"::equals).isPresent();
        return off && (Outcome.isCompleted(end) || vm.staysOff()) ? State.OFF : asPlanned(vm);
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
