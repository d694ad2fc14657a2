package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Resync;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The facts about a group on which preflight decides.
 *
 * @param failure why the group itself is {@code Failed}; empty if it is not
 * @param missingAtTarget definitions and nodes that the target needs and does not have
 * @param replication what DRBD reports about the group's disks
 * @param copying the missing definitions are being copied to the target
 * @param refused why no planned failover is accepted, whatever the state of the VMs
 * @param frozen what shows that the GroupOwnership is outdated; empty if nothing does
 * @param remarks further remarks for users who ask whether the group can be moved
 * @param stuck what prevents VMs from stopping at the source
 */
public record GroupSeen(
        Optional<Ownership> ownership,
        Optional<String> failure,
        Health health,
        List<MissingPrerequisite> missingAtTarget,
        Map<ClusterId, Side> sides,
        Replication replication,
        boolean copying,
        Optional<Refusal> refused,
        Optional<String> frozen,
        List<String> remarks,
        StopObstacles stuck) {

    /**
     * @param reason what is wrong or not known; empty if nothing is
     * @param resync the remaining part of a running resync
     */
    public record Health(Verdict verdict, String reason, Optional<Resync> resync) {
        public Health(Verdict verdict, String reason) {
            this(verdict, reason, Optional.empty());
        }

        public enum Verdict {
            HEALTHY,
            DEGRADED,
            UNKNOWN
        }
    }
}
