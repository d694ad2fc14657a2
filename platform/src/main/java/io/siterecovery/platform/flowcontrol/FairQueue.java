package io.siterecovery.platform.flowcontrol;

import io.siterecovery.platform.Urgency;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Distributes a fixed number of permits among tenants.
 *
 * <p>Each tenant with work may hold an equal share, and at least one permit. A tenant that never
 * releases its permits therefore cannot starve another, and a new tenant never waits. A tenant that
 * is alone may use all permits. Within a tenant, work is ordered by urgency, then by age. Status
 * updates may use a quarter of the tenant's share.
 *
 * <p>Pure: methods return the work that may start, and nothing waits here.
 */
final class FairQueue<T> {

  /** Status updates may use this fraction of a tenant's share. */
  private static final int STATUS_UPDATE_FRACTION = 4;

  private record Waiting<T>(Urgency urgency, long number, T work) {}

  private static final class TenantQueue<T> {
    final PriorityQueue<Waiting<T>> waiting =
        new PriorityQueue<>(
            Comparator.comparing((Waiting<T> w) -> w.urgency()).thenComparingLong(Waiting::number));
    int held;

    boolean isIdle() {
      return held == 0 && waiting.isEmpty();
    }
  }

  private final int permits;
  private final int maxWaiting;
  private final Map<String, TenantQueue<T>> queues = new LinkedHashMap<>();
  private long added;

  /**
   * Starts without tenants.
   *
   * @param permits for all tenants together
   * @param maxWaiting waiting work of each tenant; only work of the same or a higher urgency counts
   */
  FairQueue(int permits, int maxWaiting) {
    this.permits = permits;
    this.maxWaiting = maxWaiting;
  }

  /** Whether a tenant's queue is full for work of this urgency. Less urgent work does not count. */
  boolean isFull(String tenant, Urgency urgency) {
    TenantQueue<T> queue = queues.get(tenant);
    return queue != null
        && queue.waiting.size() >= maxWaiting
        && queue.waiting.stream()
                .filter(other -> other.urgency().level() <= urgency.level())
                .count()
            >= maxWaiting;
  }

  /** Adds work of a tenant; returns the work of this tenant that may start now. */
  List<T> add(String tenant, Urgency urgency, T work) {
    TenantQueue<T> queue = queues.computeIfAbsent(tenant, _ -> new TenantQueue<>());
    queue.waiting.add(new Waiting<>(urgency, added++, work));
    List<T> admitted = new ArrayList<>();
    admit(queue, admitted);
    return admitted;
  }

  /** Releases a permit of a tenant; returns the work of any tenant that may start now. */
  List<T> release(String tenant) {
    List<T> admitted = new ArrayList<>();
    TenantQueue<T> queue = queues.get(tenant);
    if (queue == null) {
      throw new IllegalStateException("tenant " + tenant + " holds no permit");
    }
    queue.held--;
    if (queue.isIdle()) {
      queues.remove(tenant);
      queues.values().forEach(other -> admit(other, admitted));
    } else {
      admit(queue, admitted);
    }
    return admitted;
  }

  /** Removes and returns all waiting work of a tenant, in its order. */
  List<T> removeWaiting(String tenant) {
    List<T> removed = new ArrayList<>();
    TenantQueue<T> queue = queues.get(tenant);
    while (queue != null && !queue.waiting.isEmpty()) {
      removed.add(queue.waiting.remove().work());
    }
    return removed;
  }

  private void admit(TenantQueue<T> queue, List<T> admitted) {
    int share = Math.max(1, permits / queues.size());
    while (!queue.waiting.isEmpty()
        && queue.held < limit(share, queue.waiting.element().urgency())) {
      queue.held++;
      admitted.add(queue.waiting.remove().work());
    }
  }

  private static int limit(int share, Urgency urgency) {
    return urgency.compareTo(Urgency.TELLS) < 0
        ? share
        : Math.max(1, share / STATUS_UPDATE_FRACTION);
  }
}
