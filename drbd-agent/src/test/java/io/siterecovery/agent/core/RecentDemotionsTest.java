package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentDemotionsTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final RecentDemotions demotions = new RecentDemotions();

  @ParameterizedTest
  @CsvSource({"PRIMARY,SECONDARY", "SECONDARY,PRIMARY"})
  void a_demotion_here_or_at_a_peer_counts_for_half_a_second(Role own, Role peer) {
    demotions.changed("r0", state(own, peer), NOW);
    assertThat(demotions.any(NOW)).isFalse();
    demotions.changed("r0", state(Role.SECONDARY, Role.SECONDARY), NOW);
    assertThat(demotions.any(NOW.plusMillis(499))).isTrue();
    assertThat(demotions.any(NOW.plusMillis(500))).isFalse();
  }

  @Test
  void changes_of_a_resource_without_a_primary_do_not_count() {
    demotions.changed("other", state(Role.PRIMARY, Role.SECONDARY), NOW);
    demotions.changed("r0", state(Role.SECONDARY, Role.SECONDARY), NOW);
    demotions.changed("r0", Optional.empty(), NOW);
    assertThat(demotions.any(NOW)).isFalse();
  }

  private static Optional<DrbdResourceState> state(Role own, Role ofPeer) {
    Word<ConnectionState> connected = Word.of(ConnectionState.CONNECTED);
    Peer peer =
        new Peer("n2", 1, connected, Word.of(ofPeer), null, List.of(), "C", null, null, null, null);
    return Optional.of(
        new DrbdResourceState(
            "n1",
            "r0",
            "i",
            1,
            NOW,
            Word.of(own),
            List.of(),
            null,
            null,
            null,
            List.of(),
            List.of(peer),
            null,
            null));
  }
}
