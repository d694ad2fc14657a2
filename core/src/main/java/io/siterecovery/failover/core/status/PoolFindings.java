package io.siterecovery.failover.core.status;

import static io.siterecovery.common.linstor.PoolSpace.CRITICAL_PERCENT;
import static io.siterecovery.common.linstor.PoolSpace.LOW_PERCENT;
import static io.siterecovery.failover.core.status.FindingLists.items;
import static io.siterecovery.model.UserText.count;
import static io.siterecovery.model.UserText.names;

import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.Finding.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The findings about the storage pools of each site.
 *
 * <p>A snapshot costs nothing when it is taken, and grows with each block that the guest
 * overwrites. A pool therefore fills long after any check that precedes a snapshot, and at both
 * sites at once, so that no failover helps. Only a newer reading clears a finding: neither a
 * restart of the control plane nor an outage of LINSTOR does.
 */
final class PoolFindings {

  /** LINSTOR's controller takes minutes to move to another node. */
  private static final Duration UNKNOWN_LIMIT = Duration.ofMinutes(10);

  /** The advice leaves this much free, so that the finding does not return at once. */
  private static final int ADVISED_PERCENT = 30;

  private static final long GIB_IN_KIB = 1L << 20;

  private record Low(PoolReading reading, PoolSpace space) {

    double freePercent() {
      return Math.min(space.dataFreePercent(), space.metadataFreePercent().orElse(100));
    }
  }

  private final DeploymentState state;
  private final String site;

  private PoolFindings(DeploymentState state, String site) {
    this.state = state;
    this.site = site;
  }

  static List<Finding> of(DeploymentState state) {
    return state.sites().stream()
        .filter(site -> !state.lostSite().equals(Optional.of(site)))
        .flatMap(site -> new PoolFindings(state, site).all().flatMap(Optional::stream))
        .toList();
  }

  private Stream<Optional<Finding>> all() {
    if (state.pools().isEmpty()) {
      return Stream.of(stored(FindingType.POOL_LOW), stored(FindingType.POOL_UNKNOWN));
    }
    List<PoolReading> pools =
        state.pools().get().stream().filter(pool -> pool.site().equals(site)).toList();
    boolean isAnyUnread = pools.stream().anyMatch(pool -> pool.space().isEmpty());
    return Stream.of(
        low(pools).or(() -> stored(FindingType.POOL_LOW).filter(_ -> isAnyUnread)), unknown(pools));
  }

  private Optional<Finding> low(List<PoolReading> pools) {
    List<Low> low =
        pools.stream()
            .flatMap(pool -> pool.space().map(space -> new Low(pool, space)).stream())
            .filter(pool -> pool.space().isBelow(LOW_PERCENT))
            .toList();
    if (low.isEmpty()) {
      return Optional.empty();
    }
    List<Low> critical =
        low.stream().filter(pool -> pool.space().isBelow(CRITICAL_PERCENT)).toList();
    List<Low> named = critical.isEmpty() ? low : critical;
    // The figures are in the details, because each change of the message is an event.
    String message =
        "%s on %s %s less than %d%% free, and a full pool stops its VMs: %s"
            .formatted(
                count(named.size(), "storage pool"),
                site,
                named.size() == 1 ? "has" : "have",
                critical.isEmpty() ? LOW_PERCENT : CRITICAL_PERCENT,
                names(named, pool -> pool.reading().id()));
    return Optional.of(
        FindingType.POOL_LOW
            .raise(Subject.site(site), message, !critical.isEmpty())
            .withDetails(
                low.stream()
                    .sorted(Comparator.comparingDouble(Low::freePercent))
                    .flatMap(pool -> advice(pool).stream())
                    .toList())
            .withAction(Action.of(Action.EXPLAIN)));
  }

  private List<String> advice(Low pool) {
    PoolSpace space = pool.space();
    List<String> lines = new ArrayList<>();
    if (space.dataFreePercent() < LOW_PERCENT) {
      long usedKib = space.totalKib() - space.freeKib();
      long missingKib = usedKib * 100 / (100 - ADVISED_PERCENT) - space.totalKib();
      lines.add(line(pool, "data", space.dataFreePercent(), "--size", missingKib));
    }
    if (space.isMetadataBelow(LOW_PERCENT)) {
      // LINSTOR does not report the size of the metadata. LVM's default is far below this.
      double free = space.metadataFreePercent().orElseThrow();
      lines.add(line(pool, "metadata", free, "--poolmetadatasize", GIB_IN_KIB));
    }
    return lines;
  }

  private String line(Low pool, String kind, double freePercent, String option, long kib) {
    long gib = Math.ceilDiv(kib, GIB_IN_KIB);
    String step =
        pool.space()
            .thin()
            .map(thin -> "lvextend %s +%dG %s".formatted(option, gib, thin.volume()))
            .map(command -> Commands.inSatellite(pool.reading().node(), command))
            .map(command -> "To extend it, run on %s: %s".formatted(site, command))
            .orElse("Extend it by %d GiB".formatted(gib));
    return "%s %s %d%% of its %s space free. %s"
        .formatted(
            pool.reading().id(),
            pool.reading().isCurrent() ? "has" : "last had",
            (int) freePercent,
            kind,
            step);
  }

  private Optional<Finding> unknown(List<PoolReading> pools) {
    boolean wasUnknown = stored(FindingType.POOL_UNKNOWN).isPresent();
    List<PoolReading> unknown =
        pools.stream()
            .filter(pool ->
                pool.failure()
                    .filter(failure ->
                        wasUnknown || !state.now().isBefore(failure.since().plus(UNKNOWN_LIMIT)))
                    .isPresent())
            .toList();
    if (unknown.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        FindingType.POOL_UNKNOWN
            .raise(
                Subject.site(site),
                "The free space of the storage pools on %s is unknown: %s"
                    .formatted(site, names(unknown, PoolReading::id)))
            .withDetails(
                unknown.stream()
                    .flatMap(pool -> pool.failure().stream())
                    .map(PoolReading.Failure::why)
                    .distinct()
                    .toList())
            .withAction(Action.of(Action.EXPLAIN)));
  }

  private Optional<Finding> stored(FindingType type) {
    return items(state.zone().findings())
        .filter(one -> FindingType.of(one) == type && Subject.site(site).equals(one.about()))
        .findFirst();
  }
}
