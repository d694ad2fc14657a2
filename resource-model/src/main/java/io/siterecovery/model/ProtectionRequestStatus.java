package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of protecting a VM. Each object is recorded here before it is created, so that it
 * can always be cleaned up.
 */
public record ProtectionRequestStatus(
    @Schema(
            value = "Current phase of protecting the VM.",
            words = {
              "Pending",
              "Validating",
              "CreatingDRBD",
              "Syncing",
              "ReadyToActivate",
              "Activating",
              "Protected",
              "Failed"
            })
        @Nullable String phase,
    @Schema(
            value = "Human-readable status, including the next step if action is " + "required.",
            maxLength = 4096)
        @Nullable String message,
    @Schema(
            value = "Current step within the phase.",
            words = {
              "StoppingVM",
              "CuttingOver",
              "StartingVM",
              "Undoing",
              "Undone",
              "Bypassed",
              "Releasing",
              "Returning",
              "Removing"
            })
        @Nullable String step,
    @Schema(
            "Time when the current phase or step started, or when the sync "
                + "last made progress.")
        @Nullable Instant since,
    @Schema(value = "Cluster where the VM runs.", maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String cluster,
    @Schema(
            "The VM's metadata.generation when it was observed stopped. A "
                + "later generation means that it may have written since.")
        @Nullable Long stoppedGeneration,
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema(value = "Disks of the VM.", maxItems = 256, key = "claim") @Nullable List<Disk> disks,
    @Schema(
            value = "Conditions, such as the progress of the initial sync.",
            maxItems = 16,
            key = "type")
        @Nullable List<Condition> conditions,
    @Schema("Progress of the initial sync.") @Nullable Sync sync) {

  /** The status before the first observation. */
  public static final ProtectionRequestStatus NONE =
      ProtectionRequestStatusBuilder.builder().build();

  /** Returns a copy that enters the given phase and step now. */
  public ProtectionRequestStatus in(
      String next, @Nullable String nextStep, String words, Instant now) {
    return progress(next, words, nextStep, now);
  }

  /** Returns a copy with a new message. */
  public ProtectionRequestStatus saying(String words) {
    return progress(phase, words, step, since);
  }

  /** Returns a copy with a new observedGeneration. */
  public ProtectionRequestStatus observing(long generation) {
    return content(cluster, stoppedGeneration, generation, disks, conditions);
  }

  /** Returns a copy that records the VM generation at which it was observed stopped. */
  public ProtectionRequestStatus stoppedAt(long generation) {
    return content(cluster, generation, observedGeneration, disks, conditions);
  }

  /** Returns a copy with a new cluster. */
  public ProtectionRequestStatus at(String now) {
    return content(now, stoppedGeneration, observedGeneration, disks, conditions);
  }

  public ProtectionRequestStatus withDisks(List<Disk> all) {
    return content(cluster, stoppedGeneration, observedGeneration, all, conditions);
  }

  public ProtectionRequestStatus withConditions(List<Condition> all) {
    return content(cluster, stoppedGeneration, observedGeneration, disks, all);
  }

  public ProtectionRequestStatus withSync(Sync progress) {
    return ProtectionRequestStatusBuilder.builder(this).sync(progress).build();
  }

  public record Sync(
      @Schema(value = "Share of the data that has been copied.", min = 0, max = 100) int percent,
      @Schema(value = "Bytes that remain to be copied.", min = 0) long leftBytes) {}

  private ProtectionRequestStatus progress(
      @Nullable String newPhase,
      @Nullable String newMessage,
      @Nullable String newStep,
      @Nullable Instant newSince) {
    return ProtectionRequestStatusBuilder.builder(this)
        .phase(newPhase)
        .message(newMessage)
        .step(newStep)
        .since(newSince)
        .build();
  }

  private ProtectionRequestStatus content(
      @Nullable String newCluster,
      @Nullable Long newStoppedGeneration,
      @Nullable Long newObservedGeneration,
      @Nullable List<Disk> newDisks,
      @Nullable List<Condition> newConditions) {
    return ProtectionRequestStatusBuilder.builder(this)
        .cluster(newCluster)
        .stoppedGeneration(newStoppedGeneration)
        .observedGeneration(newObservedGeneration)
        .disks(newDisks)
        .conditions(newConditions)
        .build();
  }

  /**
   * A disk that is replicated.
   *
   * @param frontend null until the operator has created it
   */
  public record Disk(
      @Schema(
              value = "The original PVC, which the VM used before it was protected.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          String claim,
      @Schema(
              value = "Name of the disk's DRBDVolume on both clusters.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          String volume,
      @Schema(
              value = "PVC that the VM uses while it is protected.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String frontend) {}
}
