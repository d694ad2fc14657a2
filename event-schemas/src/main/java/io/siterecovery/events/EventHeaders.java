package io.siterecovery.events;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The CloudEvents 1.0 attributes of a record, carried as {@code ce_*} headers (Kafka binary mode).
 *
 * @param source {@code /clusters/<cluster>[/nodes/<node>]}
 * @param subject the record's key
 * @param time of the observation
 * @param tenant the deployment; absent in topics of a physical cluster
 * @param correlationId uid of the Failover that caused the event; absent if there is none
 * @param term writer generation, in topics where one writer succeeds another; increases each time
 */
public record EventHeaders(
    String id,
    EventType type,
    String source,
    String subject,
    Instant time,
    @Nullable String tenant,
    @Nullable Long sequence,
    @Nullable String correlationId,
    @Nullable Long term) {

  /**
   * Headers without a term: the topic has a single writer, or the order of writers is irrelevant.
   */
  public EventHeaders(
      String id,
      EventType type,
      String source,
      String subject,
      Instant time,
      @Nullable String tenant,
      @Nullable Long sequence,
      @Nullable String correlationId) {
    this(id, type, source, subject, time, tenant, sequence, correlationId, null);
  }
}
