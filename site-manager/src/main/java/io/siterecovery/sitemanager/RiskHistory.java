package io.siterecovery.sitemanager;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The data at risk of each group in the last hour. It is recorded while a browser shows the
 * deployment; other times are gaps.
 */
final class RiskHistory {

  private static final long KEPT_MS = 3_600_000;

  /** Maximum number of changes for a group. The oldest are dropped. */
  private static final int MAX_CHANGES = 200;

  private static final int MAX_GAPS = 100;

  private record Change(long at, @Nullable Long bytes) {}

  private final Map<String, Deque<Change>> groups = new HashMap<>();
  private final Deque<long[]> gaps = new ArrayDeque<>();
  private long since;
  private long interruptedAt;

  /** Records that the stream is delivering data. */
  void resumed(long now) {
    if (since == 0) {
      since = now;
    } else if (interruptedAt > 0) {
      gaps.add(new long[] {interruptedAt, now});
      if (gaps.size() > MAX_GAPS) {
        since = Objects.requireNonNull(gaps.poll())[1];
      }
    }
    interruptedAt = 0;
  }

  void interrupted(long now) {
    if (since > 0 && interruptedAt == 0) {
      interruptedAt = now;
    }
  }

  /** Records the state of a group, from the site that runs it. */
  void observe(JsonObject resource, long now) {
    JsonObject object = resource.getJsonObject("object");
    if (!resource.getString("kind", "").equals("ProtectionGroup") || object == null) {
      return;
    }
    JsonObject status = object.getJsonObject("status", new JsonObject());
    if (!resource.getString("cluster", "").equals(status.getString("activeCluster"))) {
      return;
    }
    JsonObject risk = status.getJsonObject("dataAtRisk");
    Long bytes = risk == null ? null : plotted(risk);
    Deque<Change> changes =
        groups.computeIfAbsent(
            resource.getString("namespace") + "/" + resource.getString("name"),
            _ -> new ArrayDeque<>());
    if (!changes.isEmpty() && Objects.equals(changes.getLast().bytes(), bytes)) {
      return;
    }
    changes.add(new Change(now, bytes));
    while (changes.size() > MAX_CHANGES) {
      changes.remove();
    }
  }

  /** The bytes of a value. An unknown risk without a measured figure is a gap, not zero. */
  static @Nullable Long plotted(JsonObject risk) {
    long bytes = risk.getLong("bytes", 0L);
    return bytes == 0 && risk.getBoolean("unknown", false) ? null : Long.valueOf(bytes);
  }

  /** Removes all other groups. A new deployment may have the name of a removed one. */
  void retainOnly(Set<String> present) {
    groups.keySet().retainAll(present);
  }

  /** The history for the console. Groups without data at risk are left out. */
  JsonObject shown(long now) {
    long from = now - KEPT_MS;
    JsonObject shown = new JsonObject();
    groups.forEach((group, changes) -> {
      forget(changes, from);
      if (changes.stream().anyMatch(c -> c.bytes() == null || c.bytes() > 0)) {
        JsonArray all = new JsonArray();
        changes.forEach(c -> all.add(JsonArray.of(c.at(), c.bytes())));
        shown.put(group, all);
      }
    });
    JsonArray breaks = new JsonArray();
    gaps.stream()
        .filter(gap -> gap[1] > from)
        .forEach(gap -> breaks.add(JsonArray.of(gap[0], gap[1])));
    return new JsonObject().put("since", since).put("gaps", breaks).put("groups", shown);
  }

  /** Removes changes before a time, except for the last one, which holds at that time. */
  private static void forget(Deque<Change> changes, long from) {
    while (changes.size() > 1) {
      Iterator<Change> oldest = changes.iterator();
      oldest.next();
      if (oldest.next().at() > from) {
        return;
      }
      changes.remove();
    }
  }
}
