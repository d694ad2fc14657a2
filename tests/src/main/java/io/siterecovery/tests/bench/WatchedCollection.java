package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The objects of one collection from a watch, with methods that wait for a state. */
final class WatchedCollection implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Map<String, JsonNode> objects = new HashMap<>();
    private final Stream<JsonNode> events;

    WatchedCollection(BareApi api, String path) {
        JsonNode list = api.get(path);
        for (JsonNode object : list.path("items")) {
            objects.put(object.at("/metadata/name").asText(), object);
        }
        events = api.watch(path, list.at("/metadata/resourceVersion").asText());
        Thread.ofVirtual().start(this::follow);
    }

    private void follow() {
        try {
            events.forEach(this::take);
        } catch (RuntimeException e) {
            // The collection is closed, so no caller waits any more.
        }
    }

    private synchronized void take(JsonNode event) {
        String name = event.at("/object/metadata/name").asText();
        if (event.path("type").asText().equals("DELETED")) {
            objects.remove(name);
        } else {
            objects.put(name, event.path("object"));
        }
        notifyAll();
    }

    /** Returns when the objects fulfil a condition. */
    void until(Predicate<Map<String, JsonNode>> fits) {
        until(fits, TIMEOUT);
    }

    /** Returns when the objects fulfil a condition. */
    synchronized void until(Predicate<Map<String, JsonNode>> fits, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        try {
            while (!fits.test(objects)) {
                long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                if (left <= 0) {
                    throw new IllegalStateException(
                            new TimeoutException("waited in vain, there is " + objects.keySet()));
                }
                wait(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** One of the objects; a missing node when there is none of that name. */
    static JsonNode in(Map<String, JsonNode> objects, String name) {
        JsonNode there = objects.get(name);
        return there == null ? MissingNode.getInstance() : there;
    }

    @Override
    public void close() {
        events.close();
    }
}
