package io.siterecovery.failover.testfailovers;

import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.WriteResumption;
import io.siterecovery.failover.core.testfailover.TestObservation.Request;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Tracks the snapshot request of one test, and the writes that it pauses. Only the sending instance
 * has this state; after a takeover, the new one only knows that a request may have been sent.
 */
final class SnapshotRequest {

  /** A request from a terminated instance ends within this time. */
  private static final Duration REQUEST_TIMEOUT = LinstorApi.DEADLINE.plusSeconds(30);

  /**
   * Writes are assumed to have resumed if LINSTOR confirmed it and no agent reports them as paused
   * after this time. Agents never report on a deleted disk.
   */
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofMinutes(10);

  private final WriteWatch watch;
  private final Supplier<Instant> clock;
  private final WriteResumption resumption;
  private Request state = new Request.Unknown();
  private boolean interrupted;
  private Instant respondedAt = Instant.EPOCH;

  /** Whether LINSTOR may still work on the request, and suspend writes again. */
  private boolean mayBeRunning = true;

  private boolean queryInFlight;

  SnapshotRequest(WriteWatch watch, Supplier<Instant> clock) {
    this.watch = watch;
    this.clock = clock;
    this.resumption = new WriteResumption(clock);
  }

  Request state() {
    return state;
  }

  /** When LINSTOR had resumed the writes of all disks. */
  Optional<Instant> resumed(TestFailoverStatus status) {
    return resumption.resumedAt(resources(status));
  }

  long pausedMillis() {
    return watch.longestMillis();
  }

  static Set<String> resources(TestFailoverStatus status) {
    Set<String> resources = new TreeSet<>();
    disks(status).forEach(disk -> resources.add(disk.resource()));
    return resources;
  }

  static List<Disk> disks(TestFailoverStatus status) {
    return Objects.requireNonNullElse(status.disks(), List.of());
  }

  /** Whether the disks accept writes, according to agent reports since LINSTOR's last response. */
  Writes writes(TestFailoverStatus status, Instant now) {
    Set<String> resources = resources(status);
    Instant last = resumption.lastResponse(resources);
    Instant since = last.isAfter(respondedAt) ? last : respondedAt;
    TestFailoverStatus.WritePause pause = status.writePause();
    if (pause == null) {
      return watch.observe(resources, since, now);
    }
    Instant begun = pause.since();
    Writes observed = watch.observe(resources, since.isAfter(begun) ? since : begun, now);
    boolean isResumed = resumed(status).isPresent();
    if (observed == Writes.UNKNOWN && isResumed && now.isAfter(begun.plus(CONFIRMATION_TIMEOUT))) {
      return Writes.RUNNING;
    }
    boolean unsure =
        switch (state) {
          case Request.Unknown() ->
              !isResumed || (mayBeRunning && now.isBefore(begun.plus(REQUEST_TIMEOUT)));
          case Request.Failed _ -> mayBeRunning && now.isBefore(begun.plus(REQUEST_TIMEOUT));
          case Request.UnderWay(), Request.Answered(), Request.Succeeded() -> false;
        };
    return unsure && observed == Writes.RUNNING ? Writes.UNKNOWN : observed;
  }

  /**
   * Sends the request and returns. If it fails, writes are resumed before anything else is decided.
   *
   * @param then called when LINSTOR responds
   */
  void send(LinstorApi linstor, TestFailoverStatus status, Runnable then) {
    Map<String, String> nodes = new TreeMap<>();
    disks(status).forEach(disk -> nodes.put(disk.resource(), disk.node()));
    state = new Request.UnderWay();
    linstor
        .takeSnapshots(Objects.requireNonNull(status.snapshot()), nodes)
        .onComplete(response -> {
          respondedAt = clock.get();
          if (response.succeeded() && !interrupted) {
            state = new Request.Answered();
            check(linstor, status, then);
          } else {
            state =
                new Request.Failed(
                    interrupted
                        ? "writes had to be resumed before the" + " snapshots completed"
                        : String.valueOf(response.cause().getMessage()));
            resume(linstor, status);
          }
          then.run();
        });
  }

  /**
   * Checks that the nodes have the snapshots. LINSTOR also reports success for nodes that were
   * offline.
   */
  private void check(LinstorApi linstor, TestFailoverStatus status, Runnable then) {
    Future<Set<String>> online = linstor.onlineNodesAsync();
    Future<List<Snapshot>> snapshots = linstor.snapshotsAsync(resources(status));
    Future.all(online, snapshots)
        .map(_ -> faults(status, online.result(), snapshots.result()))
        .otherwise(failure ->
            List.of("could not verify that the snapshot is complete: " + failure.getMessage()))
        .onSuccess(faults -> {
          state =
              faults.isEmpty()
                  ? new Request.Succeeded()
                  : new Request.Failed(String.join("; ", new TreeSet<>(faults)));
          then.run();
        });
  }

  private static List<String> faults(
      TestFailoverStatus status, Set<String> online, List<Snapshot> snapshots) {
    List<String> faults = new ArrayList<>();
    for (Disk disk : disks(status)) {
      boolean taken =
          snapshots.stream()
              .anyMatch(s ->
                  s.name().equals(status.snapshot())
                      && s.resource().equals(disk.resource())
                      && s.nodes().contains(disk.node())
                      && s.isRestorable());
      if (!online.contains(disk.node())) {
        faults.add("node " + disk.node() + " went offline during the snapshot");
      } else if (!taken) {
        faults.add("LINSTOR has no complete snapshot of " + disk.resource());
      }
    }
    return faults;
  }

  /** Sends the resume calls without waiting. Call repeatedly until writes have resumed. */
  void resume(LinstorApi linstor, TestFailoverStatus status) {
    interrupted |= state instanceof Request.UnderWay;
    Set<String> resources = resources(status);
    resumption.resume(linstor, resources, watch::isSuspended);
    if (!queryInFlight) {
      queryInFlight = true;
      linstor
          .snapshotsAsync(resources)
          .onComplete(response -> {
            queryInFlight = false;
            mayBeRunning =
                response.failed()
                    || response.result().stream().anyMatch(s -> isInProgress(s, status));
          });
    }
  }

  private static boolean isInProgress(Snapshot snapshot, TestFailoverStatus status) {
    return snapshot.name().equals(status.snapshot()) && snapshot.isUnfinished();
  }
}
