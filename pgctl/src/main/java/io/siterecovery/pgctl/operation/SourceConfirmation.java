package io.siterecovery.pgctl.operation;

import io.siterecovery.pgctl.output.Question;
import io.siterecovery.pgctl.output.Terminal;

/** The question that every emergency command asks before it sets {@code force}. */
public final class SourceConfirmation {

  /**
   * @param action the question without the confirmation, such as "Recover 3 VMs on cluster2?"
   */
  public static Question question(String action, String site) {
    return Question.vouching(action, site, "it is off");
  }

  public static void warn(Terminal terminal) {
    terminal.warning(
        "If these VMs are still running at the source site, both sites will write to their disks and the data will diverge.");
  }

  private SourceConfirmation() {}
}
