package io.siterecovery.platform.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThrottleTest {

  private static final int MUCH = 17 << 20;
  private static final int SLOW = 1;
  private static final int QUICK = 10 << 20;

  private final Vertx vertx = Vertx.vertx();
  private final List<String> sent = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() throws Exception {
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void events_above_the_limit_are_delayed_and_only_the_latest_of_a_key_is_sent() {
    Throttle throttle = new Throttle(vertx, "prod", QUICK);
    send(throttle, "dr-prod.clusters", "c/Pod/n/a", MUCH);
    Future<Long> old = send(throttle, "dr-prod.clusters", "c/Pod/n/b", 1);

    Future<Long> last = send(throttle, "dr-prod.clusters", "c/Pod/n/b", 3);
    assertThat(sent).hasSize(1);
    assertThat(old.failed()).isTrue();
    await().until(last::succeeded);

    assertThat(sent)
        .containsExactly("dr-prod.clusters c/Pod/n/a " + MUCH, "dr-prod.clusters c/Pod/n/b 3");
  }

  @Test
  void nothing_waits_while_a_failover_writes_its_steps() {
    Throttle throttle = new Throttle(vertx, "prod", SLOW);
    send(throttle, "dr-prod.clusters", "c/Pod/n/a", MUCH);
    send(throttle, "dr-prod.clusters", "c/Pod/n/b", 1);
    assertThat(sent).hasSize(1);
    send(throttle, "dr-prod.operations", "step", 1);
    send(throttle, "dr-prod.clusters", "c/Pod/n/c", MUCH);
    send(throttle, "dr-prod.clusters", "c/Pod/n/d", 1);
    assertThat(sent).hasSize(5);
  }

  @Test
  void heartbeats_and_reachability_never_wait() {
    Throttle throttle = new Throttle(vertx, "prod", SLOW);
    send(throttle, "dr-prod.clusters", "c/Pod/n/a", MUCH);

    assertThat(send(throttle, "dr-prod.clusters", "c/Pod/n/b", 1).isComplete()).isFalse();
    assertThat(send(throttle, "dr-prod.drbd", "c/node/resource", 1).succeeded()).isTrue();
    assertThat(send(throttle, "dr-prod.drbd", "c", 1).succeeded()).isTrue();
    assertThat(send(throttle, "dr-prod.clusters", "c", 1).succeeded()).isTrue();
  }

  @Test
  void a_new_failover_is_sent_at_once_after_the_facts_that_waited() {
    Throttle throttle = new Throttle(vertx, "prod", SLOW);
    String failover = "c/Failover.siterecovery.trilio.io/n/f";
    send(throttle, "dr-prod.clusters", "c/Pod/n/a", MUCH);
    send(throttle, "dr-prod.clusters", "c/Pod/n/b", 1);

    send(throttle, "dr-prod.clusters", failover, 1);

    assertThat(sent)
        .endsWith("dr-prod.clusters c/Pod/n/b 1", "dr-prod.clusters " + failover + " 1");
  }

  @Test
  void delayed_events_are_dropped_when_their_writer_stops() {
    Throttle throttle = new Throttle(vertx, "prod", SLOW);
    send(throttle, "dr-prod.clusters", "c/Pod/n/a", MUCH);
    Future<Long> waits = send(throttle, "dr-prod.clusters", "c/Pod/n/b", 1);
    throttle.drop();
    assertThat(waits.failed()).isTrue();
    send(throttle, "dr-prod.operations", "step", 1);
    assertThat(sent)
        .containsExactly("dr-prod.clusters c/Pod/n/a " + MUCH, "dr-prod.operations step 1");
  }

  private Future<Long> send(Throttle throttle, String topic, String key, int size) {
    return throttle.send(
        topic,
        key,
        size,
        () -> {
          sent.add(topic + " " + key + " " + size);
          return Future.succeededFuture(0L);
        });
  }
}
