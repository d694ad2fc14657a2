package io.siterecovery.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.agent.core.EventsArguments;
import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.RestartDelay;
import io.siterecovery.agent.core.UnparsedLines;
import io.siterecovery.events.drbd.DrbdResourceState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a real child process with output and exit codes from the test, and no Kafka. */
class StreamSupervisorTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private Path child;

  private final UnparsedLines unparsed = new UnparsedLines();
  private final List<RuntimeException> bugs = new CopyOnWriteArrayList<>();
  private final List<String> incarnations = new CopyOnWriteArrayList<>();
  private final AgentLoop loop = new AgentLoop("test", bugs::add);
  private final CommandRunner commands = new CommandRunner("test-commands", loop);
  private volatile Map<String, Optional<DrbdResourceState>> reported = Map.of();
  private volatile String health = "";
  private volatile EventsArguments dialect = EventsArguments.FULL;
  private StreamSupervisor supervisor;
  private StatisticsPoller poller;

  @BeforeEach
  void prepare() throws IOException {
    Files.createFile(child.resolve("live"));
    dump("exists resource name:r0 role:Secondary", "exists device name:r0 volume:0");
    AgentConfig config =
        new AgentConfig(
            "n1",
            "site",
            List.of("bash", "src/test/resources/events2-player.sh", child.toString()),
            Map.of(),
            Duration.ofMillis(200),
            Duration.ofSeconds(1));
    supervisor =
        new StreamSupervisor(
            config,
            loop,
            commands,
            unparsed,
            new RestartDelay(Duration.ofMillis(300)),
            new Hearing());
    poller = new StatisticsPoller(config, loop, commands, supervisor, this::look);
  }

  private final class Hearing implements StreamSupervisor.Listener {
    @Override
    public void restarted(String incarnation) {
      incarnations.add(incarnation);
      poller.restarted();
      health = supervisor.health();
    }

    @Override
    public void read(NodeView view) {
      look();
    }
  }

  private void look() {
    NodeView view = supervisor.view();
    NodeView.Changes changes = view.takeChanges();
    Map<String, Optional<DrbdResourceState>> now = new TreeMap<>(reported);
    now.putAll(changes.states());
    reported = now;
    health = supervisor.health();
    dialect = supervisor.dialect();
    if (changes.reconfigured()) {
      poller.options();
    }
    if (view.takeNeedsRecheck()) {
      poller.scheduleRecheck();
    }
  }

  @AfterEach
  void stop() {
    loop.execute(supervisor::stop);
    loop.close();
    commands.close();
    assertThat(bugs).isEmpty();
  }

  @Test
  void an_event_that_comes_in_several_pieces_is_reported_once_and_whole() throws IOException {
    start();
    awaitHealth("Following");
    String now = "2026-11-20T22:50:34.705272+00:00 ";
    Files.writeString(
        child.resolve("live"),
        now
            + "change resource name:r0 role:Primary\n"
            + now
            + "change device name:r0 volume:0 disk:UpToDate\n",
        StandardOpenOption.APPEND);
    await().atMost(TIMEOUT).until(() -> state().role().raw().equals("Primary"));
    assertThat(state().volumes().getFirst().disk().raw()).isEqualTo("UpToDate");
  }

  @Test
  void without_a_kernel_module_it_waits_says_so_and_follows_once_there_is_one() throws IOException {
    Files.write(
        child.resolve("failure"),
        List.of("20", "Failed to modprobe drbd (No such file or directory)"));
    start();
    awaitHealth("NoKernelModule");
    Files.delete(child.resolve("failure"));
    awaitHealth("Following");
    assertThat(reported).containsKey("r0");
  }

  /** The image has no tools for DRBD 8.4, so not even its version can be read. */
  @Test
  void drbd_8_4_is_reported_as_such_until_it_is_replaced() throws IOException {
    Files.write(
        child.resolve("failure"),
        List.of("20", "execvp() failed to exec drbdsetup-84: No such file or directory"));
    start();
    awaitHealth("OldKernelModule");
    Files.delete(child.resolve("failure"));
    awaitHealth("Following");
  }

  @Test
  void an_unloaded_module_invalidates_the_published_states() throws IOException {
    start();
    awaitHealth("Following");
    Files.write(child.resolve("failure"), List.of("121", "all: module unloaded"));
    players().forEach(ProcessHandle::destroyForcibly);
    awaitHealth("NoKernelModule");
    assertThat(incarnations).doesNotHaveDuplicates().hasSizeGreaterThan(1);
  }

  @Test
  void the_line_of_an_unloaded_module_counts_as_parsed() throws IOException {
    start();
    awaitHealth("Following");
    Files.write(child.resolve("failure"), List.of("20", "Failed to modprobe drbd"));
    emit("all: module unloaded");
    awaitHealth("NoKernelModule");
    assertThat(incarnations).isNotEmpty();
    assertThat(unparsed.total()).isZero();
  }

  @Test
  void a_killed_child_is_started_again_under_a_new_incarnation() {
    start();
    awaitHealth("Following");
    players().forEach(ProcessHandle::destroyForcibly);
    await().atMost(TIMEOUT).until(() -> !incarnations.isEmpty());
    awaitHealth("Following");
    assertThat(incarnations).hasSize(1);
  }

  @Test
  void an_old_drbdsetup_is_asked_in_its_dialect() throws IOException {
    Files.createFile(child.resolve("old"));
    Files.write(
        child.resolve("now"),
        List.of(
            "exists resource name:r0 role:Primary",
            "exists device name:r0 volume:0 upper-pending:7",
            "exists -"));
    start();
    awaitHealth("Following");
    assertThat(dialect).isEqualTo(EventsArguments.DELTAS);
    loop.execute(poller::pollStatistics);
    await()
        .atMost(TIMEOUT)
        .until(() -> state().volumes().getFirst().upperPending(), Long.valueOf(7)::equals);
    assertThat(state().role().raw())
        .as("a figure is all that was asked for")
        .isEqualTo("Secondary");
  }

  @Test
  void options_are_read_when_a_resource_appears() throws IOException {
    Files.writeString(
        child.resolve("show"), "[{\"resource\": \"r0\", \"options\": {\"quorum\": \"majority\"}}]");
    start();
    await().atMost(TIMEOUT).until(() -> reported.containsKey("r0") && state().options() != null);
    assertThat(state().options()).isEqualTo(new DrbdResourceState.Options("majority", null));
  }

  @Test
  void a_hurt_line_makes_it_compare_and_a_missed_change_makes_it_start_anew() throws IOException {
    start();
    awaitHealth("Following");
    Files.write(
        child.resolve("now"),
        List.of(
            "exists resource name:r0 role:Primary", "exists device name:r0 volume:0", "exists -"));
    emit("change resource name:r0 rol");
    await().atMost(TIMEOUT).until(() -> !incarnations.isEmpty());
  }

  @Test
  void a_hurt_line_that_hid_nothing_does_not_stop_the_stream() throws IOException {
    start();
    awaitHealth("Following");
    emit("change resource name:r0 rol");
    await().atMost(TIMEOUT).until(() -> commandsRun("--now") > 0);
    emit("change resource name:r0 role:Primary");
    await().atMost(TIMEOUT).until(() -> state().role().raw().equals("Primary"));
    assertThat(incarnations).isEmpty();
  }

  private void start() {
    loop.execute(supervisor::start);
  }

  private void dump(String... lines) throws IOException {
    Files.write(child.resolve("dump"), List.of(lines));
    Files.writeString(child.resolve("dump"), "exists -\n", StandardOpenOption.APPEND);
  }

  private void emit(String line) throws IOException {
    Files.writeString(child.resolve("live"), line + "\n", StandardOpenOption.APPEND);
  }

  private long commandsRun(String argument) throws IOException {
    try (var lines = Files.lines(child.resolve("commands"))) {
      return lines.filter(line -> line.contains(argument)).count();
    }
  }

  private DrbdResourceState state() {
    return reported.getOrDefault("r0", Optional.empty()).orElseThrow();
  }

  private void awaitHealth(String expected) {
    await().atMost(TIMEOUT).until(() -> health, expected::equals);
  }

  private static List<ProcessHandle> players() {
    return ProcessHandle.current().descendants().filter(ProcessHandle::isAlive).toList();
  }
}
