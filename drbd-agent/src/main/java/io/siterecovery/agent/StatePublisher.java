package io.siterecovery.agent;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.agent.core.HeartbeatLimiter;
import io.siterecovery.agent.core.Outbox;
import io.siterecovery.agent.core.Outbox.Sending;
import io.siterecovery.agent.core.RecentDemotions;
import io.siterecovery.agent.core.TopicProgress;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Word;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends states and heartbeats to Kafka, and retries unacknowledged records. A heartbeat asserts
 * that all changes which were passed to this class are in Kafka, so none is sent while one is
 * outstanding. One is sent as soon as the last change is acknowledged, because consumers count a
 * change only after a later heartbeat. Confined to the loop.
 */
final class StatePublisher {

  private static final Logger LOG = LoggerFactory.getLogger(StatePublisher.class);
  private static final Duration TOLERATED = Duration.ofSeconds(1);
  private static final Duration BEHIND = Duration.ofMillis(200);
  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration RETRY_REFUSED = Duration.ofSeconds(5);

  /**
   * Additional content of a heartbeat.
   *
   * @param stream state of the stream
   */
  record Report(
      Map<String, String> versions, String stream, long unparsedLines, ActionSupport actions) {}

  private final AgentConfig config;
  private final SiteTopic topic;
  private final AgentLoop loop;
  private final Supplier<Report> report;
  private final Outbox outbox;
  private final boolean signedModulesOnly = ModuleSignatures.areRequired(Path.of("/"));
  private String incarnation;

  /** Resources for which Kafka may have a state. */
  private final Set<String> held = new HashSet<>();

  /**
   * Resources of the dump that Kafka has not acknowledged. Until it has, the stream is not reported
   * as complete.
   */
  private final Set<String> dump = new HashSet<>();

  private boolean dumpEnded;
  private boolean completenessReported;
  private boolean heartbeatInFlight;
  private boolean heartbeatScheduled;
  private boolean retryPlanned;
  private long heartbeats;
  private final HeartbeatLimiter pace = new HeartbeatLimiter();

  /** Resources with a peer that is not connected. */
  private final Set<String> cutOff = new HashSet<>();

  private final RecentDemotions demotions = new RecentDemotions();

  private String heartbeatIncarnation = "";
  private long heartbeatSequence;
  private final TopicProgress progress = new TopicProgress();
  private final Runnable statesLost;

  private @Nullable Instant failingSince;
  private boolean failureLogged;

  /**
   * @param statesLost Kafka may have lost what it had acknowledged: all states are needed again
   */
  StatePublisher(
      AgentConfig config,
      SiteTopic topic,
      AgentLoop loop,
      String incarnation,
      Supplier<Report> report,
      Runnable statesLost) {
    this.statesLost = statesLost;
    this.config = config;
    this.topic = topic;
    this.loop = loop;
    this.report = report;
    this.incarnation = incarnation;
    this.outbox = new Outbox(incarnation);
  }

  /** Starts a new incarnation, which invalidates all earlier states. */
  void restart(String newIncarnation) {
    incarnation = newIncarnation;
    dump.clear();
    dumpEnded = false;
    completenessReported = false;
    cutOff.clear();
    outbox.restart(newIncarnation);
  }

  /**
   * Adds resources of which Kafka has states from an earlier run.
   *
   * @param existing the resources that exist, if they are known yet
   */
  Set<String> found(Set<String> resources, Set<String> existing) {
    held.addAll(resources);
    return dumpEnded ? dumpEnded(existing) : Set.of();
  }

  /**
   * The dump has ended: all existing resources were passed to {@link #put}. States of other
   * resources in Kafka are deleted.
   *
   * @param existing the resources that exist
   * @return the deleted ones
   */
  Set<String> dumpEnded(Set<String> existing) {
    Set<String> gone = new TreeSet<>(held);
    gone.removeAll(existing);
    gone.removeIf(outbox::hasUnsent);
    gone.forEach(resource -> put(resource, Optional.empty()));
    dumpEnded = true;
    return gone;
  }

  void put(String resource, Optional<DrbdResourceState> state) {
    held.add(resource);
    if (!dumpEnded) {
      dump.add(resource);
    }
    if (state.filter(StatePublisher::isCutOff).isPresent()) {
      cutOff.add(resource);
    } else {
      cutOff.remove(resource);
    }
    Instant now = Instant.now();
    demotions.changed(resource, state, now);
    outbox.put(resource, state, now);
  }

  private static boolean isCutOff(DrbdResourceState state) {
    return state.peers().stream().anyMatch(peer -> !peer.connection().is(CONNECTED));
  }

  /**
   * Whether a failover may be waiting for heartbeats, because a resource has just lost its Primary.
   * A peer that is not connected does not count, because it may stay down for weeks.
   */
  boolean mayBeAwaited() {
    return demotions.any(Instant.now());
  }

  /** Sends all records that may be sent now. */
  void send() {
    for (Sending sending : outbox.take(Instant.now())) {
      topic.send(
          headers(sending),
          sending.state(),
          (offset, error) -> loop.execute(() -> done(sending, offset, error)));
    }
    if (streamComplete() && !completenessReported) {
      sendHeartbeat();
    }
  }

