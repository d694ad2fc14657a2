package io.siterecovery.sandbox.kafka;

import static io.siterecovery.events.drbd.ActionOutcome.REFUSED;
import static io.siterecovery.events.drbd.ActionOutcome.RUNNING;
import static io.siterecovery.events.drbd.ActionOutcome.SUCCEEDED;
import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.DrbdAction.CONNECT;
import static io.siterecovery.events.drbd.DrbdAction.DISCARD_DIVERGED_DATA;
import static io.siterecovery.events.drbd.DrbdAction.REGAIN_QUORUM;
import static io.siterecovery.events.drbd.DrbdAction.RELEASE_FROZEN_SOURCE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.agent.AgentConfig;
import io.siterecovery.agent.DrbdAgent;
import io.siterecovery.agent.KubernetesAccess;
import io.siterecovery.events.EventCodec;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.sandbox.kafka.SiteTopicReader.Seen;
import io.siterecovery.sandbox.players.ControlServer;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.ResourceDefinition;
import io.siterecovery.sandbox.players.ResourceDefinition.OnNoQuorum;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node agents run requests from a real broker on the sandbox's DRBD, with the rights of their pods.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("agent")
class DrbdActionsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String STATES = Topics.siteDrbd(AgentCluster.SITE);
  private static final String ACTIONS = Topics.siteActions(AgentCluster.SITE);
  private static final String HOME = "home";
  private static final String DR = "dr";

  @TempDir static Path dir;
  private static final List<DrbdAgent> agents = new ArrayList<>();
  private static final Map<String, KubernetesAccess> access = new HashMap<>();
  private static AgentCluster cluster;
  private static DrbdWorld drbd;
  private static SiteTopicReader topic;

  @BeforeAll
  static void start() throws IOException {
    cluster = new AgentCluster(dir);
    cluster.installKubeVirt();
    protect("shop", "prod");
    protect("other", "rival");
    drbd = DrbdWorld.start();
    List.of(HOME, DR, "tie").forEach(node -> drbd.addNode(node, node));
    volume("pvc-lost", "pvc-lost", List.of("tie"), Quorum.MAJORITY);
    volume("imported", "pvc-split", List.of(), Quorum.OFF);
    volume("pvc-frozen", "pvc-frozen", List.of("tie"), Quorum.MAJORITY);
    volume("pvc-older", "pvc-older", List.of(), Quorum.OFF);
    cluster.kafka.createUser("agents", "secret");
    cluster.kafka.allow("agents", named(STATES), READ, WRITE, DESCRIBE);
    topic = new SiteTopicReader(cluster.kafka.adminProperties(), STATES);
    for (String node : List.of(HOME, DR)) {
      cluster.addNode(node);
      access.put(node, cluster.access(node));
    }
    startAgents("drbdsetup");
  }

  private static void startAgents(String program) throws IOException {
    agents.forEach(DrbdAgent::close);
    agents.clear();
    for (String node : List.of(HOME, DR)) {
      Path drbdsetup = Path.of(drbd.drbdsetupCommand(node, dir).getFirst()).resolveSibling(program);
      AgentConfig config =
          new AgentConfig(
              node,
              AgentCluster.SITE,
              List.of(drbdsetup.toString()),
              cluster.kafka.clientProperties("agents", "secret"),
              Duration.ofMillis(200),
              Duration.ofMillis(500));
      agents.add(new DrbdAgent(config.withActions(Objects.requireNonNull(access.get(node)))));
      agents.getLast().start();
    }
  }

  @AfterAll
  static void stop() {
    agents.forEach(DrbdAgent::close);
    topic.close();
    drbd.close();
    cluster.close();
  }

  @Test
  @Order(1)
  void agents_publish_states_without_access_and_act_once_they_have_it() {
    awaitSupport(ActionSupport.NO_ACCESS);
    state(DR, "pvc-lost", _ -> true);
    cluster.kafka.createTopic(ACTIONS, false, 1);
    cluster.kafka.allow("agents", named(ACTIONS), READ, DESCRIBE);
    awaitSupport(ActionSupport.ENABLED);
  }

  @Test
  @Order(2)
  void only_the_owner_of_a_volume_regains_its_quorum() throws Exception {
    drbd.cutLinks(List.of(HOME, "tie"), List.of(DR));
    DrbdResourceState alone = state(DR, "pvc-lost", DrbdActionsIT::lacksQuorum);
    Expected expected =
        new Expected(alone.peers().stream().map(PeerRef::of).toList(), false, null, null);
    // What the control plane sends for a tenant whose API server lies about its volumes.
    for (String namespace : List.of("other", "shop")) {
      assertThat(
              result(send(REGAIN_QUORUM, alone, expected, "rival", namespace), REFUSED).message())
          .contains("does not confirm that the volume belongs");
    }
    assertThat(drbd.resources().wasForced("pvc-lost")).isFalse();

    result(send(REGAIN_QUORUM, alone, expected, "prod", "shop"), SUCCEEDED);
    state(DR, "pvc-lost", state -> !lacksQuorum(state) && state.role().is(Role.SECONDARY));
    assertThat(drbd.open(DR, "pvc-lost")).isEmpty();
  }

  @Test
  @Order(2)
  void an_outdated_replica_cannot_be_opened() throws Exception {
    drbd.cutLinks(List.of(HOME, "tie"), List.of(DR));
    DrbdResourceState alone =
        state(
            DR,
            "pvc-older",
            state ->
                !peer(state).connection().is(CONNECTED) && Boolean.TRUE.equals(state.mayPromote()));

    result(send(DrbdAction.OUTDATE, alone, Expected.NOTHING, "prod", "shop"), SUCCEEDED);

    state(DR, "pvc-older", state -> state.volumes().getFirst().disk().is(DiskState.OUTDATED));
    assertThat(drbd.open(DR, "pvc-older")).isPresent();
  }

  @Test
  @Order(3)
  void a_split_brain_is_repaired_with_the_published_generations() throws Exception {
    for (String node : List.of(HOME, DR)) {
      assertThat(drbd.open(node, "pvc-split")).isEmpty();
      state(
          node,
          "pvc-split",
          state -> generation(state).filter(Generation::hasOwnWrites).isPresent());
    }
    drbd.close(HOME, "pvc-split");
    drbd.healLink(HOME, DR);
    DrbdResourceState winner =
        state(DR, "pvc-split", state -> peer(state).connection().is(STAND_ALONE));
    Generation kept = generation(winner).orElseThrow();

    // The first StandAlone report may not count the last writes yet. The agent refuses its
    // generation then, and publishes the current one.
    AtomicReference<DrbdActionRequest> accepted = new AtomicReference<>();
    await().atMost(TIMEOUT).untilAsserted(() -> accepted.set(startDiscard(kept)));
    DrbdActionRequest discard = Objects.requireNonNull(accepted.get());
    result(send(CONNECT, winner, Expected.NOTHING, "prod", "shop"), SUCCEEDED);
    result(discard, SUCCEEDED);
    state(
        HOME,
        "pvc-split",
        state -> peer(state).connection().is(CONNECTED) && generation(state).isEmpty());
  }

  @Test
  @Order(4)
  void a_frozen_source_is_released_through_a_topic_that_was_created_again() throws Exception {
    drbd.healLink("tie", DR);
    await().atMost(TIMEOUT).until(() -> drbd.open(HOME, "pvc-frozen").isEmpty());
    drbd.cutLinks(List.of(HOME), List.of(DR, "tie"));
    DrbdResourceState frozen =
        state(HOME, "pvc-frozen", state -> state.suspended().contains("quorum"));
    cluster.kafka.admin().deleteTopics(List.of(ACTIONS)).all().get();
    awaitSupport(ActionSupport.NO_ACCESS);
    cluster.kafka.createTopic(ACTIONS, false, 1);

    result(send(RELEASE_FROZEN_SOURCE, frozen, Expected.NOTHING, "prod", "shop"), SUCCEEDED);
    assertThat(drbd.isFrozen(HOME, "pvc-frozen")).isFalse();
  }

  @Test
  @Order(5)
  void agents_in_the_pod_network_say_so_beforehand_and_quote_the_whole_refusal() throws Exception {
    String before = state(DR, "pvc-split", _ -> true).incarnation();
    assertThat(drbd.run(DR, List.of("drbdadm", "disconnect", "pvc-split")).exitCode()).isZero();
    startAgents(ControlServer.IN_POD_NETWORK);
    awaitSupport(ActionSupport.OTHER_NETWORK);

    DrbdResourceState alone = state(DR, "pvc-split", state -> !state.incarnation().equals(before));
    assertThat(
            result(send(CONNECT, alone, Expected.NOTHING, "prod", "shop"), ActionOutcome.FAILED)
                .message())
        .endsWith(
            "Invalid configuration request additional info from kernel: connection assigned to a different network namespace");
  }

  private static DrbdActionRequest startDiscard(Generation kept) throws Exception {
    DrbdResourceState loser =
        state(HOME, "pvc-split", state -> peer(state).connection().is(STAND_ALONE));
    Generation discarded = generation(loser).orElseThrow();
    assertThat(discarded.divergedFrom(kept)).isTrue();
    DrbdActionRequest discard =
        send(
            DISCARD_DIVERGED_DATA,
            loser,
            new Expected(List.of(), false, discarded, kept),
            "prod",
            "shop");
    result(discard, RUNNING);
    return discard;
  }

  private static void protect(String namespace, String deployment) {
    create("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}".formatted(namespace));
    create(
        """
        {apiVersion: kubevirt.io/v1, kind: VirtualMachine,
         metadata: {name: vm, namespace: %s, annotations: {siterecovery.trilio.io/claim: %s/g/1/1}},
         spec: {runStrategy: Halted, template: {spec: {domain: {devices: {}}}}}}
        """
            .formatted(namespace, deployment));
  }

  private static void volume(String name, String resource, List<String> diskless, Quorum quorum) {
    drbd.resources()
        .create(
            new ResourceDefinition(
                resource,
                List.of(64L << 20),
                List.of(HOME, DR),
                diskless,
                new Options(Protocol.C, quorum, OnNoQuorum.SUSPEND_IO)));
    create(
        """
        {apiVersion: v1, kind: PersistentVolume, metadata: {name: %s},
         spec: {accessModes: [ReadWriteMany], capacity: {storage: 64Mi}, claimRef: {namespace: shop, name: %1$s},
                csi: {driver: linstor.csi.linbit.com, volumeHandle: %s}}}
        """
            .formatted(name, resource));
  }

  private static void create(String yaml) {
    cluster.admin.resource("---\n" + yaml).create();
  }

  private static DrbdActionRequest send(
      DrbdAction action,
      DrbdResourceState on,
      Expected expected,
      String deployment,
      String namespace)
      throws Exception {
    DrbdActionRequest request =
        new DrbdActionRequest(
            UUID.randomUUID().toString(),
            Word.of(action),
            on.node(),
            on.resource(),
            PeerRef.of(peer(on)),
            on.incarnation(),
            deployment,
            namespace,
            "g",
            "uid",
            1,
            expected,
            Instant.now(),
            Instant.now().plus(TIMEOUT),
            "jane");
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>copyOf(cluster.kafka.adminProperties()),
            new StringSerializer(),
            new ByteArraySerializer())) {
      producer.send(new ProducerRecord<>(ACTIONS, request.key(), EventCodec.encode(request))).get();
    }
    return request;
  }

  private static DrbdActionResult result(DrbdActionRequest request, ActionOutcome outcome) {
    DrbdResourceState answered =
        state(
            request.node(),
            request.resource(),
            state ->
                state.lastAction() != null
                    && state.lastAction().id().equals(request.id())
                    && (outcome == RUNNING || !state.lastAction().outcome().is(RUNNING)));
    DrbdActionResult result = Objects.requireNonNull(answered.lastAction());
    assertThat(result.outcome()).as(result.message()).isEqualTo(Word.of(outcome));
    return result;
  }

  private static DrbdResourceState state(
      String node, String resource, Predicate<DrbdResourceState> test) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> topic.last(node + "/" + resource).flatMap(Seen::state),
            state -> state.filter(test).isPresent())
        .orElseThrow();
  }

  private static void awaitSupport(ActionSupport support) {
    for (String node : List.of(HOME, DR)) {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> topic.last(node).flatMap(Seen::heartbeat).map(AgentBeat::actions),
              Optional.of(Word.of(support))::equals);
    }
  }

  private static boolean lacksQuorum(DrbdResourceState state) {
    return Boolean.FALSE.equals(state.volumes().getFirst().quorum());
  }

  private static Peer peer(DrbdResourceState state) {
    return state.peers().getFirst();
  }

  private static Optional<Generation> generation(DrbdResourceState state) {
    return Optional.ofNullable(peer(state).volumes().getFirst().generation());
  }

  private static ResourcePattern named(String topic) {
    return new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
  }
}
