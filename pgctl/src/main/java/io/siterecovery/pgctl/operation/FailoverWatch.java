package io.siterecovery.pgctl.operation;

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

/** Watches one Failover until it finishes. */
public final class FailoverWatch {

  private final ObjectWatch watch;

  public FailoverWatch(ObjectWatch watch) {
    this.watch = watch;
  }

  public FailoverWatch(ApiServer api, String namespace, String name) {
    this.watch = new ObjectWatch(api, ResourceKind.FAILOVER, namespace, name);
  }

  /**
   * Waits for the Failover to finish.
   *
   * @param observed receives each status, including the final one
   * @param onError receives the error while the Failover cannot be read
   * @param timeout null to wait indefinitely
   * @return the final status; empty on timeout
   */
  public Optional<FailoverStatus> untilEnd(
      Consumer<FailoverStatus> observed, Consumer<String> onError, @Nullable Duration timeout) {
    return watch
        .until(
            failover -> {
              Optional<FailoverStatus> status = ResourceJson.status(failover, FailoverStatus.class);
              status.ifPresent(observed);
              return status.filter(one -> one.state() != null).isPresent();
            },
            onError,
            timeout)
        .flatMap(failover -> ResourceJson.status(failover, FailoverStatus.class));
  }

  /** Whole seconds since a reading of {@link System#nanoTime}. */
  public static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }
}
