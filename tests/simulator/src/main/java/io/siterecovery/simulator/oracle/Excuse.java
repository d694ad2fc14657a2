package io.siterecovery.simulator.oracle;

import java.util.Locale;

/**
 * A situation in which the product is known not to keep an invariant. {@link Excuses} recognizes
 * them. Users can meet each one, so each has a section in {@code docs/reference/limits.md}.
 */
public enum Excuse {
  WAITS_TO_JOIN("A VM that is set to run at both sites before it joins its group"),

  POD_OPENS_DISK("A returning site can cause a split brain"),
  SURVIVORS_CUT_OFF("The surviving site's nodes are cut off from each other"),

  QUORUM_AT_LOST_SITE("The active site can lose its quorum with the standby site"),
  NEW_DISKS_UNSEEN("Disks that you replace just before a site is lost"),

  LOCKED_AFTER_DRY_RUN("A dry run reserves nothing");

  private final String heading;

  Excuse(String heading) {
    this.heading = heading;
  }

  /** The heading of its section. */
  public String heading() {
    return heading;
  }

  /** Its name among the results of a schedule. */
  public String label() {
    return "excused: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
