package io.siterecovery.model;

/** The release that this build belongs to. */
public final class Release {

  public static final String VERSION = "0.1";

  private Release() {}
}
