package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TopicProgressTest {

  @Test
  void a_topic_that_starts_again_has_acknowledged_nothing_of_before() {
    TopicProgress topic = new TopicProgress();
    assertThat(topic.arrived(7, Duration.ZERO)).isFalse();
    assertThat(topic.arrived(8, Duration.ZERO)).isFalse();
    topic.settle();
    assertThat(topic.settled()).isEqualTo(8);
    assertThat(topic.arrived(0, Duration.ZERO)).isTrue();
    assertThat(topic.settled()).as("8 would cover records that do not exist yet").isNull();
    assertThat(topic.arrived(1, Duration.ZERO)).isFalse();
    topic.settle();
    assertThat(topic.settled()).isEqualTo(1);
  }

  @Test
  void after_a_long_failure_a_higher_offset_may_be_of_a_new_topic() {
    TopicProgress topic = new TopicProgress();
    assertThat(topic.arrived(7, Duration.ofMinutes(1))).as("nothing was there to lose").isFalse();
    assertThat(topic.arrived(8, Duration.ofSeconds(2))).isFalse();
    topic.settle();
    assertThat(topic.arrived(40, Duration.ofSeconds(20))).isTrue();
    assertThat(topic.settled()).isNull();
  }
}
