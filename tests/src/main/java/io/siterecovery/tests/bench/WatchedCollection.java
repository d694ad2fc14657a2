package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The objects of one collection from a watch, by {@code namespace/name}. */
final class WatchedCollection implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final Map<String, JsonNode> objects = new HashMap<>();
  private final Stream<JsonNode> events;
  private boolean ended;

  WatchedCollection(BareApi api, String path) {
    JsonNode list = api.get(path);
    for (JsonNode object : list.path("items")) {
      objects.put(key(object), object);
    }
    events = api.watch(path, list.at("/metadata/resourceVersion").asText());
    Thread.ofVirtual().start(this::follow);
  }

  private void follow() {
    try {
      events.forEach(this::take);
    } catch (RuntimeException e) {
      // A caller that still waits reports the end of the watch.
    }
    end();
  }

  private synchronized void end() {
    ended = true;
    notifyAll();
  }

  private synchronized void take(JsonNode event) {
    String name = key(event.path("object"));
    if (event.path("type").asText().equals("DELETED")) {
      objects.remove(name);
    } else {
      objects.put(name, event.path("object"));
    }
    notifyAll();
  }

  /** Waits until the objects satisfy a condition. */
  synchronized void until(String what, Predicate<Map<String, JsonNode>> fits) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    try {
      while (!fits.test(objects)) {
        long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        if (ended || left <= 0) {
          throw new IllegalStateException(
              (ended ? "the watch ended" : "timed out") + " while waiting for " + what);
        }
        wait(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Waits until each of these objects satisfies a condition. An absent one is a missing node. */
  void untilEach(String what, List<String> keys, Predicate<JsonNode> fits) {
    JsonNode absent = MissingNode.getInstance();
    until(what, all -> keys.stream().allMatch(key -> fits.test(all.getOrDefault(key, absent))));
  }

  synchronized JsonNode get(String key) {
    return objects.getOrDefault(key, MissingNode.getInstance());
  }

  private static String key(JsonNode object) {
    return object.at("/metadata/namespace").asText() + "/" + object.at("/metadata/name").asText();
  }

  @Override
  public void close() {
    events.close();
  }
}
