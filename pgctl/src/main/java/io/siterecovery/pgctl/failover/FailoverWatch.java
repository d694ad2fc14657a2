package io.siterecovery.pgctl.failover;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows one Failover until it has ended. */
public final class FailoverWatch {

    private final ObjectWatch watch;

    public FailoverWatch(ApiServer api, String namespace, String name) {
        this.watch = new ObjectWatch(api, ResourceKind.FAILOVER, namespace, name);
    }

    /**
     * Waits for the end.
     *
     * @param seen is told each state, also the last one
     * @param trouble is told why nothing is seen at the moment
     * @param timeout null to wait as long as it takes
     * @return the last state; empty if the timeout ended first
     */
    public Optional<FailoverStatus> untilEnd(
            Consumer<FailoverStatus> seen, Consumer<String> trouble, @Nullable Duration timeout) {
        return watch.until(
                        failover -> {
                            Optional<FailoverStatus> status =
                                    ResourceJson.status(failover, FailoverStatus.class);
                            status.ifPresent(seen);
                            return status.filter(one -> one.state() != null).isPresent();
                        },
                        trouble,
                        timeout)
                .flatMap(failover -> ResourceJson.status(failover, FailoverStatus.class));
    }

    /** Whole seconds since a reading of {@link System#nanoTime}. */
    public static long secondsSince(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
    }
}
