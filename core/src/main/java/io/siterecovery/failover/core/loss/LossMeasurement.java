package io.siterecovery.failover.core.loss;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.QuorumVotes;
import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatusDataLossBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures what a failover with an unknown loss has lost, as the replicas of its source return.
 * Each observation gives a new value. Starting afresh is safe: it can only end without a figure.
 */
public final class LossMeasurement {

  /** How often the replicas must be observed while nothing changes. */
  public static final Duration WATCH_INTERVAL = Duration.ofSeconds(30);

  public static final LossMeasurement NEW = new LossMeasurement(Map.of(), false, false);

  /**
   * The failover whose loss is measured.
   *
   * @param movedAt a time after the transfer of ownership
   */
  public record Subject(DataLoss loss, ClusterId source, ClusterId target, Instant movedAt) {}

  private record Key(String resource, String node) {}

  private final Map<Key, ReturningReplica> replicas;
  private final boolean complete;
  private final boolean returning;

  private LossMeasurement(
      Map<Key, ReturningReplica> replicas, boolean complete, boolean returning) {
    this.replicas = Map.copyOf(replicas);
    this.complete = complete;
    this.returning = returning;
  }

  public LossMeasurement observe(Subject subject, Replication replication, Instant now) {
    // The group may have other members by now.
    Set<String> moved =
        Objects.requireNonNullElse(subject.loss().volumes(), List.<String>of()).stream()
            .map(entry -> entry.substring(0, entry.indexOf("): ") + "): ".length()))
            .collect(Collectors.toSet());
    List<GroupVolume> volumes =
        replication.volumes().stream().filter(v -> moved.contains(LossEstimate.label(v))).toList();
    boolean all =
        !moved.isEmpty()
            && volumes.stream().map(LossEstimate::label).distinct().count() == moved.size();
    boolean reporting = false;
    Map<Key, ReturningReplica> next = new HashMap<>(replicas);
    for (String resource : volumes.stream().map(v -> v.resource().orElse("")).distinct().toList()) {
      SiteLink link =
          new SiteLink(
              replication.reportsOf(resource, subject.source()),
              replication.reportsOf(resource, subject.target()),
              Freshness.REPORT,
              now);
      List<NodeReport> targets =
          link.targets().stream()
              .filter(r -> r.hasDisk() && r.isCurrentAt(now, Freshness.REPORT))
              .toList();
      List<NodeReport> disks = link.sources().stream().filter(NodeReport::hasDisk).toList();
      all &=
          !targets.isEmpty() && !disks.isEmpty() && !lacksReports(replication, resource, targets);
      for (NodeReport replica : targets.isEmpty() ? List.<NodeReport>of() : disks) {
        Key key = new Key(resource, replica.node());
        ReturningReplica state =
            ReturningReplica.next(
                Optional.ofNullable(next.get(key)), replica, link, subject.movedAt());
        next.put(key, state);
        reporting |=
            state instanceof ReturningReplica.Away && replica.isCurrentAt(now, Freshness.REPORT);
      }
    }
    return new LossMeasurement(next, all, reporting);
  }

  /**
   * Whether the target misses a disk of which there is no report, as after a loss of Kafka's data.
   */
  private static boolean lacksReports(
      Replication replication, String resource, List<NodeReport> targets) {
    return targets.stream()
        .flatMap(target -> target.state().peers().stream())
        .filter(peer -> !peer.connection().is(CONNECTED) && !QuorumVotes.isDiskless(peer))
        .filter(peer -> !replication.removed().contains(peer.name()))
        .anyMatch(peer ->
            replication.reportsOf(resource).stream()
                .noneMatch(r -> r.node().equals(peer.name()) && !r.state().volumes().isEmpty()));
  }

  /** Whether a replica that is still to be measured is reporting, so that it may be soon. */
  public boolean isReturning() {
    return returning;
  }

  /** The loss to store in place of the estimate; empty while a replica is still away. */
  public Optional<DataLoss> result(DataLoss estimate, Instant now) {
    if (!complete || replicas.values().stream().anyMatch(ReturningReplica.Away.class::isInstance)) {
      return Optional.empty();
    }
    // The replicas of one disk hold the same writes, so each disk counts once.
    Map<String, Long> written = new HashMap<>();
    replicas.forEach((key, replica) -> {
      if (replica instanceof ReturningReplica.Wrote(long bytes)) {
        written.merge(key.resource(), bytes, Math::max);
      }
    });
    long bytes = written.values().stream().mapToLong(Long::longValue).sum();
    long counted = Objects.requireNonNullElse(estimate.countedBytes(), 0L);
    // Writes that were counted, or that began a generation, cannot have vanished.
    if (replicas.containsValue(new ReturningReplica.Missed())
        || written.containsValue(0L)
        || (bytes == 0 && counted > 0)) {
      return Optional.of(
          with(estimate, "Unknown", 0, Math.max(bytes, counted), DataLoss.MISSED, null));
    }
    boolean inFlight =
        replicas.entrySet().stream()
            .anyMatch(e -> e.getValue().equals(new ReturningReplica.Clean(false)));
    if (inFlight) {
      return Optional.of(
          with(
              estimate,
              "Unknown",
              0,
              Math.max(bytes, counted),
              bytes == 0 ? DataLoss.IN_FLIGHT_ONLY : DataLoss.MEASURED,
              now));
    }
    return Optional.of(
        with(
            estimate,
            bytes == 0 ? "NoLoss" : "Lossy",
            Math.max(bytes, counted),
            counted,
            DataLoss.MEASURED,
            now));
  }

  /** The loss to store if the group has moved on before it could be measured. */
  public static DataLoss missed(DataLoss estimate) {
    return with(
        estimate,
        "Unknown",
        0,
        Objects.requireNonNullElse(estimate.countedBytes(), 0L),
        DataLoss.MISSED,
        null);
  }

  private static DataLoss with(
      DataLoss estimate,
      String verdict,
      long bound,
      long counted,
      String measurement,
      @Nullable Instant at) {
    return FailoverStatusDataLossBuilder.builder(estimate)
        .verdict(verdict)
        .bytes(verdict.equals("Unknown") ? null : bound)
        .countedBytes(counted == 0 ? null : counted)
        .measurement(measurement)
        .measuredAt(at)
        .diskMismatches(verdict.equals("NoLoss") ? null : estimate.diskMismatches())
        .build();
  }
}
