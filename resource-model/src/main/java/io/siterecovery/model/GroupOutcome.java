package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonValue;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a run did with the VMs of one group. The run keeps it, because it outlives its children. */
public record GroupOutcome(
    @Schema(value = "The ProtectionGroup, as <namespace>/<name>.", maxLength = 256) String group,
    @Schema(value = "Number of VMs.", min = 0) int total,
    @Schema(value = "Number of VMs that were recovered, or passed the test or dry run.", min = 0)
        int succeeded,
    @Schema(
            value = "Result of each VM. Unset if the run has too many VMs to list them all.",
            maxItems = Names.MEMBERS)
        @Nullable List<Vm> virtualMachines,
    @Schema(
            "Who confirmed that unreachable nodes of the source were off: a user, or the nodes' out-of-service taint.")
        @Nullable Confirmation confirmedBy,
    @Schema(
            value = "UIDs of the group's Failovers that may have lost data.",
            maxLength = 64,
            maxItems = MAX_LOSSY_FAILOVERS)
        @Nullable List<String> lossyFailovers,
    @Schema(
            value = "Name of the user who confirmed it. Unset if the name could not be verified.",
            maxLength = 1024)
        @Nullable String confirmingUser,
    @Schema(
            "In a test with keepNetworks, the networks of the group's test VMs. Unset if the run is too large to list them.")
        @Nullable KeptNetworks networks) {

  public static final int MAX_LOSSY_FAILOVERS = 16;
  public static final int MAX_MESSAGE = 512;

  public enum Confirmation {
    USER,
    OUT_OF_SERVICE_TAINT;

    @JsonValue
    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }

  public enum VmResult {
    RUNNING,
    STOPPED,
    AT_TARGET,
    NOT_RECOVERED,
    ROLLED_BACK,
    PASSED,
    FAILED,
    NOT_TESTED;

    public boolean isSuccess() {
      return switch (this) {
        case RUNNING, STOPPED, AT_TARGET, PASSED -> true;
        case NOT_RECOVERED, ROLLED_BACK, FAILED, NOT_TESTED -> false;
      };
    }

    @JsonValue
    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }

  public record Vm(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(
              "Running or Stopped: the VM was recovered, and is Stopped if it was meant to be off. AtTarget: it was at the target already. Passed, Failed and NotTested apply to tests and dry runs.")
          VmResult result,
      @Schema(value = "What was checked, or why the VM failed.", maxLength = MAX_MESSAGE)
          @Nullable String message) {

    /** The result of a VM in a test that has ended. */
    public static Vm of(TestFailoverStatus.Machine copy) {
      VmResult result =
          switch (copy.state()) {
            case "Verified" -> VmResult.PASSED;
            case "Failed" -> VmResult.FAILED;
            default -> VmResult.NOT_TESTED;
          };
      if (copy.warnings() == null) {
        return new Vm(copy.name(), result, copy.message());
      }
      // A run deletes its TestFailovers, and has room for only the beginning of this.
      String cause = "last warnings: " + String.join("; ", copy.warnings().reversed());
      return new Vm(
          copy.name(), result, copy.message() == null ? cause : copy.message() + "; " + cause);
    }
  }

  /** The data loss of a Failover, as it was measured when the source site returned. */
  public record MeasuredLoss(
      @Schema(value = "UID of the Failover.", maxLength = 64) String failoverUid,
      @Schema(
              value = "Whether writes are missing at the target.",
              words = {"NoLoss", "Lossy", "Unknown"})
          String dataLoss,
      @Schema(value = "Which writes are missing.", maxLength = RecoveryRunStatus.MAX_STEP_MESSAGE)
          String dataLossDetail) {}
}
