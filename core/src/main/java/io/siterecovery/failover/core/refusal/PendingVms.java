package io.siterecovery.failover.core.refusal;

import java.util.List;
import java.util.Map;

/**
 * The VMs at one site that have not reached their desired power state.
 *
 * @param reachable false if the site's API server is unreachable, so the list may be out of date
 */
public record PendingVms(boolean reachable, String namespace, List<Vm> vms) {

  /**
   * @param waitsFor VMs that come earlier in the boot order; may be empty
   * @param problem the status with which KubeVirt explains the delay; may be empty
   * @param down its nodes that are dead, or suspected to be
   */
  public record Vm(String name, String waitsFor, String problem, Map<String, NodeVerdict> down) {}
}
