package io.siterecovery.agent.core;

import java.util.List;

/** The arguments of {@code drbdsetup events2} that the installed version supports. */
public enum EventsArguments {
  /**
   * drbd-utils 9.17 and later. A change line has all keys, and statistics are requested on stdin.
   */
  FULL("events2 --timestamps --full --poll", true),

  /**
   * Earlier versions, and drbdsetup-84. A change line has only the changed keys, and statistics
   * come from a separate dump.
   */
  DELTAS("events2 --timestamps --statistics", false);

  private static final int FIRST_WITH_POLL = 0x091100;

  private final String arguments;
  private final boolean asksOnStdin;

  EventsArguments(String arguments, boolean asksOnStdin) {
    this.arguments = arguments;
    this.asksOnStdin = asksOnStdin;
  }

  /**
   * The dialect for these versions. If they are unknown, the newest is tried; an older drbdsetup
   * reports that at once.
   */
  public static EventsArguments of(Versions versions) {
    boolean oldUtils =
        versions.utilsCode().isPresent() && versions.utilsCode().getAsInt() < FIRST_WITH_POLL;
    return oldUtils || versions.hasOldKernel() ? DELTAS : FULL;
  }

  public List<String> arguments() {
    return List.of(arguments.split(" ", -1));
  }

  /** Arguments that print the complete current state once. */
  public List<String> dumpArguments() {
    return List.of("events2", "--timestamps", "--statistics", "--now");
  }

  public boolean asksOnStdin() {
    return asksOnStdin;
  }
}
