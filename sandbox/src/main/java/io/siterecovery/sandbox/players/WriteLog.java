package io.siterecovery.sandbox.players;

import java.util.List;
import java.util.Map;

/** Follows what the guest of each VM writes, to find out whether an acknowledged write is lost. */
public interface WriteLog {

  /**
   * A guest has its disks now. Saying so again changes nothing.
   *
   * @param vm {@code <namespace>/<name>}, the same on all sites
   * @param disks in the VM's order: {@code drbd:<volume handle>} or {@code
   *     <site>:<PersistentVolume>}
   * @param site who runs it
   */
  void opened(String vm, String node, List<String> disks, Object site);

  /**
   * The VM is a copy for a test failover. It does not continue an earlier copy of the same name.
   *
   * @param identity differs between tests
   */
  default void copied(String vm, String identity) {}

  /** A site that returns may clean up a VM that runs at the other one, which changes nothing. */
  void closed(String vm, Object site);

  /** How often the guest of a VM has written. */
  long of(String vm);

  /** The same of all VMs, by name. */
  Map<String, Long> all();

  /** One line for each loss of acknowledged writes; empty if there was none. */
  List<String> lost();
}
