package io.siterecovery.sandbox.quickstart;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The user's options.
 *
 * @param clusters folder of the kubeconfigs to use instead of embedded API servers
 * @param groups number of groups in addition to the documented ones, each with {@code vms} VMs. The
 *     first is failed over; if there are none, {@code production-app} is
 * @param exit whether to end after the failover
 * @param twoClusters whether there is no quorum cluster, so that the control plane uses the API
 *     server of the DR cluster
 */
record QuickstartOptions(
        Optional<Path> clusters,
        int groups,
        int vms,
        Duration vmStop,
        Duration vmBoot,
        Path state,
        boolean exit,
        boolean twoClusters) {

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

    /** A group without boot order stops all its VMs at once, then boots all at once. */
    Duration longestDelay() {
        return vmStop.plus(vmBoot);
    }
}
