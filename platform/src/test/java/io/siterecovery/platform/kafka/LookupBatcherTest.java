package io.siterecovery.platform.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class LookupBatcherTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<Set<String>> requests = new CopyOnWriteArrayList<>();

    @Test
    void lookups_of_one_moment_are_one_request(Vertx vertx) throws Exception {
        LookupBatcher<String, Integer> lengths = new LookupBatcher<>(vertx, this::lengths);
        List<Future<Integer>> found = new ArrayList<>();
        synchronized (lengths) {
            found.add(lengths.find("a"));
            found.add(lengths.find("bb"));
            found.add(lengths.find("a"));
        }
        assertThat(found.stream().map(LookupBatcherTest::get)).containsExactly(1, 2, 1);
        assertThat(get(lengths.find("ccc"))).isEqualTo(3);
        assertThat(requests).containsExactly(Set.of("a", "bb"), Set.of("ccc"));
    }

    @Test
    void a_key_without_an_answer_delays_no_other(Vertx vertx) {
        LookupBatcher<String, Integer> lengths = new LookupBatcher<>(vertx, this::lengths);
        Future<Integer> missing = lengths.find("");
        assertThat(get(lengths.find("a"))).isEqualTo(1);
        assertThat(get(lengths.find("b"))).isEqualTo(1);
        assertThat(missing.isComplete()).isFalse();
    }

    private Map<String, Future<Integer>> lengths(Set<String> texts) {
        requests.add(texts);
        Map<String, Future<Integer>> lengths = new HashMap<>();
        for (String text : texts) {
            lengths.put(
                    text,
                    text.isEmpty()
                            ? Promise.<Integer>promise().future()
                            : Future.succeededFuture(text.length()));
        }
        return lengths;
    }

    private static int get(Future<Integer> found) {
        try {
            return found.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new AssertionError(e);
        }
    }
}
