package io.siterecovery.pgctl.failover.site;

import static io.siterecovery.model.UserText.count;
import static io.siterecovery.model.UserText.names;

import io.siterecovery.model.BootOrder;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.DataLosses;
import io.siterecovery.model.DurationText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatusDataLossBuilder;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.RecoveryPlanStatus.SiteRecovery;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cluster.ServerClock;
import io.siterecovery.pgctl.failover.site.GroupPreview.Basis;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.VmPreview;
import io.siterecovery.pgctl.operation.VmPreview.Kind;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.plan.RunAdvice;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.StoredPlan;
import io.siterecovery.pgctl.resource.StoredRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of a site's preview that concerns plans, open runs and the start order. */
record PlanPreview(
    SitePreview site,
    SiteCatalog catalog,
    FailoverOptions options,
    Supplier<Optional<String>> user) {

  /** The groups that each plan will start. */
  private Map<StoredPlan, List<GroupPreview>> byPlan() {
    Map<StoredPlan, List<GroupPreview>> plans = new LinkedHashMap<>();
    for (GroupPreview group : site.groups()) {
      catalog
          .plan(group.group())
          .filter(_ -> group.request(true).isPresent() || group.has(Kind.WAITING))
          .ifPresent(plan -> plans.computeIfAbsent(plan, _ -> new ArrayList<>()).add(group));
    }
    return plans;
  }

  /** One row for each plan, and one for the other groups; empty if no plan is followed. */
  Optional<Table> table() {
    Map<StoredPlan, List<GroupPreview>> plans = byPlan();
    Table table = new Table("PLAN", "STAGES", "VMS", "DATA LOSS", "EXPECTED");
    List<GroupPreview> others = new ArrayList<>(site.groups());
    plans.forEach((plan, groups) -> {
      others.removeAll(groups);
      table.row(
          plan.name(),
          names(stages(plan, groups), SiteRecovery.Stage::name),
          SitePreview.kinds(groups),
          dataLoss(groups),
          expected(plan, groups));
    });
    if (!others.isEmpty()) {
      table.row(
          "-",
          count(others.size(), "other group"),
          SitePreview.kinds(others),
          dataLoss(others),
          slowest(others));
    }
    return plans.isEmpty() ? Optional.empty() : Optional.of(table);
  }

  private static List<SiteRecovery.Stage> stages(StoredPlan plan, List<GroupPreview> groups) {
    Set<String> ids = groups.stream().map(one -> one.group().id()).collect(Collectors.toSet());
    return plan.stages().stream()
        .map(stage ->
            new SiteRecovery.Stage(
                stage.name(), stage.groups().stream().filter(ids::contains).toList()))
        .filter(stage -> !stage.groups().isEmpty())
        .toList();
  }

  private static String dataLoss(List<GroupPreview> groups) {
    return groups.stream().noneMatch(one -> one.request(true).isPresent())
        ? "-"
        : totalLoss(groups).map(DataLossText::brief).orElse("none");
  }

  /** Empty if no data can be lost. */
  private static Optional<FailoverStatus.DataLoss> totalLoss(List<GroupPreview> groups) {
    var unknown = FailoverStatusDataLossBuilder.builder().verdict("Unknown").build();
    List<FailoverStatus.DataLoss> losses =
        dryRuns(groups.stream().filter(one -> one.mayLoseData(true)).toList()).stream()
            .map(dryRun -> Objects.requireNonNullElse(dryRun.dataLoss(), unknown))
            .toList();
    return losses.isEmpty() ? Optional.empty() : Optional.of(DataLosses.total(losses));
  }

  private static List<FailoverStatus> dryRuns(List<GroupPreview> groups) {
    return groups.stream()
        .flatMap(one ->
            one.basis() instanceof Basis.Checked(_, var dryRun)
                ? Stream.of(dryRun)
                : Stream.empty())
        .toList();
  }

  /** Groups without a plan start together. One that was never measured may be the slowest. */
  private static String slowest(List<GroupPreview> groups) {
    List<Optional<FailoverStatus.Estimate>> estimates =
        dryRuns(groups.stream().filter(one -> one.request(true).isPresent()).toList()).stream()
            .map(dryRun -> Optional.ofNullable(dryRun.estimate()))
            .toList();
    if (estimates.contains(Optional.<FailoverStatus.Estimate>empty())) {
      return "not measured";
    }
    return estimates.stream()
        .flatMap(Optional::stream)
        .map(FailoverStatus.Estimate::p50Seconds)
        .max(Long::compare)
        .map(DurationText::of)
        .orElse("-");
  }

  private String expected(StoredPlan plan, List<GroupPreview> groups) {
    Long seconds = plan.status().estimateSeconds();
    int approvals = options.isUnattended() ? 0 : approvals(plan, groups).size();
    return (seconds == null ? "not measured" : DurationText.of(seconds))
        + (approvals == 0 ? "" : ", and " + count(approvals, "approval"));
  }

  private List<SiteRecovery.Approval> approvals(StoredPlan plan, List<GroupPreview> groups) {
    return plan.approvals(
        site.route().emergency() ? RecoveryRunSpec.EMERGENCY : RecoveryRunSpec.PLANNED,
        groups.stream().flatMap(one -> one.target().stream()).findFirst().orElse(""));
  }

  void print(Terminal terminal) {
    totalLoss(site.groups())
        .filter(loss -> !byPlan().isEmpty() || loss.since() != null)
        .ifPresent(loss ->
            terminal.warning(
                DataLossText.LABEL + DataLossText.of(loss, ServerClock.LATEST.now(), false)));
    byPlan().forEach((plan, groups) -> print(terminal, plan, groups));
    if (!options.ignorePlans) {
      catalog
          .warnings(site.groups().stream().map(GroupPreview::group).toList())
          .forEach(terminal::warning);
    }
    printOpenRuns(terminal);
    List<String> gaps = orderGaps(true);
    gaps.forEach(terminal::warning);
    // An answer to the question always includes the confirmation.
    if (!options.force && (options.dryRun || options.isUnattended())) {
      orderGaps(false).stream()
          .filter(gap -> !gaps.contains(gap))
          .forEach(gap -> terminal.warning("Without your confirmation, " + gap));
    }
  }

  private void print(Terminal terminal, StoredPlan plan, List<GroupPreview> groups) {
    terminal.sentence(
        "",
        "  ",
        "Plan %s starts %s"
            .formatted(
                plan.name(),
                stages(plan, groups).stream()
                    .map(stage -> names(stage.groups(), id -> id))
                    .collect(Collectors.joining(", then "))));
    for (SiteRecovery.Approval approval : approvals(plan, groups)) {

      terminal.warning(
          options.isUnattended()
              ? "Plan %s skips %s, because of %s"
                  .formatted(plan.name(), RunAdvice.described(approval), options.unattendedFlag())
              : "Plan %s will wait for %s"
                  .formatted(plan.name(), RunAdvice.awaited(approval, user.get())));
    }
    plan.problem()
        .ifPresent(why ->
            terminal.warning(
                "Plan %s is invalid, and the groups that it cannot recover start without it: %s"
                    .formatted(plan.name(), why)));
  }

  void printOpenRuns(Terminal terminal) {
    for (StoredRun run : catalog.openRuns()) {
      String state = run.status().described();

      if (!options.ignorePlans && catalog.continues(run, site.route())) {
        terminal.warning(
            "Run %s is open, and continues%s: %s"
                .formatted(
                    run.name(),
                    options.isUnattended()
                        ? " without its approvals and pauses, because of "
                            + options.unattendedFlag()
                        : "",
                    state));
      } else if (!site.route().emergency() || options.ignorePlans) {
        terminal.warning(
            "Run %s to %s is still open: %s. While it is, no other run of its groups can start, so they would fail over without their plan. To end it first, run: %s"
                .formatted(
                    run.name(),
                    Objects.requireNonNullElse(
                        run.status().targetCluster(), run.spec().targetCluster()),
                    state,
                    run.command(options.clusters, "cancel", "")));
      } else {
        terminal.warning(
            "Run %s is still open: %s. An emergency does not wait for it"
                .formatted(run.name(), state));
      }
    }
  }

  /** The VMs that would start although something before them in the start order does not. */
  private List<String> orderGaps(boolean confirmed) {
    List<String> gaps = new ArrayList<>();
    site.groups().forEach(group -> gaps.addAll(bootGaps(group, confirmed)));
    byPlan().keySet().forEach(plan -> stageGap(plan, confirmed).ifPresent(gaps::add));
    return gaps;
  }

  private static List<String> bootGaps(GroupPreview group, boolean confirmed) {
    List<String> absent = absent(group, confirmed);
    if (absent.isEmpty() || group.group().names().isEmpty()) {
      return List.of();
    }
    Set<String> starting = Set.copyOf(starting(group, confirmed));
    BootOrder bootOrder =
        BootOrder.of(
            ResourceJson.spec(group.group().resource(), ProtectionGroupSpec.class)
                .virtualMachines());
    Map<Set<String>, List<String>> byCause = new LinkedHashMap<>();
    for (String vm : group.group().names().stream().filter(starting::contains).toList()) {
      Set<String> first =
          bootOrder.waitingToStart(other -> !other.equals(vm) && !absent.contains(other)).get(vm);
      if (first != null) {
        byCause.computeIfAbsent(first, _ -> new ArrayList<>()).add(vm);
      }
    }
    return byCause.entrySet().stream()
        .map(gap ->
            "%s starts %s without %s, against its boot order"
                .formatted(
                    group.group().id(),
                    names(gap.getValue(), vm -> vm),
                    names(List.copyOf(gap.getKey()), vm -> vm)))
        .toList();
  }

  private Optional<String> stageGap(StoredPlan plan, boolean confirmed) {
    Map<String, GroupPreview> previewed = new HashMap<>();
    site.groups().forEach(group -> previewed.put(group.group().id(), group));
    Set<String> known =
        site.overview().groups().stream().map(Group::id).collect(Collectors.toSet());
    List<String> missing = new ArrayList<>();
    for (SiteRecovery.Stage stage : plan.stages()) {
      List<String> early =
          stage.groups().stream()
              .filter(id ->
                  Stream.ofNullable(previewed.get(id))
                      .anyMatch(group -> !starting(group, confirmed).isEmpty()))
              .toList();
      if (!missing.isEmpty() && !early.isEmpty()) {
        return Optional.of(
            "%s starts without %s, against the order of plan %s"
                .formatted(names(early, id -> id), names(missing, id -> id), plan.name()));
      }
      for (String id : stage.groups()) {
        GroupPreview group = previewed.get(id);
        // A known group that is not in the preview is at the target already.
        if (group == null ? !known.contains(id) : !absent(group, confirmed).isEmpty()) {
          missing.add(id);
        }
      }
    }
    return Optional.empty();
  }

  private static List<String> starting(GroupPreview group, boolean confirmed) {
    return group.vms().stream()
        .filter(vm -> !vm.staysOff())
        .filter(vm ->
            vm.kind() == Kind.READY
                || vm.kind() == Kind.WAITING
                || (confirmed && vm.kind() == Kind.NEEDS_CONFIRMATION))
        .map(VmPreview::name)
        .toList();
  }

  private static List<String> absent(GroupPreview group, boolean confirmed) {
    return group.vms().stream()
        .filter(vm -> !vm.staysOff())
        .filter(
            vm -> vm.kind() == Kind.BLOCKED || (!confirmed && vm.kind() == Kind.NEEDS_CONFIRMATION))
        .map(VmPreview::name)
        .toList();
  }
}
