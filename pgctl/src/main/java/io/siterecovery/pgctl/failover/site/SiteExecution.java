package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Parallel;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.failover.site.GroupPreview.Basis;
import io.siterecovery.pgctl.failover.site.GroupResult.State;
import io.siterecovery.pgctl.failover.site.SitePreview.Consent;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.VmPreview.Kind;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.StoredRun;
import io.siterecovery.pgctl.resource.UserRequests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Requests what the user has agreed to, and shows its progress. The control plane does the
 * recovery; pgctl only waits for resyncs, and creates Failovers where it cannot create a run.
 */
final class SiteExecution {

  /** Maximum number of resyncs to wait for, since a new one may start when one ends. */
  private static final int MAX_RESYNCS = 5;

  /**
   * @param decisionCommands a command for each run that is waiting for a decision
   */
  record Results(List<GroupResult> groups, List<String> decisionCommands) {

    static Results of(GroupResult result) {
      return new Results(List.of(result), List.of());
    }

    static Results of(List<Callable<Results>> tasks) {
      List<Results> all = Parallel.run(tasks);
      return new Results(
          all.stream().flatMap(one -> one.groups().stream()).toList(),
          all.stream().flatMap(one -> one.decisionCommands().stream()).toList());
    }
  }

  private final GroupPreviewer previewer;
  private final SiteCatalog catalog;
  private final Consent consent;
  private final FailoverOptions options;
  private final Terminal terminal;
  private final SiteDisplay display;

  SiteExecution(GroupPreviewer previewer, Consent consent, SiteDisplay display) {
    this.previewer = previewer;
    this.catalog = previewer.catalog();
    this.consent = consent;
    this.options = previewer.options();
    this.terminal = options.clusters.terminal();
    this.display = display;
  }

  Results run(List<GroupPreview> previews) {
    List<Callable<Results>> tasks = new ArrayList<>();
    for (StoredRun run : previewer.continuedRuns()) {
      List<GroupPreview> own =
          previews.stream()
              .filter(preview -> preview.basis() instanceof Basis.InRun(var in) && in.equals(run))
              .toList();
      tasks.add(() -> resume(run, own));
    }
    // A plan waits until all its groups have resynced, or it could not keep them in order.
    Map<Object, List<GroupPreview>> units = new LinkedHashMap<>();
    for (GroupPreview preview : previews) {
      if (preview.basis() instanceof Basis.Running(var running)) {
        tasks.add(
            () -> withConfirmed(Results.of(follow(preview, running.location(), running.name()))));
      } else if (!(preview.basis() instanceof Basis.InRun)) {
        Object unit =
            catalog
                .plan(preview.group())
                .<Object>map(own -> List.of(own.namespace(), own.name()))
                .orElse(preview.group().id());
        units.computeIfAbsent(unit, _ -> new ArrayList<>()).add(preview);
      }
    }
    Set<String> waiting = new HashSet<>();
    for (List<GroupPreview> unit : units.values()) {
      if (unit.stream().anyMatch(preview -> preview.has(Kind.WAITING))) {
        unit.forEach(preview -> waiting.add(preview.group().id()));
        tasks.add(() -> afterResync(unit));
      }
    }
    tasks.addAll(
        start(
            previews.stream()
                .filter(preview -> !waiting.contains(preview.group().id()))
                .filter(preview ->
                    preview.basis() instanceof Basis.Checked
                        || preview.basis() instanceof Basis.Unchecked)
                .toList()));
    return Results.of(tasks);
  }

  /** Makes all requests before it returns the watches, so that they start in priority order. */
  private List<Callable<Results>> start(List<GroupPreview> previews) {
    List<Callable<Results>> watches = new ArrayList<>();
    Map<Group, GroupPreview> agreed = new HashMap<>();
    Map<Group, FailoverRequest> requests = new LinkedHashMap<>();
    for (GroupPreview preview : previews) {
      agreed.put(
          preview.group(),
          consent.confirmed() ? preview.with(Kind.NEEDS_CONFIRMATION, Kind.READY) : preview);
      preview
          .request(consent.confirmed())
          .ifPresentOrElse(
              request -> requests.put(preview.group(), request),
              () -> watches.add(() -> Results.of(GroupResult.untouched(preview))));
    }
    SiteRun.Started started = new SiteRun(options, catalog).start(requests);
    for (Group group : started.uncertain()) {
      requests.remove(group);
      // The exit code must not claim that nothing was changed.
      watches.add(() ->
          Results.of(
              GroupResult.unfinished(
                  Objects.requireNonNull(agreed.get(group)), Outcome.TIMED_OUT)));
    }
    started
        .runs()
        .forEach((run, groups) -> {
          groups.forEach(requests::remove);
          watches.add(
              new SiteRunWatch(display, run, groups.stream().map(agreed::get).toList())::follow);
        });
    Attempts<Group, String> created =
        Attempts.of(
            List.copyOf(requests.keySet()),
            group ->
                location(group)
                    .submit(
                        Objects.requireNonNull(requests.get(group)), options.clusters.settings()));
    for (Group group : requests.keySet()) {
      GroupPreview preview = Objects.requireNonNull(agreed.get(group));
      Failure failure = created.failed().get(group);
      watches.add(() ->
          Results.of(
              failure != null
                  ? failed(preview, failure)
                  : follow(
                      preview,
                      location(group),
                      Objects.requireNonNull(created.done().get(group)))));
    }
    return watches;
  }

