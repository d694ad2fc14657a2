package io.siterecovery.agent;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.KubernetesCalls.Response;
import io.siterecovery.agent.core.NodeReadiness;
import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import io.siterecovery.agent.core.NodeReadiness.Warning;
import io.siterecovery.agent.core.NodeReadiness.WarningReason;
import io.siterecovery.events.drbd.DrbdResourceState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the start-up taint and the annotations that {@link NodeReadiness} decides on. It makes
 * one call at a time, reads the Node before each change, and retries failed calls. Its state is
 * confined to the loop; the calls run on a separate thread.
 */
final class NodeGuard implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(NodeGuard.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  /** The first call also loads the HTTP and TLS classes, which takes long on a busy node. */
  private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(30);

  private static final Duration FIRST_RETRY = Duration.ofMillis(200);
  private static final Duration LAST_RETRY = Duration.ofSeconds(10);
  private static final Duration RELEASE_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int CONFLICTS = 5;
  private static final Pattern NODE_NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]*[a-z0-9])?");
  private static final long IDLE_SECONDS = 2;

  /** The result of a round of calls. */
  private sealed interface Outcome {
    /**
     * The desired state was applied.
     *
     * @param node as it was read
     */
    record Done(NodeObject node, DesiredState wish) implements Outcome {}

    /**
     * @param peers whether each is a node of this cluster; empty if that cannot be determined
     */
    record Located(Map<String, Optional<Boolean>> peers) implements Outcome {}

    /**
     * @param claims the PVCs by resource
     */
    record Resolved(Map<String, Set<String>> claims) implements Outcome {}

    record Failed(String reason) implements Outcome {}
  }

  private interface Work {
    Outcome run() throws IOException, InterruptedException;
  }

  private final String node;
  private final String bootId;
  private final KubernetesCalls kubernetes;
  private final KubernetesCalls untilTainted;
  private final VolumeClaims volumes;
  private final AgentLoop loop;
  private final NodeReadiness readiness;
  private final ThreadPoolExecutor calls;
  private @Nullable Runnable afterFirstAttempt;
  private @Nullable DesiredState done;
  private @Nullable Warning unsent;
  private Instant lastRead = Instant.EPOCH;
  private Duration retry = FIRST_RETRY;
  private String lastFailure = "";
  private boolean calling;
  private boolean retryPlanned;

  NodeGuard(AgentConfig config, KubernetesAccess access, AgentLoop loop) {
    this.node = config.node();
    this.bootId = config.bootId();
    this.kubernetes = new KubernetesCalls(access);
    this.untilTainted = new KubernetesCalls(access, FIRST_ATTEMPT);
    this.volumes = new VolumeClaims(kubernetes);
    this.loop = loop;
    this.readiness = new NodeReadiness(Instant.now(), config.notReadyLimit());
    this.calls =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(2),
            task -> AgentLoop.daemon(task, "drbd-node-" + node));
    calls.allowCoreThreadTimeOut(true);
  }

  /**
   * Starts to enforce the taint.
   *
   * @param next called once the node is tainted. A node must report also while its API server is
   *     down, so a failed or overdue first attempt calls it too
   */
  void start(Runnable next) {
    afterFirstAttempt = next;
    loop.later(FIRST_ATTEMPT, this::firstAttemptEnded);
    loop.every(TICK, this::reconcile);
  }

  void observe(boolean complete, boolean module, Collection<DrbdResourceState> states) {
    readiness.moduleIsMissing(!module);
    readiness.observe(complete, states, Instant.now());
    reconcile();
  }

  void expect(Set<String> resources) {
    readiness.expect(resources);
    reconcile();
  }

  @Override
  public void close() {
    calls.shutdownNow();
  }

  private void firstAttemptEnded() {
    Runnable next = afterFirstAttempt;
    afterFirstAttempt = null;
    if (next != null) {
      next.run();
    }
  }

  private void reconcile() {
    DesiredState desired = readiness.decide(Instant.now());
    desired.warning().ifPresent(warning -> unsent = warning);
    boolean askForRelease =
        readiness.awaitsRelease() && Instant.now().isAfter(lastRead.plus(RELEASE_POLL_INTERVAL));
    boolean same =
        done != null
            && done.tainted() == desired.tainted()
            && (desired.primaries().isEmpty()
                || (desired.primaries().equals(done.primaries())
                    && desired.dualPrimaries().equals(done.dualPrimaries())));
    // The taint comes before anything else.
    Set<String> unknownPeers = done == null ? Set.of() : readiness.unknownPeers();
    Set<String> unresolved = same ? readiness.dualPrimaries().unresolved() : Set.of();
    if (calling
        || retryPlanned
        || (same
            && unsent == null
            && !askForRelease
            && unknownPeers.isEmpty()
            && unresolved.isEmpty())) {
      return;
    }
    calling = true;
    if (!unknownPeers.isEmpty()) {
      call(() -> locate(unknownPeers), null);
      return;
    }
    if (!unresolved.isEmpty()) {
      call(() -> resolve(unresolved), null);
      return;
    }
    Warning warning = unsent;
    boolean isFirstRead = done == null;
    call(() -> applyToNode(desired, warning, isFirstRead), warning);
  }

  private void call(Work work, @Nullable Warning sent) {
    try {
      calls.execute(() -> {
        Outcome outcome = attempt(work);
        loop.execute(() -> ended(outcome, sent));
      });
    } catch (RejectedExecutionException e) {
      calling = false;
    }
  }

  private static Outcome attempt(Work work) {
    try {
      return work.run();
    } catch (IOException e) {
      return new Outcome.Failed(e.getClass().getSimpleName() + ": " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Outcome.Failed("interrupted");
    }
  }

  private void ended(Outcome outcome, @Nullable Warning sent) {
    calling = false;
    loop.execute(this::firstAttemptEnded);
    switch (outcome) {
      case Outcome.Done(NodeObject read, DesiredState desired) -> {
        if (done == null) {
          readiness.nodeRead(read.primaries());
        }
        readiness.release(read.released(bootId, done == null));
        if (done == null || done.tainted() != desired.tainted()) {
          LOG.atInfo()
              .addKeyValue("node", node)
              .addKeyValue("taint", desired.tainted() ? "set" : "removed")
              .log("startup taint changed");
        }
        done = desired;
        lastRead = Instant.now();
        retry = FIRST_RETRY;
        lastFailure = "";
        if (sent != null && sent.equals(unsent)) {
          unsent = null;
        }
        reconcile();
      }
      case Outcome.Located(var peers) -> {
        retry = FIRST_RETRY;
        readiness.located(peers);
        reconcile();
      }
      case Outcome.Resolved(var claims) -> {
        retry = FIRST_RETRY;
        readiness.dualPrimaries().resolved(claims);
        reconcile();
      }
      case Outcome.Failed(String reason) -> {
        if (!reason.equals(lastFailure)) {
          lastFailure = reason;
          LOG.atWarn()
              .addKeyValue("node", node)
              .addKeyValue("reason", reason)
              .log("failed to update the Node; retrying");
        }
        retryPlanned = true;
        loop.later(
            retry,
            () -> {
              retryPlanned = false;
              reconcile();
            });
        Duration doubled = retry.multipliedBy(2);
        retry = doubled.compareTo(LAST_RETRY) < 0 ? doubled : LAST_RETRY;
      }
    }
  }

  /** The nodes of the other site are unknown to the API server of this one. */
  private Outcome locate(Set<String> peers) throws IOException, InterruptedException {
    Map<String, Optional<Boolean>> located = new TreeMap<>();
    for (String peer : peers) {
      located.put(peer, Optional.of(false));
      for (String name : nodeNames(peer)) {
        Response response = kubernetes.get("/api/v1/nodes/" + name);
        if (response.status() == 429 || response.status() >= 500) {
          return new Outcome.Failed(response.reason());
        }
        if (response.status() != 404) {
          located.put(peer, Optional.of(true).filter(_ -> response.succeeded()));
          break;
        }
      }
    }
    return new Outcome.Located(located);
  }

  /**
   * DRBD names a peer by its hostname, which can have a domain that its Node lacks, or lack one.
   */
  private List<String> nodeNames(String peer) {
    String name = peer.toLowerCase(Locale.ROOT);
    String host = name.replaceFirst("\\..*", "");
    return Stream.of(name, host, host + node.replaceFirst("[^.]*", ""))
        .distinct()
        .filter(NODE_NAME.asMatchPredicate())
        .toList();
  }

  private Outcome resolve(Set<String> resources) throws IOException, InterruptedException {
    Map<String, Set<String>> claims = new TreeMap<>();
    for (String resource : resources) {
      claims.put(resource, volumes.of(resource));
    }
    return new Outcome.Resolved(claims);
  }

  private Outcome applyToNode(DesiredState desired, @Nullable Warning warning, boolean isFirstRead)
      throws IOException, InterruptedException {
    KubernetesCalls api = isFirstRead ? untilTainted : kubernetes;
    Response response = new Response(0, JsonNodeFactory.instance.missingNode());
    for (int i = 0; i < CONFLICTS; i++) {
      response = api.get("/api/v1/nodes/" + node);
      if (!response.succeeded()) {
        return new Outcome.Failed(response.reason());
      }
      NodeObject read = new NodeObject(response.body());
      var patch = read.patch(desired, bootId);
      if (patch.isPresent()) {
        response = api.patch("/api/v1/nodes/" + node, patch.get());
      }
      if (response.succeeded()) {
        if (warning != null) {
          warn(read, warning);
        }
        return new Outcome.Done(read, desired);
      }
      if (response.status() != 409 && response.status() != 422) {
        break;
      }
    }
    return new Outcome.Failed(response.reason());
  }

  private void warn(NodeObject read, Warning warning) throws IOException, InterruptedException {
    String message = message(warning);
    LOG.atWarn().addKeyValue("node", node).log(message);
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    event.put("apiVersion", "v1").put("kind", "Event");
    event
        .putObject("metadata")
        .put("name", node + "." + UUID.randomUUID().toString().substring(0, 13))
        .put("namespace", "default");
    event
        .putObject("involvedObject")
        .put("apiVersion", "v1")
        .put("kind", "Node")
        .put("name", node)
        .put("uid", read.uid());
    event
        .put("type", "Warning")
        .put("reason", reason(warning.kind()))
        .put("message", message)
        .put("firstTimestamp", now)
        .put("lastTimestamp", now)
        .put("count", 1)
        .put("reportingComponent", "siterecovery.trilio.io/drbd-agent")
        .put("reportingInstance", node);
    event.putObject("source").put("component", "drbd-agent").put("host", node);
    Response response = kubernetes.post("/api/v1/namespaces/default/events", event);
    if (!response.succeeded()) {
      LOG.atWarn()
          .addKeyValue("node", node)
          .addKeyValue("reason", response.reason())
          .log("failed to publish the warning as an Event");
    }
  }

  private static String reason(WarningReason matter) {
    return switch (matter) {
      case OPENED -> "DRBDNotConnected";
      case PEERS_UNSEEN -> "DRBDPeersUnseen";
    };
  }

  private String message(Warning warning) {
    String resources =
        warning.reasons().entrySet().stream()
            .map(entry ->
                entry.getKey().isEmpty()
                    ? entry.getValue()
                    : entry.getKey() + " (" + entry.getValue() + ")")
            .collect(Collectors.joining("; "));
    String release = "kubectl annotate node %s %s=".formatted(node, NodeObject.RELEASE);
    return switch (warning.kind()) {
      case OPENED ->
          "Removed taint %s although some DRBD resources are not connected: %s"
              .formatted(NodeObject.TAINT, resources);
      case PEERS_UNSEEN ->
          "Keeping taint %s because other nodes at this site may have newer data of these DRBD resources: %s. Bring those nodes back. To use the data on this node instead, run: %s%s --overwrite"
              .formatted(
                  NodeObject.TAINT,
                  resources,
                  release,
                  String.join(",", new TreeSet<>(warning.reasons().keySet())));
    };
  }
}
