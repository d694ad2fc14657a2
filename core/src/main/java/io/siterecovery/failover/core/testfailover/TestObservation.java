package io.siterecovery.failover.core.testfailover;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The facts about a test failover besides its status.
 *
 * @param restored whether the TestFailover comes from a backup and was begun before that
 * @param preemptedBy why the test must yield the site, for example to a failover
 * @param request the request for snapshots, if this instance sent it
 * @param writes what the node agents have reported about the disks since then
 * @param pausedMillis the longest time for which a disk took no writes; zero if it was too short to
 *     measure, null if no snapshot suspends production's writes
 * @param resumed when this instance last told LINSTOR to resume all writes
 * @param automatic whether the copies are removed as soon as they were checked
 * @param retention how long the copies stay at most
 */
public record TestObservation(
    Instant now,
    boolean deleting,
    boolean restored,
    Optional<String> preemptedBy,
    Request request,
    Writes writes,
    @Nullable Long pausedMillis,
    Optional<Instant> resumed,
    boolean automatic,
    Duration retention,
    Sharing sharing) {

  /** Whether the test is part of a RecoveryRun, which says when its copies start. */
  public enum Sharing {
    NONE,
    HELD,
    RELEASED
  }

  /**
   * A request for snapshots that this instance has sent. Requests of other instances are not known
   * here.
   */
  public sealed interface Request {

    /** No request was sent, or the instance that sent it is gone. */
    record Unknown() implements Request {}

    record UnderWay() implements Request {}

    /** LINSTOR reports success. The control plane still checks whether all snapshots exist. */
    record Answered() implements Request {}

    /** LINSTOR has made all snapshots, on nodes that are online. */
    record Succeeded() implements Request {}

    /** LINSTOR rejected the request or did not respond. */
    record Failed(String why) implements Request {}
  }

  /** Whether production's disks accept writes. */
  public enum Writes {
    /** An agent reports that writes to a disk are suspended. */
    SUSPENDED,
    /** Not all agents have reported since the last request to LINSTOR. */
    UNKNOWN,
    /** All reachable agents have since reported that no disk is suspended. */
    RUNNING
  }
}
