package io.siterecovery.failover.core.status;

import java.util.Arrays;

/** The status of a site. */
public enum SiteHealth {
  HEALTHY("Healthy", "%s is healthy"),
  /** The site's API server is unreachable, but its VMs are still writing. */
  API_ONLY_DOWN("ApiOnlyDown", "only the API server of %s is down"),
  /** Both sites are reachable, but DRBD replication between them is interrupted. */
  LINK_DOWN("LinkDown", "the replication link to %s is down"),
  /** The site's API server and node agents are unreachable, and DRBD has no connection to it. */
  SITE_DOWN("SiteDown", "%s is down"),
  AGENTS_DOWN("AgentsDown", "the node agents of %s are down"),
  /** The site is reachable, but none of its nodes has DRBD 9. */
  NO_DRBD("NoDrbd", "no node of %s can hold a replica"),
  UNKNOWN("Unknown", "the status of %s is unknown");

  private final String value;
  private final String sentence;

  SiteHealth(String value, String sentence) {
    this.value = value;
    this.sentence = sentence;
  }

  /** A value that this release does not know is {@link #UNKNOWN}. */
  public static SiteHealth parse(String value) {
    return Arrays.stream(values()).filter(v -> v.value.equals(value)).findFirst().orElse(UNKNOWN);
  }

  /** The value in the status of a ProtectionZone. */
  public String value() {
    return value;
  }

  /** For example "cluster1 is down". */
  public String describe(String site) {
    return sentence.formatted(site);
  }
}
