package io.siterecovery.pgctl.failover.site;

import static io.siterecovery.model.UserText.count;

import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.SourceConfirmation;
import io.siterecovery.pgctl.operation.VmPreview;
import io.siterecovery.pgctl.operation.VmPreview.Kind;
import io.siterecovery.pgctl.output.Question;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.Overview;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the per-VM preview of a command with {@code --all}, and asks for a single confirmation.
 */
record SitePreview(Overview overview, SiteRoute route, List<GroupPreview> groups) {

  /** Maximum number of causes that are printed in full. The rest are only counted. */
  private static final int MAX_CAUSES = 20;

  /**
   * What the user has agreed to.
   *
   * @param confirmed the user has confirmed that the source site is off
   * @param anyLoss the user also accepts data loss that the preview did not show
   */
  record Consent(boolean confirmed, boolean anyLoss) {}

  void print(Terminal terminal, PlanPreview plans) {
    if (groups.isEmpty()) {
      plans.printOpenRuns(terminal);
      return;
    }
    terminal.warning(
        switch (route) {
          case SiteRoute.From from ->
              (from.emergency() ? "EMERGENCY" : "PLANNED")
                  + " FAILOVER from "
                  + from.site()
                  + " to "
                  + target();
          case SiteRoute.Failback _ -> "FAILBACK to " + target();
        });
    plans.table().orElseGet(this::table).lines().forEach(terminal::println);
    if (size(Kind.READY) > 0) {
      terminal.success(vms(Kind.READY) + " will be " + done() + off(Kind.READY));
    }
    if (size(Kind.IN_PROGRESS) > 0) {
      terminal.success(vms(Kind.IN_PROGRESS) + " already failing over");
    }
    if (size(Kind.NEEDS_CONFIRMATION) > 0) {
      terminal.warning(
          "%s can be %s only after you confirm that %s%s: %s"
              .formatted(
                  vms(Kind.NEEDS_CONFIRMATION),
                  done(),
                  confirmation(),
                  off(Kind.NEEDS_CONFIRMATION),
                  UserText.names(names(Kind.NEEDS_CONFIRMATION), name -> name)));
      if (!isSourceLost()) {
        causes(terminal, Kind.NEEDS_CONFIRMATION);
      }
    }
    if (size(Kind.WAITING) > 0) {
      terminal.warning(
          vms(Kind.WAITING) + " will be " + done() + " once replication has caught up:");
      causes(terminal, Kind.WAITING);
    }
    if (size(Kind.BLOCKED) > 0) {
      terminal.failure(vms(Kind.BLOCKED) + " cannot be " + done() + ":");
      causes(terminal, Kind.BLOCKED);
    }
    for (GroupPreview preview : groups) {
      FailoverSummary.warn(terminal, preview.group().namespace(), preview.vms());
      preview.vms().stream()
          .filter(vm -> !vm.disksLeftBehind().isEmpty())
          .forEach(vm ->
              terminal.warning(
                  "%s/%s will start without these disks, which do not fail over: %s"
                      .formatted(
                          preview.group().namespace(),
                          vm.name(),
                          String.join(", ", vm.disksLeftBehind()))));
    }
    plans.print(terminal);
  }

  private Table table() {
    Table table = new Table("GROUP", "DEPLOYMENT", "VMS", "DATA LOSS");
    for (GroupPreview preview : groups) {
      table.row(
          preview.group().id(),
          overview.deployment(preview.group()).orElse("-"),
          kinds(List.of(preview)),
          preview.dataLoss());
    }
    return table;
  }

  /** Such as "2 ready, 1 blocked". */
  static String kinds(List<GroupPreview> groups) {
    Map<Kind, Long> counts =
        groups.stream()
            .flatMap(preview -> preview.vms().stream())
            .collect(Collectors.groupingBy(VmPreview::kind, TreeMap::new, Collectors.counting()));
    return counts.entrySet().stream()
        .map(kind -> kind.getValue() + " " + kind.getKey().label())
        .collect(Collectors.joining(", "));
  }

