package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.failovers.OrderBacklog.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrderBacklogTest {

    private static final Kind PLANNED = new Kind("web", "west", false, false, false);

    private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
    private final List<String> judged = new ArrayList<>();
    private final OrderBacklog backlog = new OrderBacklog(time, time, name -> order(name, PLANNED));

    @BeforeEach
    void another_deployment_fails_over() {
        time.letOthersFailOver(true);
    }

    @Test
    void a_refused_order_each_second_never_waits() {
        for (int i = 1; i <= 100; i++) {
            order("order-" + i, PLANNED);
            assertThat(judged).hasSize(i);
            time.pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void a_flood_does_not_wait_while_no_other_deployment_fails_over() {
        time.letOthersFailOver(false);
        flood(1000);
        assertThat(judged).hasSize(1000);
    }

    @Test
    void a_flood_gets_one_order_in_two_seconds_and_catches_up_in_order() {
        List<String> all = flood(100);
        assertThat(judged).hasSize(21);
        time.pass(Duration.ofSeconds(10));
        assertThat(judged).hasSize(26);
        time.letOthersFailOver(false);
        order("latest", PLANNED);
        time.pass(Duration.ofMillis(250));
        assertThat(judged).startsWith(all.toArray(String[]::new)).endsWith("latest").hasSize(101);
    }

    @Test
    void a_different_order_passes_the_flood() {
        flood(100);
        order("emergency", new Kind("web", "west", true, false, false));
        order("other-group", new Kind("db", "west", false, false, false));
        assertThat(judged).endsWith("emergency", "other-group");
    }

    @Test
    void a_long_flood_is_forgotten_within_seconds() {
        time.letOthersFailOver(false);
        flood(10_000);
        time.letOthersFailOver(true);
        time.pass(Duration.ofSeconds(3));
        order("later", PLANNED);
        assertThat(judged).endsWith("later");
    }

    @Test
    void an_order_that_is_looked_at_again_keeps_its_place() {
        flood(23);
        order("order-22", PLANNED);
        time.pass(Duration.ofSeconds(4));
        assertThat(judged).endsWith("order-21", "order-22", "order-23").hasSize(23);
    }

    private List<String> flood(int orders) {
        List<String> names = IntStream.rangeClosed(1, orders).mapToObj(i -> "order-" + i).toList();
        names.forEach(name -> order(name, PLANNED));
        return names;
    }

    private void order(String name, Kind kind) {
        if (!backlog.holdsBack(name, () -> kind)) {
            judged.add(name);
            backlog.movedNothing(kind);
        }
    }
}
