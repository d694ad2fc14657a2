package io.siterecovery.failover.core.plan;

import io.siterecovery.failover.core.definition.RemainingQuota;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The capacity of a run's target, and what the run needs of it. Amounts are {@code memory} in
 * bytes, {@code cpu} in millicores, and devices as a count.
 *
 * @param free by node, what the requests of its pods leave. A node without an entry has no known
 *     limit
 * @param stages the VMs that have to start, by stage
 * @param quotas by namespace
 * @param unread why some pods are not counted
 */
public record Room(
        Map<String, Map<String, Long>> free,
        List<List<Vm>> stages,
        List<Vm> suspendable,
        Map<String, RemainingQuota> quotas,
        Optional<String> unread) {

    /**
     * @param nodes those that accept the VM; for a suspendable VM, the one on which it runs
     */
    public record Vm(ObjectName name, Map<String, Long> amounts, Set<String> nodes) {

        long memory() {
            return amounts.getOrDefault("memory", 0L);
        }
    }
}
