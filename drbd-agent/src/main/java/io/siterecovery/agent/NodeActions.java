package io.siterecovery.agent;

import io.siterecovery.agent.ActionRunner.Report;
import io.siterecovery.agent.core.ActionGuard;
import io.siterecovery.agent.core.ActionGuard.Local;
import io.siterecovery.agent.core.ActionGuard.Owner;
import io.siterecovery.agent.core.ActionHistory;
import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Word;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's action requests, one at a time per resource: verifies ownership, runs the
 * commands and stores the result. A request that cannot be handled now is dropped, because the
 * control plane repeats it until it sees a result. Confined to the loop.
 */
final class NodeActions {

  private static final Logger LOG = LoggerFactory.getLogger(NodeActions.class);

  /** Names go into arguments and URLs. A leading dash would make one an option. */
  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,252}");

  private static final int MAX_TEXT_LENGTH = 400;
  private static final int MAX_LOOKUPS = 1024;
  private static final int LOOKUP_ATTEMPTS = 4;
  private static final Duration LOOKUP_RETRY = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** Lets the stream deliver the changes of an action, so that its result does not precede them. */
  private static final Duration STREAM_LAG = Duration.ofMillis(100);

  /** Asks the node's own cluster whether the sender of a request owns its resource. */
  interface Owners {
    Optional<Owner> confirm(DrbdActionRequest request) throws IOException, InterruptedException;
  }

  /** Told where a verify began, in bytes. DRBD's stream does not say. */
  interface VerifyStarts {
    void started(String resource, int peer, long bytes);
  }

  private record Running(
      DrbdActionRequest request, long verifyStart, CompletableFuture<@Nullable Void> wake) {}

  private static final class Resource {
    ActionHistory history = ActionHistory.EMPTY;
    @Nullable DrbdActionResult result;
    @Nullable Running running;

    /** The last deployment that was confirmed as the owner. */
    @Nullable String deployment;
  }

  private final String node;
  private final AgentLoop loop;
  private final Owners owners;
  private final ActionRunner runner;
  private final Function<String, Optional<DrbdResourceState>> states;
  private final Consumer<String> resultChanged;
  private final VerifyStarts verifyStarts;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Resource> resources = new HashMap<>();
  private final Set<String> lookups = new HashSet<>();
  private final Set<String> disarmed = new HashSet<>();
  private volatile String incarnation = "";

  /**
   * @param states the published state of a resource
   * @param resultChanged called with the resource that must be republished
   */
  NodeActions(
      String node,
      AgentLoop loop,
      Owners owners,
      ActionRunner runner,
      Function<String, Optional<DrbdResourceState>> states,
      Consumer<String> resultChanged,
      VerifyStarts verifyStarts) {
    this.node = node;
    this.loop = loop;
    this.owners = owners;
    this.runner = runner;
    this.states = states;
    this.resultChanged = resultChanged;
    this.verifyStarts = verifyStarts;
  }

  void restarted(String newIncarnation) {
    incarnation = newIncarnation;
  }

  /** Records a state that is about to be published, and attaches the last result to it. */
  Optional<DrbdResourceState> observed(String name, Optional<DrbdResourceState> state) {
    Resource resource = resources.get(name);
    if (resource == null) {
      return state;
    }
    Running running = resource.running;
    if (running != null) {
      state
          .filter(present ->
              ActionRunner.isConnected(present, running.request())
                  || ActionGuard.mayGetWrites(present))
          .ifPresent(_ -> running.wake().complete(null));
    } else if (state.isEmpty()) {
      resources.remove(name);
    }
    return state.map(present -> present.withLastAction(resource.result));
  }

  void received(DrbdActionRequest request, boolean backlog) {
    if (!isWellFormed(request)) {
      LOG.atWarn()
          .addKeyValue("node", node)
          .addKeyValue("id", printable(request.id()))
          .log("skipped a DRBD action request with an invalid name");
    } else if (backlog && !request.incarnation().equals(incarnation)) {
      // An earlier run may have carried it out, so "Refused" could be false.
      disarm(request);
    } else if (isNew(request) && lookups.size() < MAX_LOOKUPS && lookups.add(request.id())) {
      lookUp(request, LOOKUP_ATTEMPTS);
    }
  }

  private static boolean isWellFormed(DrbdActionRequest request) {
    // drbdsetup reads "all" as every resource of the node.
    return NAME.matcher(request.resource()).matches()
        && !request.resource().equals("all")
        && NAME.matcher(request.namespace()).matches()
        && request.id().length() <= MAX_TEXT_LENGTH
        && request.action().raw().length() <= MAX_TEXT_LENGTH;
  }

  /** A result is part of a resource's state, so a request for an unknown resource gets none. */
  private boolean isNew(DrbdActionRequest request) {
    Resource resource = resources.get(request.resource());
    return states.apply(request.resource()).isPresent()
        && (resource == null
            || (resource.running == null && !resource.history.contains(request.id())));
  }

  private void lookUp(DrbdActionRequest request, int attempts) {
    threads.execute(() -> {
      try {
        Optional<Owner> owner = owners.confirm(request);
        loop.execute(() -> start(request, owner, null));
      } catch (IOException | InterruptedException | RuntimeException e) {
        if (attempts > 1) {
          loop.later(LOOKUP_RETRY, () -> lookUp(request, attempts - 1));
        } else {
          loop.execute(() -> start(request, Optional.empty(), e));
        }
      }
    });
  }

  private void start(
      DrbdActionRequest request, Optional<Owner> owner, @Nullable Exception lookupFailure) {
    lookups.remove(request.id());
    if (!isNew(request)) {
      return;
    }
    Resource resource = resources.computeIfAbsent(request.resource(), _ -> new Resource());
    if (owner.isPresent()) {
      resource.deployment = request.deployment();
    } else if (resource.deployment != null && !resource.deployment.equals(request.deployment())) {
      // Publishing a result would replace the one that the owner is waiting for.
      log(request, new Report(ActionOutcome.REFUSED, "the volume belongs to another deployment"));
      return;
    }
    ActionHistory history = resource.history;
    resource.history = history.with(request, Instant.now());
    if (lookupFailure != null) {
      report(
          request,
          resource,
          new Report(
              ActionOutcome.REFUSED,
              "the agent cannot verify the volume's owner with its API server: " + lookupFailure));
      return;
    }
    Optional<DrbdResourceState> published = states.apply(request.resource());
    Running running =
        new Running(request, verifyStart(request, published), new CompletableFuture<>());
    // Only a confirmed owner may occupy the resource; other requests fail the guard.
    if (owner.isPresent()) {
      resource.running = running;
    }
    Set<Integer> peersBehind = published.map(ActionGuard::peersBehind).orElse(Set.of());
    threads.execute(() -> {
      Report report = run(running, resource, owner, history, peersBehind);
      loop.later(STREAM_LAG, () -> finish(running, resource, report));
    });
  }

  /** DRBD may have forgotten more blocks since the request was made. */
  private static long verifyStart(
      DrbdActionRequest request, Optional<DrbdResourceState> published) {
    Long requested = request.expected().verifiedBytes();
    return requested == null
        ? 0
        : published
            .flatMap(state -> ActionRunner.peer(state, request))
            .map(peer -> Math.clamp(requested, 0, peer.resumableAt()))
            .orElse(0L);
  }

  /** Runs on the action's own thread. */
  private Report run(
      Running running,
      Resource resource,
      Optional<Owner> owner,
      ActionHistory history,
      Set<Integer> peersBehind) {
    DrbdActionRequest request = running.request();
    try {
      return runner.run(
          request,
          running.verifyStart(),
          state ->
              ActionGuard.refusals(
                  request,
                  new Local(node, incarnation, Instant.now(), state, owner, history, peersBehind)),
          running.wake(),
          message ->
              loop.execute(
                  () -> report(request, resource, new Report(ActionOutcome.RUNNING, message))));
    } catch (RuntimeException bug) {
      LOG.atError().addKeyValue("node", node).setCause(bug).log("DRBD action failed unexpectedly");
      return new Report(ActionOutcome.FAILED, "internal error; see the agent's log");
    }
  }

  private void finish(Running finished, Resource resource, Report report) {
    if (finished.equals(resource.running)) {
      resource.running = null;
    }
    DrbdActionRequest request = finished.request();
    if (request.action().is(DrbdAction.VERIFY)
        && report.outcome() == ActionOutcome.SUCCEEDED
        && request.peer() != null) {
      verifyStarts.started(request.resource(), request.peer().nodeId(), finished.verifyStart());
    }
    report(request, resource, report);
  }

  private void report(DrbdActionRequest request, Resource resource, Report report) {
    log(request, report);
    resource.result =
        new DrbdActionResult(
            request.id(),
            request.action(),
            Word.of(report.outcome()),
            printable(report.message()),
            Instant.now());
    resultChanged.accept(request.resource());
  }

  /** Runs once per link, and skips links that this process has already acted on. */
  private void disarm(DrbdActionRequest request) {
    if (!request.action().is(DrbdAction.DISCARD_DIVERGED_DATA)
        || request.peer() == null
        || resources.containsKey(request.resource())
        || disarmed.size() >= MAX_LOOKUPS
        || !disarmed.add(request.resource() + "/" + request.peer().nodeId())) {
      return;
    }
    threads.execute(() -> {
      try {
        runner.disarm(request);
      } catch (Drbdsetup.Failure e) {
        LOG.atWarn()
            .addKeyValue("node", node)
            .addKeyValue("resource", request.resource())
            .addKeyValue("reason", printable(String.valueOf(e.getMessage())))
            .log(
                "--discard-my-data may still be armed; run drbdadm disconnect and drbdadm connect for the resource");
      }
    });
  }

  /**
   * Ends the waits, and gives half-done actions time to demote or disconnect. The loop must be
   * closed.
   */
  void stop() {
    runner.stop();
    resources.values().stream()
        .map(resource -> resource.running)
        .forEach(running -> {
          if (running != null) {
            running.wake().complete(null);
          }
        });
    threads.shutdown();
    try {
      boolean _ = threads.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void log(DrbdActionRequest request, Report report) {
    LOG.atInfo()
        .addKeyValue("node", node)
        .addKeyValue("tenant", printable(request.deployment()))
        .addKeyValue("group", printable(request.namespace() + "/" + request.group()))
        .addKeyValue("operation", printable(request.operation()))
        .addKeyValue("resource", request.resource())
        .addKeyValue("action", printable(request.action().raw()))
        .addKeyValue(
            "confirmedBy", request.confirmedBy() == null ? "-" : printable(request.confirmedBy()))
        .addKeyValue("outcome", report.outcome().word())
        .addKeyValue("reason", printable(report.message()))
        .log("DRBD action");
  }

  private static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH))
        .replaceAll("[\\p{Cc}\\p{Cf}]", " ");
  }
}
