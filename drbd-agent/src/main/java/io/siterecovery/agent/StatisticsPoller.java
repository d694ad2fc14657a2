package io.siterecovery.agent;

import io.siterecovery.agent.core.DemotionWatch;
import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.ShowDocument;
import io.siterecovery.agent.core.UnparsedLines;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls what DRBD does not push: statistics and options. It also compares the stream with a dump of
 * the kernel's state. Confined to the loop.
 */
final class StatisticsPoller {

  private static final Logger LOG = LoggerFactory.getLogger(StatisticsPoller.class);
  private static final Duration SETTLING = Duration.ofMillis(100);
  private static final Duration ANSWERED = Duration.ofSeconds(1);
  private static final Duration OPTIONS_SOON = Duration.ofMillis(100);
  private static final Duration OPTIONS_APART = Duration.ofSeconds(1);
  private static final Duration OPTIONS_ANYHOW = Duration.ofSeconds(60);
  private static final Duration DOUBTS_APART = Duration.ofSeconds(10);
  private static final Duration RECHECK_DELAY = Duration.ofSeconds(1);

  private final AgentConfig config;
  private final AgentLoop loop;
  private final CommandRunner commands;
  private final StreamSupervisor supervisor;
  private final Runnable onResponse;
  private final DemotionWatch demotions = new DemotionWatch();

  private @Nullable Instant asked;
  private Instant lastAsked = Instant.EPOCH;
  private boolean pollPlanned;
  private boolean dumpRunning;
  private boolean settlingPlanned;
  private boolean optionsPlanned;
  private boolean recheckScheduled;
  private Instant optionsRead = Instant.EPOCH;
  private Instant doubtChecked = Instant.EPOCH;
  private Set<String> disputed = Set.of();

  /**
   * Prepares the polls.
   *
   * @param onResponse called when the view has new values
   */
  StatisticsPoller(
      AgentConfig config,
      AgentLoop loop,
      CommandRunner commands,
      StreamSupervisor supervisor,
      Runnable onResponse) {
    this.config = config;
    this.loop = loop;
    this.commands = commands;
    this.supervisor = supervisor;
    this.onResponse = onResponse;
  }

  void start() {
    loop.every(config.statisticsInterval(), this::pollStatistics);
    loop.every(OPTIONS_ANYHOW, this::options);
  }

  /** Discards results that belong to an earlier stream. */
  void restarted() {
    asked = null;
    demotions.clear();
    disputed = Set.of();
  }

  void pollStatistics() {
    NodeView view = supervisor.view();
    if (!view.complete()) {
      return;
    }
    Instant now = Instant.now();
    if (!supervisor.dialect().asksOnStdin()) {
      readStatisticsFromDump(view, now);
      return;
    }
    if (asked != null && asked.plus(ANSWERED).isBefore(now)) {
      view.sampled(lastAsked.plus(ANSWERED).isBefore(now) ? lastAsked : asked);
      asked = null;
    }
    if (asked == null) {
      asked = now;
    }
    lastAsked = now;
    supervisor.stream().ifPresent(EventStream::askForStatistics);
  }

  /** Polls at once. When many links fail together, further requests share one later poll. */
  void pollSoon() {
    if (lastAsked.plus(SETTLING).isBefore(Instant.now())) {
      pollStatistics();
    } else if (!pollPlanned) {
      pollPlanned = true;
      loop.later(
          SETTLING,
          () -> {
            pollPlanned = false;
            pollStatistics();
          });
    }
  }

  /**
   * Polls the statistics of demoted resources, because a planned failover waits for them to reach
   * zero.
   */
  void watch(Set<String> demoted) {
    if (!demoted.isEmpty()) {
      pollStatistics();
    }
    if (demotions.isBusy(supervisor.view(), demoted, Instant.now()) && !settlingPlanned) {
      settlingPlanned = true;
      loop.later(
          SETTLING,
          () -> {
            settlingPlanned = false;
            pollStatistics();
            watch(Set.of());
          });
    }
  }

  /** Reads the options soon. Several requests cause one read. */
  void options() {
    if (optionsPlanned || !supervisor.view().complete()) {
      return;
    }
    optionsPlanned = true;
    Duration apart = Duration.between(Instant.now(), optionsRead.plus(OPTIONS_APART));
    loop.later(
        apart.compareTo(OPTIONS_SOON) > 0 ? apart : OPTIONS_SOON,
        () -> {
          optionsPlanned = false;
          readOptions();
        });
  }

  /** Compares the stream with the kernel's state, because the stream may have lost a message. */
  void scheduleRecheck() {
    if (recheckScheduled) {
      return;
    }
    recheckScheduled = true;
    Duration apart = Duration.between(Instant.now(), doubtChecked.plus(DOUBTS_APART));
    loop.later(apart.isNegative() ? Duration.ZERO : apart, this::compare);
  }

  private void readStatisticsFromDump(NodeView view, Instant now) {
    if (dumpRunning) {
      return;
    }
    dumpRunning = true;
    commands.run(
        command(supervisor.dialect().dumpArguments()),
        output -> {
          dumpRunning = false;
          if (isCurrent(view) && output.filter(CommandRunner.Output::succeeded).isPresent()) {
            view.applyStatistics(output.get().stdout(), now);
            view.sampled(now);
            onResponse.run();
          }
        });
  }

  private void readOptions() {
    NodeView view = supervisor.view();
    optionsRead = Instant.now();
    commands.run(
        command(List.of("show", "--json")),
        output -> {
          if (!isCurrent(view)) {
            return;
          }
          if (output.map(CommandRunner.Output::wasKilled).orElse(true)) {
            options();
            return;
          }
          output
              .filter(CommandRunner.Output::succeeded)
              .flatMap(reported ->
                  ShowDocument.read(reported.stdout(), supervisor.versions().showsDefaults()))
              .ifPresentOrElse(
                  view::configured,
                  () ->
                      LOG.atDebug()
                          .addKeyValue("node", config.node())
                          .log("cannot read resource options from drbdsetup show"));
          onResponse.run();
        });
  }

  private void compare() {
    NodeView view = supervisor.view();
    doubtChecked = Instant.now();
    commands.run(
        command(supervisor.dialect().dumpArguments()),
        output -> {
          recheckScheduled = false;
          if (!isCurrent(view) || output.filter(CommandRunner.Output::succeeded).isEmpty()) {
            return;
          }
          NodeView dumped = new NodeView(config.node(), "", new UnparsedLines());
          output.get().stdout().lines().forEach(line -> dumped.read(line, null));
          view.settle();
          evaluate(dumped.complete() ? view.differences(dumped) : Set.of());
        });
  }

  /**
   * Restarts the stream if the same difference is found twice. A single difference may be a change
   * that happened between reading the stream and the dump.
   */
  private void evaluate(Set<String> different) {
    List<String> twice = different.stream().filter(disputed::contains).toList();
    disputed = different;
    if (!twice.isEmpty()) {
      disputed = Set.of();
      supervisor.restartStream("the stream missed a change to " + String.join(", ", twice));
    } else if (!different.isEmpty()) {
      recheckScheduled = true;
      loop.later(RECHECK_DELAY, this::compare);
    }
  }

  private boolean isCurrent(NodeView view) {
    return view == supervisor.view();
  }

  private List<String> command(List<String> arguments) {
    List<String> command = new ArrayList<>(config.drbdsetup());
    command.addAll(arguments);
    return command;
  }
}
