package io.siterecovery.common;

/** A site's ID is the beginning of the UID of its cluster's namespace kube-system. */
public final class SiteIds {

  /** Kafka's topics and users are named after these characters, so it can never change. */
  public static final int LENGTH = 12;

  private SiteIds() {}
}
