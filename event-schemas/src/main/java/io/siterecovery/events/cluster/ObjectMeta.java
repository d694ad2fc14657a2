package io.siterecovery.events.cluster;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Identity and version of the observed object.
 *
 * @param generation 0 if the kind has none
 * @param deletedAt when deletion was requested; absent if it was not
 * @param annotations only those with the prefix {@code siterecovery.trilio.io/}
 */
public record ObjectMeta(
    String uid,
    String resourceVersion,
    long generation,
    Instant createdAt,
    @Nullable Instant deletedAt,
    Map<String, String> annotations) {

  public ObjectMeta {
    annotations = Map.copyOf(annotations);
  }

  public ObjectMeta withCreatedAt(Instant time) {
    return new ObjectMeta(uid, resourceVersion, generation, time, deletedAt, annotations);
  }

  public boolean deleting() {
    return deletedAt != null;
  }
}
