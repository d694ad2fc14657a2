package io.siterecovery.platform.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenantStartQueueTest {

  private final List<String> started = new ArrayList<>();
  private final TenantStartQueue queue = new TenantStartQueue(2);

  @Test
  void the_others_wait_until_one_has_started() {
    enter("a", "b", "c", "d");
    assertThat(started).containsExactly("a", "b");
    queue.startEnded();
    assertThat(started).containsExactly("a", "b", "c");
  }

  @Test
  void a_removed_deployment_is_skipped() {
    enter("a", "b", "c", "d");
    queue.remove("c");
    queue.startEnded();
    assertThat(started).containsExactly("a", "b", "d");
  }

  @Test
  void a_deployment_queued_twice_starts_once() {
    enter("a", "b", "c", "c");
    queue.startEnded();
    queue.startEnded();
    assertThat(started).containsExactly("a", "b", "c");
  }

  private void enter(String... names) {
    for (String name : names) {
      queue.add(name, () -> started.add(name));
    }
  }
}
