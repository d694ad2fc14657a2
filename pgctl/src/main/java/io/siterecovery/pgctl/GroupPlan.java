package io.siterecovery.pgctl;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.FailoverLocation.FailoverRequest;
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
        record Checked(FailoverRequest request, FailoverStatus dryRun) implements Basis {}

        /** A failover that is already in progress is watched instead of being requested again. */
        record Running(OpenFailover failover) implements Basis {}

        /** A run that is already open will recover the group. */
        record InRun(StoredRun run) implements Basis {}

        record Unchecked(String why) implements Basis {}
    }

    static GroupPlan checked(Group group, FailoverRequest request, FailoverStatus dryRun) {
        return new GroupPlan(
                group, VmPlan.of(dryRun, group.names()), new Basis.Checked(request, dryRun));
    }

    static GroupPlan running(Group group, OpenFailover failover) {
        boolean arrived =
                failover.target().filter(site -> site.equals(group.activeSite())).isPresent();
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

    static GroupPlan inRun(Group group, StoredRun run) {
        return new GroupPlan(
                group,
                group.names().stream().map(vm -> new VmPlan(vm, Kind.IN_PROGRESS)).toList(),
                new Basis.InRun(run));
    }

    static GroupPlan blocked(Group group, String why) {
        return new GroupPlan(
                group,
                group.names().stream().map(vm -> new VmPlan(vm, Kind.BLOCKED)).toList(),
                new Basis.Unchecked(why));
    }

    /** Returns a copy in which all VMs of one kind are reclassified as another. */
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
    Optional<FailoverRequest> request(boolean confirmed) {
        if (!(basis instanceof Basis.Checked(var request, _))) {
            return Optional.empty();
        }
        if (confirmed && has(Kind.NEEDS_CONFIRMATION)) {
            return Optional.of(request.forced());
        }
        return has(Kind.READY) ? Optional.of(request) : Optional.empty();
    }

    /** A successful dry run has no {@code dataLoss} if the target already owns the data. */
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

    /** The target cluster, once the control plane has resolved it. */
    Optional<String> target() {
        return switch (basis) {
            case Basis.Checked(_, var dryRun) ->
                    Optional.ofNullable(dryRun.targetCluster()).or(() -> VmPlan.target(dryRun));
            case Basis.Running(var failover) -> failover.target();
            case Basis.InRun(var run) -> Optional.ofNullable(run.status().targetCluster());
            case Basis.Unchecked _ -> Optional.empty();
        };
    }

    /** Why the whole group is refused; empty if it is not. */
    String refusal() {
        return switch (basis) {
            case Basis.Checked(_, var dryRun) ->
                    Outcome.isCompleted(dryRun) ? "" : FailoverSummary.plain(dryRun);
            case Basis.Unchecked(var why) -> why;
            case Basis.Running _, Basis.InRun _ -> "";
        };
    }

    /** The reason code of a refused dry run; empty otherwise. */
    String reason() {
        return basis instanceof Basis.Checked(_, var dryRun) && !Outcome.isCompleted(dryRun)
                ? Outcome.reason(dryRun)
                : "";
    }
}
