package io.siterecovery.watchers.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.AgentBeat;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AgentProgressTest {

  private final AgentProgress agent = new AgentProgress();

  @Test
  void a_heartbeat_is_complete_when_every_state_that_it_covers_was_read() {
    agent.recordRead("i", 1);
    agent.recordRead("i", 2);
    assertThat(heartbeat("i", 2, true, true)).isTrue();
    assertThat(heartbeat("i", 3, true, true)).isFalse();
    agent.recordRead("i", 3);
    assertThat(heartbeat("i", 3, true, true)).isTrue();
  }

  @Test
  void a_stream_that_has_not_passed_its_dump_is_not_complete() {
    agent.recordRead("i", 1);
    assertThat(heartbeat("i", 1, false, true)).isFalse();
  }

  @Test
  void a_number_that_was_never_used_is_no_hole() {
    agent.recordRead("i", 1);
    agent.recordRead("i", 4);
    assertThat(heartbeat("i", 4, true, true)).isTrue();
  }

  @Test
  void a_node_without_resources_is_complete() {
    assertThat(heartbeat("i", 0, true, true)).isTrue();
  }

  @Test
  void a_new_incarnation_starts_from_nothing() {
    agent.recordRead("i", 9);
    assertThat(heartbeat("j", 2, true, true)).isFalse();
    agent.recordRead("j", 1);
    agent.recordRead("j", 2);
    assertThat(heartbeat("j", 2, true, true)).isTrue();
  }

  @Test
  void events_removed_by_compaction_are_not_awaited() {
    assertThat(heartbeat("i", 7, true, false)).isTrue();
    assertThat(heartbeat("i", 7, true, true)).isTrue();
    assertThat(heartbeat("i", 8, true, true)).isFalse();
  }

  @Test
  void an_offset_from_before_kafka_lost_the_topic_acknowledges_nothing() {
    AgentBeat heartbeat =
        new AgentBeat(
            "n", "i", 0, true, Instant.EPOCH, Map.of(), 5_000L, null, null, null, null, null);

    assertThat(agent.heartbeat(heartbeat, 3, Instant.EPOCH, true).acknowledgedOffset()).isNull();
    assertThat(agent.heartbeat(heartbeat, 5_001, Instant.EPOCH, true).acknowledgedOffset())
        .isEqualTo(5_000L);
  }

  private boolean heartbeat(
      String incarnation, long sequence, boolean streamComplete, boolean live) {
    AgentBeat heartbeat =
        new AgentBeat(
            "n",
            incarnation,
            sequence,
            streamComplete,
            Instant.EPOCH,
            Map.of(),
            null,
            null,
            null,
            null,
            null,
            null);
    return agent.heartbeat(heartbeat, 1, Instant.EPOCH, live).complete();
  }
}
