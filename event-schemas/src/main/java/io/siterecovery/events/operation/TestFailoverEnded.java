package io.siterecovery.events.operation;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The report of a test failover.
 *
 * @param test the TestFailover: cluster, namespace and name
 * @param uid the TestFailover's uid
 * @param result {@code Succeeded} or {@code Failed}
 * @param cluster that ran the test VMs; absent if the test failed before any were created
 * @param inconclusive whether the test ended without showing if the group can be recovered; always
 *     true for a test of an earlier time
 * @param writePauseMillis how long production writes were paused for the snapshot
 * @param recoverySeconds time from starting the first test VM until all were running
 * @param estimateSeconds typical duration of the group's previous failovers
 * @param orderedBy the user who requested the test; absent if unknown
 */
public record TestFailoverEnded(
    String groupNamespace,
    String group,
    String test,
    String uid,
    String result,
    String message,
    Instant at,
    @Nullable String cluster,
    @Nullable Boolean inconclusive,
    @Nullable Long writePauseMillis,
    @Nullable Long recoverySeconds,
    @Nullable Long estimateSeconds,
    List<Part> virtualMachines,
    List<Part> probes,
    @Nullable String orderedBy) {

  public TestFailoverEnded {
    virtualMachines = List.copyOf(virtualMachines);
    probes = List.copyOf(probes);
  }

  /**
   * The result of a test VM or a probe.
   *
   * @param state as in the status of the TestFailover
   */
  public record Part(String name, String state, @Nullable String message) {}
}
