package io.siterecovery.platform.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.ReceivedEvent;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class RecentRecordsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final RecentRecords recent = new RecentRecords();

    @Test
    void a_second_subscription_gets_each_record_once_and_passes_over_poison(Vertx vertx)
            throws Exception {
        recent.keep(3, event(3));
        recent.keep(5, event(5));
        recent.keep(7, null);
        recent.keep(5, event(5));
        List<Long> heard = new CopyOnWriteArrayList<>();
        TopicSubscription second =
                new TopicSubscription(
                        "topic",
                        "prod",
                        vertx.getOrCreateContext(),
                        event -> heard.add(event.offset()),
                        _ -> {});

        recent.deliver(second);
        second.caughtUpAt(3, 8);

        second.caughtUp().await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        assertThat(heard).containsExactly(3L, 5L);
    }

    @Test
    void of_a_long_topic_nothing_is_kept() {
        for (int i = 0; i < RecentRecords.MOST; i++) {
            recent.keep(i, event(i));
        }
        assertThat(recent.isComplete()).isTrue();
        recent.keep(RecentRecords.MOST, event(RecentRecords.MOST));
        assertThat(recent.isComplete()).isFalse();
    }

    private static ReceivedEvent event(long offset) {
        return new ReceivedEvent("topic", "k", offset, Instant.EPOCH, null, Map.of());
    }
}
