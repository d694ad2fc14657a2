package io.siterecovery.platform.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class RelistLimiterTest {

    private final Queue<Runnable> begun = new ConcurrentLinkedQueue<>();
    private final List<String> listed = new ArrayList<>();

    @Test
    void all_lists_of_a_client_run_in_one_turn_and_the_next_client_follows_the_last() {
        RelistLimiter limiter = new RelistLimiter(1, Duration.ofHours(1));
        for (String client : List.of("a", "b", "c", "a", "b")) {
            limiter.submit(client, () -> listed.add(client), begun::add);
        }
        assertThat(begun).hasSize(2);

        begun.remove().run();
        assertThat(begun).hasSize(1);
        begun.remove().run();
        assertThat(begun).hasSize(2);
        while (!begun.isEmpty()) {
            begun.remove().run();
        }

        assertThat(listed).containsExactly("a", "a", "b", "b", "c");
    }

    @Test
    void a_list_that_never_ends_loses_its_turn() {
        RelistLimiter limiter = new RelistLimiter(1, Duration.ofMillis(10));

        limiter.submit("silent", () -> {}, _ -> {});
        limiter.submit("next", () -> {}, begun::add);

        await().atMost(Duration.ofSeconds(20)).until(() -> begun.size() == 1);
    }
}
