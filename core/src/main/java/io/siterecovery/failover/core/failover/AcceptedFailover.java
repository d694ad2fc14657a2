package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The request as preflight accepted it. While the failover runs, only {@code notRecovered} and
 * {@code wasHeld} can change.
 *
 * @param uid of the Failover in {@code dr-<d>}: the lock and the correlation id
 * @param origin {@code <cluster>/<namespace>} where the user created the request
 * @param originName its name there
 * @param kind type of the request, and whether a user has confirmed that the source is off
 * @param forced taints are removed even if other groups of this deployment are affected
 * @param notRecovered VMs that are not recovered with the others
 * @param recalled VMs that an earlier failover did not recover, and that this one recovers at the
 *     target, which already owns the group. Empty if the failover covers the whole group
 * @param wasHeld replication was verified under a hold, and the {@link HeldProof} still stands
 * @param fromSnapshot the VM that starts on restored disks instead of its replicas
 */
public record AcceptedFailover(
    String uid,
    String name,
    String origin,
    String originName,
    GroupId group,
    ClusterId source,
    ClusterId target,
    Kind kind,
    boolean forced,
    Instant startedAt,
    FailoverTimeouts limits,
    List<NotRecovered> notRecovered,
    Set<String> recalled,
    boolean wasHeld,
    Optional<FromSnapshot> fromSnapshot) {

  public AcceptedFailover {
    notRecovered = List.copyOf(notRecovered);
    recalled = Set.copyOf(recalled);
  }

  public AcceptedFailover(
      String uid,
      String name,
      String origin,
      String originName,
      GroupId group,
      ClusterId source,
      ClusterId target,
      Kind kind,
      boolean forced,
      Instant startedAt,
      FailoverTimeouts limits) {
    this(
        uid,
        name,
        origin,
        originName,
        group,
        source,
        target,
        kind,
        forced,
        startedAt,
        limits,
        List.of(),
        Set.of(),
        false,
        Optional.empty());
  }

  public enum Kind {
    PLANNED,
    /** Planned, and proceeds without VMs that cannot be recovered. */
    PARTIAL,
    EMERGENCY,
    /** A user has confirmed that no VM of the group is running at the source. */
    CONFIRMED_EMERGENCY;

    static Kind of(FailoverRequest request) {
      if (!request.isEmergency()) {
        return request.allowsPartial() ? PARTIAL : PLANNED;
      }
      return request.isForced() ? CONFIRMED_EMERGENCY : EMERGENCY;
    }
  }

  public AcceptedFailover withNotRecovered(List<NotRecovered> vms) {
    return with(vms, recalled, wasHeld);
  }

  public AcceptedFailover withMoreNotRecovered(List<NotRecovered> more) {
    Set<String> known = NotRecovered.names(notRecovered);
    return more.isEmpty()
        ? this
        : withNotRecovered(
            Stream.concat(
                    notRecovered.stream(), more.stream().filter(one -> !known.contains(one.vm())))
                .toList());
  }

  AcceptedFailover recalling(Set<String> vms) {
    return with(notRecovered, vms, wasHeld);
  }

  AcceptedFailover held(boolean proofIsValid) {
    return with(notRecovered, recalled, proofIsValid);
  }

  private AcceptedFailover with(List<NotRecovered> left, Set<String> recall, boolean held) {
    return new AcceptedFailover(
        uid,
        name,
        origin,
        originName,
        group,
        source,
        target,
        kind,
        forced,
        startedAt,
        limits,
        left,
        recall,
        held,
        fromSnapshot);
  }

  /**
   * Whether this failover only recovers VMs that an earlier one did not. The others already run at
   * the target.
   */
  public boolean isRecall() {
    return !recalled.isEmpty();
  }

  /** Whether the failover may proceed without VMs that cannot be recovered. */
  boolean allowsPartial() {
    return kind != Kind.PLANNED || isRecall();
  }

  public boolean isEmergency() {
    return kind == Kind.EMERGENCY || kind == Kind.CONFIRMED_EMERGENCY;
  }

  /** When the failover ends if no step has a deadline of its own. */
  Instant deadline() {
    return startedAt.plus(limits.failover());
  }

  /**
   * How long to wait for commands. A planned failover waits no longer than the failover timeout,
   * because its VMs are down while it waits, and a rollback can start them at the source.
   */
  Duration operatorTimeout() {
    return isEmergency() || limits.operator().compareTo(limits.failover()) < 0
        ? limits.operator()
        : limits.failover();
  }

  /**
   * Whether this is a planned failover whose source is down. It then ends, because it needs the
   * source and an emergency failover will need the lock.
   */
  boolean hasLost(Side observedSource) {
    return needsSource() && observedSource.lost();
  }

  boolean needsSource() {
    return !isEmergency() && !wasHeld;
  }

  /** Whether node agents may force a promotion, because nothing can write at the source. */
  boolean mayPromote() {
    return isConfirmed() || wasHeld;
  }

  public boolean isConfirmed() {
    return kind == Kind.CONFIRMED_EMERGENCY;
  }

  /**
   * Whether the target already owns the group, so this failover only starts VMs that are not
   * running.
   */
  public boolean isRetry() {
    return source.equals(target);
  }

  public Lock lock() {
    return new Lock(uid, name);
  }

  public HistoryEntry historyEntry() {
    return new HistoryEntry(origin, originName, uid);
  }
}
