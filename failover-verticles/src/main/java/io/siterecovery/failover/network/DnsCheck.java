package io.siterecovery.failover.network;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.core.group.network.PublishedNames;
import io.siterecovery.failover.core.group.network.PublishedNames.Query;
import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.failover.runtime.Resolver;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks the resolver whether one group's names have switched, and can switch again. external-dns
 * reports only that it has read a DNSEndpoint, and DNS has no watch, so this polls.
 */
final class DnsCheck {
  private static final Duration MIN_INTERVAL = Duration.ofMillis(250);
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(60);

  /**
   * While a name is pending, the interval is this fraction of the time so far. That bounds the
   * error of a recovery time.
   */
  private static final int FRACTION = 20;

  /** A switch usually takes less, and the frequent checks until then ask only for the targets. */
  private static final Duration DIAGNOSE_AFTER = Duration.ofSeconds(10);

  final long epoch;
  final PublishedNames names;
  private Instant pendingSince;
  private Instant due;
  private Reachability result = new Reachability(Reason.CHECKING, "DNS has not been checked yet");

  DnsCheck(long epoch, PublishedNames names, Instant now) {
    this.epoch = epoch;
    this.names = names;
    this.pendingSince = now;
    this.due = now;
  }

  Instant due() {
    return due;
  }

  /** Asks again if that is due. */
  Reachability result(Resolver resolver, boolean isObserved, Instant now) {
    if (now.isBefore(due)) {
      return result;
    }
    if (result.reason() == Reason.REACHABLE) {
      pendingSince = now;
    }
    Duration pending = Duration.between(pendingSince, now);
    Map<Query, List<String>> answers = ask(resolver, names.targetQueries());
    if (names.pointHere(answers) || pending.compareTo(DIAGNOSE_AFTER) >= 0) {
      answers.putAll(ask(resolver, names.ownershipQueries()));
    }
    result = names.evaluate(answers, isObserved);
    Duration interval =
        result.reason() == Reason.REACHABLE ? MAX_INTERVAL : pending.dividedBy(FRACTION);
    due =
        now.plusMillis(
            Math.clamp(interval.toMillis(), MIN_INTERVAL.toMillis(), MAX_INTERVAL.toMillis()));
    return result;
  }

  /** Sends the queries in parallel, and omits those that fail. */
  private static Map<Query, List<String>> ask(Resolver resolver, List<Query> queries) {
    Map<Query, Future<Optional<List<String>>>> sent = new LinkedHashMap<>();
    queries.forEach(query ->
        sent.put(
            query,
            resolver
                .resolve(query.name(), query.type())
                .map(Optional::of)
                .otherwise(Optional.empty())));
    Map<Query, List<String>> answers = new HashMap<>();
    sent.forEach(
        (query, response) -> await(response).ifPresent(found -> answers.put(query, found)));
    return answers;
  }
}
