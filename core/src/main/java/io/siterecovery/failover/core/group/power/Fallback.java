package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.group.model.GroupEffect.Means;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import java.util.Optional;

/**
 * A VM was not started or stopped in the intended way. Every fallback is reported.
 *
 * @param cause what prevented the intended way
 * @param nextStep one sentence that tells the user what to do
 */
public record Fallback(Kind kind, String cause, String nextStep) {

  /** The next step after a request was forbidden. */
  public static final String APPLY_ROLES = "Apply this release's rbac-workload.yaml to the cluster";

  public static final String CHECK_AGENT =
      "Check that the QEMU guest agent is running in the guest";

  /** What was done instead. */
  public enum Kind {
    SHUTDOWN("QuiesceFailed", "The guest is shut down instead of quiesced"),
    FROZEN_SHUTDOWN(
        "QuiesceFailed",
        "The guest was frozen but not powered off, so it shuts down after it thaws"),
    STAYS_FROZEN("UnfreezeFailed", "The guest's file systems stay frozen for up to 20 s"),
    START_BY_SPEC(
        "StartRequestFailed", "The VM has runStrategy Always instead of Manual until it runs"),
    REQUEST_STAYS(
        "StartRequestNotCancelled",
        "The pending start request was not cancelled, so KubeVirt may start the halted VM"),
    UNCHECKED_START(
        "MigrationCheckSkipped",
        "The VM is started without checking whether it was migrated to another cluster");

    private final String reason;
    private final String outcome;

    Kind(String reason, String outcome) {
      this.reason = reason;
      this.outcome = outcome;
    }

    /** The reason of the Event, and the label of the metric. */
    public String reason() {
      return reason;
    }
  }

  /** The fallback that the decision itself has chosen; empty if the write is as intended. */
  public static Optional<Fallback> of(PatchVm patch) {
    if (patch.means() == Means.SHUTDOWN_WITHOUT_AGENT) {
      return Optional.of(
          new Fallback(Kind.SHUTDOWN, "the guest agent is not connected", CHECK_AGENT));
    }

    return Optional.empty();
  }

  public String message() {
    return "%s: %s. %s".formatted(kind.outcome, cause, nextStep);
  }
}
