package io.siterecovery.failover.adapter;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Formats a time with microseconds, for fields of Kubernetes' type MicroTime. */
public final class MicroTime {

  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

  public static String of(Instant at) {
    return FORMAT.format(at);
  }

  private MicroTime() {}
}