  /**
   * Prints each cause once. While a site is unhealthy, refusals with the same reason have that one
   * cause, although each names its own disks.
   */
  private void causes(Terminal terminal, Kind kind) {
    Map<String, String> texts = new LinkedHashMap<>();
    Map<String, Map<String, List<String>>> affected = new HashMap<>();
    for (GroupPreview preview : groups) {
      for (VmPreview vm : preview.vms(kind)) {
        String why = vm.why().isEmpty() ? preview.refusal() : vm.why();
        String cause =
            vm.why().isEmpty()
                    && !preview.reason().isEmpty()
                    && !overview.allHealthy()
                    && !route.emergency()
                ? preview.reason()
                : why;
        texts.putIfAbsent(cause, kind == Kind.WAITING ? why.lines().findFirst().orElse("") : why);
        affected
            .computeIfAbsent(cause, _ -> new LinkedHashMap<>())
            .computeIfAbsent(preview.group().id(), _ -> new ArrayList<>())
            .add(vm.name());
      }
    }
    List<String> causes = new ArrayList<>();
    texts.forEach((cause, text) -> {
      List<Map.Entry<String, List<String>>> all =
          List.copyOf(affected.getOrDefault(cause, Map.of()).entrySet());
      causes.add(
          "%s (%s): %s%s"
              .formatted(
                  all.getFirst().getKey(),
                  UserText.names(all.getFirst().getValue(), name -> name),
                  text,
                  all.size() == 1
                      ? ""
                      : "\nThe same applies to "
                          + UserText.names(all.subList(1, all.size()), Map.Entry::getKey)));
    });
    causes.stream().limit(MAX_CAUSES).forEach(cause -> terminal.sentence("  - ", "    ", cause));
    if (causes.size() > MAX_CAUSES) {
      terminal.println(
          "  - and " + (causes.size() - MAX_CAUSES) + " more. Use -n NAMESPACE to narrow the list");
    }
  }

  /** True if every VM would reach the target. */
  boolean isComplete(boolean confirmed) {
    return size(Kind.BLOCKED) + size(Kind.WAITING) == 0
        && (confirmed || size(Kind.NEEDS_CONFIRMATION) == 0);
  }

  /**
   * Prompts once, unless flags make that unnecessary. Only {@code --force} or an interactive answer
   * confirms that the source is off.
   *
   * @return empty if the user declined, or there is no terminal
   */
  Optional<Consent> consent(
      FailoverOptions options, Terminal terminal, Predicate<Question> question) {
    boolean loses = groups.stream().anyMatch(preview -> preview.mayLoseData(options.force));
    if (options.acceptLoss || (options.yes && !loses)) {
      return Optional.of(new Consent(options.force, options.acceptLoss));
    }
    int vms = size(Kind.READY) + size(Kind.WAITING) + size(Kind.NEEDS_CONFIRMATION);
    if (vms == 0 && !(options.force && size(Kind.IN_PROGRESS) > 0)) {
      return Optional.of(new Consent(false, false));
    }
    boolean confirms = size(Kind.NEEDS_CONFIRMATION) > 0;
    boolean vouches = confirms && !options.force;
    if (vouches && terminal.interactive()) {
      SourceConfirmation.warn(terminal);
    }
    String action =
        "%s %s %s %s?"
            .formatted(
                verb(),
                count(vms + size(Kind.IN_PROGRESS), "VM"),
                route.emergency() ? "on" : "to",
                target());
    Question asked =
        vouches
            ? Question.vouching(
                action, source(), isSourceLost() ? "it is off" : "its unreachable nodes are off")
            : Question.yesOrNo(action);
    if (question.test(asked)) {
      return Optional.of(new Consent(confirms || options.force, false));
    }
    if (terminal.interactive()) {
      terminal.error("pgctl: cancelled; nothing was changed");
    } else {
      terminal.confirmationRequired(
          (loses ? "--accept-loss" : "--yes")
              + (vouches ? ", and --force to confirm that " + confirmation() : ""));
    }
    return Optional.empty();
  }

  /**
   * What {@code force} confirms. If the source site is reachable, only some of its nodes are lost.
   */
  String confirmation() {
    return isSourceLost() ? source() + " is off" : "the unreachable nodes are off";
  }

  private String source() {
    return route instanceof SiteRoute.From from
        ? from.site()
        : groups.stream()
            .flatMap(preview -> Stream.ofNullable(preview.group().activeSite()))
            .findFirst()
            .orElse("the source site");
  }

  private boolean isSourceLost() {
    return route instanceof SiteRoute.From from
        && from.cluster(overview).map(overview::isLost).orElse(true);
  }

  String target() {
    List<String> names =
        groups.stream().flatMap(preview -> preview.target().stream()).distinct().toList();
    if (!names.isEmpty()) {
      return UserText.names(names, name -> name);
    }
    return route instanceof SiteRoute.Failback ? "the primary site" : "the other site";
  }

  private String verb() {
    return route.emergency()
        ? "Recover"
        : route instanceof SiteRoute.Failback ? "Fail back" : "Fail over";
  }

  String done() {
    return route.emergency()
        ? "recovered"
        : route instanceof SiteRoute.Failback ? "failed back" : "failed over";
  }

  private String off(Kind kind) {
    long off =
        groups.stream()
            .flatMap(preview -> preview.vms(kind).stream())
            .filter(VmPreview::staysOff)
            .count();
    return off == 0 ? "" : " (" + off + " will stay powered off)";
  }

  private String vms(Kind kind) {
    return count(size(kind), "VM");
  }

  private int size(Kind kind) {
    return groups.stream().mapToInt(preview -> preview.vms(kind).size()).sum();
  }

  private List<String> names(Kind kind) {
    return groups.stream()
        .flatMap(preview ->
            preview.vms(kind).stream().map(vm -> preview.group().namespace() + "/" + vm.name()))
        .toList();
  }
}
