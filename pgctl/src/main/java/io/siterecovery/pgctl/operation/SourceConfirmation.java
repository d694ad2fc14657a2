package io.siterecovery.pgctl.operation;

import io.siterecovery.pgctl.output.Terminal;

/** The question that every emergency command asks before it sets {@code force}. */
public final class SourceConfirmation {

  /**
   * @param fact what the user confirms, such as "cluster1 is off"
   * @param action the question without the confirmation, such as "Recover 3 VMs on cluster2?"
   */
  public static String question(String fact, String action) {
    return "Confirm that " + fact + ". " + action;
  }

  public static void warn(Terminal terminal) {
    terminal.warning(
        "If these VMs are still running at the source site, both sites will write to their disks and the data will diverge.");
  }

  private SourceConfirmation() {}
}
