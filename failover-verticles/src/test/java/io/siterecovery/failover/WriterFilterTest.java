package io.siterecovery.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.ReceivedEvent;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriterFilterTest {
  @Test
  void facts_of_other_runs_count_only_until_the_first_of_this_run() {
    WriterFilter filter = new WriterFilter("new");

    assertThat(
            Stream.of("old-1", "newer-1", "old-2", "new-1", "old-3", "new-2")
                .filter(id -> filter.accepts(event(id))))
        .containsExactly("old-1", "newer-1", "old-2", "new-1", "new-2");
  }

  private static ReceivedEvent event(String id) {
    return new ReceivedEvent("topic", "key", 0, Instant.EPOCH, null, Map.of("ce_id", id));
  }
}
