package io.siterecovery.sandbox.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.AgentConfig;
import io.siterecovery.agent.DrbdAgent;
import io.siterecovery.agent.core.DemotionWatch;
import io.siterecovery.agent.core.NodeView;
import io.siterecovery.agent.core.UnparsedLines;
import io.siterecovery.events.EventCodec;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("agent")
class DrbdAgentIT {

  private static final String SITE = "0123456789ab";
  private static final String TOPIC = Topics.siteDrbd(SITE);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(200);

  /** Longer than a test, so that records can only be sent for another reason. */
  private static final Duration RARELY = Duration.ofHours(1);

  private static final List<String> DUMP =
      List.of(
          "exists resource name:r0 role:Primary suspended:no force-io-failures:no"
              + " may_promote:no promotion_score:10102",
          "exists connection name:r0 peer-node-id:1 conn-name:n2 connection:Connected"
              + " role:Secondary congested:no ap-in-flight:16 rs-in-flight:0",
          "exists device name:r0 volume:0 minor:1000 disk:UpToDate client:no open:yes"
              + " quorum:yes size:65496 upper-pending:1",
          "exists peer-device name:r0 peer-node-id:1 conn-name:n2 volume:0"
              + " replication:Established peer-disk:UpToDate peer-client:no"
              + " resync-suspended:no out-of-sync:0 pending:0 unacked:0",
          "exists resource name:r1 role:Secondary suspended:no");

  @TempDir private Path dir;
  private Path kafkaDir;
  private Path child;
  private EmbeddedKafka kafka;
  private SiteTopicReader topic;
  private DrbdAgent agent;

  @BeforeEach
  void start() throws IOException {
    kafkaDir = dir.resolve("kafka");
    child = Files.createDirectory(dir.resolve("child"));
    Files.createFile(child.resolve("live"));
    kafka = EmbeddedKafka.start(kafkaDir, 0);
    kafka.createTopic(TOPIC, true, 1);
    kafka.createUser("agent", "secret");
    kafka.allow(
        "agent",
        new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
        AclOperation.READ,
        AclOperation.WRITE);
    topic = new SiteTopicReader(kafka.adminProperties(), TOPIC);
    agent = new DrbdAgent(config("n1", child));
  }

  @AfterEach
  void stop() {
    agent.close();
    topic.close();
    kafka.close();
  }

  @Test
  void publishes_the_drbd_state_and_marks_it_complete() throws IOException {
    dump(DUMP.subList(0, 4));
    agent.start();

    DrbdResourceState first = awaitState("r0");
    assertThat(first.role().is(Role.PRIMARY)).isTrue();
    assertThat(first.volumes().getFirst().sizeBytes()).isEqualTo(65496L * 1024);
    assertThat(first.peers().getFirst().apInFlightBytes()).isEqualTo(16L * 512);
    SiteTopicReader.Seen observed = topic.last("n1/r0").orElseThrow();
    assertThat(observed.headers())
        .containsEntry("ce_type", "io.siterecovery.drbd-resource.observed.v1")
        .containsEntry("ce_source", "/clusters/" + SITE + "/nodes/n1")
        .containsEntry("ce_subject", "n1/r0")
        .containsEntry("ce_sequence", String.valueOf(first.sequence()));

    // The agent must not report the resource as complete before DRBD does.
    assertThat(topic.all().stream().map(SiteTopicReader.Seen::heartbeat).flatMap(Optional::stream))
        .filteredOn(AgentBeat::streamComplete)
        .allMatch(heartbeat -> heartbeat.sequence() >= 1);
  }

  /**
   * The Secret may exist before the Kafka user, and a new password may be there before the brokers
   * know it.
   */
  @Test
  void an_agent_that_was_refused_at_first_reports_later() throws Exception {
    kafka.createUser("agent", "another");
    dump(DUMP.subList(0, 4));
    double before = failedLogins();
    agent.start();
    await().atMost(TIMEOUT).until(() -> failedLogins() > before);
    assertThat(topic.all()).isEmpty();
    kafka.createUser("agent", "secret");
    assertThat(awaitState("r0").role().is(Role.PRIMARY)).isTrue();
  }

