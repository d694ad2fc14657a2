package io.siterecovery.failover.core.loss;

import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.AcceptedMarks;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import io.siterecovery.model.FailoverStatus.LastContact;
import io.siterecovery.model.FailoverStatus.LossCaveat;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Estimates the data that a failover lost.
 *
 * @param bytes upper limit; empty if it is unknown
 * @param inSyncAt the last time at which all volumes are known to have been in sync
 * @param volumes for each volume, the last reported state of every replica and the report's age
 * @param countedBytes what the source last counted as missing; no upper limit
 * @param lastContact empty unless the source is unreachable
 * @param mismatches the VMs whose disks may be from different times
 * @param snapshot the time of the snapshot from which a VM starts
 * @param caveats see {@link LossCaveats}
 */
public record LossEstimate(
    Outcome outcome,
    Optional<Long> bytes,
    Optional<Instant> inSyncAt,
    List<String> volumes,
    long countedBytes,
    Optional<LastContact> lastContact,
    List<DiskTimes> mismatches,
    Optional<Instant> snapshot,
    List<LossCaveat> caveats) {

  public enum Outcome {
    NO_LOSS("NoLoss"),
    LOSSY("Lossy"),
    UNKNOWN("Unknown");

    private final String value;

    Outcome(String value) {
      this.value = value;
    }

    /** The value in the status of a Failover. */
    public String value() {
      return value;
    }
  }

  public LossEstimate {
    volumes = List.copyOf(volumes);
  }

  public LossEstimate(
      Outcome outcome, Optional<Long> bytes, Optional<Instant> inSyncAt, List<String> volumes) {
    this(
        outcome,
        bytes,
        inSyncAt,
        volumes,
        0,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        List.of());
  }

  /**
   * Estimates the loss of a failover that is allowed under this rule. Whatever the reports do not
   * prove is unknown.
   */
  public static LossEstimate of(
      Rule rule, Replication replication, ClusterId source, ClusterId target, Instant now) {
    LossEstimate loss = worst(rule, _ -> false, replication, source, target, now);
    // A planned failover has verified that no disk is omitted.
    return rule == Rule.P ? loss : loss.without(replication.omitted());
  }

  /**
   * The same after a forced promotion. A source that has reconnected since may have been
   * overwritten by the target, so being in sync now says nothing about what it had written.
   */
  public static LossEstimate afterPromotion(
      Rule rule, Replication replication, ClusterId source, ClusterId target, Instant now) {
    return worst(rule, SiteLink::drainsOnStop, replication, source, target, now)
        .without(replication.omitted());
  }

  /**
   * Nothing bounds the data on such disks. Their entries in {@code volumes} name no resource, so a
   * later measurement of the other disks cannot settle the loss.
   */
  private LossEstimate without(List<GroupVolume> omitted) {
    return omitted.isEmpty()
        ? this
        : new LossEstimate(
            Outcome.UNKNOWN,
            Optional.empty(),
            Optional.empty(),
            Stream.concat(
                    volumes.stream(), omitted.stream().map(disk -> label(disk) + disk.fault()))
                .toList(),
            countedBytes,
            Optional.empty(),
            mismatches,
            snapshot,
            caveats);
  }

  /**
   * The loss if a VM starts from a snapshot. No figure is known for it, and none may be measured:
   * that the old replicas are in sync again says nothing about the disks that the VM has now.
   *
   * @param estimate of the disks that are not replaced
   */
  public static LossEstimate fromSnapshot(
      FromSnapshot vm, Replication all, Function<Replication, LossEstimate> estimate) {
    Replication kept = all.filter(disk -> !vm.replaces(disk.vm(), disk.pvc()));
    LossEstimate others = estimate.apply(kept);
    List<String> newer =
        kept.of(Set.of(vm.virtualMachine())).volumes().stream().map(GroupVolume::pvc).toList();
    return new LossEstimate(
        Outcome.UNKNOWN,
        Optional.empty(),
        others.inSyncAt.map(at -> at.isBefore(vm.time()) ? at : vm.time()),
        Stream.concat(
                all.volumes().stream()
                    .filter(disk -> vm.replaces(disk.vm(), disk.pvc()))
                    .map(disk -> label(disk) + "replaced by a snapshot"),
                others.volumes.stream())
            .toList(),
        0,
        Optional.empty(),
        Stream.concat(
                DiskTimes.besideSnapshot(vm.virtualMachine(), newer).stream(),
                others.mismatches.stream().filter(one -> !one.vm().equals(vm.virtualMachine())))
            .toList(),
        Optional.of(vm.time()),
        others.caveats);
  }

  /**
   * @param isOverwritten whether the state of a resource says nothing about what was lost
   */
  private static LossEstimate worst(
      Rule rule,
      Predicate<SiteLink> isOverwritten,
      Replication replication,
      ClusterId source,
      ClusterId target,
      Instant now) {
    Function<String, SiteLink> links =
        resource -> SiteLink.of(replication, resource, source, target, now);
    LossEstimate unknown =
        new LossEstimate(Outcome.UNKNOWN, Optional.empty(), Optional.empty(), List.of());
    LossEstimate worst =
        replication.volumes().stream()
            .map(volume -> volume.resource().orElse(""))
            .distinct()
            .map(links)
            .map(link -> isOverwritten.test(link) ? unknown : of(rule, link))
            .reduce(none(now), LossEstimate::worse);
    Predicate<SiteLink> isComplete =
        link -> !isOverwritten.test(link) && of(rule, link).outcome() == Outcome.NO_LOSS;
    Function<SiteLink, DiskTimes.Copy> copies =
        link ->
            isOverwritten.test(link)
                ? new DiskTimes.Copy(false, link.isSynchronous(), Optional.empty(), false, Map.of())
                : DiskTimes.Copy.of(link, isComplete.test(link));
    return new LossEstimate(
        worst.outcome(),
        worst.bytes(),
        worst.inSyncAt(),
        lastReports(replication, now),
        worst.countedBytes(),
        worst.lastContact(),
        worst.outcome() == Outcome.NO_LOSS
            ? List.of()
            : DiskTimes.of(replication.volumes(), links.andThen(copies)),
        Optional.empty(),
        Stream.concat(
                LossCaveats.ofReplicas(replication, target, links, isComplete).stream(),
                LossCaveats.ofCrashes(replication, source).stream())
            .toList());
  }

  /**
   * The same with the snapshot that each VM with doubtful disks could go back to.
   *
   * @param snapshots of a VM, newest first
   */
  public LossEstimate withSnapshots(Function<String, List<Instant>> snapshots) {
    return new LossEstimate(
        outcome,
        bytes,
        inSyncAt,
        volumes,
        countedBytes,
        lastContact,
        mismatches.stream()
            .map(one -> one.withSnapshot(snapshots.apply(one.vm()).stream().findFirst()))
            .toList(),
        snapshot,
        caveats);
  }

  static LossEstimate of(Rule rule, SiteLink link) {
    long marked = AcceptedMarks.bytes(link);
    boolean nothingLost =
        switch (rule) {
          case P -> true;
          case R -> link.drainsOnStop() && marked == 0;
          case Q -> link.sourceCouldNotWriteAlone();
          case F -> false;
        };
    Optional<Long> bound = nothingLost || rule != Rule.R ? Optional.empty() : link.bound();
    if (nothingLost || bound.equals(Optional.of(0L))) {
      return none(link.now());
    }
    return new LossEstimate(
        bound.isPresent() ? Outcome.LOSSY : Outcome.UNKNOWN,
        bound,
        link.lastInSync(),
        List.of(),
        Math.max(link.measured(), marked),
        LastContacts.of(link),
        List.of(),
        Optional.empty(),
        List.of());
  }

  private static LossEstimate none(Instant now) {
    return new LossEstimate(Outcome.NO_LOSS, Optional.of(0L), Optional.of(now), List.of());
  }

  private LossEstimate worse(LossEstimate other) {
    Outcome worst = outcome.compareTo(other.outcome) > 0 ? outcome : other.outcome;
    return new LossEstimate(
        worst,
        worst == Outcome.UNKNOWN
            ? Optional.empty()
            : Optional.of(bytes.orElse(0L) + other.bytes.orElse(0L)),
        inSyncAt.flatMap(mine -> other.inSyncAt.map(o -> mine.compareTo(o) < 0 ? mine : o)),
        List.of(),
        countedBytes + other.countedBytes,
        LastContacts.together(
            Stream.of(this, other)
                .filter(one -> one.outcome != Outcome.NO_LOSS)
                .map(LossEstimate::lastContact)
                .toList()),
        List.of(),
        Optional.empty(),
        List.of());
  }

  private static List<String> lastReports(Replication replication, Instant now) {
    return replication.volumes().stream().map(v -> lastReports(v, replication, now)).toList();
  }

  /** The beginning of the volume's entry in {@code volumes}. */
  static String label(GroupVolume volume) {
    return "%s (%s): ".formatted(volume.pvc(), volume.resource().orElse(""));
  }

  private static String lastReports(GroupVolume volume, Replication replication, Instant now) {
    String resource = volume.resource().orElse("");
    return label(volume)
        + replication.reports().stream()
            .filter(r -> r.state().resource().equals(resource))
            .map(r -> lastReport(r, volume.number(), now))
            .collect(Collectors.joining(", "));
  }

  private static String lastReport(NodeReport report, int number, Instant now) {
    String disk =
        report.state().volumes().stream()
            .filter(v -> v.volume() == number)
            .map((Volume v) -> v.disk().raw())
            .findFirst()
            .orElse("no disk");
    String age =
        switch (report.heartbeat()) {
          case Heartbeat.Received(_, var at, _, _, _, _) ->
              Math.max(0, Duration.between(at, now).toSeconds()) + " s ago";
          case Heartbeat.Missing _ -> "not reporting";
        };
    return "%s %s %s (%s)".formatted(report.node(), report.state().role().raw(), disk, age);
  }
}
