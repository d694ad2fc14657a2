package io.siterecovery.sandbox.kubernetes.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.store.Stored;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cache from which policies get ConfigMaps as parameters. A real API server stops it once no
 * binding has used it for a second, and does not start it again (kubernetes #130887).
 */
final class ConfigMapCache {
  private static final Duration STOPS_AFTER = Duration.ofSeconds(1);

  private final Supplier<List<Stored>> content;
  private @Nullable Instant lastUsed;
  private Optional<List<ObjectNode>> stopped = Optional.empty();

  ConfigMapCache(Supplier<List<Stored>> content) {
    this.content = content;
  }

  /** Called before each write, with whether any binding uses the cache. */
  synchronized void used(boolean isUsed) {
    Instant now = Instant.now();
    if (isUsed) {
      lastUsed = now;
    } else if (stopped.isEmpty() && lastUsed != null && lastUsed.plus(STOPS_AFTER).isBefore(now)) {
      stopped = Optional.of(content.get().stream().map(Stored::copy).toList());
    }
  }

  synchronized Optional<List<ObjectNode>> contentIfStopped() {
    return stopped;
  }

  synchronized void restart() {
    lastUsed = null;
    stopped = Optional.empty();
  }
}
