package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.HasMetadata;

/** The controller's next step for one DRBDVolume. */
public sealed interface ClusterStep {

  record Create(HasMetadata object) implements ClusterStep {}

  /** Replaces an object, unless it has changed since it was read. */
  record Update(HasMetadata object) implements ClusterStep {}

  /** Deletes an object, unless it has changed since it was read. */
  record Delete(HasMetadata object) implements ClusterStep {}

  record SetFinalizer(boolean present) implements ClusterStep {}

  /** Says why the volume has no node yet. From then on only its node writes the status. */
  record Report(String phase, String message) implements ClusterStep {}

  /**
   * Withdraws what the node has reported, and then records in the frontend PV that this was done.
   */
  record Withdraw(String message, HasMetadata frontend) implements ClusterStep {}

  /** Waits for something that may cause no event. */
  record Wait() implements ClusterStep {}

  record Done() implements ClusterStep {}

  static Report failed(String format, Object... values) {
    return new Report("Failed", format.formatted(values));
  }
}
