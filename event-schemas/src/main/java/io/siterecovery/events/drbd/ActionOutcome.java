package io.siterecovery.events.drbd;

/** How far an agent got with a {@link DrbdActionRequest}. */
public enum ActionOutcome implements DrbdWord {
  /** The checks passed, and the commands have not finished. */
  RUNNING("Running"),
  /** All commands succeeded. */
  SUCCEEDED("Succeeded"),
  /** A check failed. No command was run. */
  REFUSED("Refused"),
  /** A command failed or timed out. */
  FAILED("Failed");

  private final String word;

  ActionOutcome(String word) {
    this.word = word;
  }

  @Override
  public String word() {
    return word;
  }
}