  private FailoverLocation location(Group group) {
    return GroupPreviewer.location(previewer.overview(), group);
  }

  private GroupResult failed(GroupPreview preview, Failure failure) {
    terminal.failure(preview.group().id() + ": " + failure.sentence());
    return GroupResult.untouched(preview);
  }

  /** The user's own rights decide whether a run may stop waiting for people. */
  private Results resume(StoredRun run, List<GroupPreview> groups) {
    if (options.isUnattended() && !Boolean.TRUE.equals(run.spec().unattended())) {
      try {
        UserRequests.set(run.api(), run.path(), "unattended");
      } catch (Failure e) {
        terminal.warning(
            "Run %s keeps its approvals and pauses: %s".formatted(run.name(), e.sentence()));
      }
    }
    return withConfirmed(new SiteRunWatch(display, run, groups).follow());
  }

  /** An earlier request may have lacked the confirmation that the user has now given. */
  private Results withConfirmed(Results earlier) {
    List<GroupResult> results = new ArrayList<>();
    List<GroupPreview> confirmed = new ArrayList<>();
    for (GroupResult result : earlier.groups()) {
      boolean isFinal =
          result.isComplete()
              || result.count(State.IN_PROGRESS) > 0
              || !earlier.decisionCommands().isEmpty();
      GroupPreview rest = isFinal ? null : checkAgain(result.group()).orElse(null);
      if (rest == null) {
        results.add(result);
      } else if (addsConfirmedVms(rest)) {
        confirmed.add(rest);
      } else {
        results.add(
            new GroupResult(result.group(), result.outcome(), GroupResult.untouched(rest).vms()));
      }
    }
    return startLater(confirmed, new Results(results, earlier.decisionCommands()));
  }

  private boolean addsConfirmedVms(GroupPreview preview) {
    return consent.confirmed()
        && preview.has(Kind.NEEDS_CONFIRMATION)
        && (consent.anyLoss() || !preview.mayLoseData(true));
  }

  private Optional<GroupPreview> checkAgain(Group group) {
    try {
      return previewer.check(group);
    } catch (Failure e) {
      return Optional.of(GroupPreview.blocked(group, e.sentence()));
    }
  }

  /** A request that fails now must not end the watches of the other groups. */
  private Results startLater(List<GroupPreview> previews, Results finished) {
    List<Callable<Results>> tasks = new ArrayList<>(List.of(() -> finished));
    previews.forEach(
        preview -> FailoverSummary.warn(terminal, preview.group().namespace(), preview.vms()));
    try {
      tasks.addAll(start(previews));
    } catch (Failure e) {
      previews.forEach(preview -> tasks.add(() -> Results.of(failed(preview, e))));
    }
    return Results.of(tasks);
  }

  private Results afterResync(List<GroupPreview> unit) {
    List<GroupPreview> ready = new ArrayList<>();
    List<GroupResult> others = new ArrayList<>();
    List<GroupPreview> checked =
        Parallel.run(
            unit.stream()
                .<Callable<GroupPreview>>map(
                    preview -> () -> preview.has(Kind.WAITING) ? awaitResync(preview) : preview)
                .toList());
    for (GroupPreview preview : checked) {
      if (preview.request(false).isPresent() && !display.isTimeUp()) {
        ready.add(preview);
        continue;
      }
      if (!preview.isDone()) {
        terminal.failure(
            preview.group().id()
                + (display.isTimeUp() ? ": not ready within --timeout. " : ": ")
                + preview.refusal());
      }
      others.add(GroupResult.untouched(preview));
    }
    return startLater(ready, new Results(others, List.of()));
  }

  private GroupPreview awaitResync(GroupPreview waiting) {
    Group group = waiting.group();
    Site site =
        previewer.overview().replies().stream()
            .map(ClusterReply::site)
            .filter(one -> one.name().equals(group.cluster()))
            .findFirst()
            .orElseThrow();
    GroupPreview preview = waiting;
    try {
      for (int round = 0; round < MAX_RESYNCS; round++) {
        new ResyncWait(site, group, display::timeLeft, display.printer::update).await();
        preview = previewer.check(group).orElse(preview);
        if (!preview.reason().equals("Reprotecting") || display.isTimeUp()) {
          break;
        }
      }
      return preview;
    } catch (Failure e) {
      return GroupPreview.blocked(group, e.sentence());
    }
  }

  /** Watches a Failover that belongs to no run of this command. */
  private GroupResult follow(GroupPreview preview, FailoverLocation location, String failover) {
    String group = preview.group().id();
    if (options.noWait) {
      terminal.success(group + ": created failover/" + failover);
      return GroupResult.unfinished(preview, Outcome.SUCCEEDED);
    }
    Optional<FailoverStatus> end;
    try {
      end =
          location
              .watch(failover)
              .untilEnd(display.prompt::accept, _ -> {}, display.timeLeft().orElse(null));
    } catch (Failure e) {
      terminal.failure(group + ": stopped watching the failover: " + e.sentence());
      return GroupResult.unfinished(preview, Outcome.TIMED_OUT);
    }
    if (end.isEmpty()) {
      terminal.failure(
          group + " did not finish within --timeout; failover/" + failover + " continues");
      return GroupResult.unfinished(preview, Outcome.TIMED_OUT);
    }
    display.groupEnded(preview.group());
    return display.ended(preview, end.get());
  }
}
