package io.siterecovery.failover.metrics;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Counts of a deployment's groups.
 *
 * @param version of the data that was counted
 * @param riskUnknown groups whose data at risk has no known upper bound
 * @param since the earliest time since which a group is not in sync; absent if all are in sync
 * @param testResults number of groups by test failover result
 * @param lastTestedAt the oldest of the groups' last successful tests; absent if there is none
 */
record GroupCounts(
    long version,
    Map<String, Integer> states,
    Map<String, Integer> healths,
    Map<String, Integer> readiness,
    Map<String, Integer> standbyLoss,
    int riskUnknown,
    long bytes,
    @Nullable Instant since,
    Map<String, Integer> testResults,
    @Nullable Instant lastTestedAt) {

  static final GroupCounts NONE = of(0, List.of(), Set.of());

  /**
   * @param unreachable clusters whose copies count last, because their status is not updated
   */
  static GroupCounts of(long version, Collection<GroupMetrics> copies, Set<String> unreachable) {
    Comparator<GroupMetrics> rank =
        Comparator.comparing((GroupMetrics copy) -> !unreachable.contains(copy.cluster()))
            .thenComparingInt(GroupMetrics::rank);
    Map<String, GroupMetrics> groups = new HashMap<>();
    for (GroupMetrics copy : copies) {
      groups.merge(copy.group(), copy, BinaryOperator.maxBy(rank));
    }
    Map<String, Integer> states = new HashMap<>();
    Map<String, Integer> healths = new HashMap<>();
    Map<String, Integer> proofs = new HashMap<>();
    Map<String, Integer> readiness = new HashMap<>();
    Map<String, Integer> standbyLoss = new HashMap<>();
    int riskUnknown = 0;
    long bytes = 0;
    Instant since = null;
    Instant provenAt = null;
    for (GroupMetrics group : groups.values()) {
      states.merge(group.state(), 1, Integer::sum);
      healths.merge(group.health(), 1, Integer::sum);
      proofs.merge(group.testResult(), 1, Integer::sum);
      readiness.merge(group.readiness(), 1, Integer::sum);
      standbyLoss.merge(group.standbyLoss(), 1, Integer::sum);
      riskUnknown += group.riskUnknown() ? 1 : 0;
      bytes += group.bytes();
      since = earlier(since, group.since());
      provenAt = earlier(provenAt, group.lastTestedAt());
    }
    return new GroupCounts(
        version,
        Map.copyOf(states),
        Map.copyOf(healths),
        Map.copyOf(readiness),
        Map.copyOf(standbyLoss),
        riskUnknown,
        bytes,
        since,
        Map.copyOf(proofs),
        provenAt);
  }

  /** Zero means that nothing is at risk, so it is reported only if that is known. */
  static double unlessUnknown(long figure, int riskUnknown) {
    return figure == 0 && riskUnknown > 0 ? Double.NaN : (double) figure;
  }

  private static @Nullable Instant earlier(@Nullable Instant one, @Nullable Instant other) {
    return one == null || (other != null && other.isBefore(one)) ? other : one;
  }
}
