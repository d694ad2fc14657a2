package io.siterecovery.agent;

import io.siterecovery.agent.core.EventsArguments;
import io.siterecovery.agent.core.LineSplitter;
import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.RestartDelay;
import io.siterecovery.agent.core.StreamEnd;
import io.siterecovery.agent.core.UnparsedLines;
import io.siterecovery.agent.core.Versions;
import io.siterecovery.events.drbd.AgentBeat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one {@code drbdsetup events2} running and its {@link NodeView} up to date. When the child
 * process exits, its states become invalid, and the next one starts empty under a new incarnation.
 * Confined to the loop.
 */
final class StreamSupervisor {

  private static final Logger LOG = LoggerFactory.getLogger(StreamSupervisor.class);

  /** The lines of a kernel event arrive together, or with pauses shorter than this. */
  private static final Duration QUIET = Duration.ofNanos(400_000);

  /** Maximum delay of the states while the stream has no pause. */
  private static final Duration MAX_HOLD = Duration.ofMillis(3);

  private static final Duration MAX_FOR_VERSIONS = Duration.ofMillis(800);
  private static final int MAX_STDERR_LINES = 20;
  private static final int MAX_SHOWN = 300;

  /** Receives what the stream reports. */
  interface Listener {
    /** A new stream has started, which invalidates all earlier states. */
    void restarted(String incarnation);

    /** Complete kernel events have been read. */
    void read(NodeView view);
  }

  private final AgentConfig config;
  private final AgentLoop loop;
  private final CommandRunner commands;
  private final UnparsedLines unparsed;
  private final Listener listener;
  private final RestartDelay delay;
  private final List<String> stderrLines = new ArrayList<>();

  private LineSplitter splitter = new LineSplitter();
  private String incarnation = UUID.randomUUID().toString();
  private NodeView view;
  private Versions versions = Versions.UNKNOWN;
  private @Nullable EventsArguments understood;
  private @Nullable EventStream stream;
  private @Nullable StreamEnd lastEnd;
  private boolean restartPlanned;
  private boolean starting;
  private boolean settlePlanned;
  private long lastReadNanos;
  private long firstHeldNanos;

  StreamSupervisor(
      AgentConfig config,
      AgentLoop loop,
      CommandRunner commands,
      UnparsedLines unparsed,
      RestartDelay delay,
      Listener listener) {
    this.config = config;
    this.loop = loop;
    this.commands = commands;
    this.unparsed = unparsed;
    this.delay = delay;
    this.listener = listener;
    this.view = new NodeView(config.node(), incarnation, unparsed);
  }

  /** Reads the versions, then starts the stream. It does not wait long for the versions. */
  void start() {
    restartPlanned = false;
    starting = true;
    if (config.drbdadm().isEmpty()) {
      startStream();
      return;
    }
    List<String> command = new ArrayList<>(config.drbdadm());
    command.add("--version");
    commands.run(
        command,
        output -> {
          versions =
              output.map(reported -> Versions.read(reported.stdout())).orElse(Versions.UNKNOWN);
          startStream();
        });
    loop.later(MAX_FOR_VERSIONS, this::startStream);
  }

