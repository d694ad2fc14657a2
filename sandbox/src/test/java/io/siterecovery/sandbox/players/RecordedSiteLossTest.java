package io.siterecovery.sandbox.players;

import static io.siterecovery.sandbox.players.RecordedSites.DR;
import static io.siterecovery.sandbox.players.RecordedSites.HOME;
import static io.siterecovery.sandbox.players.RecordedSites.PRIMARY_SITE;
import static io.siterecovery.sandbox.players.RecordedSites.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.DrbdCommand.Output;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeats the site losses and commands that were recorded on DRBD 9.3.3. */
class RecordedSiteLossTest {

  private static final String SECOND_DR = "cluster2-node2";
  private static final DrbdBehavior NEVER_NOTICES =
      DrbdBehavior.IDEAL.withPeerTimeout(Duration.ofHours(1));

  @ParameterizedTest
  @ValueSource(strings = {"tbdr", "three", "async", "deadtb", "noq", "client"})
  void a_cut_link_freezes_a_source_that_loses_quorum(String shape) {
    try (var sites = new RecordedSites(shape)) {
      sites.cut();
      sites.showsAsRecorded("link-cut", HOME);
      assertThat(sites.world.isFrozen(HOME, sites.resource))
          .isEqualTo(!List.of("noq", "client").contains(shape));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"four", "client", "deadtb", "tbpri", "three", "async"})
  void the_survivor_of_a_site_loss_has_quorum_in_some_layouts(String shape) {
    try (var sites = new RecordedSites(shape)) {
      sites.world.behave(DrbdBehavior.IDEAL.withPeerTimeout(Duration.ofMillis(50)));
      sites.world.powerOff(PRIMARY_SITE);
      sites.showsAsRecorded("site-lost", DR);
    }
  }

  @Test
  void only_a_forced_demotion_releases_a_frozen_guest() {
    try (var sites = new RecordedSites("async")) {
      sites.cut();
      assertThat(sites.run(HOME, "secondary R").exitCode()).isEqualTo(11);
      assertThat(sites.world.isFrozen(HOME, sites.resource)).isTrue();

      sites.succeeds(HOME, "secondary R --force=yes");
      assertThat(sites.world.isFrozen(HOME, sites.resource)).isFalse();
      assertThat(sites.field(HOME, "resource force-io-failures")).isEqualTo("yes");
      sites.world.close(HOME, sites.resource);
      sites.showsAsRecorded("released", HOME);
    }
  }

  @Test
  void a_frozen_source_is_demoted_and_overwritten_when_it_meets_newer_data() {
    try (var sites = new RecordedSites("three")) {
      sites.cut();
      sites.open(SECOND_DR);
      sites.heal();
      assertThat(sites.world.isFrozen(HOME, sites.resource)).isFalse();
      sites.world.close(HOME, sites.resource);
      sites.showsAsRecorded("overtaken", HOME);
      assertThat(sites.world.writes().lost()).isEmpty();
    }
  }

  @Test
  void a_guest_that_opens_a_forced_primary_keeps_it_from_ever_demoting() {
    try (var sites = new RecordedSites("four")) {
      sites.world.powerOff(PRIMARY_SITE);
      assertThat(sites.run(DR, "primary R"))
          .isEqualTo(
              refusal(
                  11,
                  "pvc-four: State change failed: (-25) No quorum",
                  "additional info from kernel:",
                  "1 of 2 nodes visible, need 2 for quorum"));
      sites.succeeds(DR, "primary R --force=yes");
      sites.open(DR);
      Output demotion = sites.run(DR, "secondary R");
      assertThat(demotion.exitCode()).isEqualTo(11);
      assertThat(demotion.stderr())
          .startsWith(
              "pvc-four: State change failed: (-12) Device is held open by someone",
              "additional info from kernel:",
              "/dev/drbd1000 open_cnt:1, writable:1; list of openers follows");
      sites.showsAsRecorded("forced-and-opened", DR);

      PRIMARY_SITE.forEach(sites.world::powerOn);
      sites.world.close(DR, sites.resource);
      sites.showsAsRecorded("never-demoted", DR);
      assertThat(sites.world.open("cluster1-node2", sites.resource)).isPresent();
      sites.succeeds(DR, "secondary R");
      sites.open("cluster1-node2");
    }
  }

