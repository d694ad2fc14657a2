package io.siterecovery.watchers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class LatestStatesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The end of the topic when it was read. */
  private static final long TERM = 40;

  private record Write(
      String key, @Nullable Record data, @Nullable Long term, Promise<Long> answer) {
    @Override
    public String toString() {
      return data instanceof ReachabilityFact fact ? key + "=" + fact.detail() : "-" + key;
    }
  }

  private final List<Write> writes = new CopyOnWriteArrayList<>();
  private final List<String> overwritten = new ArrayList<>();
  private final Map<String, String> stored = new HashMap<>();
  private Handler<ReceivedEvent> records = event -> {};
  private long offset = TERM;
  private LatestStates states;

  @BeforeEach
  void start(Vertx vertx) {
    states =
        new LatestStates(
            outlet(vertx), "dr-prod.clusters", overwritten::add, () -> states.publishAgain());
  }

  @Test
  void an_unchanged_state_is_not_sent_again() {
    put("k", "1");
    put("k", "1");
    put("k", "2");
    put("k", "1");
    assertThat(written()).containsExactly("k=1", "k=2", "k=1");
  }

  @Test
  void a_state_of_the_earlier_run_is_sent_only_if_the_topic_has_another_one_by_now() {
    stored.putAll(Map.of("same", "1", "changed", "1", "removed", "1", "overwritten", "1"));
    states.readBack((key, data) -> {});
    put("changed", "2");
    states.remove("removed", "/");
    record("overwritten", "old", "earlier-2", 3L);
    List.of("same", "same", "changed", "removed", "overwritten").forEach(key -> put(key, "1"));
    assertThat(written())
        .containsExactly("changed=2", "-removed", "changed=1", "removed=1", "overwritten=1");
  }

  @Test
  void a_tombstone_is_sent_once_and_only_for_what_is_there() {
    states.remove("k", "/");
    put("k", "1");
    states.remove("k", "/");
    states.remove("k", "/");
    put("k", "1");
    assertThat(written()).containsExactly("k=1", "-k", "k=1");
    assertThat(states.has("k")).isTrue();
  }

  @Test
  void a_record_that_failed_is_sent_again_while_it_is_the_latest_of_its_key() {
    put("k", "1");
    put("other", "1");
    put("other", "2");
    writes.get(0).answer().fail("no broker");
    writes.get(1).answer().fail("no broker");
    writes.get(2).answer().complete(1L);
    await().atMost(TIMEOUT).until(() -> writes.size() == 4);
    assertThat(written()).containsExactly("k=1", "other=1", "other=2", "k=1");
  }

  @Test
  void a_record_that_was_overtaken_while_it_waited_is_not_sent_again() {
    put("k", "1");
    put("z", "1");
    writes.get(0).answer().fail("no broker");
    writes.get(1).answer().fail("no broker");
    put("k", "2");
    writes.get(2).answer().complete(1L);
    await().atMost(TIMEOUT).until(() -> writes.size() == 4);
    assertThat(written()).containsExactly("k=1", "z=1", "k=2", "z=1");
  }

  @Test
  void settled_waits_for_what_was_sent_before_and_not_for_what_came_after() {
    assertThat(states.settled().isComplete()).isTrue();
    put("a", "1");
    put("b", "1");
    Future<Void> settled = states.settled();
    put("c", "1");
    writes.get(1).answer().complete(2L);
    assertThat(settled.isComplete()).isFalse();
    writes.get(0).answer().complete(1L);
    assertThat(settled.succeeded()).isTrue();
  }

  @Test
  void settled_waits_for_a_record_that_failed_until_it_is_there() {
    put("a", "1");
    Future<Void> settled = states.settled();
    writes.get(0).answer().fail("no broker");
    await().atMost(TIMEOUT).until(() -> writes.size() == 2);
    assertThat(settled.isComplete()).isFalse();
    writes.get(1).answer().complete(1L);
    assertThat(settled.succeeded()).isTrue();
  }

  @Test
  void states_overwritten_by_an_earlier_writer_are_sent_again() {
    states.readBack((key, data) -> {});
    put("k", "2");
    record("k", "2", "instance-1", TERM);
    record("k", "3", "later-1", TERM + 1);
    record("k", "2", "earlier-2", 3L);
    assertThat(overwritten).isEmpty();

    record("k", "old", "earlier-3", 3L);
    record("other", "old", "before-there-were-terms-7", null);
    record("k", null, "earlier-4", 3L);
    assertThat(overwritten).containsExactly("k", "other", "k");
    put("k", "2");
    states.remove("other", "/");
    assertThat(written()).containsExactly("k=2", "k=2", "-other");
    assertThat(writes).extracting(Write::term).containsOnly(TERM);
  }

  @Test
  void a_state_is_sent_although_an_earlier_writer_has_sent_the_same() {
    states.readBack((key, data) -> {});
    put("k", "1");
    put("gone", "1");
    record("k", "2", "earlier-1", 3L);
    record("gone", null, "earlier-2", 3L);

    put("k", "2");
    states.remove("gone", "/");

    assertThat(written()).containsExactly("k=1", "gone=1", "k=2", "-gone");
  }

  /** Two writers that began at the same end of the topic must not correct each other forever. */
  @Test
  void of_two_writers_of_one_term_one_gives_way() {
    states.readBack((key, data) -> {});
    put("k", "mine");
    record("k", "other", "instance-2nd-1", TERM);
    assertThat(overwritten).isEmpty();
    record("k", "other", "a-lesser-one-1", TERM);
    assertThat(overwritten).containsExactly("k");
  }

  @Test
  void nothing_is_corrected_after_the_end() {
    states.readBack((key, data) -> {});
    put("k", "mine");
    record("k", "old", "earlier-1", 3L);
    assertThat(overwritten).containsExactly("k");
    states.close();
    record("k", "old", "earlier-2", 3L);
    assertThat(overwritten).containsExactly("k");
  }

  @Test
  void all_states_are_sent_again_after_the_topic_was_recreated() {
    states.readBack((key, data) -> {});
    put("a", "1");
    put("b", "1");
    record("a", "1", "instance-1", TERM);
    assertThat(overwritten).isEmpty();

    offset = 0;
    record("b", "1", "instance-2", TERM);
    assertThat(overwritten).containsExactly("a", "b");

    put("a", "1");
    states.remove("b", "/");
    record("a", "1", "instance-3", TERM);
    assertThat(written()).containsExactly("a=1", "b=1", "a=1", "-b");
    assertThat(overwritten).hasSize(2);
  }

  /** A record of the topic; one without a text is a tombstone. */
  private void record(String key, @Nullable String detail, String id, @Nullable Long term) {
    Map<String, String> headers = new HashMap<>(Map.of("ce_id", id));
    if (term != null) {
      headers.put("ce_term", term.toString());
    }
    Record data = detail == null ? null : fact(detail);
    records.handle(
        new ReceivedEvent("dr-prod.clusters", key, offset++, Instant.EPOCH, data, headers));
  }

  private static ReachabilityFact fact(String detail) {
    return new ReachabilityFact(true, true, Instant.EPOCH, "", detail);
  }

  /** A subscription that has reached this position. */
  private record ReadUpTo(long position) implements Subscription {

    @Override
    public Future<Void> caughtUp() {
      return Future.succeededFuture();
    }

    @Override
    public void close() {}
  }

  private void put(String key, String detail) {
    states.put(key, fact(detail), "/");
  }

  private List<String> written() {
    return writes.stream().map(Write::toString).toList();
  }

  private LatestStates.Channel outlet(Vertx vertx) {
    EventWriter writer =
        new EventWriter() {
          @Override
          public Future<Long> publish(
              String topic, String key, @Nullable Record data, EventHeaders headers) {
            Write write = new Write(key, data, headers.term(), Promise.promise());
            writes.add(write);
            return write.answer().future();
          }

          @Override
          public Future<Long> endOffset(String topic) {
            return Future.succeededFuture(0L);
          }
        };
    EventReader reader =
        (topic, tenant, handler) -> {
          records = handler;
          stored.forEach((key, detail) -> record(key, detail, "earlier-1", 3L));
          return new ReadUpTo(TERM);
        };
    return new LatestStates.Channel(vertx, reader, writer, Clock.systemUTC(), "instance", "prod");
  }
}
