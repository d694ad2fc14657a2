package io.siterecovery.failover.runtime;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clock, executor and reconcile loops of one deployment, and the groups that this instance may act
 * for.
 */
public final class TenantRuntime {

    private static final Logger LOG = LoggerFactory.getLogger(TenantRuntime.class);

    private static final long NEVER_SEEN = -1;

    private final Ports ports;
    private final TenantExecutor executor;
    private final RandomGenerator jitter;
    private final ReconcileErrors errors;
    private final Map<GroupId, Long> terms = new HashMap<>();
    private boolean begun;
    private boolean closed;

    public TenantRuntime(Ports ports, TenantExecutor executor, RandomGenerator jitter) {
        this.ports = ports;
        this.executor = executor;
        this.jitter = jitter;
        this.errors = new ReconcileErrors(ports.tenant().name(), ports.counters());
    }

    public String tenant() {
        return ports.tenant().name();
    }

    public String instanceId() {
        return ports.instanceId();
    }

    public TenantExecutor executor() {
        return executor;
    }

    public Instant now() {
        return ports.clock().instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /**
     * @param urgency of the calls to API servers in a step
     */
    public <K> ReconcileQueue<K> queue(Function<K, Urgency> urgency, ReconcileQueue.Step<K> step) {
        return new ReconcileQueue<>(this::loop, urgency, step);
    }

    public ReconcileLoop loop(String subject, ReconcileLoop.Step step) {
        return new ReconcileLoop(executor, ports.clock(), jitter, errors, subject, step);
    }

    /**
     * Runs a write that only informs users after the current task, which sends its own requests
     * first.
     */
    public void tell(Runnable words) {
        executor.take(words);
    }

    /**
     * Stops the runtime. Another instance runs the deployment now, so no loop may start anything.
     */
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * Permits this instance to act for groups.
     *
     * @param groups the ownerships as they were read at the start
     */
    public void begin(Map<GroupId, OwnershipSeen> groups) {
        groups.forEach((group, seen) -> terms.put(group, seen.ownership().term()));
        begun = true;
    }

    /** Whether this instance may act for a group, by the ownership in the view. */
    public boolean mayActFor(GroupId group, Optional<OwnershipSeen> seen) {
        if (closed || !begun) {
            return false;
        }
        boolean may =
                seen.isEmpty()
                        || seen.get()
                                .ownership()
                                .isLeftTo(instanceId(), terms.getOrDefault(group, NEVER_SEEN));
        if (!may) {
            LOG.atDebug()
                    .addKeyValue("tenant", tenant())
                    .addKeyValue("group", group)
                    .log("another instance acts for this group");
        }
        return may;
    }
}
