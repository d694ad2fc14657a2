package io.siterecovery.failover.core.failover;

import io.siterecovery.model.FailoverSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A Failover as the user wrote it.
 *
 * @param origin {@code <cluster>/<namespace>} where the user created it
 * @param originName its name there
 * @param orderedAt creation time, by the clock of the API server that stored it
 * @param restored the object is a copy of an order that was accepted before
 */
public record FailoverOrder(
        String uid,
        String name,
        String origin,
        String originName,
        Instant orderedAt,
        FailoverSpec spec,
        boolean restored) {

    /** The refusal of an order that is a copy. */
    public static final String RESTORED =
            "make a new Failover if this is still wanted: this object was restored from a backup or"
                    + " copied, and its original was taken on before";

    public FailoverOrder(
            String uid,
            String name,
            String origin,
            String originName,
            Instant orderedAt,
            FailoverSpec spec) {
        this(uid, name, origin, originName, orderedAt, spec, false);
    }

    public boolean isEmergency() {
        return "emergency".equals(spec.failoverType());
    }

    public boolean isForced() {
        return Boolean.TRUE.equals(spec.force());
    }

    /** Whether VMs that cannot move may be left behind. */
    public boolean mayPart() {
        return isEmergency() || "Allow".equals(spec.partial());
    }

    /** Whether it repairs the replication instead of failing the group over. */
    public boolean isReprotect() {
        return spec.reprotect() != null;
    }

    /** The ids of the diverged data that the user has approved for discarding. */
    List<String> discards() {
        return Optional.ofNullable(spec.reprotect())
                .map(FailoverSpec.Reprotect::discard)
                .orElse(List.of());
    }

    public boolean isDryRun() {
        return Boolean.TRUE.equals(spec.dryRun());
    }

    public FailoverPlan.Kind kind() {
        return FailoverPlan.Kind.of(this);
    }

    /** The same order, cancelled. */
    public FailoverOrder withdrawn() {
        return new FailoverOrder(
                uid,
                name,
                origin,
                originName,
                orderedAt,
                new FailoverSpec(
                        spec.protectionGroup(),
                        spec.protectionGroupNamespace(),
                        spec.targetCluster(),
                        spec.failoverType(),
                        spec.force(),
                        spec.reason(),
                        spec.dryRun(),
                        true,
                        spec.partial(),
                        spec.reprotect()),
                restored);
    }

    public boolean isCancelled() {
        return Boolean.TRUE.equals(spec.cancel());
    }
}