  @Test
  void forcing_a_current_disk_outdates_its_peers_and_keeps_its_uuid() {
    try (var sites = new RecordedSites("tbpri")) {
      sites.world.close(HOME, sites.resource);
      sites.succeeds(DR, "disconnect R 0 --force=yes", "disconnect R 2 --force=yes");
      sites.showsAsRecorded("disconnected", DR);
      List<String> before = uuids(sites, DR, 0);

      sites.succeeds(DR, "primary R --force=yes", "secondary R");
      sites.showsAsRecorded("forced-and-demoted", DR);
      assertThat(uuids(sites, DR, 0)).isEqualTo(before).endsWith("0000000000000000");
    }
  }

  @Test
  void forcing_an_inconsistent_disk_succeeds_and_loses_writes() {
    try (var sites = new RecordedSites("noq")) {
      sites.world.resyncRate(1);
      sites.cut();
      sites.heal();
      sites.world.powerOff(PRIMARY_SITE);
      assertThat(sites.field(DR, "device disk")).isEqualTo("Inconsistent");
      assertThat(sites.run(DR, "primary R").exitCode()).isEqualTo(17);

      sites.succeeds(DR, "primary R --force=yes", "secondary R");
      assertThat(sites.field(DR, "device disk")).isEqualTo("UpToDate");
      sites.open(DR);
      assertThat(sites.world.writes().lost()).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"noq", "three"})
  void a_site_that_was_powered_off_returns_as_a_secondary(String shape) {
    try (var sites = new RecordedSites(shape)) {
      sites.world.powerOff(PRIMARY_SITE);
      sites.open(DR);
      sites.cut();
      sites.world.powerOn(HOME);
      sites.showsAsRecorded("booted-alone", HOME);
      assertThat(sites.written(HOME)).isZero();

      sites.heal();
      until(() -> sites.field(DR, "peer-device " + HOME + " peer-disk").equals("UpToDate"));
      assertThat(sites.written(HOME)).as("the activity log").isGreaterThanOrEqualTo(4096);
      assertThat(sites.world.writes().lost()).isEmpty();
    }
  }

  @Test
  void two_secondaries_keep_a_stale_out_of_sync_until_they_reconnect() {
    try (var sites = new RecordedSites("three")) {
      sites.world.behave(DrbdBehavior.RECORDED.withPeerTimeout(Duration.ZERO));
      sites.world.powerOff(PRIMARY_SITE);
      sites.open(SECOND_DR);
      sites.world.powerOn(HOME);
      sites.showsAsRecorded("resynced", HOME);
      assertThat(sites.outOfSync(HOME, DR)).isPositive();
      assertThat(sites.outOfSync(DR, HOME)).isPositive();
      assertThat(sites.outOfSync(HOME, SECOND_DR)).isZero();

      sites.succeeds(HOME, "disconnect R 1", "connect R 1");
      sites.showsAsRecorded("reconnected", HOME);
      assertThat(sites.outOfSync(HOME, DR) + sites.outOfSync(DR, HOME)).isZero();
    }
  }

