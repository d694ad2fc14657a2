package io.siterecovery.failover.adapter;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.runtime.Ports;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends DRBD actions to node agents. Callers keep requesting an action for as long as it is needed;
 * this class resends lost requests and retries failed ones with backoff.
 *
 * <p>Requests are built from routed reports, so they can only name this deployment's resources.
 */
public final class DrbdRequests {

  private static final Logger LOG = LoggerFactory.getLogger(DrbdRequests.class);

  /** How long after the decision an agent may still start the action. */
  private static final Duration VALID_FOR = Duration.ofSeconds(20);

  private static final Duration RESEND_AFTER = Duration.ofSeconds(3);
  private static final Duration MIN_BACKOFF = Duration.ofSeconds(2);
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

  /** An attempt expires when no caller has requested it for this long. */
  private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

  private record Target(String node, String resource) {}

  /** The latest request for one replica. An agent reports only one result per replica. */
  private static final class Attempt {
    final DrbdActionRequest request;
    final ActionOrigin origin;
    final Duration backoff;
    Instant wantedAt;
    Instant sentAt;
    boolean logged;
    @Nullable Instant endedAt;

    Attempt(DrbdActionRequest request, ActionOrigin origin, Duration backoff) {
      this.request = request;
      this.origin = origin;
      this.backoff = backoff;
      this.wantedAt = request.issuedAt();
      this.sentAt = request.issuedAt();
    }
  }

  private final Ports ports;
  private final DrbdActionLog log;
  private final Function<GroupId, Future<Optional<ObservedOwnership>>> storedOwnership;
  private final Map<GroupId, Map<Target, Attempt>> attempts = new HashMap<>();
  private long issued;

  public DrbdRequests(
      Ports ports,
      DrbdActionLog log,
      Function<GroupId, Future<Optional<ObservedOwnership>>> storedOwnership) {
    this.ports = ports;
    this.log = log;
    this.storedOwnership = storedOwnership;
  }

  /** Requests the commands that a node agent can run. Does not wait for Kafka. */
  public void request(GroupObservation observed, ActionOrigin origin, List<DrbdCommand> commands) {
    Map<Target, DrbdCommand> first = new LinkedHashMap<>();
    commands.stream()
        .filter(DrbdCommand::agentCanRun)
        .forEach(command -> first.putIfAbsent(target(command.replica()), command));
    if (first.isEmpty()) {
      return;
    }
    collectResults(observed);
    Map<Target, Attempt> ofGroup =
        attempts.computeIfAbsent(observed.group(), _ -> new LinkedHashMap<>());
    first.forEach((target, command) ->
        ofGroup.put(target, attempt(ofGroup.get(target), command, origin, observed)));
  }

  /** Whether {@link #collectResults} may have work for the group. */
  public boolean hasAttempts(GroupId group) {
    return attempts.containsKey(group);
  }

  /**
   * Publishes the outcomes that agents have reported since the last call.
   *
   * @return when to call again; empty if the group has no attempts
   */
  public Optional<Instant> collectResults(GroupObservation observed) {
    Map<Target, Attempt> ofGroup = attempts.get(observed.group());
    if (ofGroup == null) {
      return Optional.empty();
    }
    for (NodeReport replica : observed.replication().reports()) {
      Attempt attempt = ofGroup.get(target(replica));
      if (attempt != null && attempt.endedAt == null) {
        result(attempt, replica)
            .filter(result -> !result.outcome().is(ActionOutcome.RUNNING))
            .ifPresent(result -> {
              attempt.endedAt = observed.now();
              log.ended(observed, attempt.origin, attempt.request, result);
            });
      }
    }
    ofGroup.values().removeIf(a -> a.wantedAt.plus(FORGET_AFTER).isBefore(observed.now()));
    if (ofGroup.isEmpty()) {
      attempts.remove(observed.group());
      return Optional.empty();
    }
    return Optional.of(observed.now().plus(FORGET_AFTER));
  }

