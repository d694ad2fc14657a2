package io.siterecovery.failover.reachability;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.core.group.reachability.DnsRecord;
import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.failover.runtime.Resolver;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Asks the resolver whether one group's names have switched. external-dns reports only that it has
 * read a DNSEndpoint, and DNS has no watch, so this polls.
 */
final class DnsCheck {
    private static final Duration MIN_INTERVAL = Duration.ofMillis(250);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(60);

    /**
     * While a name is pending, the interval is this fraction of the time so far. That bounds the
     * error of a recovery time.
     */
    private static final int FRACTION = 20;

    final long epoch;
    final List<DnsRecord> records;
    private Instant pendingSince;
    private Instant due;
    private Reachability result = new Reachability(Reason.CHECKING, "DNS has not been checked yet");

    DnsCheck(long epoch, List<DnsRecord> records, Instant now) {
        this.epoch = epoch;
        this.records = records;
        this.pendingSince = now;
        this.due = now;
    }

    Instant due() {
        return due;
    }

    /** Asks again if that is due. */
    Reachability result(Resolver resolver, Instant now) {
        if (now.isBefore(due)) {
            return result;
        }
        List<Future<Optional<String>>> answers =
                records.stream().map(record -> problem(resolver, record)).toList();
        List<String> problems = answers.stream().flatMap(answer -> await(answer).stream()).toList();
        if (result.reason() == Reason.REACHABLE) {
            pendingSince = now;
        }
        Duration interval =
                problems.isEmpty()
                        ? MAX_INTERVAL
                        : Duration.between(pendingSince, now).dividedBy(FRACTION);
        due =
                now.plusMillis(
                        Math.clamp(
                                interval.toMillis(),
                                MIN_INTERVAL.toMillis(),
                                MAX_INTERVAL.toMillis()));
        result =
                problems.isEmpty()
                        ? new Reachability(
                                Reason.REACHABLE,
                                "DNS points here for "
                                        + records.stream()
                                                .map(DnsRecord::name)
                                                .distinct()
                                                .collect(Collectors.joining(", ")))
                        : new Reachability(
                                Reason.DNS_PENDING,
                                String.join("; ", problems)
                                        + ". If this persists, check the log of external-dns");
        return result;
    }

    private static Future<Optional<String>> problem(Resolver resolver, DnsRecord record) {
        return resolver.resolve(record.name(), record.type())
                .map(
                        answers ->
                                record.isAnsweredBy(answers)
                                        ? Optional.<String>empty()
                                        : Optional.of(
                                                "%s resolves to %s instead of %s"
                                                        .formatted(
                                                                record.name(),
                                                                answers.isEmpty()
                                                                        ? "nothing"
                                                                        : String.join(
                                                                                ", ",
                                                                                new TreeSet<>(
                                                                                        answers)),
                                                                String.join(
                                                                        ", ", record.targets()))))
                .otherwise(Optional.of("the resolver gave no answer for " + record.name()));
    }
}
