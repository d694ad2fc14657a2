package io.siterecovery.platform;

import io.vertx.core.Handler;
import org.jspecify.annotations.Nullable;

/** Reads Kafka topics from their first record on, and continues with new records. */
public interface EventReader {

  /**
   * Calls the handler for every record of a topic (partition 0). Calls come in order, one at a
   * time, on the caller's Vert.x context. A slow handler pauses its own topic only.
   *
   * @param tenant the deployment that owns the topic; records that match no schema are copied to
   *     its poison topic. Null for a physical cluster's topics, where such records are only counted
   */
  Subscription subscribe(String topic, @Nullable String tenant, Handler<ReceivedEvent> handler);
}