  private Attempt attempt(
      @Nullable Attempt last, DrbdCommand command, ActionOrigin origin, GroupObservation observed) {
    Instant now = observed.now();
    if (last == null) {
      return startAttempt(command, origin, observed, MIN_BACKOFF);
    }
    last.wantedAt = now;
    boolean isSame =
        isSame(last, command, origin) && last.request.epoch() == epoch(observed.ownership());
    boolean isRunning = last.endedAt == null && result(last, command.replica()).isPresent();
    if (isRunning || isHalfDone(last, command, now)) {
      return last;
    }
    if (!isSame) {
      return startAttempt(command, origin, observed, MIN_BACKOFF);
    }
    Instant ended = last.endedAt == null ? last.request.issuedAt().plus(VALID_FOR) : last.endedAt;
    if (now.isAfter(ended.plus(last.backoff))) {
      Duration doubled = last.backoff.multipliedBy(2);
      return startAttempt(
          command, origin, observed, doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF);
    }
    if (now.isBefore(ended) && now.isAfter(last.sentAt.plus(RESEND_AFTER))) {
      last.sentAt = now;
      send(last, command.replica().siteId(), observed);
    }
    return last;
  }

  /**
   * A slow forced promotion shows as a leftover Primary before the agent has answered. The agent
   * demotes the node anyway, and a second request would hide the outcome of the first.
   */
  private static boolean isHalfDone(Attempt last, DrbdCommand command, Instant now) {
    DrbdActionRequest request = last.request;
    return last.endedAt == null
        && request.action().is(DrbdAction.REGAIN_QUORUM)
        && command.action().equals(Optional.of(DrbdAction.DEMOTE))
        && request.incarnation().equals(command.replica().state().incarnation())
        && now.isBefore(request.issuedAt().plus(VALID_FOR));
  }

  private static boolean isSame(Attempt last, DrbdCommand command, ActionOrigin origin) {
    DrbdActionRequest request = last.request;
    return request.action().known().equals(command.action())
        && command.peer().equals(Optional.ofNullable(request.peer()))
        && request.expected().equals(command.expected())
        && request.operation().equals(origin.uid())
        && request.incarnation().equals(command.replica().state().incarnation());
  }

  private Attempt startAttempt(
      DrbdCommand command, ActionOrigin origin, GroupObservation observed, Duration backoff) {
    NodeReport replica = command.replica();
    Instant now = observed.now();
    DrbdAction action = command.action().orElseThrow();
    DrbdActionRequest request =
        new DrbdActionRequest(
            "%s-%x-%x".formatted(origin.uid(), now.toEpochMilli(), issued++),
            Word.of(action),
            replica.node(),
            replica.state().resource(),
            command.peer().orElse(null),
            replica.state().incarnation(),
            ports.tenant().name(),
            observed.group().namespace(),
            observed.group().name(),
            origin.uid(),
            epoch(observed.ownership()),
            command.expected(),
            now,
            replica.toNodeClock(now.plus(VALID_FOR)),
            origin.confirmedBy().orElse(null));
    Attempt attempt = new Attempt(request, origin, backoff);
    send(attempt, replica.siteId(), observed);
    return attempt;
  }

  /**
   * Reads the epoch from the API server first. After a pause, an instance can see current DRBD
   * reports with an old ownership, and an agent knows only the epochs of its earlier requests.
   */
  private void send(Attempt attempt, String siteId, GroupObservation observed) {
    DrbdActionRequest request = attempt.request;
    storedOwnership
        .apply(observed.group())
        .compose(stored -> {
          if (epoch(stored) != request.epoch()) {
            return Future.failedFuture("the group's ownership has changed");
          }
          if (!attempt.logged) {
            attempt.logged = true;
            log.requested(observed, attempt.origin, request);
          }
          return publish(siteId, request);
        })
        .onFailure(e -> warn(request, e));
  }

  private static long epoch(Optional<ObservedOwnership> observed) {
    return observed.map(o -> o.ownership().epoch()).orElse(0L);
  }

  private Future<Long> publish(String siteId, DrbdActionRequest request) {
    EventHeaders headers =
        new EventHeaders(
            request.id(),
            EventType.DRBD_ACTION,
            "/clusters/quorum",
            request.key(),
            request.issuedAt(),
            request.deployment(),
            null,
            request.operation());
    return ports.writer().publish(Topics.siteActions(siteId), request.key(), request, headers);
  }

  private static void warn(DrbdActionRequest request, Throwable cause) {
    LOG.atWarn()
        .addKeyValue("tenant", request.deployment())
        .addKeyValue("correlationid", request.operation())
        .addKeyValue("node", request.node())
        .addKeyValue("reason", String.valueOf(cause.getMessage()))
        .log("failed to send DRBD action");
  }

  private static Optional<DrbdActionResult> result(Attempt attempt, NodeReport replica) {
    return Optional.ofNullable(replica.state().lastAction())
        .filter(result -> result.id().equals(attempt.request.id()));
  }

  private static Target target(NodeReport replica) {
    return new Target(replica.node(), replica.state().resource());
  }
}
