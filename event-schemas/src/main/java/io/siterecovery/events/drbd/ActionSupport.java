package io.siterecovery.events.drbd;

/** Whether an agent can run a {@link DrbdActionRequest}. */
public enum ActionSupport implements DrbdWord {
  /** The agent reads requests and runs them. */
  ENABLED("Enabled"),
  /** The site's owner has switched actions off. */
  DISABLED("Disabled"),
  /** The agent cannot read the site's action topic. */
  NO_ACCESS("NoAccess"),
  /**
   * DRBD uses another network namespace, so the agent can run no action that connects or
   * disconnects a replica.
   */
  OTHER_NETWORK("OtherNetwork");

  private final String word;

  ActionSupport(String word) {
    this.word = word;
  }

  @Override
  public String word() {
    return word;
  }
}
