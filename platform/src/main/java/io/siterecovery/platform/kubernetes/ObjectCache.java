package io.siterecovery.platform.kubernetes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ObjectName;
import java.time.Duration;
import java.util.Optional;

/**
 * A cache of the objects that watches have reported, 8 MiB at most. Code that needs a complete
 * object right after a change need not request it. Each client finds only objects of its own
 * watches.
 */
final class ObjectCache {

  private static final long MAX_BYTES = 8 << 20;

  /** Code that reacts to a change reads the object sooner. */
  private static final Duration MAX_AGE = Duration.ofSeconds(30);

  private record Key(Object client, String kind, ObjectName object) {}

  /** An object as it was received. Parsed, it would take ten times as much memory. */
  private static final class Entry {

    private final String resourceVersion;
    private final byte[] event;

    Entry(String resourceVersion, byte[] event) {
      this.resourceVersion = resourceVersion;
      this.event = event;
    }
  }

  private final Cache<Key, Entry> entries =
      Caffeine.newBuilder()
          .maximumWeight(MAX_BYTES)
          .weigher((Key _, Entry last) -> last.event.length)
          .expireAfterWrite(MAX_AGE)
          .scheduler(Scheduler.systemScheduler())
          .executor(Runnable::run)
          .build();

  /** Stores an object. Objects without their content are ignored. */
  void put(Object client, ResourceKind kind, GenericKubernetesResource object, byte[] event) {
    if (kind.kind().equals(object.getKind())) {
      entries.put(
          new Key(client, kind.qualified(), ObjectName.of(object)),
          new Entry(object.getMetadata().getResourceVersion(), event));
    }
  }

  /** Removes the objects of a closed client, because its deployment may have been removed. */
  void forget(Object client) {
    entries.asMap().keySet().removeIf(key -> key.client().equals(client));
  }

  Optional<GenericKubernetesResource> get(
      Object client, ResourceKind kind, ObjectName name, String resourceVersion) {
    Entry last = entries.getIfPresent(new Key(client, kind.qualified(), name));
    return last != null
            && last.resourceVersion.equals(resourceVersion)
            && WatchEvent.parse(last.event) instanceof WatchEvent.Stored(var object)
        ? Optional.of(object)
        : Optional.empty();
  }
}
