package io.siterecovery.tenants.adapter;

import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.kafka.KafkaSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * Checks whether any control plane instance is available to run a deployment, by describing its
 * Kafka consumer group. Kafka evicts dead members within a few seconds. Calls block.
 */
public final class RunningInstances implements AutoCloseable {

  /** How long a result is cached. All streams share the cache. */
  private static final long FRESH_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long TIMEOUT_MS = 3_000;

  /** Whether the consumer group has members. */
  public enum Availability {
    SOME,
    NONE,

    /** Kafka rejected the request. */
    UNKNOWN,

    /** Kafka is unreachable, so a stream's data may be stale. */
    SILENT
  }

  private record CachedResult(long at, Availability any) {}

  private final Admin admin;
  private final Map<String, CachedResult> groups = new ConcurrentHashMap<>();

  public RunningInstances(Configuration.Kafka connection) {
    this(Admin.create(Map.<String, Object>copyOf(KafkaSettings.admin(connection))));
  }

  /** Uses an existing client, which is closed by {@link #close}. */
  public RunningInstances(Admin admin) {
    this.admin = admin;
  }

  /**
   * Whether the group has a member.
   *
   * @param instances the consumer group of the instances that can run the deployment
   */
  public Availability any(String instances) {
    return groups
        .compute(
            instances,
            (group, before) ->
                before != null && System.nanoTime() - before.at() < FRESH_NANOS
                    ? before
                    : new CachedResult(System.nanoTime(), describe(group)))
        .any();
  }

  private Availability describe(String group) {
    try {
      Map<String, ConsumerGroupDescription> found =
          admin.describeConsumerGroups(List.of(group)).all().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
      return found.values().stream().allMatch(one -> one.members().isEmpty())
          ? Availability.NONE
          : Availability.SOME;
    } catch (TimeoutException e) {
      return Availability.SILENT;
    } catch (ExecutionException e) {
      return switch (e.getCause()) {
        case GroupIdNotFoundException _ -> Availability.NONE;
        case org.apache.kafka.common.errors.TimeoutException _ -> Availability.SILENT;
        case null, default -> Availability.UNKNOWN;
      };
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Availability.UNKNOWN;
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(1));
  }
}
