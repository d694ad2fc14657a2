package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The user's options.
 *
 * @param clusters folder of the kubeconfigs to use instead of embedded API servers
 * @param groups number of groups in addition to the documented ones, each with {@code vms} VMs. The
 *     first is failed over; if there are none, {@code production-app} is
 * @param exit whether to end after the failover
 * @param twoClusters whether there is no quorum cluster, so that the control plane uses the API
 *     server of the DR cluster
 * @param hosts starts the hosts, which the world closes when it ends
 */
record QuickstartOptions(
    Optional<Path> clusters,
    int groups,
    int vms,
    Duration vmStop,
    Duration vmBoot,
    Path state,
    boolean exit,
    boolean twoClusters,
    Supplier<DrbdHosts> hosts) {

  QuickstartOptions(
      Optional<Path> clusters,
      int groups,
      int vms,
      Duration vmStop,
      Duration vmBoot,
      Path state,
      boolean exit,
      boolean twoClusters) {
    this(clusters, groups, vms, vmStop, vmBoot, state, exit, twoClusters, DrbdWorld::start);
  }

  QuickstartOptions(
      Optional<Path> clusters,
      int groups,
      int vms,
      Duration vmStop,
      Duration vmBoot,
      Path state,
      boolean exit) {
    this(clusters, groups, vms, vmStop, vmBoot, state, exit, false);
  }

  QuickstartOptions on(Supplier<DrbdHosts> others) {
    return new QuickstartOptions(
        clusters, groups, vms, vmStop, vmBoot, state, exit, twoClusters, others);
  }

  /** A group without boot order stops all its VMs at once, then boots all at once. */
  Duration longestDelay() {
    return vmStop.plus(vmBoot);
  }
}
