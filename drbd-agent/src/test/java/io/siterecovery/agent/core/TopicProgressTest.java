package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TopicProgressTest {

  @Test
  void a_topic_that_starts_again_has_acknowledged_nothing_of_before() {
    TopicProgress topic = new TopicProgress();
    assertThat(topic.arrived(7)).isFalse();
    assertThat(topic.arrived(8)).isFalse();
    topic.settle();
    assertThat(topic.settled()).isEqualTo(8);
    assertThat(topic.arrived(0)).isTrue();
    assertThat(topic.settled()).as("8 would cover records that do not exist yet").isNull();
    assertThat(topic.arrived(1)).isFalse();
    topic.settle();
    assertThat(topic.settled()).isEqualTo(1);
  }
}
