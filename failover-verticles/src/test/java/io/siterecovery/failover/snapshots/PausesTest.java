package io.siterecovery.failover.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.platform.ServiceAnswer;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PausesTest {

  private final List<String> changes = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private boolean isDown;
  private final Pauses pauses =
      new Pauses(
          new LinstorApi((method, path, body, _) -> {
            if (!isDown && body != null) {
              changes.add(path.replaceAll(".*/", "") + " " + body.fieldNames().next());
            }
            ObjectNode definition = JsonNodeFactory.instance.objectNode();
            if (method.equals("GET")) {
              definition.putObject("props").put("Aux/siterecovery/resume", "1");
            }
            return Future.succeededFuture(new ServiceAnswer(isDown ? 503 : 200, definition));
          }),
          () -> now);

  @Test
  void a_backup_that_pauses_one_disk_after_another_is_left_alone() {
    List.of("a", "b", "c").forEach(disk -> pass(8, disk));
    assertThat(pass(1)).isEmpty();
    assertThat(changes).isEmpty();
  }

  @Test
  void a_disk_is_resumed_after_ten_seconds_and_less_often_after_a_minute() {
    pass(11, "a");
    assertThat(changes).isEmpty();
    pass(1, "a");
    assertThat(changes).containsExactly("a override_props");

    pass(48, "a");
    changes.clear();
    pass(60, "a");
    assertThat(changes).hasSize(4);
  }

  @Test
  void the_property_is_removed_when_the_controller_returns() {
    pass(12, "a");
    isDown = true;
    assertThat(pass(60)).isPresent();
    isDown = false;
    assertThat(pass(15)).isEmpty();
    assertThat(changes).containsExactly("a override_props", "a delete_props");
  }

  private Optional<Instant> pass(int seconds, String... paused) {
    Optional<Instant> next = Optional.empty();
    for (int i = 0; i < seconds; i++) {
      next = pauses.update(Set.of(paused));
      now = now.plusSeconds(1);
    }
    return next;
  }
}
