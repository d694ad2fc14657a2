package io.siterecovery.events.operation;

import java.time.Instant;
import java.util.List;

/**
 * A change in a site's status.
 *
 * @param verdict as in the status of a ProtectionZone, e.g. {@code Healthy}, {@code SiteDown}
 * @param since when the site entered this status
 * @param witnesses the result of each health check, for display
 * @param at when the status was published
 */
public record SiteDiagnosed(
    String cluster, String verdict, Instant since, List<String> witnesses, Instant at) {

  public SiteDiagnosed {
    witnesses = List.copyOf(witnesses);
  }
}
