package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchEventTest {

  @Test
  void only_the_last_of_several_events_for_one_object_is_read() {
    assertThat(
            lastOf(
                event("ADDED", "a", 1),
                event("ADDED", "b", 2),
                event("MODIFIED", "a", 3),
                event("MODIFIED", "a", 4)))
        .containsExactly(event("ADDED", "b", 2), event("MODIFIED", "a", 4));
  }

  @Test
  void a_deletion_is_reported_even_if_another_object_has_the_same_name() {
    assertThat(lastOf(event("MODIFIED", "a", 1), event("DELETED", "a", 2), event("ADDED", "a", 3)))
        .containsExactly(event("DELETED", "a", 2), event("ADDED", "a", 3));
  }

  @Test
  void objects_of_one_name_are_different_ones_in_different_namespaces() {
    String here = event("MODIFIED", "a", 1);
    String there = here.replace("\"ns\"", "\"other\"");
    String nowhere = here.replace("\"namespace\":\"ns\",", "");
    assertThat(lastOf(here, there, nowhere)).containsExactly(here, there, nowhere);
  }

  @Test
  void events_without_an_object_are_kept() {
    String bookmark =
        "{\"type\":\"BOOKMARK\",\"object\":{\"metadata\":{\"resourceVersion\":\"7\"}}}";
    String error = "{\"type\":\"ERROR\",\"object\":{\"kind\":\"Status\",\"code\":410}}";
    List<String> all = List.of(bookmark, "no JSON", "{}", bookmark, "[1]", error, error);
    assertThat(lastOf(all.toArray(String[]::new))).isEqualTo(all);
  }

  @Test
  void a_name_further_down_is_not_the_objects() {
    String first = event("MODIFIED", "a", 1);
    String other =
        "{\"type\":\"MODIFIED\",\"object\":{\"spec\":{\"metadata\":{\"name\":\"a\"}},"
            + "\"metadata\":{\"labels\":{\"name\":\"a\"},\"name\":\"b\","
            + "\"namespace\":\"ns\"}}}";
    assertThat(lastOf(first, other)).containsExactly(first, other);
  }

  private static String event(String type, String name, int version) {
    return """
    {"type":"%s","object":{"apiVersion":"v1","kind":"ConfigMap","metadata":\
    {"uid":"u","labels":{"x":"y"},"namespace":"ns","name":"%s","resourceVersion":"%d"}}}\
    """
        .formatted(type, name, version);
  }

  private static List<String> lastOf(String... events) {
    IdentityHashMap<WatchEvent, String> lines = new IdentityHashMap<>();
    List<WatchEvent> parsed = new ArrayList<>();
    for (String line : events) {
      parsed.add(WatchEvent.parse(line.getBytes(StandardCharsets.UTF_8)));
      lines.put(parsed.getLast(), line);
    }
    return WatchEvent.latest(parsed).stream().map(lines::get).toList();
  }
}
