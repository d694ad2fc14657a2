package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class SharedReadsTest {

  private Instant now = Instant.EPOCH;

  @Test
  void a_read_is_shared_until_it_has_ended() {
    SharedReads<String> reads = new SharedReads<>(() -> now, Duration.ZERO);
    Promise<String> slow = Promise.promise();
    reads.get("shop", slow::future);
    now = now.plusSeconds(60);

    Future<String> second = answer(reads, "shop", "second");
    assertThat(answer(reads, "lab", "other").result()).isEqualTo("other");
    slow.complete("first");

    assertThat(second.result()).isEqualTo("first");
    assertThat(answer(reads, "shop", "third").result()).isEqualTo("third");
  }

  @Test
  void a_result_is_shared_until_it_is_too_old() {
    SharedReads<String> reads = new SharedReads<>(() -> now, Duration.ofSeconds(2));
    answer(reads, "shop", "first");

    now = now.plusSeconds(1);
    assertThat(answer(reads, "shop", "second").result()).isEqualTo("first");
    now = now.plusSeconds(1);
    assertThat(answer(reads, "shop", "third").result()).isEqualTo("third");
  }

  private static Future<String> answer(SharedReads<String> reads, String key, String answer) {
    return reads.get(key, () -> Future.succeededFuture(answer));
  }
}
