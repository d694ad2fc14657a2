package io.siterecovery.failover.core.request;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.model.ApiGroups;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Copies the request time and the timeouts from a Failover to its copy. With the original time, an
 * old request that the control plane reads late is still recognized as old.
 */
public final class InheritedRequest {

  /**
   * Annotations of a Failover that is created from another one.
   *
   * @param clockAhead how far the clock of the original's cluster is ahead of the copy's
   */
  static Map<String, String> from(
      CustomResourceFact original, Duration clockAhead, Map<String, String> marks) {
    Map<String, String> all = new TreeMap<>(marks);
    all.put(ApiGroups.ORDERED_AT, requestedAt(original.meta()).minus(clockAhead).toString());
    for (String limit : FailoverTimeouts.NAMES) {
      String value = original.meta().annotations().get(ApiGroups.PREFIX + limit);
      if (value != null) {
        all.put(ApiGroups.PREFIX + limit, value);
      }
    }
    return all;
  }

  /** Time of the request; never later than the creation of the object. */
  public static Instant requestedAt(ObjectMeta meta) {
    return Optional.ofNullable(meta.annotations().get(ApiGroups.ORDERED_AT))
        .flatMap(InheritedRequest::instant)
        .filter(meta.createdAt()::isAfter)
        .orElse(meta.createdAt());
  }

  private static Optional<Instant> instant(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeParseException notATime) {
      return Optional.empty();
    }
  }

  private InheritedRequest() {}
}
