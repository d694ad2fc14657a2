package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.firstLine;
import static io.siterecovery.failover.core.status.FindingLists.items;
import static io.siterecovery.model.UserText.count;
import static io.siterecovery.model.UserText.names;

import io.siterecovery.failover.core.status.DeploymentState.OpenFailover;
import io.siterecovery.failover.core.status.DeploymentState.OpenRun;
import io.siterecovery.model.Availability;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Awaited;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The findings about failovers and runs that have not finished. */
record OperationFindings(DeploymentState state) {

  List<Finding> all() {
    List<Finding> found = new ArrayList<>(state.runs().stream().map(this::ofRun).toList());
    Set<String> ofRuns =
        state.runs().stream()
            .flatMap(run -> items(run.status().steps()))
            .flatMap(step -> Stream.ofNullable(step.child()))
            .collect(Collectors.toSet());
    state.failovers().stream()
        .filter(failover -> !ofRuns.contains(failover.name()))
        .map(this::ofFailover)
        .forEach(found::add);
    List<OpenFailover> waiting =
        state.failovers().stream()
            .filter(failover -> failover.status().manualCommands() != null)
            .toList();
    if (!waiting.isEmpty()) {
      found.add(
          FindingType.AWAITING_OPERATOR
              .raise(
                  null,
                  "VMs stay down until an administrator runs commands for "
                      + names(waiting, failover -> failover.group().toString()))
              .withSubjects(waiting.stream().map(OperationFindings::subject).toList())
              .withAction(
                  Action.run(
                      waiting.stream()
                          .flatMap(failover -> items(failover.status().manualCommands()))
                          .toList())));
    }
    return found;
  }

  private Finding ofRun(OpenRun run) {
    RecoveryRunStatus status = run.status();
    Subject subject = new Subject("RecoveryRun", null, run.name());
    String title = "Run " + run.name() + (run.plan() == null ? "" : " of plan " + run.plan());
    if (status.phase() != RecoveryRunStatus.Phase.WAITING) {
      return FindingType.IN_OPERATION
          .raise(subject, title + " is in progress")
          .withDetails(firstLine(status.described()))
          .withAction(watch(Action.of(Action.WATCH_RUN)));
    }
    Optional<Awaited> approval =
        items(status.awaited())
            .filter(one -> one.actions().contains(RecoveryDecisionSpec.Action.APPROVE))
            .findFirst();
    String awaited =
        approval
            .map(Awaited::approvers)
            .filter(users -> !users.isEmpty())
            .map(users -> "the approval of " + String.join(" or ", users))
            .orElse("a decision");
    List<Subject> down = down(run);
    String outage =
        down.isEmpty()
            ? ""
            : count(down.size(), "VM") + (down.size() == 1 ? " is" : " are") + " down. ";
    return Finding.of(
            down.isEmpty() ? Finding.WARNING : Finding.CRITICAL,
            FindingType.RUN_WAITING.reason,
            subject,
            outage + title + " is waiting for " + awaited)
        .withSince(status.outageSince())
        .withSubjects(down)
        .withDetails(firstLine(status.described()))
        .withAction(
            approval
                .map(one ->
                    Action.named(
                        Action.APPROVE, items(status.awaited()).count() > 1 ? one.step() : null))
                .orElse(Action.of(Action.DECIDE)));
  }

  private List<Subject> down(OpenRun run) {
    Set<String> pending = run.pendingGroups();
    return state.groups().stream()
        .filter(group -> pending.contains(group.id().toString()))
        .flatMap(group ->
            group
                .vms()
                .filter(vm ->
                    vm.availability() != Availability.RUNNING
                        && vm.availability() != Availability.STOPPED)
                .map(vm -> Subject.vm(group.id().namespace(), vm.name())))
        .toList();
  }

  private Finding ofFailover(OpenFailover failover) {
    Finding finding =
        items(failover.status().conditions()).anyMatch(one -> one.type().equals("Held"))
            ? FindingType.FAILOVER_HELD.raise(
                subject(failover),
                failover.group()
                    + ": its VMs are stopped until its failover is released or cancelled")
            : FindingType.IN_OPERATION.raise(
                subject(failover),
                failover.group() + (failover.repair() ? " is being repaired" : " is failing over"));
    return finding
        .withDetails(firstLine(Objects.requireNonNullElse(failover.status().message(), "")))
        .withAction(watch(Action.named(Action.WATCH_FAILOVER, failover.name())));
  }

  /** While a site is lost, its recovery also shows the progress. */
  private @Nullable Action watch(Action action) {
    return state.lostSite().isEmpty() ? action : null;
  }

  private static Subject subject(OpenFailover failover) {
    return Subject.group(failover.group().namespace(), failover.group().name());
  }
}
