package io.siterecovery.watchers.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PendingAcknowledgementsTest {

  private final PendingAcknowledgements pending = new PendingAcknowledgements();

  @Test
  void a_heartbeat_sent_before_the_record_was_appended_does_not_acknowledge_it() {
    pending.add("n1", 7);
    assertThat(pending.acknowledgedBy("n1", 6L)).isFalse();
    assertThat(pending.acknowledgedBy("n1", null)).isFalse();
    assertThat(pending.acknowledgedBy("n2", 9L)).isFalse();
    assertThat(pending.acknowledgedBy("n1", 7L)).isTrue();
    assertThat(pending.acknowledgedBy("n1", 8L)).as("only the first heartbeat does").isFalse();
  }

  @Test
  void only_the_last_record_of_a_node_counts() {
    pending.add("n1", 7);
    pending.add("n1", 9);
    assertThat(pending.acknowledgedBy("n1", 7L)).isFalse();
    assertThat(pending.acknowledgedBy("n1", 9L)).isTrue();
  }
}
