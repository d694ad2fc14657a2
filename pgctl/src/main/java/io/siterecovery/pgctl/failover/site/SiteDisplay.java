package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.DataLosses;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.cluster.ServerClock;
import io.siterecovery.pgctl.failover.site.GroupResult.State;
import io.siterecovery.pgctl.operation.CommandPrompt;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * What the parallel watches of a command with {@code --all} share: the terminal and the timeout.
 */
final class SiteDisplay implements AutoCloseable {

  final FailoverOptions options;
  final ProgressPrinter printer;
  final CommandPrompt prompt;
  private final Terminal terminal;
  private final int groups;
  private final Set<String> ended = ConcurrentHashMap.newKeySet();
  private final Queue<FailoverStatus> completed = new ConcurrentLinkedQueue<>();

  SiteDisplay(FailoverOptions options, int groups) {
    this.options = options;
    this.groups = groups;
    this.terminal = options.clusters.terminal();
    this.printer = new ProgressPrinter(terminal, "0 of %d groups finished".formatted(groups));
    this.prompt = new CommandPrompt(printer);
  }

  @Override
  public void close() {
    printer.close();
  }

  void groupEnded(Group group) {
    ended.add(group.id());
    printer.update("%d of %d groups finished".formatted(ended.size(), groups));
  }

  /** Reports a Failover that has ended. */
  GroupResult ended(GroupPreview preview, FailoverStatus end) {
    GroupResult result = GroupResult.ended(preview, end);
    report(preview, result, end);
    return result;
  }

  private void report(GroupPreview preview, GroupResult result, FailoverStatus end) {
    String group = preview.group().id();
    if (!Outcome.isCompleted(end)) {
      terminal.failure(group + ": " + FailoverSummary.plain(end));
      return;
    }
    completed.add(end);
    FailoverSummary.printDataWarnings(terminal, preview.group().namespace(), end);
    String details = " (" + printer.elapsed().toSeconds() + " s)";
    if (result.isComplete()) {
      terminal.success(
          group
              + (result.count(State.RUNNING) == 0 ? " is powered off on " : " is running on ")
              + end.targetCluster()
              + details);
      return;
    }
    terminal.warning(
        "%s: %d of %d VMs are on %s%s"
            .formatted(group, result.arrived(), result.vms().size(), end.targetCluster(), details));
    // The preview has already explained the other VMs.
    Outcome.notRecovered(end).stream()
        .filter(vm ->
            preview.vms().stream()
                .noneMatch(one -> one.name().equals(vm.name()) && !one.why().isEmpty()))
        .forEach(vm -> FailoverSummary.printNotRecovered(terminal, vm));
  }

  /** One statement for all groups. Each Failover has its own. */
  void printDataLoss() {
    List<FailoverStatus.DataLoss> losses =
        completed.stream().flatMap(end -> Stream.ofNullable(end.dataLoss())).toList();
    boolean partial = completed.stream().anyMatch(end -> !Outcome.notRecovered(end).isEmpty());
    if (!losses.isEmpty()) {
      terminal.sentence(
          "",
          "  ",
          DataLossText.LABEL
              + DataLossText.of(DataLosses.total(losses), ServerClock.LATEST.now(), partial));
    }
  }

  Optional<Duration> timeLeft() {
    return Optional.ofNullable(options.timeout)
        .map(seconds -> Duration.ofSeconds(seconds).minus(printer.elapsed()));
  }

  boolean isTimeUp() {
    return timeLeft().filter(left -> !left.isPositive()).isPresent();
  }
}