  /** Sends a heartbeat, unless a change has waited too long for Kafka. */
  void sendHeartbeat() {
    Instant now = Instant.now();
    boolean behind =
        outbox.oldestUnsettled().filter(since -> since.isBefore(now.minus(BEHIND))).isPresent();
    if (heartbeatInFlight || behind) {
      return;
    }
    if (outbox.oldestUnsettled().isEmpty()) {
      progress.settle();
    }
    Report reported = report.get();
    AgentBeat heartbeat =
        new AgentBeat(
            config.node(),
            incarnation,
            outbox.acknowledgedUpTo(),
            streamComplete(),
            now,
            reported.versions(),
            progress.settled(),
            reported.stream(),
            reported.unparsedLines(),
            Word.of(reported.actions()),
            config.kubernetes().isPresent(),
            signedModulesOnly ? true : null);
    EventHeaders headers =
        new EventHeaders(
            incarnation + "-beat-" + ++heartbeats,
            EventType.AGENT_BEAT,
            source(),
            config.node(),
            now,
            null,
            heartbeat.sequence(),
            null);
    heartbeatInFlight = true;
    pace.sent(now);
    heartbeatIncarnation = incarnation;
    heartbeatSequence = heartbeat.sequence();
    completenessReported = streamComplete();
    topic.send(
        headers, heartbeat, (offset, error) -> loop.execute(() -> heartbeatDone(offset, error)));
  }

  /** Sends a heartbeat after the last change was acknowledged, if none has covered it yet. */
  private void sendHeartbeatForChanges() {
    boolean reported =
        heartbeatIncarnation.equals(incarnation) && heartbeatSequence >= outbox.acknowledgedUpTo();
    if (reported
        || heartbeatInFlight
        || heartbeatScheduled
        || outbox.oldestUnsettled().isPresent()) {
      return;
    }
    Duration wait = pace.delay(Instant.now());
    if (wait.isNegative() || wait.isZero()) {
      sendHeartbeat();
      return;
    }
    heartbeatScheduled = true;
    loop.later(
        wait,
        () -> {
          heartbeatScheduled = false;
          sendHeartbeatForChanges();
        });
  }

  /** Whether Kafka has accepted the last record. */
  boolean isPublishing() {
    return failingSince == null && progress.settled() != null;
  }

  private boolean streamComplete() {
    return dumpEnded && dump.isEmpty();
  }

  private void heartbeatDone(OptionalLong offset, @Nullable Exception error) {
    heartbeatInFlight = false;
    arrived(offset);
    logOutcome(error);
    if (error != null) {
      completenessReported = false;
      heartbeatSequence = 0;
      planRetry(error);
      return;
    }
    sendHeartbeatForChanges();
    if (!heartbeatInFlight && pace.isFollowed(!cutOff.isEmpty())) {
      sendHeartbeat();
    }
  }

  private void done(Sending sending, OptionalLong offset, @Nullable Exception error) {
    arrived(offset);
    logOutcome(error);
    if (error != null) {
      outbox.failed(sending);
      planRetry(error);
      return;
    }
    outbox.acknowledged(sending);
    if (sending.incarnation().equals(incarnation)) {
      dump.remove(sending.resource());
    }
    if (sending.state() == null && !outbox.hasUnsent(sending.resource())) {
      held.remove(sending.resource());
    }
    send();
    sendHeartbeatForChanges();
  }

  private void arrived(OptionalLong offset) {
    Duration failedFor =
        failingSince == null ? Duration.ZERO : Duration.between(failingSince, Instant.now());
    if (offset.isPresent() && progress.arrived(offset.getAsLong(), failedFor)) {
      loop.execute(statesLost);
    }
  }

  private void planRetry(Exception error) {
    if (!retryPlanned) {
      retryPlanned = true;
      Duration delay = error instanceof RetriableException ? RETRY : RETRY_REFUSED;
      loop.later(
          delay,
          () -> {
            retryPlanned = false;
            send();
          });
    }
  }

  /** Logs once when a failure has lasted for a moment, and once when it ends. */
  private void logOutcome(@Nullable Exception error) {
    Instant now = Instant.now();
    if (error == null) {
      if (failureLogged) {
        LOG.atInfo()
            .addKeyValue("node", config.node())
            .addKeyValue("site", config.siteId())
            .log("publishing to Kafka has resumed");
      }
      failingSince = null;
      failureLogged = false;
      return;
    }
    if (failingSince == null) {
      failingSince = now;
    }
    if (!failureLogged && failingSince.isBefore(now.minus(TOLERATED))) {
      failureLogged = true;
      LOG.atWarn()
          .addKeyValue("node", config.node())
          .addKeyValue("site", config.siteId())
          .addKeyValue("reason", KafkaLogin.reason(error))
          .log("cannot publish to Kafka; keeping the latest states to retry");
    }
  }

  private EventHeaders headers(Sending sending) {
    return new EventHeaders(
        sending.incarnation() + "-" + sending.sequence(),
        EventType.DRBD_RESOURCE,
        source(),
        config.node() + "/" + sending.resource(),
        sending.since(),
        null,
        sending.sequence(),
        null);
  }

  private String source() {
    return "/clusters/" + config.cluster() + "/nodes/" + config.node();
  }
}
