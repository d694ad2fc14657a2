package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An idempotent action for a group. Its write fails if the object has changed since the decision.
 */
public sealed interface GroupEffect {

  /** The cluster whose API server is called; empty for the quorum cluster. */
  default Optional<ClusterId> site() {
    return switch (this) {
      case CreateOwnership _, WriteOwnership _ -> Optional.empty();
      case PatchVm e -> Optional.of(e.cluster());
      case SwitchDisks e -> Optional.of(e.cluster());
      case UnpinRevisions e -> Optional.of(e.cluster());
      case Fence e -> Optional.of(e.cluster());
      case Unfence e -> Optional.of(e.cluster());
      case MakeCopy e -> Optional.of(e.cluster());
      case UpdateCopy e -> Optional.of(e.cluster());
      case SetRunning e -> Optional.of(e.cluster());
      case Settle e -> e.cluster();
      case RecordOrigin e -> Optional.of(e.cluster());
      case RecordLabels e -> Optional.of(e.cluster());
      case DeleteCopy e -> Optional.of(e.cluster());
      case SealCopy e -> Optional.of(e.cluster());
      case WriteStatus e -> e.cluster();
    };
  }

  record CreateOwnership(Ownership first) implements GroupEffect {}

  record WriteOwnership(ObservedOwnership observed, Ownership next) implements GroupEffect {}

  /**
   * Sets a VM's fencing token and power state in a single write, which fails if the VM has changed
   * since it was observed.
   *
   * @param fencingToken the new one; never lower than the current one
   * @param tolerates taint keys that the VM must tolerate when it starts
   * @param switchedBack value of the conflict counter annotation; empty unless another tool changed
   *     the power state
   */
  record PatchVm(
      ClusterId cluster,
      String name,
      VirtualMachineFact observed,
      FencingToken fencingToken,
      Power power,
      Set<String> tolerates,
      String switchedBack,
      Means means)
      implements GroupEffect {

    public PatchVm(
        ClusterId cluster,
        String name,
        VirtualMachineFact observed,
        FencingToken fencingToken,
        Power power) {
      this(cluster, name, observed, fencingToken, power, Set.of(), "", Means.SPEC);
    }

    /** Whether the write halts the VM. */
    public boolean halts() {
      return switch (power) {
        case STOP, LOCK_OFF, LOCK_FINISHED -> true;
        case AS_IT_IS, START, AS_BEFORE, KEPT_OFF, KEPT_FINISHED, KEPT_ON -> false;
      };
    }

    public PatchVm by(Means other) {
      return new PatchVm(
          cluster, name, observed, fencingToken, power, tolerates, switchedBack, other);
    }
  }

  /** How the power state of a VM is changed. */
  enum Means {
    /** KubeVirt follows the VM's spec. */
    SPEC,
    /** The guest's file systems are frozen and the VM is powered off, instead of shut down. */
    QUIESCE,
    /** The guest should be quiesced, but shuts down because its agent is not connected. */
    SHUTDOWN_WITHOUT_AGENT,
    /** The VM gets the run strategy {@code Manual}, and KubeVirt is asked to start it. */
    START_REQUEST
  }

  enum Power {
    AS_IT_IS,
    START,
    STOP,
    /**
     * Halt a VM that its owner had switched off. Afterwards neither KubeVirt nor a failover starts
     * it.
     */
    LOCK_OFF,
    /**
     * Halt a VM with the run strategy {@code Once} that has finished. Afterwards neither KubeVirt
     * nor a failover starts it.
     */
    LOCK_FINISHED,
    /** Restore the original run strategy of a running VM. */
    AS_BEFORE,
    /** Record on a stopped VM that a failover must not start it. */
    KEPT_OFF,
    /** Record on a finished {@code Once} VM that a failover must not start it. */
    KEPT_FINISHED,
    /** Record on a stopped VM that a failover must start it. */
    KEPT_ON
  }

  /**
   * Removes {@code revisionName} from the instance type or the preference of a VM.
   *
   * @param fields {@code instancetype}, {@code preference} or both
   */
  record UnpinRevisions(
      ClusterId cluster, String name, VirtualMachineFact observed, List<String> fields)
      implements GroupEffect {}

  /**
   * Gives a fenced VM its restored disks.
   *
   * @param restored the new PVC for each old one
   */
  record SwitchDisks(
      ClusterId cluster, String name, VirtualMachineFact observed, Map<String, String> restored)
      implements GroupEffect {}

  /** Adds VMs and PVCs to the fence of a cluster, so that nothing starts or opens them there. */
  record Fence(
      ClusterId cluster,
      Optional<FenceFact> observed,
      Set<String> entries,
      FencingToken fencingToken)
      implements GroupEffect {}

  /** Removes VMs and PVCs from the fence at the active site. */
  record Unfence(ClusterId cluster, FenceFact observed, Set<String> entries)
      implements GroupEffect {}

  /**
   * Creates the group's object on a cluster.
   *
   * @param copyOf uid of the original
   * @param origin the {@link io.siterecovery.failover.core.group.membership.CopyOrigin}; empty if
   *     it is not known
   */
  record MakeCopy(ClusterId cluster, ProtectionGroupSpec spec, String copyOf, String origin)
      implements GroupEffect {}

  /**
   * Sets {@code desiredState: running}. Unlike {@link UpdateCopy}, it does not record the spec as
   * synced: an edit that the original still lacks would then be overwritten.
   */
  record SetRunning(ClusterId cluster, Copy observed) implements GroupEffect {}

  /** Writes the spec of the original to a copy, and records it as synced. */
  record UpdateCopy(ClusterId cluster, String resourceVersion, ProtectionGroupSpec spec)
      implements GroupEffect {}

  /**
   * Writes a spec and annotations to an object of the group that a user created, so that the
   * original and its copy agree.
   *
   * @param cluster empty for the object in {@code dr-<d>}
   */
  record Settle(
      Optional<ClusterId> cluster,
      Copy observed,
      ProtectionGroupSpec spec,
      Map<String, String> annotations)
      implements GroupEffect {}

  /**
   * Records which cluster has the original of a copy.
   *
   * @param origin empty: the object becomes the original
   */
  record RecordOrigin(ClusterId cluster, String resourceVersion, Optional<String> origin)
      implements GroupEffect {}

  /** Records the labels of the original on its copy; {@code annotation} is empty if it has none. */
  record RecordLabels(ClusterId cluster, String resourceVersion, String annotation)
      implements GroupEffect {}

  /** Records a copy's UID, to prove later that the control plane created this exact object. */
  record SealCopy(ClusterId cluster, String uid) implements GroupEffect {}

  record DeleteCopy(ClusterId cluster, String uid, String resourceVersion) implements GroupEffect {}

  /**
   * @param cluster empty for the group's object in {@code dr-<d>}
   */
  record WriteStatus(
      Optional<ClusterId> cluster, String resourceVersion, ProtectionGroupStatus status)
      implements GroupEffect {}
}
