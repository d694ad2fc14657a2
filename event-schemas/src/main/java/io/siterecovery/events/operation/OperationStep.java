package io.siterecovery.events.operation;

import java.time.Instant;
import java.util.Map;

/**
 * One step of an operation on a group.
 *
 * @param failover name of the Failover in {@code dr-<d>}
 * @param uid the Failover's uid, the correlation id of all effects of the operation
 * @param step e.g. {@code Closing}, {@code Proving}, {@code Completed}
 * @param details observed values by name
 */
public record OperationStep(
    String groupNamespace,
    String group,
    String failover,
    String uid,
    String step,
    String message,
    long epoch,
    Instant at,
    Map<String, String> details) {

  public OperationStep {
    details = Map.copyOf(details);
  }
}
