package io.siterecovery.agent;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;

import io.siterecovery.agent.Drbdsetup.Failure;
import io.siterecovery.agent.core.ActionGuard.Refusal;
import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Validates a request against the kernel's current state and runs its commands. Each call blocks
 * its own thread and holds a permit only while a command runs, so a waiting action does not delay
 * others.
 */
final class ActionRunner {

  private static final int MAX_PROCESSES = 16;
  private static final int SECTOR_BYTES = 512;
  private static final Duration FIRST_RETRY = Duration.ofMillis(50);
  private static final Duration MAX_RETRY = Duration.ofSeconds(2);

  /**
   * How long the steps of an action may take.
   *
   * @param demotion retries of the demotion after a forced promotion
   * @param connection wait for a connection with {@code --discard-my-data}
   */
  record Timeouts(Duration command, Duration demotion, Duration connection) {
    static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(30), Duration.ofMinutes(2), Duration.ofMinutes(1));
  }

  record Report(ActionOutcome outcome, String message) {}

  private final Drbdsetup drbdsetup;
  private final Timeouts timeouts;
  private final Semaphore processes = new Semaphore(MAX_PROCESSES, true);
  private volatile boolean stopping;

  ActionRunner(List<String> drbdsetup, String node, Timeouts timeouts) {
    this.drbdsetup = new Drbdsetup(drbdsetup, node, timeouts.command());
    this.timeouts = timeouts;
  }

  /** Stops accepting actions. A half-finished action makes one more attempt at its second step. */
  void stop() {
    stopping = true;
  }

  /**
   * Runs a request.
   *
   * @param verifyStart where a verify begins, in bytes
   * @param guard the failed checks for a state
   * @param wake ends the wait for a connection, when the peer connects, the disk comes into use, or
   *     the agent stops
   * @param running notified when the first step is done and the action has to wait
   */
  Report run(
      DrbdActionRequest request,
      long verifyStart,
      Function<Optional<DrbdResourceState>, List<Refusal>> guard,
      CompletableFuture<?> wake,
      Consumer<String> running) {
    // One permit covers both the check and the commands, so the check cannot go stale in a
    // queue.
    processes.acquireUninterruptibly();
    try {
      if (stopping) {
        return new Report(ActionOutcome.REFUSED, "the agent is shutting down");
      }
      boolean discards = request.action().is(DrbdAction.DISCARD_DIVERGED_DATA);
      Optional<DrbdResourceState> state = drbdsetup.state(request.resource(), discards);
      List<Refusal> refusals = guard.apply(state);
      return refusals.isEmpty()
          ? new Report(
              ActionOutcome.SUCCEEDED,
              act(request, verifyStart, state.orElseThrow(), wake, running))
          : new Report(ActionOutcome.REFUSED, refusals.getFirst().message());
    } catch (Failure e) {
      return new Report(ActionOutcome.FAILED, String.valueOf(e.getMessage()));
    } finally {
      processes.release();
    }
  }

  private String act(
      DrbdActionRequest request,
      long verifyStart,
      DrbdResourceState state,
      CompletableFuture<?> wake,
      Consumer<String> running)
      throws Failure {
    String resource = request.resource();
    return switch (request.action().known().orElseThrow()) {
      case REGAIN_QUORUM -> {
        regainQuorum(resource, running);
        yield "regained quorum with a forced promotion, and demoted the node again";
      }
      case RELEASE_FROZEN_SOURCE -> {
        drbdsetup.run("secondary", resource, "--force=yes");
        yield "demoted the node and failed its suspended I/O";
      }
      case DEMOTE -> {
        drbdsetup.run("secondary", resource);
        yield "demoted the node";
      }
      case OUTDATE -> {
        for (String minor : drbdsetup.minors(resource)) {
          drbdsetup.run("outdate", minor);
        }
        yield "marked the disk as Outdated";
      }
      case RECONNECT -> {
        reconnect(request);
        yield "restarted the connection";
      }
      case CONNECT -> {
        drbdsetup.run("connect", resource, peerId(request));
        yield "started the connection";
      }
      case DISCARD_DIVERGED_DATA -> {
        discard(request, wake, running);
        yield "connected with --discard-my-data";
      }
      case VERIFY -> {
        // By default, DRBD continues where the last verify was interrupted.
        forEachVolume(request, state, "verify", "--start=" + verifyStart / SECTOR_BYTES);
        yield verifyStart == 0 ? "started an online verify" : "resumed an online verify";
      }
      case RESYNC -> {
        forEachVolume(request, state, "invalidate-remote", "--reset-bitmap=no");
        yield "started a resync of the blocks that are out of sync";
      }
    };
  }

  private void forEachVolume(
      DrbdActionRequest request, DrbdResourceState state, String command, String option)
      throws Failure {
    for (DrbdResourceState.Volume volume : state.volumes()) {
      String number = String.valueOf(volume.volume());
      drbdsetup.run(command, request.resource(), peerId(request), number, option);
    }
  }

  private void regainQuorum(String resource, Consumer<String> running) throws Failure {
    try {
      drbdsetup.run("primary", resource, "--force=yes");
    } catch (Failure e) {
      if (e.timedOut()) {
        drbdsetup.run("secondary", resource);
      }
      throw e;
    }
    // udev and other scanners open a new Primary for a moment.
    long deadline = System.nanoTime() + timeouts.demotion().toNanos();
    for (Duration pause = FIRST_RETRY; ; pause = pause.multipliedBy(2)) {
      try {
        drbdsetup.run("secondary", resource);
        return;
      } catch (Failure e) {
        if (stopping || System.nanoTime() - deadline > 0) {
          throw e;
        }
        if (pause.equals(FIRST_RETRY)) {
          running.accept("promoted; retrying the demotion, because " + e.getMessage());
        }
      }
      pause = pause.compareTo(MAX_RETRY) < 0 ? pause : MAX_RETRY;
      await(new CompletableFuture<>(), pause);
    }
  }

  private void reconnect(DrbdActionRequest request) throws Failure {
    try {
      drbdsetup.run("disconnect", request.resource(), peerId(request));
    } catch (Failure e) {
      // A slow disconnect would otherwise leave the link StandAlone.
      if (!e.timedOut()) {
        throw e;
      }
    }
    drbdsetup.run("connect", request.resource(), peerId(request));
  }

  /** The flag stays armed until the next connection, and DRBD does not report it. */
  private void discard(
      DrbdActionRequest request, CompletableFuture<?> wake, Consumer<String> running)
      throws Failure {
    List<String> connect =
        List.of("connect", request.resource(), peerId(request), "--discard-my-data=yes");
    drbdsetup.run("disconnect", request.resource(), peerId(request));
    boolean connected = false;
    try {
      drbdsetup.run(connect);
      running.accept("waiting for the peer to connect");
      await(wake, timeouts.connection());
      connected =
          drbdsetup
              .state(request.resource(), false)
              .filter(state -> isConnected(state, request))
              .isPresent();
    } finally {
      if (!connected) {
        drbdsetup.run("disconnect", request.resource(), peerId(request));
      }
    }
    if (!connected) {
      throw new Failure(
          connect,
          "was cancelled, because the peer did not connect in time, or before the disk came into use",
          false);
    }
  }

  /**
   * Clears the flag of a discard that an earlier run of the agent may have left armed. Restarting a
   * link that is not connected changes nothing else.
   */
  void disarm(DrbdActionRequest request) throws Failure {
    processes.acquireUninterruptibly();
    try {
      boolean mayBeArmed =
          !stopping
              && drbdsetup
                  .state(request.resource(), false)
                  .filter(state -> state.role().is(Role.SECONDARY))
                  .flatMap(state -> peer(state, request))
                  .filter(peer ->
                      !peer.connection().is(CONNECTED) && !peer.connection().is(STAND_ALONE))
                  .isPresent();
      if (mayBeArmed) {
        reconnect(request);
      }
    } finally {
      processes.release();
    }
  }

  private void await(CompletableFuture<?> event, Duration timeout) {
    processes.release();
    try {
      event.copy().completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    } finally {
      processes.acquireUninterruptibly();
    }
  }

  static boolean isConnected(DrbdResourceState state, DrbdActionRequest request) {
    return peer(state, request).filter(peer -> peer.connection().is(CONNECTED)).isPresent();
  }

  static Optional<Peer> peer(DrbdResourceState state, DrbdActionRequest request) {
    return state.peers().stream()
        .filter(peer -> request.peer() != null && peer.nodeId() == request.peer().nodeId())
        .findFirst();
  }

  private static String peerId(DrbdActionRequest request) {
    return String.valueOf(Objects.requireNonNull(request.peer()).nodeId());
  }
}