  @Test
  void reports_nothing_before_the_dump_is_complete() throws IOException {
    Files.write(child.resolve("dump"), DUMP.subList(0, 2));
    agent.start();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> topic.last("n1").flatMap(observed -> observed.heartbeat()), b -> b.isPresent());
    emit(DUMP.get(2), DUMP.get(3));
    await()
        .atMost(TIMEOUT)
        .until(() ->
            topic.all().stream().filter(observed -> observed.heartbeat().isPresent()).count() >= 3);
    assertThat(topic.last("n1/r0")).isEmpty();
    assertThat(topic.last("n1").orElseThrow().heartbeat().orElseThrow().streamComplete()).isFalse();

    emit("exists -");
    assertThat(awaitState("r0").volumes()).hasSize(1);
    awaitCompleteHeartbeat();
  }

  @Test
  void a_change_is_reported_and_a_destroyed_resource_is_deleted() throws IOException {
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();

    emit(
        "change resource name:r0 role:Primary may_promote:no promotion_score:10101",
        "change connection name:r0 peer-node-id:1 conn-name:n2 connection:NetworkFailure"
            + " role:Unknown",
        "change peer-device name:r0 peer-node-id:1 conn-name:n2 volume:0 replication:Off"
            + " peer-disk:DUnknown");
    await()
        .atMost(TIMEOUT)
        .until(
            () -> state("r0"),
            state ->
                state.isPresent()
                    && state
                        .get()
                        .peers()
                        .getFirst()
                        .connection()
                        .is(ConnectionState.NETWORK_FAILURE));
    assertThat(state("r0").orElseThrow().peers().getFirst().volumes().getFirst().peerDisk())
        .matches(word -> word.is(DiskState.DUNKNOWN));
    await("beats in haste, since an emergency may wait for them")
        .atMost(TIMEOUT)
        .until(() -> beatsInHaste() > 5);

    emit("destroy resource name:r1");
    await()
        .atMost(TIMEOUT)
        .until(() -> topic.last("n1/r1"), last -> last.isPresent() && last.get().deleted());
  }

  @Test
  void asks_for_the_figures_at_once_when_a_resource_is_demoted() throws IOException {
    agent.close();
    agent = new DrbdAgent(config("n1", child, RARELY, HEARTBEAT_INTERVAL));
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();
    long before = questions();
    Files.write(
        child.resolve("statistics"),
        List.of(
            "change device name:r0 volume:0 minor:1000 disk:UpToDate open:no"
                + " quorum:yes upper-pending:0",
            "change connection name:r0 peer-node-id:1 conn-name:n2 ap-in-flight:0"));

    emit("change resource name:r0 role:Secondary may_promote:yes promotion_score:10102");
    await()
        .atMost(TIMEOUT)
        .until(() -> state("r0"), state -> DemotionWatch.isQuiet(state.orElseThrow()));

    assertThat(questions()).isGreaterThan(before);
  }

  @Test
  void when_the_child_dies_everything_is_republished_and_stale_records_are_deleted()
      throws IOException {
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();
    String incarnation = awaitState("r0").incarnation();
    awaitState("r1");

    dump(DUMP.subList(0, 4));
    playerProcesses().forEach(ProcessHandle::destroyForcibly);

    await()
        .atMost(TIMEOUT)
        .until(() -> state("r0"), state -> !state.orElseThrow().incarnation().equals(incarnation));
    await()
        .atMost(TIMEOUT)
        .until(() -> topic.last("n1/r1"), last -> last.isPresent() && last.get().deleted());
    await()
        .atMost(TIMEOUT)
        .until(
            () -> topic.last("n1").orElseThrow().heartbeat().orElseThrow(),
            heartbeat ->
                heartbeat.streamComplete() && !heartbeat.incarnation().equals(incarnation));
  }

  @Test
  void a_growing_count_is_reported_less_often_and_its_last_value_arrives() throws IOException {
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();
    String link = "change peer-device name:r0 peer-node-id:1 conn-name:n2 volume:0 ";
    emit(
        "change connection name:r0 peer-node-id:1 conn-name:n2 connection:Connecting role:Unknown",
        link + "replication:Off peer-disk:DUnknown");
    int changes = 30;

    for (int kib = 1; kib <= changes; kib++) {
      emit(link + "out-of-sync:" + kib);
      long heartbeat = topic.last("n1").orElseThrow().offset();
      await().atMost(TIMEOUT).until(() -> topic.last("n1").orElseThrow().offset() > heartbeat);
    }

    await()
        .atMost(TIMEOUT.plusSeconds(10))
        .until(
            () -> awaitState("r0").peers().getFirst().volumes().getFirst().outOfSyncBytes(),
            bytes -> bytes == changes * 1024L);
    assertThat(topic.all())
        .filteredOn(record -> record.key().equals("n1/r0"))
        .hasSizeLessThan(changes * 2 / 3);
  }

  @Test
  void a_restarted_agent_never_reports_disks_as_equal_that_still_need_a_verify()
      throws IOException {
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();
    String link = "change peer-device name:r0 peer-node-id:1 conn-name:n2 volume:0 replication:";
    emit(link + "Off out-of-sync:56");
    await()
        .atMost(TIMEOUT)
        .until(() ->
            awaitState("r0")
                .peers()
                .getFirst()
                .volumes()
                .getFirst()
                .replication()
                .raw()
                .equals("Off"));
    emit(link + "Established out-of-sync:56");
    await().atMost(TIMEOUT).until(() -> needsVerify(awaitState("r0")));
    String before = awaitState("r0").incarnation();
    agent.close();

    Files.writeString(child.resolve("live"), "");
    agent = new DrbdAgent(config("n1", child));
    agent.start();
    await().atMost(TIMEOUT).until(() -> !awaitState("r0").incarnation().equals(before));
    assertThat(topic.all().stream().flatMap(observed -> observed.state().stream()))
        .filteredOn(state -> state.resource().equals("r0") && !state.incarnation().equals(before))
        .isNotEmpty()
        .allMatch(DrbdAgentIT::needsVerify);
  }

  private static boolean needsVerify(DrbdResourceState state) {
    return Boolean.TRUE.equals(state.peers().getFirst().volumes().getFirst().verifyNeeded());
  }

  @Test
  void resources_destroyed_while_the_agent_was_down_are_deleted_after_its_start()
      throws IOException {
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();
    awaitState("r1");
    agent.close();

    dump(DUMP.subList(0, 4));
    agent = new DrbdAgent(config("n1", child));
    agent.start();
    await()
        .atMost(TIMEOUT)
        .until(() -> topic.last("n1/r1"), last -> last.isPresent() && last.get().deleted());
    assertThat(state("r0")).isPresent();
  }

  @Test
  void each_heartbeat_names_what_was_acknowledged_before_it_and_one_follows_every_change()
      throws IOException {
    agent.close();
    agent = new DrbdAgent(config("n1", child, RARELY, RARELY));
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();
    emit("change resource name:r0 role:Secondary may_promote:yes promotion_score:10102");
    SiteTopicReader.Seen change =
        await()
            .atMost(TIMEOUT)
            .until(
                () -> topic.last("n1/r0").orElseThrow(),
                observed -> observed.state().orElseThrow().role().is(Role.SECONDARY));
    await("not only with the next regular beat")
        .atMost(TIMEOUT)
        .until(() -> topic.all().stream().anyMatch(observed -> names(observed, change.offset())));

    topic.all().stream()
        .filter(observed -> observed.heartbeat().isPresent())
        .forEach(observed ->
            assertThat(
                    Optional.ofNullable(observed.heartbeat().orElseThrow().acknowledgedOffset())
                        .orElse(-1L))
                .isLessThan(observed.offset()));
  }

  @Test
  void while_kafka_is_away_the_latest_state_waits_and_no_older_one_follows_it() throws IOException {
    dump(DUMP);
    agent.start();
    awaitCompleteHeartbeat();
    int port = kafka.port();
    topic.close();
    kafka.close();

    for (int score = 1; score <= 500; score++) {
      emit("change resource name:r0 role:Primary may_promote:no promotion_score:" + score);
    }
    emit("destroy resource name:r1");
    // Longer than the client keeps unsent records.
    Instant back = Instant.now().plusSeconds(4);
    await().atMost(TIMEOUT).until(() -> Instant.now().isAfter(back));
    kafka = EmbeddedKafka.start(kafkaDir, port);
    topic = new SiteTopicReader(kafka.adminProperties(), TOPIC);

    await()
        .atMost(TIMEOUT)
        .until(
            () -> state("r0"),
            state ->
                state.isPresent() && Integer.valueOf(500).equals(state.get().promotionScore()));
    await()
        .atMost(TIMEOUT)
        .until(() -> topic.last("n1/r1"), last -> last.isPresent() && last.get().deleted());
    List<Integer> scores =
        topic.all().stream()
            .filter(observed -> observed.key().equals("n1/r0"))
            .flatMap(observed -> observed.state().stream())
            .map(state -> Optional.ofNullable(state.promotionScore()).orElse(0))
            .toList();
    assertThat(scores.subList(1, scores.size())).isSorted();
    assertThat(scores.size()).isLessThan(100);
    // If the broker was slow to start, the agent begins a new incarnation.
    await()
        .atMost(TIMEOUT)
        .until(
            this::awaitCompleteHeartbeat,
            beat -> beat.sequence() == topic.highestSequence(beat.incarnation()));
  }

  @Test
  void a_recording_of_real_drbd_yields_only_states_that_drbd_printed() throws IOException {
    List<String> recording =
        Files.readAllLines(
                Path.of(
                    "../drbd-agent/src/test/resources/transcripts/drbd-9.2.18/bravo.events2-full.txt"))
            .stream()
            .takeWhile(line -> !line.startsWith("# STEP 25"))
            .filter(line -> !line.startsWith("#"))
            .toList();
    Set<JsonNode> all = new HashSet<>();
    NodeView expected = new NodeView("n1", "", new UnparsedLines());
    for (String line : recording) {
      expected.read(line, null);
      for (String name : expected.names()) {
        expected.state(name).ifPresent(state -> all.add(reported(state)));
      }
    }
    expected.settle();
    Optional<JsonNode> end = expected.state("a0").map(DrbdAgentIT::reported);
    all.add(end.orElseThrow());

    Files.write(child.resolve("recording"), recording);
    Files.writeString(child.resolve("speed"), "100");
    agent.start();
    await().atMost(TIMEOUT).until(() -> state("a0").map(DrbdAgentIT::reported).equals(end));
    List<JsonNode> reported =
        topic.all().stream()
            .flatMap(observed -> observed.state().stream())
            .map(DrbdAgentIT::reported)
            .toList();
    assertThat(all).containsAll(reported);
    // The number of states depends on the machine, because the agent merges quick changes.
    assertThat(reported).map(state -> state.path("resource").asText()).contains("r0", "a0");
    assertThat(topic.last("n1/r0").orElseThrow().deleted()).isTrue();
  }

  @Test
  void many_agents_share_a_process_and_keep_their_nodes_apart() throws IOException {
    Map<String, DrbdAgent> agents = new HashMap<>();
    try {
      for (int i = 2; i <= 5; i++) {
        Path own = Files.createDirectory(dir.resolve("child-" + i));
        Files.createFile(own.resolve("live"));
        Files.write(
            own.resolve("dump"),
            List.of("exists resource name:r" + i + " role:Secondary", "exists -"));
        DrbdAgent another = new DrbdAgent(config("n" + i, own));
        agents.put("n" + i, another);
        another.start();
      }
      for (int i = 2; i <= 5; i++) {
        String key = "n" + i + "/r" + i;
        await().atMost(TIMEOUT).until(() -> topic.last(key).isPresent());
        assertThat(topic.last(key).orElseThrow().state().orElseThrow().node()).isEqualTo("n" + i);
      }
    } finally {
      agents.values().forEach(DrbdAgent::close);
    }
    await().atMost(TIMEOUT).until(() -> playerProcesses().isEmpty());
  }

  private AgentConfig config(String node, Path folder) {
    return config(node, folder, Duration.ofSeconds(5), HEARTBEAT_INTERVAL);
  }

  private AgentConfig config(String node, Path folder, Duration statistics, Duration heartbeats) {
    return new AgentConfig(
        node,
        SITE,
        List.of("bash", "../drbd-agent/src/test/resources/events2-player.sh", folder.toString()),
        kafka.clientProperties("agent", "secret"),
        statistics,
        heartbeats);
  }

  /** The number of heartbeats that were sent earlier than the interval requires. */
  private long beatsInHaste() {
    List<Instant> heartbeats =
        topic.all().stream()
            .filter(observed -> observed.heartbeat().isPresent())
            .map(SiteTopicReader.Seen::appendedAt)
            .toList();
    return IntStream.range(1, heartbeats.size())
        .filter(i ->
            Duration.between(heartbeats.get(i - 1), heartbeats.get(i))
                    .compareTo(HEARTBEAT_INTERVAL.dividedBy(2))
                < 0)
        .count();
  }

  private void dump(List<String> lines) throws IOException {
    Files.write(
        child.resolve("dump"), Stream.concat(lines.stream(), Stream.of("exists -")).toList());
  }

  private void emit(String... lines) throws IOException {
    Files.write(child.resolve("live"), List.of(lines), StandardOpenOption.APPEND);
  }

  private long questions() throws IOException {
    Path questions = child.resolve("questions");
    return Files.exists(questions) ? Files.readAllLines(questions).size() : 0;
  }

  private static List<ProcessHandle> playerProcesses() {
    return ProcessHandle.current().descendants().filter(ProcessHandle::isAlive).toList();
  }

  private Optional<DrbdResourceState> state(String resource) {
    return topic.last("n1/" + resource).flatMap(SiteTopicReader.Seen::state);
  }

  private DrbdResourceState awaitState(String resource) {
    return await().atMost(TIMEOUT).until(() -> state(resource), Optional::isPresent).orElseThrow();
  }

  private static boolean names(SiteTopicReader.Seen observed, long offset) {
    return observed
        .heartbeat()
        .map(AgentBeat::acknowledgedOffset)
        .filter(acknowledged -> acknowledged >= offset)
        .isPresent();
  }

  private AgentBeat awaitCompleteHeartbeat() {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> topic.last("n1").flatMap(SiteTopicReader.Seen::heartbeat),
            heartbeat -> heartbeat.isPresent() && heartbeat.get().streamComplete())
        .orElseThrow();
  }

  /** The state without times, and without values that depend on the agent's clock. */
  private static JsonNode reported(DrbdResourceState state) {
    ObjectNode tree = (ObjectNode) EventCodec.tree(state);
    tree.remove(List.of("node", "incarnation", "sequence", "observedAt"));
    tree.path("peers").forEach(peer -> ((ObjectNode) peer).remove("lastInSync"));
    return tree;
  }

  /** The broker runs in this JVM. */
  private static double failedLogins() throws JMException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    double total = 0;
    for (ObjectName processor :
        beans.queryNames(
            new ObjectName("kafka.server:type=socket-server-metrics,listener=*,networkProcessor=*"),
            null)) {
      total += (Double) beans.getAttribute(processor, "failed-authentication-total");
    }
    return total;
  }
}
