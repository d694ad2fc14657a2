package io.siterecovery.platform.sharding;

import org.jspecify.annotations.Nullable;

/** Which instances run a deployment, according to its namespace's label. */
public enum Isolation {
  POOLED,
  DEDICATED,

  /** The deployment is being removed. No instance runs it. */
  UNASSIGNED,

  /** The label has an unknown value. No instance runs the deployment until it is corrected. */
  UNKNOWN;

  public static final String DEDICATED_WORD = "dedicated";
  private static final String UNASSIGNED_WORD = "none";
  private static final String POOLED_WORD = "pooled";

  public static Isolation of(@Nullable String label) {
    if (label == null || label.equals(POOLED_WORD)) {
      return POOLED;
    }
    return switch (label) {
      case DEDICATED_WORD -> DEDICATED;
      case UNASSIGNED_WORD -> UNASSIGNED;
      default -> UNKNOWN;
    };
  }
}
