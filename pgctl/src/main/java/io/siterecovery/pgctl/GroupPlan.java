package io.siterecovery.pgctl;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.OrderLocation.Wish;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.VmPlan;
import io.siterecovery.pgctl.failover.VmPlan.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What a command with {@code --all} will do with one group, VM by VM. */
record GroupPlan(Group group, List<VmPlan> vms, Basis basis) {

    /** Where the plan comes from. */
    sealed interface Basis {
        record Checked(Wish wish, FailoverStatus dryRun) implements Basis {}

        /** A failover that is in progress is followed, not requested again. */
        record Running(OpenFailover failover) implements Basis {}

        record Unchecked(String why) implements Basis {}
    }

    static GroupPlan checked(Group group, Wish wish, FailoverStatus dryRun) {
        return new GroupPlan(
                group, VmPlan.of(dryRun, group.names()), new Basis.Checked(wish, dryRun));
    }

    static GroupPlan running(Group group, OpenFailover failover) {
        boolean arrived = failover.target().filter(site -> site.equals(group.holder())).isPresent();
        Set<String> running =
                group.members().stream()
                        .filter(vm -> arrived && vm.state().equals("Running"))
                        .map(Group.Vm::name)
                        .collect(Collectors.toSet());
        return new GroupPlan(
                group,
                group.names().stream()
                        .map(
                                vm ->
                                        new VmPlan(
                                                vm,
                                                running.contains(vm)
                                                        ? Kind.AT_TARGET
                                                        : Kind.IN_PROGRESS))
                        .toList(),
                new Basis.Running(failover));
    }

    static GroupPlan blocked(Group group, String why) {
        return new GroupPlan(
                group,
                group.names().stream().map(vm -> new VmPlan(vm, Kind.BLOCKED)).toList(),
                new Basis.Unchecked(why));
    }

    /** The same plan with all VMs of one kind counted as another. */
    GroupPlan with(Kind was, Kind now) {
        return new GroupPlan(
                group, vms.stream().map(vm -> vm.kind() == was ? vm.as(now) : vm).toList(), basis);
    }

    List<VmPlan> vms(Kind kind) {
        return vms.stream().filter(vm -> vm.kind() == kind).toList();
    }

    boolean has(Kind kind) {
        return vms.stream().anyMatch(vm -> vm.kind() == kind);
    }

    boolean isDone() {
        return vms.stream().allMatch(vm -> vm.kind() == Kind.AT_TARGET);
    }

    /**
     * The Failover to create now. It has {@code force} only if a VM needs the confirmation and the
     * user has given it.
     */
    Optional<Wish> request(boolean confirmed) {
        if (!(basis instanceof Basis.Checked(var wish, _))) {
            return Optional.empty();
        }
        if (confirmed && has(Kind.NEEDS_CONFIRMATION)) {
            return Optional.of(wish.forced());
        }
        return has(Kind.READY) ? Optional.of(wish) : Optional.empty();
    }

    /** A dry run that passes reports no loss if the target owns the data already. */
    boolean mayLoseData(boolean confirmed) {
        if (request(confirmed).isEmpty() || !(basis instanceof Basis.Checked(_, var dryRun))) {
            return false;
        }
        FailoverStatus.DataLoss loss = dryRun.dataLoss();
        return loss == null
                ? confirmed && has(Kind.NEEDS_CONFIRMATION)
                : !loss.verdict().equals("NoLoss");
    }

    /** The data loss of the VMs that can fail over; a dash if none can. */
    String dataLoss() {
        if (request(true).isEmpty() || !(basis instanceof Basis.Checked(_, var dryRun))) {
            return "-";
        }
        return mayLoseData(true) ? DataLossText.of(dryRun) : "none";
    }

    /** The name of the target cluster, if the control plane has named it. */
    Optional<String> target() {
        return switch (basis) {
            case Basis.Checked(_, var dryRun) ->
                    Optional.ofNullable(dryRun.targetCluster()).or(() -> VmPlan.target(dryRun));
            case Basis.Running(var failover) -> failover.target();
            case Basis.Unchecked _ -> Optional.empty();
        };
    }

    /** Why the whole group is refused; empty if it is not. */
    String refusal() {
        return switch (basis) {
            case Basis.Checked(_, var dryRun) ->
                    Outcome.isCompleted(dryRun) ? "" : FailoverSummary.plain(dryRun);
            case Basis.Unchecked(var why) -> why;
            case Basis.Running _ -> "";
        };
    }

    /** The reason of a refused dry run in one word; empty if there is none. */
    String reason() {
        return basis instanceof Basis.Checked(_, var dryRun) && !Outcome.isCompleted(dryRun)
                ? Outcome.reason(dryRun)
                : "";
    }
}
