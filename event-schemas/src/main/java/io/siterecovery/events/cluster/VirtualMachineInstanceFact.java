package io.siterecovery.events.cluster;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A VirtualMachineInstance. Its VM may write to its disks as long as it exists and is not final.
 *
 * @param phase KubeVirt's phase, {@code Running}, {@code Succeeded}, {@code Failed}, …; empty when
 *     new
 * @param macs the guest's MAC addresses by interface name; absent in records of older versions
 * @param firmwareUuid the firmware UUID that the guest sees
 * @param addedClaims PVCs of hot-plugged disks; absent if there are none
 * @param agentConnected true while the guest agent is connected
 * @param amounts resources required on the node, as in {@link HostNeeds}; present only if the size
 *     comes from an instance type
 * @param firmwareSerial the serial number that the guest sees
 * @param claims PVCs of the other disks that the guest writes to. They differ from the VM's after
 *     an edit that needs a restart; absent if there are none, and in records of older versions
 * @param paused why a running guest does no work: the reason of its condition {@code Paused}, or
 *     {@code Frozen} while its file systems are frozen; absent otherwise
 */
public record VirtualMachineInstanceFact(
    ObjectMeta meta,
    String phase,
    @Nullable String node,
    boolean ready,
    @Nullable Map<String, String> macs,
    @Nullable String firmwareUuid,
    @Nullable List<String> addedClaims,
    @Nullable Boolean agentConnected,
    @Nullable Map<String, Long> amounts,
    @Nullable String firmwareSerial,
    @Nullable List<String> claims,
    @Nullable String paused)
    implements ClusterFact {

  /** The value of {@code paused} while the guest's file systems are frozen. */
  public static final String FROZEN = "Frozen";

  public VirtualMachineInstanceFact(
      ObjectMeta meta,
      String phase,
      @Nullable String node,
      boolean ready,
      @Nullable Map<String, String> macs) {
    this(meta, phase, node, ready, macs, null, null, null, null, null, null, null);
  }

  public boolean agentAnswers() {
    return Boolean.TRUE.equals(agentConnected);
  }

  public boolean isFinal() {
    return phase.equals("Succeeded") || phase.equals("Failed");
  }

  public boolean isRunning() {
    return phase.equals("Running") && !meta.deleting();
  }
}