  @Test
  void different_protocols_leave_nodes_standalone_without_a_split_brain() {
    try (var sites = new RecordedSites("tbpri")) {
      sites.world.powerOff(PRIMARY_SITE);
      sites.succeeds(DR, "net-options R 0 --protocol=A");
      PRIMARY_SITE.forEach(sites.world::powerOn);
      sites.showsAsRecorded("other-protocol", DR);
      assertThat(uuids(sites, DR, 0)).isEqualTo(uuids(sites, HOME, 1));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"noq", "tbpri"})
  void a_split_brain_shows_what_each_site_wrote_and_ends_with_a_discard(String shape) {
    try (var sites = new RecordedSites(shape)) {
      sites.cut();
      until(() -> sites.outOfSync(HOME, DR) > 8);
      assertThat(sites.run(HOME, "connect R 1 --discard-my-data=yes"))
          .isEqualTo(
              refusal(
                  10,
                  sites.resource
                      + ": Failure: (123) --discard-my-data not allowed when"
                      + " primary."));
      String asPrimary = uuids(sites, HOME, 1).getFirst();
      sites.world.close(HOME, sites.resource);
      long alone = sites.written(HOME) - sites.written(DR);
      sites.world.admin().force(DR, sites.resource);
      sites.open(DR);
      sites.heal();

      assertThat(sites.field(HOME, "connection " + DR + " connection")).isEqualTo("StandAlone");
      sites.showsAsRecorded("split-brain", HOME);
      assertThat(sites.outOfSync(HOME, DR)).isEqualTo(alone);
      assertThat(sites.world.resources().lostBytes(sites.resource)).isEqualTo(alone * 1024);
      List<String> loser = uuids(sites, HOME, 1);
      List<String> winner = uuids(sites, DR, 0);
      assertThat(Long.parseUnsignedLong(asPrimary, 16))
          .as("the lowest bit is the role")
          .isEqualTo(Long.parseUnsignedLong(loser.getFirst(), 16) + 1);
      assertThat(loser.getFirst()).doesNotStartWith(winner.getFirst().substring(0, 15));
      assertThat(loser.getLast()).isEqualTo(winner.getLast()).doesNotMatch("0+");

      sites.succeeds(HOME, "disconnect R 1", "connect R 1 --discard-my-data=yes");
      assertThat(sites.run(HOME, "connect R 1").stderr().getFirst()).contains("(125)");
      sites.succeeds(DR, "connect R 0");
      until(() -> sites.field(DR, "peer-device " + HOME + " peer-disk").equals("UpToDate"));
      assertThat(uuids(sites, HOME, 1).getFirst()).startsWith(winner.getFirst().substring(0, 15));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_discard_stays_armed_and_destroys_newer_data_unless_it_is_disconnected(boolean armed) {
    try (var sites = new RecordedSites("noq")) {
      sites.cut();
      sites.world.close(HOME, sites.resource);
      long newer = sites.outOfSync(HOME, DR);
      sites.succeeds(HOME, "disconnect R 1", "connect R 1 --discard-my-data=yes");
      if (!armed) {
        sites.succeeds(HOME, "disconnect R 1", "connect R 1");
      }
      sites.heal();
      until(() -> sites.outOfSync(HOME, DR) == 0);

      assertThat(newer).isPositive();
      assertThat(sites.world.resources().lostBytes(sites.resource))
          .isEqualTo(armed ? newer * 1024 : 0);
    }
  }

  @Test
  void protocol_a_acknowledges_writes_into_a_cut_link_that_is_still_connected() {
    try (var sites = new RecordedSites("async")) {
      sites.world.behave(NEVER_NOTICES);
      sites.cut();
      until(() -> sites.written(HOME) > sites.written(DR));
      assertThat(sites.field(HOME, "connection " + DR + " connection")).isEqualTo("Connected");
      assertThat(sites.outOfSync(HOME, DR)).isZero();

      sites.world.powerOff(PRIMARY_SITE);
      assertThat(sites.field(DR, "connection " + HOME + " role")).isEqualTo("Primary");
      assertThat(sites.world.open(DR, sites.resource)).isPresent();
      sites.world.admin().expireTimeouts();
      sites.open(DR);
      assertThat(sites.world.writes().lost()).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "tbdr"})
  void a_link_that_heals_before_the_timeout_loses_nothing(String shape) {
    try (var sites = new RecordedSites(shape)) {
      sites.world.behave(NEVER_NOTICES);
      sites.cut();
      assertThat(sites.world.isFrozen(HOME, sites.resource)).isTrue();
      if (shape.equals("async")) {
        until(() -> sites.written(HOME) > sites.written(DR));
      } else {
        assertThat(sites.world.canWrite(HOME, sites.resource)).isFalse();
      }
      sites.heal();
      sites.world.close(HOME, sites.resource);
      sites.open(DR);
      assertThat(sites.world.writes().lost()).isEmpty();
    }
  }

  @Test
  void invalid_commands_are_refused_with_the_exit_codes_of_drbdsetup() {
    try (var sites = new RecordedSites("tbdr")) {
      assertThat(sites.run(DR, "primary R --force=yes").stderr())
          .containsExactly(
              "pvc-tbdr: State change failed: (-1) Multiple primaries not allowed by" + " config");
      assertThat(sites.run(DR, "primary other").exitCode()).isEqualTo(10);
      assertThat(sites.run(DR, "connect R 7").exitCode()).isEqualTo(10);
      assertThat(sites.run(DR, "get-gi R 0 1").exitCode()).isEqualTo(10);
      assertThat(sites.run(SECOND_DR, "get-gi R 0 0")).isEqualTo(refusal(1, "Device has no disk"));
      for (String usage : List.of("connect R", "connect R x", "primary R --now", "primary")) {
        assertThat(sites.run(DR, usage).exitCode()).as(usage).isEqualTo(20);
      }
    }
  }

  /** The current and the bitmap UUID. */
  private static List<String> uuids(RecordedSites sites, String node, int peer) {
    String line = sites.run(node, "get-gi R " + peer + " 0").stdout().getFirst();
    assertThat(line).matches("([0-9A-F]{16}:){4}[01](:[01]){11}");
    return List.of(line.split(":", -1)).subList(0, 2);
  }

  private static Output refusal(int exitCode, String... stderr) {
    return new Output(exitCode, List.of(), List.of(stderr));
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).until(condition);
  }
}
