package io.siterecovery.agent;

import static io.siterecovery.events.drbd.ActionOutcome.FAILED;
import static io.siterecovery.events.drbd.ActionOutcome.REFUSED;
import static io.siterecovery.events.drbd.ActionOutcome.RUNNING;
import static io.siterecovery.events.drbd.ActionOutcome.SUCCEEDED;
import static io.siterecovery.events.drbd.DrbdAction.CONNECT;
import static io.siterecovery.events.drbd.DrbdAction.DISCARD_DIVERGED_DATA;
import static io.siterecovery.events.drbd.DrbdAction.REGAIN_QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.agent.ActionRunner.Timeouts;
import io.siterecovery.agent.core.ActionGuard.Owner;
import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs requests against a script that plays drbdsetup. */
class NodeActionsTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final PeerRef FAR = new PeerRef("far", 1);
  private static final String ARM = "connect r0 1 --discard-my-data=yes";

  @TempDir private Path dir;
  private final List<RuntimeException> bugs = new CopyOnWriteArrayList<>();
  private final List<DrbdActionResult> results = new CopyOnWriteArrayList<>();
  private final AgentLoop loop = new AgentLoop("test", bugs::add);
  private final List<Long> verifyStarts = new CopyOnWriteArrayList<>();
  private List<Peer> publishedPeers = List.of();
  private NodeActions actions;

  @BeforeEach
  void prepare() throws IOException {
    Files.createFile(dir.resolve("commands"));
    link("Connecting");
    start(new Timeouts(LONG, LONG, LONG));
  }

  @AfterEach
  void stop() {
    loop.close();
    actions.stop();
    assertThat(bugs).isEmpty();
  }

  @Test
  void retries_the_demotion_until_it_succeeds_and_runs_a_repeated_request_once()
      throws IOException {
    Path open = Files.createFile(dir.resolve("secondary.fails"));
    DrbdActionRequest request = request("a", REGAIN_QUORUM, "r0");
    send(request, request);
    assertThat(result("a", RUNNING).message()).contains("held open");
    send(request);
    Files.delete(open);
    result("a", SUCCEEDED);

    send(request, request("b", CONNECT, "r0"));
    result("b", REFUSED);
    assertThat(commands()).containsOnlyOnce("primary r0 --force=yes").endsWith("secondary r0");
    assertThat(results).hasSize(3);
  }

  @Test
  void decides_on_the_present_state_of_the_kernel() throws IOException {
    link("Connected");
    send(request("a", REGAIN_QUORUM, "r0"));
    assertThat(result("a", REFUSED).message()).isEqualTo("far at the source site is connected");
    assertThat(commands()).isEmpty();
  }

  @Test
  void does_not_act_on_a_state_that_is_cut_short() throws IOException {
    Files.write(dir.resolve("state"), Files.readAllLines(dir.resolve("state")).subList(0, 2));
    send(request("a", REGAIN_QUORUM, "r0"));
    assertThat(result("a", FAILED).message()).contains("incomplete");
    assertThat(commands()).isEmpty();
  }

  @Test
  void hanging_and_waiting_resources_do_not_hold_up_another() throws IOException {
    Path hangs = Files.createFile(dir.resolve("primary.stuck.hangs"));
    send(request("stuck", REGAIN_QUORUM, "stuck"));
    for (int i = 0; i < 20; i++) {
      send(request("wait" + i, DISCARD_DIVERGED_DATA, "wait" + i));
    }
    until(() -> results.size() == 20);
    send(request("a", REGAIN_QUORUM, "r0"));
    result("a", SUCCEEDED);
    assertThat(results).noneMatch(result -> result.id().equals("stuck"));
    Files.delete(hangs);
  }

  @Test
  void demotes_after_a_promotion_that_timed_out() throws IOException {
    start(new Timeouts(Duration.ofSeconds(3), LONG, LONG));
    Files.createFile(dir.resolve("primary.r0.hangs"));
    send(request("a", REGAIN_QUORUM, "r0"));
    assertThat(result("a", FAILED).message()).contains("timed out after");
    assertThat(commands()).containsExactly("primary r0 --force=yes", "secondary r0");
  }

  @Test
  void disarms_a_discard_whose_peer_does_not_connect() throws IOException {
    start(new Timeouts(LONG, LONG, SHORT));
    send(request("a", DISCARD_DIVERGED_DATA, "r0"));
    assertThat(result("a", FAILED).message()).contains("the peer did not connect");
    assertThat(commands()).containsExactly("disconnect r0 1", ARM, "disconnect r0 1");
  }

  @Test
  void disarms_a_discard_when_the_disk_comes_into_use() throws IOException {
    start(new Timeouts(LONG, LONG, Duration.ofDays(1)));
    send(request("a", DISCARD_DIVERGED_DATA, "r0"));
    result("a", RUNNING);
    loop.execute(() -> actions.observed("r0", published(Role.PRIMARY)));
    assertThat(result("a", FAILED).message()).contains("came into use");
    assertThat(commands()).containsExactly("disconnect r0 1", ARM, "disconnect r0 1");
  }

  @Test
  void disarms_a_discard_when_the_agent_stops() throws IOException {
    send(request("a", DISCARD_DIVERGED_DATA, "r0"));
    result("a", RUNNING);
    stop();
    until(() -> commands().size() == 3);
    assertThat(commands()).containsExactly("disconnect r0 1", ARM, "disconnect r0 1");
  }

  @Test
  void disarms_a_discard_that_a_killed_agent_may_have_left() throws IOException {
    DrbdActionRequest request = request("a", DISCARD_DIVERGED_DATA, "r0");
    loop.execute(() -> {
      actions.restarted("i2");
      actions.received(request, true);
    });
    until(() -> commands().size() == 2);
    assertThat(commands()).containsExactly("disconnect r0 1", "connect r0 1");
    assertThat(results).isEmpty();
  }

  @Test
  void never_passes_on_a_name_that_is_not_one_resource() throws IOException {
    for (String name : List.of("all", "--force", "r0 r1", "../r0", "")) {
      send(request("bad " + name, REGAIN_QUORUM, name));
    }
    send(request("a", REGAIN_QUORUM, "r0"));
    result("a", SUCCEEDED);
    assertThat(commands()).containsExactly("primary r0 --force=yes", "secondary r0");
  }

  @Test
  void another_deployment_neither_acts_nor_replaces_the_owners_result() throws IOException {
    send(request("first", REGAIN_QUORUM, "r0", "other"));
    result("first", REFUSED);
    send(request("a", CONNECT, "r0"));
    result("a", REFUSED);
    send(request("second", REGAIN_QUORUM, "r0", "other"), request("b", CONNECT, "r0"));
    result("b", REFUSED);
    assertThat(results).extracting(DrbdActionResult::id).containsExactly("first", "a", "b");
    assertThat(commands()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({", 0", "1048576, 2048", "9999999999, 4096"})
  void resumes_a_verify_only_on_request_and_never_beyond_its_own_progress(
      Long requested, long sector) throws IOException {
    PeerVolume link =
        new PeerVolume(
            0,
            Word.of(ReplicationState.ESTABLISHED),
            Word.of(DiskState.UP_TO_DATE),
            List.of(),
            null,
            4096L,
            0L,
            0L,
            null,
            null,
            null,
            true,
            null,
            null,
            2L << 20);
    publishedPeers =
        List.of(
            new Peer(
                "far",
                1,
                Word.of(ConnectionState.CONNECTED),
                Word.of(Role.SECONDARY),
                0L,
                List.of(link)));
    start(new Timeouts(LONG, LONG, LONG));
    Path state = dir.resolve("state");
    Files.writeString(
        state,
        Files.readString(state)
            .replace("peer-disk:DUnknown", "replication:Established peer-disk:UpToDate"));

    send(
        request(
            "a",
            DrbdAction.VERIFY,
            "r0",
            "prod",
            new Expected(List.of(), false, null, null, null, requested)));
    result("a", SUCCEEDED);
    assertThat(commands()).containsExactly("verify r0 1 0 --start=" + sector);
    assertThat(verifyStarts).containsExactly(sector * 512);
  }

  private Optional<DrbdResourceState> published(Role role) {
    return Optional.of(
        new DrbdResourceState(
            "n1",
            "r0",
            "i1",
            1,
            Instant.EPOCH,
            Word.of(role),
            List.of(),
            null,
            null,
            null,
            List.of(),
            publishedPeers));
  }

  private void start(Timeouts timeouts) {
    Optional<DrbdResourceState> published = published(Role.SECONDARY);
    actions =
        new NodeActions(
            "n1",
            loop,
            request ->
                Optional.of(new Owner("prod", "shop"))
                    .filter(owner -> owner.deployment().equals(request.deployment())),
            new ActionRunner(
                List.of("bash", "src/test/resources/action-player.sh", dir.toString()),
                "n1",
                timeouts),
            _ -> published,
            name ->
                actions
                    .observed(name, published)
                    .map(DrbdResourceState::lastAction)
                    .ifPresent(results::add),
            (_, _, bytes) -> verifyStarts.add(bytes));
    actions.restarted("i1");
  }

  private void link(String state) throws IOException {
    Files.writeString(
        dir.resolve("state"),
        """
        exists resource name:R role:Secondary suspended:no
        exists device name:R volume:0 disk:UpToDate open:no quorum:no written:6268
        exists connection name:R peer-node-id:1 conn-name:far connection:%s role:Unknown
        exists peer-device name:R peer-node-id:1 conn-name:far volume:0 peer-disk:DUnknown
        exists -
        """
            .formatted(state));
  }

  private static DrbdActionRequest request(String id, DrbdAction action, String resource) {
    return request(id, action, resource, "prod");
  }

  private static DrbdActionRequest request(
      String id, DrbdAction action, String resource, String deployment) {
    Expected expected =
        new Expected(
            List.of(FAR),
            false,
            new Generation("2919219B4343DDFA", "3AD43751975F1AC6", 6268),
            new Generation("6553B3FB6E500F76", "3AD43751975F1AC6", 0));
    return request(id, action, resource, deployment, expected);
  }

  private static DrbdActionRequest request(
      String id, DrbdAction action, String resource, String deployment, Expected expected) {
    return new DrbdActionRequest(
        id,
        Word.of(action),
        "n1",
        resource,
        FAR,
        "i1",
        deployment,
        "shop",
        "web",
        "uid",
        1,
        expected,
        Instant.now(),
        Instant.now().plusSeconds(600),
        "jane");
  }

  private void send(DrbdActionRequest... requests) {
    for (DrbdActionRequest request : requests) {
      loop.execute(() -> actions.received(request, false));
    }
  }

  private DrbdActionResult result(String id, ActionOutcome outcome) {
    until(() -> find(id, outcome).isPresent());
    return find(id, outcome).orElseThrow();
  }

  private Optional<DrbdActionResult> find(String id, ActionOutcome outcome) {
    return results.stream()
        .filter(result -> result.id().equals(id) && result.outcome().is(outcome))
        .findFirst();
  }

  private List<String> commands() throws IOException {
    return Files.readAllLines(dir.resolve("commands"));
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(45)).until(condition);
  }
}
