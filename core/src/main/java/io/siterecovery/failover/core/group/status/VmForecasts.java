package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.forecast.Forecast;
import io.siterecovery.failover.core.layout.Fix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Aggregates per-disk forecasts into a message by VM. The worst disk determines a VM's outcome. */
final class VmForecasts<O extends Enum<O>> {

  /** Limits of a message. The rest is counted. */
  private static final int MAX_VMS = 10;

  private static final int MAX_CAUSES = 3;
  private static final int MAX_COMMANDS = 5;

  private final Map<String, Forecast<O>> byVm = new TreeMap<>();
  private final List<Forecast<O>> all = new ArrayList<>();

  void add(Collection<String> vms, Forecast<O> forecast) {
    all.add(forecast);
    for (String vm : vms) {
      byVm.merge(vm, forecast, (a, b) -> b.outcome().compareTo(a.outcome()) > 0 ? b : a);
    }
  }

  Map<String, Forecast<O>> byVm() {
    return Map.copyOf(byVm);
  }

  Optional<O> worst() {
    return byVm.values().stream().map(Forecast::outcome).max(Comparator.naturalOrder());
  }

  /**
   * For example "1 of 2 VMs cannot be recovered: db (no replica at cluster2)". The worst outcome
   * comes first.
   */
  String summary(Function<O, String> predicate) {
    Map<O, Map<String, List<String>>> outcomes = new TreeMap<>(Comparator.reverseOrder());
    byVm.forEach((vm, forecast) ->
        outcomes
            .computeIfAbsent(forecast.outcome(), _ -> new TreeMap<>())
            .computeIfAbsent(forecast.why(), _ -> new ArrayList<>())
            .add(vm));
    return outcomes.entrySet().stream()
        .map(outcome -> sentence(predicate.apply(outcome.getKey()), outcome.getValue()))
        .collect(Collectors.joining(". "));
  }

  private String sentence(String predicate, Map<String, List<String>> causes) {
    int count = causes.values().stream().mapToInt(List::size).sum();
    List<String> named =
        causes.entrySet().stream()
            .filter(cause -> !cause.getKey().isEmpty())
            .map(c -> "%s (%s)".formatted(some(c.getValue(), MAX_VMS, ", "), c.getKey()))
            .toList();
    return "%d of %d %s %s%s"
        .formatted(
            count,
            byVm.size(),
            byVm.size() == 1 ? "VM" : "VMs",
            predicate,
            named.isEmpty() ? "" : ": " + some(named, MAX_CAUSES, "; "));
  }

  /** The step that improves the worst outcome, with one command on each line; or empty. */
  String nextStep() {
    Optional<O> worst = worst();
    List<Fix> fixes =
        all.stream()
            .filter(forecast -> worst.filter(forecast.outcome()::equals).isPresent())
            .flatMap(forecast -> forecast.fix().stream())
            .toList();
    if (fixes.isEmpty()) {
      return "";
    }
    String what = fixes.getFirst().what();
    List<String> commands =
        fixes.stream().filter(fix -> fix.what().equals(what)).map(Fix::command).distinct().toList();
    if (commands.size() == 1) {
      return "\nNext: %s: %s".formatted(what, commands.getFirst());
    }
    String part =
        commands.size() > MAX_COMMANDS
            ? " (the first %d of %d disks)".formatted(MAX_COMMANDS, commands.size())
            : "";
    return commands.stream()
        .limit(MAX_COMMANDS)
        .collect(Collectors.joining("\n  ", "\nNext: " + what + part + ":\n  ", ""));
  }

  private static String some(List<String> all, int max, String between) {
    String named = all.stream().limit(max).collect(Collectors.joining(between));
    return all.size() > max ? named + " and " + (all.size() - max) + " more" : named;
  }
}
