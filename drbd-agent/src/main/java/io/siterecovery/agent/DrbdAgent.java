package io.siterecovery.agent;

import io.siterecovery.agent.core.CounterThrottle;
import io.siterecovery.agent.core.CrashMemory;
import io.siterecovery.agent.core.HeartbeatSchedule;
import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.RestartDelay;
import io.siterecovery.agent.core.UnparsedLines;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DrbdResourceState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the DRBD state of one node to Kafka. It reads {@code drbdsetup events2} and sends the
 * merged state of each resource. A heartbeat tells consumers up to which record the state is
 * complete.
 *
 * <p>When the stream ends, its states become invalid. A new incarnation starts empty, and resources
 * that the new stream does not list are deleted. Only one thread, the loop, accesses the state.
 */
public final class DrbdAgent implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DrbdAgent.class);

  private static final Duration GUARD_SOON = Duration.ofMillis(100);

  private static final Duration HISTORY_SOON = Duration.ofSeconds(1);
  private static final Duration HISTORY_AGAIN = Duration.ofSeconds(10);

  /**
   * A failover needs the states more than their history, if Kafka accepts them but cannot be read.
   */
  private static final int MAX_HISTORY_FAILURES = 2;

  private final AgentConfig config;
  private final AgentLoop loop;
  private final CommandRunner commands;
  private final SiteTopic topic;
  private final UnparsedLines unparsed = new UnparsedLines();
  private final StreamSupervisor supervisor;
  private final StatisticsPoller poller;
  private final CounterThrottle throttle = new CounterThrottle();
  private final CrashMemory crashes;
  private final StatePublisher publisher;
  private final HeartbeatSchedule heartbeats;
  private final RemovedNodeCleaner goneNodes;
  private final Optional<NodeGuard> guard;
  private final GenerationPoller generations;
  private final NetworkProbe network;
  private final Optional<NodeActions> actions;
  private final Optional<ActionTopic> requests;

  /** States wait for the history, because they replace the only record of disks that differ. */
  private boolean awaitsHistory = true;

  private int historyFailures;
  private boolean dumpPublished;
  private boolean guardPlanned;
  private volatile boolean closed;

  public DrbdAgent(AgentConfig config) {
    this.config = config;
    this.crashes = new CrashMemory(config.bootId());
    this.loop = new AgentLoop("drbd-agent-" + config.node(), this::failed);
    this.commands = new CommandRunner("drbd-commands-" + config.node(), loop);
    this.topic = new SiteTopic(config);
    this.supervisor =
        new StreamSupervisor(
            config, loop, commands, unparsed, new RestartDelay(RestartDelay.MAX), new FromStream());
    this.poller = new StatisticsPoller(config, loop, commands, supervisor, this::publish);
    this.publisher =
        new StatePublisher(
            config, topic, loop, supervisor.incarnation(), this::report, this::statesLost);
    this.heartbeats =
        new HeartbeatSchedule(
            InstantSource.system(),
            config.heartbeatInterval(),
            publisher::mayBeAwaited,
            loop::later,
            publisher::sendHeartbeat);
    this.generations = new GenerationPoller(config, commands, this::publish);
    this.network = new NetworkProbe(config, commands);
    this.actions = config.actions().map(this::actions);
    this.requests =
        actions.map(target ->
            new ActionTopic(
                config,
                (request, backlog) -> loop.execute(() -> target.received(request, backlog))));
    this.goneNodes = new RemovedNodeCleaner(config, topic, loop);
    this.guard = config.kubernetes().map(access -> new NodeGuard(config, access, loop));
  }

  private NodeActions actions(KubernetesAccess access) {
    NodeActions made =
        new NodeActions(
            config.node(),
            loop,
            new VolumeOwners(access)::confirm,
            new ActionRunner(config.drbdsetup(), config.node(), ActionRunner.Timeouts.DEFAULT),
            resource -> supervisor.view().published(resource),
            this::publishResult,
            (resource, peer, bytes) -> supervisor.view().verifyStarted(resource, peer, bytes));
    made.restarted(supervisor.incarnation());
    return made;
  }

  /** Starts the agent without waiting. It runs until it is closed. */
  public void start() {
    loop.execute(() ->
        guard.ifPresentOrElse(first -> first.start(this::startReporting), this::startReporting));
  }

  /** Waits for the startup taint, because on a busy node all of this competes with it for CPU. */
  private void startReporting() {
    if (closed) {
      return;
    }
    supervisor.start();
    loop.execute(heartbeats::send);
    poller.start();
    loop.every(config.statisticsInterval(), this::publishDeferred);
    readHistory();
    goneNodes.start();
    requests.ifPresent(ActionTopic::start);
    if (actions.isPresent()) {
      loop.every(config.statisticsInterval(), () -> network.poll(supervisor.view()));
    }
  }

  /** Stops the child process and discards records that Kafka has not accepted. */
  @Override
  public void close() {
    closed = true;
    loop.execute(supervisor::stop);
    requests.ifPresent(ActionTopic::close);
    loop.close();
    actions.ifPresent(NodeActions::stop);
    commands.close();
    guard.ifPresent(NodeGuard::close);
    topic.close();
  }

  private void statesLost() {
    requests.ifPresent(ActionTopic::reopen);
    supervisor.restartStream("Kafka may have lost this node's state records");
  }

  private void readHistory() {
    Thread reading =
        AgentLoop.daemon(
            () -> {
              TopicHistory.Result result = TopicHistory.read(config);
              loop.execute(() -> remember(result));
              goneNodes.check(result);
            },
            "drbd-history-" + config.node());
    reading.start();
  }

  private void remember(TopicHistory.Result result) {
    switch (result) {
      case TopicHistory.Result.Read(var nodes, var ownStates) -> {
        if (awaitsHistory) {
          supervisor.view().inherit(ownStates);
          crashes.inherit(ownStates, Instant.now());
        }
        TopicHistory.NodeRecords own = nodes.get(config.node());
        Set<String> gone =
            own == null ? Set.of() : publisher.found(own.resources(), supervisor.view().names());
        publisher.send();
        guard.ifPresent(g -> g.expect(own == null ? Set.of() : own.resources()));
        LOG.atInfo()
            .addKeyValue("node", config.node())
            .addKeyValue("earlier", own == null ? 0 : own.resources().size())
            .addKeyValue("gone", gone)
            .log("read records from previous runs");
      }
      case TopicHistory.Result.Refused(String reason) ->
          LOG.atWarn()
              .addKeyValue("node", config.node())
              .addKeyValue("reason", reason)
              .log(
                  "cannot read the topic, so stale records from previous runs will not be deleted, and a needed verify may be forgotten");
      case TopicHistory.Result.Failed(String reason) -> {
        LOG.atDebug()
            .addKeyValue("node", config.node())
            .addKeyValue("reason", reason)
            .log("failed to read the topic; retrying");
        historyFailures = publisher.isPublishing() ? historyFailures + 1 : 0;
        if (awaitsHistory && historyFailures < MAX_HISTORY_FAILURES) {
          loop.later(HISTORY_SOON, this::readHistory);
          return;
        }
        if (awaitsHistory) {
          LOG.atWarn()
              .addKeyValue("node", config.node())
              .addKeyValue("reason", reason)
              .log("cannot read the topic, so a needed verify may be forgotten");
        }
        loop.later(HISTORY_AGAIN, this::readHistory);
      }
    }
    awaitsHistory = false;
    publish();
  }

  private final class FromStream implements StreamSupervisor.Listener {
    @Override
    public void restarted(String incarnation) {
      dumpPublished = false;
      poller.restarted();
      throttle.clear();
      publisher.restart(incarnation);
      actions.ifPresent(target -> target.restarted(incarnation));
      guardSoon();
    }

    @Override
    public void read(NodeView view) {
      publish();
    }
  }

  private void publish() {
    NodeView view = supervisor.view();
    if (!view.complete()) {
      return;
    }
    NodeView.Changes changes = view.takeChanges();
    if (dumpPublished) {
      throttle.due(changes.states(), Instant.now()).forEach(this::put);
    } else if (!awaitsHistory) {
      view.states().forEach(state -> put(state.resource(), Optional.of(state)));
      dumpPublished = true;
      endDump(view);
    }
    heartbeats.changed();
    publisher.send();
    guardSoon();
    poller.watch(changes.demoted());
    if (changes.interrupted()) {
      // Separates the writes that other disks get from now on from those that they had before.
      poller.pollSoon();
    }
    generations.poll(view);
    if (changes.reconfigured()) {
      poller.options();
    }
    if (view.takeNeedsRecheck()) {
      poller.scheduleRecheck();
    }
  }

  /** DRBD prints nothing once a guest has stopped writing, but its last count may be deferred. */
  private void publishDeferred() {
    throttle.due(Map.of(), Instant.now()).forEach(this::put);
    publisher.send();
  }

  private void put(String resource, Optional<DrbdResourceState> observed) {
    Optional<DrbdResourceState> state = observed.map(crashes::on);
    publisher.put(resource, actions.isPresent() ? actions.get().observed(resource, state) : state);
  }

  private void publishResult(String resource) {
    Optional<DrbdResourceState> state = supervisor.view().published(resource);
    if (dumpPublished && state.isPresent()) {
      put(resource, state);
      publisher.send();
    }
  }

  private void guardSoon() {
    if (guard.isPresent() && !guardPlanned) {
      guardPlanned = true;
      loop.later(
          GUARD_SOON,
          () -> {
            guardPlanned = false;
            NodeView view = supervisor.view();
            boolean module = !supervisor.health().equals(AgentBeat.NO_KERNEL_MODULE);
            guard.get().observe(view.complete(), module, view.states());
          });
    }
  }

  private void endDump(NodeView view) {
    Set<String> gone = publisher.dumpEnded(view.names());
    LOG.atInfo()
        .addKeyValue("node", config.node())
        .addKeyValue("resources", view.names().size())
        .addKeyValue("gone", gone.size())
        .log("received the initial DRBD state");
  }

  private StatePublisher.Report report() {
    return new StatePublisher.Report(
        supervisor.versions().words(), supervisor.health(), unparsed.total(), actionSupport());
  }

  private ActionSupport actionSupport() {
    ActionSupport support = requests.map(ActionTopic::support).orElse(ActionSupport.DISABLED);
    return support == ActionSupport.ENABLED && network.isInOtherNetwork()
        ? ActionSupport.OTHER_NETWORK
        : support;
  }

  /**
   * Handles an internal error. The published states may be wrong, so the agent restarts from an
   * empty state.
   */
  private void failed(RuntimeException bug) {
    LOG.atError().addKeyValue("node", config.node()).setCause(bug).log("internal error");
    supervisor.restartStream("internal error in the agent");
  }
}
