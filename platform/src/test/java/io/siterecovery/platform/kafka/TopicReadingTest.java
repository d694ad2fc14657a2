package io.siterecovery.platform.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import java.time.Duration;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TopicReadingTest {

  private final TopicReading reading =
      new TopicReading(
          "dr-prod.drbd",
          new Meters(
              new SimpleMeterRegistry(),
              Map.of(Metric.Label.TENANT, "prod", Metric.Label.TOPIC, "dr-prod.drbd")));

  /** A new Kafka cluster refuses a reader until its ACLs exist, and that resets the position. */
  @Test
  void a_recreated_topic_is_distinguished_from_a_reread_one_after_a_refusal() {
    assertThat(startsOverAt(0, 100)).isFalse();
    assertThat(startsOverAt(1, 200)).isFalse();
    reading.refuse(true);
    reading.refuse(false);
    assertThat(startsOverAt(0, 100)).isFalse();
    reading.refuse(true);
    reading.refuse(false);

    assertThat(startsOverAt(0, 300)).isTrue();
    assertThat(startsOverAt(1, 400)).isFalse();
  }

  @Test
  void a_recreated_topic_parks_its_records_at_offsets_that_were_parked_before() {
    assertThat(startsOverAt(5, 100)).isFalse();
    assertThat(reading.markParked(5)).isTrue();
    reading.rewound();
    assertThat(startsOverAt(5, 100)).isFalse();
    assertThat(reading.markParked(5)).as("the same record").isFalse();

    assertThat(startsOverAt(0, 200)).isTrue();
    assertThat(reading.markParked(0)).isTrue();
  }

  @Test
  void of_a_flood_of_poison_the_log_names_one_record_a_second() {
    long begun = Long.MAX_VALUE - 1;

    long named =
        LongStream.range(0, 2_500)
            .filter(ms -> reading.takeLogPermit(begun + Duration.ofMillis(ms).toNanos()))
            .count();

    assertThat(named).isEqualTo(3);
  }

  private boolean startsOverAt(long offset, long timestamp) {
    boolean recreated = reading.isRecreated(offset, timestamp);
    reading.advanceTo(offset, timestamp);
    return recreated;
  }
}
