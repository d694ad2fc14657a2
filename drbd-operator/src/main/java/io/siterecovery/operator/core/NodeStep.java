package io.siterecovery.operator.core;

import io.siterecovery.model.DrbdVolumeStatus;
import java.util.List;

/** The node process's next step for one DRBDVolume. */
public sealed interface NodeStep {

  /**
   * Runs commands in order, up to the first failure. The policy recovers from an interruption after
   * any of them.
   *
   * @param purpose completes "cannot ..."
   * @param connects whether the step applies the spec's peer
   */
  record Run(String purpose, List<List<String>> commands, boolean connects) implements NodeStep {

    /** Omits the commands, which may contain the shared secret. */
    @Override
    public String toString() {
      return purpose;
    }
  }

  /** Nothing is left to do for now. */
  record Report(DrbdVolumeStatus status) implements NodeStep {}
}
