package io.siterecovery.platform.sharding;

import io.siterecovery.events.Topics;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;

/**
 * The deployments that this process runs: those whose partition of the topic {@code
 * site-recovery.tenants} it holds. Pooled and dedicated instances are in different consumer groups.
 * The label of a deployment's namespace decides which of them run it.
 *
 * @param partitions number of partitions of the topic; 0 while unknown
 * @param held the partitions of this process
 */
public record PartitionAssignment(Mode mode, int partitions, Set<Integer> held) {

  /** The deployments that an instance may run. */
  public sealed interface Mode {

    /** All deployments without dedicated instances. */
    record Pooled() implements Mode {}

    /** One deployment, if its label asks for dedicated instances. */
    record Dedicated(String deployment) implements Mode {}

    /** The consumer group of the instances with this mode. */
    default String group() {
      return switch (this) {
        case Pooled _ -> Topics.POOLED_INSTANCES;
        case Dedicated(String deployment) -> Topics.dedicatedInstances(deployment);
      };
    }
  }

  public PartitionAssignment {
    held = Set.copyOf(held);
  }

  public static PartitionAssignment nothing(Mode mode) {
    return new PartitionAssignment(mode, 0, Set.of());
  }

  /**
   * The partition of a deployment: murmur2 of its name in UTF-8, made positive, modulo the number
   * of partitions. Kafka's producers do the same. Instances of two releases must agree on it.
   */
  static int partitionOf(String deployment, int partitions) {
    byte[] name = deployment.getBytes(StandardCharsets.UTF_8);
    return Utils.toPositive(Utils.murmur2(name)) % partitions;
  }

  /** Whether this process runs a deployment. No other process with the same mode does. */
  public boolean covers(String deployment, Isolation isolation) {
    return isForOurMode(deployment, isolation)
        && partitions > 0
        && held.contains(partitionOf(deployment, partitions));
  }

  private boolean isForOurMode(String deployment, Isolation isolation) {
    return switch (mode) {
      case Mode.Pooled _ -> isolation != Isolation.DEDICATED;
      case Mode.Dedicated(String only) ->
          only.equals(deployment) && isolation == Isolation.DEDICATED;
    };
  }
}