  void stop() {
    starting = false;
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  NodeView view() {
    return view;
  }

  /** Identifies one uninterrupted stream. */
  String incarnation() {
    return incarnation;
  }

  Versions versions() {
    return versions;
  }

  EventsArguments dialect() {
    return understood == null ? EventsArguments.of(versions) : understood;
  }

  /** The running child process. */
  Optional<EventStream> stream() {
    return Optional.ofNullable(stream);
  }

  /** State of the stream for heartbeats. */
  String health() {
    if (view.complete()) {
      return versions.hasOldKernel() ? AgentBeat.OLD_KERNEL_MODULE : "Following";
    }
    return switch (lastEnd) {
      case StreamEnd.NoKernelModule _, StreamEnd.ModuleUnloaded _ -> AgentBeat.NO_KERNEL_MODULE;
      case StreamEnd.OldKernelModule _ -> AgentBeat.OLD_KERNEL_MODULE;
      case null -> "Starting";
      case StreamEnd.NoAccess _,
          StreamEnd.NotUnderstood _,
          StreamEnd.Killed _,
          StreamEnd.OutputClosed _,
          StreamEnd.Exited _ ->
          AgentBeat.FAILING;
    };
  }

  /** Starts a new stream, because the states of this one may be wrong. */
  void restartStream(String reason) {
    LOG.atWarn()
        .addKeyValue("node", config.node())
        .addKeyValue("reason", reason)
        .log("restarting the DRBD stream");
    stop();
    restartLater();
  }

  private void startStream() {
    if (!starting) {
      return;
    }
    starting = false;
    List<String> command = new ArrayList<>(config.drbdsetup());
    command.addAll(dialect().arguments());
    Reader reader = new Reader();
    stderrLines.clear();
    delay.started(Instant.now());
    try {
      reader.source = EventStream.start(command, "drbd-" + config.node(), loop, reader);
      stream = reader.source;
      LOG.atInfo()
          .addKeyValue("node", config.node())
          .addKeyValue("command", String.join(" ", command))
          .addKeyValue("versions", versions.words())
          .log("watching DRBD events");
    } catch (IOException e) {
      ended(new StreamEnd.Exited(-1, String.valueOf(e.getMessage())));
    }
  }

  private void ended(StreamEnd end) {
    if (!end.equals(lastEnd)) {
      LOG.atWarn()
          .addKeyValue("node", config.node())
          .addKeyValue("reason", end.text())
          .log("the DRBD stream ended");
    }
    lastEnd = end;
    stop();
    switch (end) {
      case StreamEnd.NotUnderstood _ when dialect() == EventsArguments.FULL -> {
        understood = EventsArguments.DELTAS;
        delay.none();
      }
      case StreamEnd.NotUnderstood _ -> understood = null;
      case StreamEnd.NoKernelModule _, StreamEnd.OldKernelModule _, StreamEnd.NoAccess _ ->
          delay.longest();
      case StreamEnd.ModuleUnloaded _ -> {
        understood = null;
        delay.longest();
      }
      case StreamEnd.Killed _, StreamEnd.OutputClosed _, StreamEnd.Exited _ -> {}
    }
    restartLater();
  }

  private void restartLater() {
    incarnation = UUID.randomUUID().toString();
    splitter = new LineSplitter();
    view = view.next(incarnation);
    listener.restarted(incarnation);
    if (!restartPlanned) {
      restartPlanned = true;
      loop.later(delay.next(Instant.now()), this::start);
    }
  }

  /** Reads the output of one child process. Output after its end is ignored. */
  private final class Reader implements EventStream.Listener, LineSplitter.Lines {
    private @Nullable EventStream source;

    @Override
    public void read(byte[] bytes, boolean more) {
      if (isCurrent()) {
        splitter.feed(bytes, bytes.length, this);
      }
      if (isCurrent()) {
        publishOrHold(more);
      }
    }

    @Override
    public void complained(String line) {
      if (isCurrent() && stderrLines.size() < MAX_STDERR_LINES) {
        stderrLines.add(line);
      }
    }

    @Override
    public void ended(Optional<Integer> exitCode) {
      if (isCurrent()) {
        StreamSupervisor.this.ended(StreamEnd.of(exitCode, stderrLines));
      }
    }

    @Override
    public void tooLong() {
      if (isCurrent() && view.unusable("line too long") == NodeView.Reading.UNUSABLE_NEW_SHAPE) {
        reportUnusable("more than " + LineSplitter.MAX_LINE_BYTES + " bytes");
      }
    }

    @Override
    public void line(String line) {
      if (isCurrent()) {
        StreamSupervisor.this.line(line);
      }
    }

    private boolean isCurrent() {
      return source != null && source == stream;
    }
  }

  private void line(String line) {
    switch (view.read(line, Instant.now())) {
      case MERGED, UNUSABLE -> {}
      case ALARM ->
          LOG.atWarn()
              .addKeyValue("node", config.node())
              .addKeyValue("line", shown(line))
              .log("DRBD reported a problem");
      case UNUSABLE_NEW_SHAPE -> reportUnusable(line);
      case STREAM_BROKEN -> restartStream("kernel messages were lost");
      case MODULE_UNLOADED -> ended(new StreamEnd.ModuleUnloaded());
    }
  }

  private void reportUnusable(String line) {
    LOG.atWarn()
        .addKeyValue("node", config.node())
        .addKeyValue("line", shown(line))
        .addKeyValue("drbd_events2_unparsed_total", unparsed.counts())
        .log("cannot parse a line from drbdsetup");
  }

  private static String shown(String line) {
    return line.substring(0, Math.min(line.length(), MAX_SHOWN));
  }

  /**
   * Publishes complete events at once. An event that may continue is held until no further byte
   * arrives. While much data is waiting, publishing may be delayed a little.
   */
  private void publishOrHold(boolean more) {
    if (view.complete() && lastEnd != null) {
      lastEnd = null;
    }
    if (!more) {
      listener.read(view);
    }
    lastReadNanos = System.nanoTime();
    if ((more || view.isOpen()) && !settlePlanned) {
      firstHeldNanos = lastReadNanos;
      planSettling();
    }
  }

  private void planSettling() {
    settlePlanned = true;
    loop.later(
        QUIET,
        () -> {
          settlePlanned = false;
          long now = System.nanoTime();
          boolean quiet = now - lastReadNanos >= QUIET.toNanos() && !splitter.insideLine();
          if (quiet || now - firstHeldNanos >= MAX_HOLD.toNanos()) {
            view.settle();
            listener.read(view);
          } else {
            planSettling();
          }
        });
  }
}
