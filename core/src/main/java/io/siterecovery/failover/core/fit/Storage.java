package io.siterecovery.failover.core.fit;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What was read about LINSTOR and its CSI driver for one failover. DRBD shows none of it: disks go
 * on replicating while nothing could attach them.
 *
 * @param volumes by {@code <namespace>/<vm>}, the LINSTOR volumes that were asked about
 * @param driver of the target
 * @param detachesNothing whether the source's CSI controller is known to be down
 * @param sharedBlock the ReadWriteMany block PVCs that several of the VMs use, as in {@link
 *     Volume#pvc}
 * @param unknown what could not be read, and why
 */
public record Storage(
    Map<String, List<Volume>> volumes,
    Controller linstor,
    CsiDriver driver,
    boolean detachesNothing,
    Set<String> sharedBlock,
    List<String> unknown) {

  public static final Storage UNREAD =
      new Storage(Map.of(), Controller.UNREAD, CsiDriver.UNKNOWN, false, Set.of(), List.of());

  /**
   * A disk of a VM at the target.
   *
   * @param replicas the target's nodes that have its data
   */
  public record Volume(String namespace, String claim, String resource, Set<String> replicas) {

    public String pvc() {
      return namespace + "/" + claim;
    }
  }

  /**
   * The answers of LINSTOR's controller.
   *
   * @param downAt where its Service is, if that has no ready pod
   * @param online by node, whether its satellite is connected; empty if the nodes were not read
   * @param missing the resources that were asked about and that it does not have
   */
  public record Controller(
      Optional<String> downAt, Optional<Map<String, Boolean>> online, Set<String> missing) {

    public static final Controller UNREAD =
        new Controller(Optional.empty(), Optional.empty(), Set.of());
  }
}
