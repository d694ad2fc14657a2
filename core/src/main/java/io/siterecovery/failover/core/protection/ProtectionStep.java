package io.siterecovery.failover.core.protection;

import io.siterecovery.model.ProtectionRequestStatus;
import java.time.Instant;

/** The next step of a protection. Every step must be safe to repeat. */
public sealed interface ProtectionStep {

  /** Stores this status and decides again. */
  record Enter(ProtectionRequestStatus next) implements ProtectionStep {}

  /** Creates the DRBDVolumes that are missing, on both clusters. */
  record CreateVolumes() implements ProtectionStep {}

  /** Sets whether the VM may use its frontend PVCs. */
  record SetCutover(boolean open) implements ProtectionStep {}

  /**
   * Records that the VM writes to its frontend PVCs, and on which cluster. From then on, only DRBD
   * knows which replica has the latest data.
   */
  record AdoptFrontends() implements ProtectionStep {}

  /** Gives each replica the other's endpoint and their shared secret, so that they connect. */
  record PairReplicas() implements ProtectionStep {}

  /** Has DRBD taken down on the other cluster, so that no VM can start on its replicas. */
  record CloseStandby() implements ProtectionStep {}

  record StopVm() implements ProtectionStep {}

  /** Starts the VM with the disks that it has, if it ran before. */
  record StartAsBefore() implements ProtectionStep {}

  /** Gives the VM other disks, and starts it if it ran before, in one write. */
  record StartOn(Disks disks) implements ProtectionStep {}

  /** Has the operator remove the DRBDVolumes. */
  record DeleteVolumes() implements ProtectionStep {}

  /** Removes the finalizer of the request, because nothing is left to clean up. */
  record RemoveFinalizer() implements ProtectionStep {}

  /** Waits for an event, but not longer than until this moment. */
  record Wait(Instant until) implements ProtectionStep {}

  /** The PVCs that a VM can use as its disks. */
  enum Disks {
    /** The PVCs through which the VM writes to DRBD. */
    FRONTEND,
    /** The regular PVCs underneath DRBD. */
    BACKING
  }
}
