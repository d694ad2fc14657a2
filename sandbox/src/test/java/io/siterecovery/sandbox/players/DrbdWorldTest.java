package io.siterecovery.sandbox.players;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.ResourceDefinition.OnNoQuorum;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DrbdWorldTest {

  private static final Options SYNC = new Options(Protocol.C, Quorum.OFF);
  private static final Options ASYNC = new Options(Protocol.A, Quorum.OFF);
  private static final Options QUORATE = new Options(Protocol.C, Quorum.MAJORITY);
  private static final long SIZE = 64L << 20;

  private final DrbdWorld world = DrbdWorld.start();

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void open_promotes_and_refuses_the_connected_peer() {
    twoNodes(SYNC);

    assertThat(world.open("alpha", "r0")).isEmpty();
    assertThat(world.open("bravo", "r0").orElseThrow())
        .contains("Wrong medium type")
        .contains("(-1) Multiple primaries not allowed by config");

    assertThat(world.canWrite("alpha", "r0")).isTrue();
    assertThat(world.canWrite("bravo", "r0")).isFalse();
    assertThat(lines("alpha"))
        .anyMatch(l -> l.contains("role:Primary") && l.contains("may_promote:no"));
    assertThat(lines("bravo"))
        .anyMatch(l -> l.startsWith("exists connection") && l.contains("role:Primary"));
  }

  @Test
  void close_lets_the_other_side_open() {
    twoNodes(SYNC);
    world.open("alpha", "r0");
    world.close("alpha", "r0");

    assertThat(world.open("bravo", "r0")).isEmpty();
    assertThat(world.doubleUses()).isEmpty();
  }

  @Test
  void without_quorum_two_cut_sides_can_both_be_opened_and_part_for_good() {
    twoNodes(ASYNC);
    world.open("alpha", "r0");
    world.cutLink("alpha", "bravo");

    assertThat(lines("bravo"))
        .anyMatch(l -> l.endsWith("may_promote:yes promotion_score:10101"))
        .anyMatch(l -> l.contains("out-of-sync:0") && l.contains("peer-disk:DUnknown"));
    assertThat(world.open("bravo", "r0")).isEmpty();
    assertThat(world.doubleUses()).hasSize(1);

    world.healLink("alpha", "bravo");
    for (String node : List.of("alpha", "bravo")) {
      assertThat(lines(node))
          .anyMatch(l -> l.contains("connection:StandAlone"))
          .anyMatch(l -> l.contains("role:Primary") && l.startsWith("exists resource"));
    }
  }

  @Test
  void out_of_sync_grows_on_the_writing_primary_and_a_heal_resyncs() {
    twoNodes(SYNC);
    world.open("alpha", "r0");
    world.cutLink("alpha", "bravo");
    await().atMost(Duration.ofSeconds(60)).until(() -> outOfSync("alpha") >= 64);
    assertThat(outOfSync("bravo")).isZero();

    world.healLink("alpha", "bravo");
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> lines("bravo").stream().anyMatch(l -> l.contains("disk:UpToDate client")));
    assertThat(outOfSync("alpha")).isZero();
    assertThat(lines("alpha")).anyMatch(l -> l.contains("peer-disk:UpToDate"));
    assertThat(world.canWrite("alpha", "r0")).isTrue();
  }

  @Test
  void a_node_that_is_behind_and_alone_with_no_source_cannot_be_opened() {
    twoNodes(SYNC);
    world.resyncRate(1024);
    world.open("alpha", "r0");
    world.cutLink("alpha", "bravo");
    await().atMost(Duration.ofSeconds(60)).until(() -> outOfSync("alpha") >= 16);
    world.healLink("alpha", "bravo");
    world.close("alpha", "r0");
    assertThat(lines("bravo")).anyMatch(l -> l.contains("replication:SyncTarget"));

    world.cutLink("alpha", "bravo");

    assertThat(world.open("bravo", "r0").orElseThrow())
        .contains("(-2) Need access to UpToDate data");
  }

  @Test
  void an_isolated_primary_loses_quorum_and_cannot_write_while_the_majority_takes_over() {
    threeNodes();
    world.open("alpha", "r0");
    world.cutLink("alpha", "bravo");
    world.cutLink("alpha", "charlie");

    assertThat(world.canWrite("alpha", "r0")).isFalse();
    assertThat(world.open("bravo", "r0")).isEmpty();
    assertThat(world.canWrite("bravo", "r0")).isTrue();

    world.healLink("alpha", "bravo");
    assertThat(lines("alpha"))
        .anyMatch(l -> l.contains("connection:StandAlone"))
        .noneMatch(l -> l.contains("connection:Connected") && l.contains("conn-name:bravo"));
    assertThat(world.canWrite("alpha", "r0")).isFalse();
  }

  @Test
  void the_minority_without_quorum_is_refused() {
    threeNodes();
    world.open("bravo", "r0");
    world.cutLink("alpha", "bravo");
    world.cutLink("alpha", "charlie");

    assertThat(world.open("alpha", "r0").orElseThrow()).contains("(-25) No quorum");
  }

  @Test
  void a_secondary_cut_from_the_primary_but_not_from_its_peer_is_outdated() {
    threeNodes();
    world.open("alpha", "r0");
    world.cutLink("alpha", "bravo");

    assertThat(lines("bravo")).anyMatch(l -> l.contains("disk:Outdated"));
    assertThat(world.open("bravo", "r0")).isPresent();
    assertThat(lines("alpha")).anyMatch(l -> l.contains("peer-disk:Outdated"));
  }

  @Test
  void a_power_cut_closes_the_device_and_the_other_side_takes_over() {
    twoNodes(SYNC);
    world.open("alpha", "r0");
    world.powerOff("alpha");

    assertThat(world.canWrite("alpha", "r0")).isFalse();
    assertThat(world.admin().stream("alpha", options())).isEmpty();
    assertThat(world.open("bravo", "r0")).isEmpty();
    await().atMost(Duration.ofSeconds(60)).until(() -> outOfSync("bravo") > 0);

    world.powerOn("alpha");
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> lines("alpha").stream().anyMatch(l -> l.contains("disk:UpToDate client")));
    assertThat(world.open("alpha", "r0")).isPresent();
    assertThat(world.doubleUses()).isEmpty();
  }

  @Test
  void discarding_one_sides_data_ends_a_split_brain() {
    twoNodes(ASYNC);
    world.open("alpha", "r0");
    world.cutLink("alpha", "bravo");
    world.open("bravo", "r0");
    world.healLink("alpha", "bravo");
    assertThatThrownBy(() -> world.admin().discardData("alpha", "bravo", "r0"))
        .hasMessageContaining("not allowed when primary");

    world.close("alpha", "r0");
    world.admin().discardData("alpha", "bravo", "r0");

    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> lines("alpha").stream().anyMatch(l -> l.contains("replication:Established")));
    assertThat(world.canWrite("bravo", "r0")).isTrue();
    assertThat(world.open("alpha", "r0")).isPresent();
  }

  @Test
  void a_resource_in_use_is_not_deleted() {
    twoNodes(SYNC);
    world.open("alpha", "r0");
    assertThatThrownBy(() -> world.resources().delete("r0")).hasMessageContaining("(-18)");

    world.close("alpha", "r0");
    world.resources().delete("r0");
    assertThat(lines("alpha")).isEmpty();
  }

  @Test
  void a_tie_breaker_keeps_a_quorum_and_gives_none_back() {
    tieBreaker(QUORATE);
    world.open("alpha", "r0");
    world.powerOff("alpha");
    assertThat(lines("bravo"))
        .anyMatch(l -> l.endsWith("may_promote:yes promotion_score:10101"))
        .anyMatch(l -> l.contains("disk:UpToDate") && l.contains("quorum:yes"));
    assertThat(lines("charlie")).anyMatch(l -> l.contains("disk:Diskless client:yes"));

    world.powerOff("charlie");
    world.powerOn("charlie");
    assertThat(lines("bravo")).anyMatch(l -> l.contains("quorum:no"));
    assertThat(world.open("bravo", "r0").orElseThrow()).contains("(-25) No quorum");
    world.powerOn("alpha");
    assertThat(world.open("bravo", "r0")).isEmpty();
  }

  @Test
  void cut_sites_notice_at_once_and_the_tie_breakers_side_goes_on() {
    tieBreaker(QUORATE);
    world.open("alpha", "r0");
    world.cutLinks(List.of("alpha"), List.of("bravo", "charlie"));

    assertThat(world.canWrite("alpha", "r0")).isFalse();
    assertThat(world.open("bravo", "r0")).isEmpty();
    assertThat(world.canWrite("bravo", "r0")).isTrue();
  }

  @Test
  void a_node_without_a_disk_uses_those_of_others() {
    tieBreaker(QUORATE);
    assertThat(world.open("charlie", "r0")).isEmpty();
    assertThat(world.canWrite("charlie", "r0")).isTrue();
    assertThat(world.open("alpha", "r0").orElseThrow()).contains("Multiple primaries");
    world.powerOff("alpha");
    await().atMost(Duration.ofSeconds(60)).until(() -> outOfSync("bravo") > 0);
    assertThat(world.canWrite("charlie", "r0")).isTrue();
  }

  @Test
  void volumes_are_opened_one_by_one_and_promoted_together() {
    Stream.of("alpha", "bravo").forEach(n -> world.addNode("one", n));
    world
        .resources()
        .create(
            new ResourceDefinition(
                "cg", List.of(SIZE, 2 * SIZE), List.of("alpha", "bravo"), List.of(), SYNC));
    assertThat(world.open("alpha", "cg", 0)).isEmpty();
    assertThat(world.open("alpha", "cg", 1)).isEmpty();
    assertThat(lines("alpha"))
        .anyMatch(l -> l.contains("promotion_score:10202"))
        .anyMatch(l -> l.contains("volume:0 minor:1000") && l.contains("size:65536"))
        .anyMatch(l -> l.contains("volume:1 minor:1001") && l.contains("size:131072"));
    world.close("alpha", "cg", 0);
    assertThat(world.open("bravo", "cg", 0)).isPresent();
    world.close("alpha", "cg", 1);
    assertThat(world.open("bravo", "cg", 0)).isEmpty();
    assertThat(world.doubleUses()).isEmpty();
    assertThat(world.open("bravo", "cg", 2)).isPresent();
  }

  @Test
  void writes_wait_while_they_are_suspended() {
    tieBreaker(new Options(Protocol.C, Quorum.MAJORITY, OnNoQuorum.SUSPEND_IO));
    world.open("alpha", "r0");
    world.admin().suspend("alpha", "r0", true);
    assertThat(lines("alpha")).anyMatch(l -> l.contains("role:Primary suspended:user"));
    assertThat(world.canWrite("alpha", "r0")).isFalse();
    world.admin().suspend("alpha", "r0", false);
    assertThat(world.canWrite("alpha", "r0")).isTrue();

    world.cutLinks(List.of("alpha"), List.of("bravo", "charlie"));
    assertThat(lines("alpha"))
        .anyMatch(l -> l.contains("suspended:quorum"))
        .anyMatch(l -> l.endsWith("blocked:upper"));
  }

  @Test
  void a_verify_changes_nothing_and_ends() {
    twoNodes(SYNC);
    world.open("alpha", "r0");
    world.resyncRate(128L << 20);
    world.admin().verify("bravo", "r0");
    assertThat(lines("bravo")).anyMatch(l -> l.contains("replication:VerifyS"));
    assertThat(lines("alpha")).anyMatch(l -> l.contains("replication:VerifyT"));
    assertThat(world.canWrite("alpha", "r0")).isTrue();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> lines("alpha").stream().anyMatch(l -> l.contains("Established")));
    assertThat(lines("bravo")).anyMatch(l -> l.contains("disk:UpToDate"));
  }

  @Test
  void a_shared_block_volume_takes_a_second_primary_while_both_are_attached() {
    twoNodes(SYNC);
    world.attach("alpha", "r0", true);
    world.open("alpha", "r0");
    assertThat(world.open("bravo", "r0")).as("not attached there").isPresent();
    world.attach("bravo", "r0", true);
    assertThat(world.open("bravo", "r0")).isEmpty();
    assertThat(world.doubleUses()).hasSize(1);

    world.close("alpha", "r0");
    world.detach("alpha", "r0");
    assertThat(world.open("alpha", "r0")).isPresent();
  }

  @Test
  void a_secondary_that_says_goodbye_takes_no_quorum_with_it() {
    tieBreaker(QUORATE);
    world.open("alpha", "r0");
    world.unloadModule("bravo");
    world.powerOff("charlie");
    assertThat(lines("alpha")).anyMatch(l -> l.contains("peer-disk:Outdated"));
    assertThat(world.canWrite("alpha", "r0")).isTrue();
  }

  private void tieBreaker(Options options) {
    Stream.of("alpha", "bravo", "charlie").forEach(n -> world.addNode("one", n));
    world
        .resources()
        .create(
            new ResourceDefinition(
                "r0", List.of(SIZE), List.of("alpha", "bravo"), List.of("charlie"), options));
  }

  private void twoNodes(Options options) {
    world.addNode("one", "alpha");
    world.addNode("two", "bravo");
    world.resources().create("r0", SIZE, List.of("alpha", "bravo"), options);
  }

  private void threeNodes() {
    Stream.of("alpha", "bravo", "charlie").forEach(n -> world.addNode("one", n));
    world.resources().create("r0", SIZE, List.of("alpha", "bravo", "charlie"), QUORATE);
  }

  private long outOfSync(String node) {
    return lines(node).stream()
        .filter(l -> l.startsWith("exists peer-device"))
        .map(l -> l.replaceAll(".*out-of-sync:(\\d+).*", "$1"))
        .mapToLong(Long::parseLong)
        .max()
        .orElseThrow();
  }

  /** The output of events2 --full --now, without the end of the dump. */
  private List<String> lines(String node) {
    try {
      var lines =
          new java.util.ArrayList<>(
              world.admin().stream(node, options()).orElseThrow().nextLines());
      assertThat(lines.removeLast()).isEqualTo("exists -");
      return lines;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Events2Options options() {
    return new Events2Options(false, true, true, false, true, Optional.empty());
  }
}
