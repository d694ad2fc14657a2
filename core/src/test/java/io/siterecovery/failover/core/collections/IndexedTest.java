package io.siterecovery.failover.core.collections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class IndexedTest {

  @Test
  void it_reads_each_key_once_and_equals_a_plain_list() {
    AtomicInteger reads = new AtomicInteger();
    Function<String, String> initial =
        word -> {
          reads.incrementAndGet();
          return word.substring(0, 1);
        };
    List<String> words = List.of("ab", "b", "aa");
    Indexed<String> indexed = Indexed.by(initial, words);
    assertThat(indexed.with("a")).containsExactly("ab", "aa");
    assertThat(Indexed.by(initial, indexed).with("c")).isEmpty();
    assertThat(reads).hasValue(3);
    assertThat(indexed).isEqualTo(words).hasSameHashCodeAs(words);
    assertThat(Indexed.by(word -> word, indexed).with("a")).as("by another key").isEmpty();
  }
}
