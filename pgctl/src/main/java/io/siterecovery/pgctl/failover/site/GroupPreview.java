package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.VmPreview;
import io.siterecovery.pgctl.operation.VmPreview.Kind;
import io.siterecovery.pgctl.overview.OpenFailover;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.StoredRun;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What a command with {@code --all} will do with one group, VM by VM. */
record GroupPreview(Group group, List<VmPreview> vms, Basis basis) {

  /** Where the preview comes from. */
  sealed interface Basis {
    record Checked(FailoverRequest request, FailoverStatus dryRun) implements Basis {}

    /** A failover that is already in progress is watched instead of being requested again. */
    record Running(OpenFailover failover) implements Basis {}

    /** A run that is already open will recover the group. */
    record InRun(StoredRun run) implements Basis {}

    record Unchecked(String why) implements Basis {}
  }

  static GroupPreview checked(Group group, FailoverRequest request, FailoverStatus dryRun) {
    return new GroupPreview(
        group, VmPreview.of(dryRun, group.names()), new Basis.Checked(request, dryRun));
  }

  static GroupPreview running(Group group, OpenFailover failover) {
    boolean arrived = failover.target().filter(site -> site.equals(group.activeSite())).isPresent();
    Set<String> running =
        group.members().stream()
            .filter(vm -> arrived && vm.state().equals("Running"))
            .map(Group.Vm::name)
            .collect(Collectors.toSet());
    return new GroupPreview(
        group,
        group.names().stream()
            .map(vm -> new VmPreview(vm, running.contains(vm) ? Kind.AT_TARGET : Kind.IN_PROGRESS))
            .toList(),
        new Basis.Running(failover));
  }

  static GroupPreview inRun(Group group, StoredRun run) {
    return new GroupPreview(
        group,
        group.names().stream().map(vm -> new VmPreview(vm, Kind.IN_PROGRESS)).toList(),
        new Basis.InRun(run));
  }

  static GroupPreview blocked(Group group, String why) {
    return new GroupPreview(
        group,
        group.names().stream().map(vm -> new VmPreview(vm, Kind.BLOCKED)).toList(),
        new Basis.Unchecked(why));
  }

  /** Returns a copy in which all VMs of one kind are reclassified as another. */
  GroupPreview with(Kind was, Kind now) {
    return new GroupPreview(
        group, vms.stream().map(vm -> vm.kind() == was ? vm.as(now) : vm).toList(), basis);
  }

  List<VmPreview> vms(Kind kind) {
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
    return mayLoseData(true)
        ? DataLossText.brief(dryRun.dataLoss())
        : vms.stream().allMatch(vm -> vm.disksLeftBehind().isEmpty())
            ? "none"
            : "disks stay behind";
  }

  /** The target cluster, once the control plane has resolved it. */
  Optional<String> target() {
    return switch (basis) {
      case Basis.Checked(_, var dryRun) ->
          Optional.ofNullable(dryRun.targetCluster()).or(() -> VmPreview.target(dryRun));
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
