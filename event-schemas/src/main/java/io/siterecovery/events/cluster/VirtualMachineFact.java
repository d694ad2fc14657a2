package io.siterecovery.events.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A KubeVirt VirtualMachine.
 *
 * @param running {@code spec.running}, absent when the VM uses {@code runStrategy}
 * @param runStrategy {@code spec.runStrategy}, absent when the VM uses {@code running}
 * @param claims names of the PersistentVolumeClaims its disks use, DataVolumes included, in order
 * @param unprotectable disks that cannot be replicated, as {@code <volume> (<source>)}
 * @param printableStatus KubeVirt's status text, for display only
 * @param definition absent in records of older versions
 * @param problem KubeVirt's reason why the VM fails to start; absent if there is none
 * @param lockedBy a snapshot, restore or volume migration in progress. Until it finishes, KubeVirt
 *     does not stop the VM, or would not start it again
 * @param startRequested true while {@code status.stateChangeRequests} has a start request
 * @param pins revisions of the instance type and the preference that the spec names; absent if it
 *     names none
 */
public record VirtualMachineFact(
    ObjectMeta meta,
    @Nullable Boolean running,
    @Nullable String runStrategy,
    List<String> claims,
    List<String> unprotectable,
    @Nullable String printableStatus,
    @Nullable VirtualMachineDefinition definition,
    @Nullable String problem,
    @Nullable String lockedBy,
    @Nullable Boolean startRequested,
    @Nullable List<RevisionPin> pins)
    implements ClusterFact {

  /**
   * A {@code revisionName} in the spec of a VM.
   *
   * @param field {@code instancetype} or {@code preference}
   * @param inStatus whether the status names the same revision, so that the VM keeps it without the
   *     pin
   */
  public record RevisionPin(String field, String revision, boolean inStatus) {}

  public VirtualMachineFact {
    claims = List.copyOf(claims);
    unprotectable = List.copyOf(unprotectable);
    pins = pins == null || pins.isEmpty() ? null : List.copyOf(pins);
  }

  public VirtualMachineFact(
      ObjectMeta meta,
      @Nullable Boolean running,
      @Nullable String runStrategy,
      List<String> claims,
      List<String> unprotectable,
      @Nullable String printableStatus,
      @Nullable VirtualMachineDefinition definition) {
    this(
        meta,
        running,
        runStrategy,
        claims,
        unprotectable,
        printableStatus,
        definition,
        null,
        null,
        null,
        null);
  }

  /**
   * Whether KubeVirt has a pending start request. It takes precedence over the spec: KubeVirt
   * rewrites {@code Halted} to {@code Always} to fulfil it.
   */
  public boolean hasPendingStart() {
    return Boolean.TRUE.equals(startRequested);
  }

  /** The revisions that the spec names; empty if it names none. */
  public List<RevisionPin> revisionPins() {
    return pins == null ? List.of() : pins;
  }

  /** Whether the spec says that the VM is powered off. See also {@link #hasPendingStart}. */
  public boolean halted() {
    return running != null ? !running : "Halted".equals(runStrategy);
  }
}
