package io.siterecovery.failover.core.forecast;

import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.forecast.Forecast.Emergency;
import io.siterecovery.failover.core.forecast.Forecast.StandbyLoss;
import io.siterecovery.failover.core.layout.Fix;
import io.siterecovery.failover.core.layout.LayoutAdvice;
import io.siterecovery.failover.core.layout.LayoutAdvice.Nodes;
import io.siterecovery.failover.core.loss.DiskTimes;
import io.siterecovery.failover.core.loss.LastContacts;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.QuorumEvidence;
import io.siterecovery.failover.core.proof.QuorumVotes;
import io.siterecovery.failover.core.proof.QuorumVotes.Kind;
import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.FailoverStatus.LastContact;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts what the loss of either site would mean for one DRBD resource. A peer that belongs to
 * neither site is taken to be at a third site, and to stay reachable.
 *
 * <p>No result contains an age or a figure that changes while idle, because each change causes a
 * write of the group's status.
 */
public final class ResourceOutlook {

  /**
   * The writes that the standby site may lack.
   *
   * @param interrupted false if replication runs, and only the writes in flight are missing
   * @param measured bytes that were counted so far; no upper bound
   */
  public record Lag(
      boolean interrupted,
      long measured,
      Optional<Instant> lastInSync,
      Optional<LastContact> lastContact) {}

  private final String resource;
  private final Replication replication;
  private final Nodes active;
  private final Nodes standby;
  private final SiteLink link;
  private final Instant now;

  /** By whether the user confirms. Each status of the group asks for them several times. */
  private final Map<Boolean, Evidence> proofs = new HashMap<>();

  /** One for each resource, in the order of their names. Disks without a resource have none. */
  public static List<ResourceOutlook> of(
      Replication all, ClusterId active, ClusterId standby, Instant now) {
    Map<String, List<GroupVolume>> volumes = new TreeMap<>();
    for (GroupVolume volume : all.volumes()) {
      volume
          .resource()
          .ifPresent(r -> volumes.computeIfAbsent(r, _ -> new ArrayList<>()).add(volume));
    }
    Map<String, List<NodeReport>> reports =
        all.reports().stream()
            .sorted(Comparator.comparing(NodeReport::node))
            .collect(Collectors.groupingBy(r -> r.state().resource()));
    Nodes here = nodes(all, active);
    Nodes there = nodes(all, standby);
    List<ResourceOutlook> outlooks = new ArrayList<>();
    volumes.forEach((resource, own) -> {
      List<NodeReport> about = reports.getOrDefault(resource, List.of());
      Replication one = new Replication(own, about, all.removed(), all.unreportedPeers());
      outlooks.add(new ResourceOutlook(resource, one, here, there, now));
    });
    return outlooks;
  }

  private static Nodes nodes(Replication all, ClusterId site) {
    return new Nodes(
        site,
        Stream.concat(
                all.reports().stream().filter(r -> r.cluster().equals(site)).map(NodeReport::node),
                all.unreportedPeers().stream()
                    .filter(host -> host.cluster().equals(site))
                    .map(Host::node))
            .collect(Collectors.toSet()));
  }

  private ResourceOutlook(
      String resource, Replication replication, Nodes active, Nodes standby, Instant now) {
    this.resource = resource;
    this.replication = replication;
    this.active = active;
    this.standby = standby;
    this.now = now;
    this.link =
        new SiteLink(
            replication.reportsOf(resource, active.site()),
            replication.reportsOf(resource, standby.site()),
            Freshness.REPORT,
            now);
  }

  /** The PVCs that the resource backs. */
  public List<String> pvcs() {
    return replication.volumes().stream().map(GroupVolume::pvc).toList();
  }

  public Set<String> vms() {
    return replication.vmsOf(resource);
  }

  /** Whether replication is known to be interrupted, as opposed to unreported. */
  public boolean isInterrupted() {
    return link.isInterrupted();
  }

  /** What the standby site would have if the active site failed now. */
  public DiskTimes.Copy copy() {
    return DiskTimes.Copy.of(link, lag().isEmpty());
  }

  public String resource() {
    return resource;
  }

  /** Empty if the standby site is proven to have every acknowledged write. */
  public Optional<Lag> lag() {
    if (link.areWritersReporting() && link.isReplicating()) {
      return link.isSynchronous()
          ? Optional.empty()
          : Optional.of(new Lag(false, 0, Optional.empty(), Optional.empty()));
    }
    return link.sourceCouldNotWriteAlone() && isProvenByQuorum(proof(true))
        ? Optional.empty()
        : Optional.of(new Lag(true, link.measured(), link.lastInSync(), LastContacts.of(link)));
  }

  /** What an emergency failover would do if the active site failed now. */
  public Forecast<Emergency> emergency() {
    if (hasNoReplica()) {
      return new Forecast<>(
          Emergency.NOT_RECOVERABLE,
          "no replica at " + standby.site(),
          Optional.of(LayoutAdvice.addReplica(resource, standby.site())));
    }
    Optional<NodeReport> survivor =
        reporting(link.targets()).filter(NodeReport::hasDisk).findFirst();
    if (survivor.isEmpty() || link.sources().isEmpty()) {
      return Forecast.of(Emergency.UNKNOWN, notReported(survivor.isEmpty() ? standby : active));
    }
    QuorumVotes votes = votes(survivor.get());
    if (!votes.isKnown()) {
      return Forecast.of(Emergency.UNKNOWN, "the quorum setting was not reported");
    }
    Evidence unconfirmed = proof(false);
    Evidence confirmed = unconfirmed.holds() ? unconfirmed : proof(true);
    if (!confirmed.gaps().isEmpty()) {
      return new Forecast<>(Emergency.NOT_RECOVERABLE, fault(confirmed), checkReplication());
    }
    if (link.isInterrupted() && lag().isPresent()) {
      return new Forecast<>(
          Emergency.DATA_AT_RISK,
          "replication to %s is interrupted".formatted(standby.site()),
          checkReplication());
    }
    return unconfirmed.holds()
        ? Forecast.of(Emergency.UNATTENDED, "")
        : confirmation(votes, confirmed);
  }

  private Forecast<Emergency> confirmation(QuorumVotes votes, Evidence confirmed) {
    if (!confirmed.overridden().isEmpty()) {
      return new Forecast<>(
          Emergency.CONFIRMATION_NEEDED,
          "a replica at %s is unreachable or incomplete".formatted(standby.site()),
          checkReplication());
    }
    return new Forecast<>(
        Emergency.CONFIRMATION_NEEDED, whyUnproven(votes, confirmed), advice(votes));
  }

  private String whyUnproven(QuorumVotes votes, Evidence confirmed) {
    if (!confirmed.commands().isEmpty()) {
      return "no quorum at %s, so DRBD has to be promoted by force".formatted(standby.site());
    }
    if (votes.isOff()) {
      return "quorum is off";
    }
    return QuorumEvidence.disklessWriters(replication, resource, active.site()).isEmpty()
        ? "the quorum at %s does not prove that %s has stopped"
            .formatted(standby.site(), active.site())
        : "quorum does not stop a VM on a diskless node of " + active.site();
  }

  private boolean hasNoReplica() {
    if (link.targets().stream().anyMatch(NodeReport::hasDisk)) {
      return false;
    }
    // A replica may exist whose agent has not reported it.
    List<NodeReport> reporting = reporting(replication.reports()).toList();
    return !reporting.isEmpty()
        && reporting.stream()
            .flatMap(report -> report.state().peers().stream())
            .filter(peer -> !QuorumVotes.isDiskless(peer))
            .map(Peer::name)
            .allMatch(node ->
                active.names().contains(node)
                    || replication.removed().contains(node)
                    || reporting.stream().anyMatch(r -> r.node().equals(node)));
  }

  private String fault(Evidence confirmed) {
    return reporting(link.targets())
        .filter(NodeReport::hasDisk)
        .flatMap(report ->
            report.state().volumes().stream()
                .filter(v -> !v.disk().is(UP_TO_DATE))
                .map(v -> "the replica on %s is %s".formatted(report.node(), v.disk().text())))
        .findFirst()
        .orElseGet(() -> confirmed.missing().getFirst());
  }

  private Evidence proof(boolean confirmed) {
    return proofs.computeIfAbsent(confirmed, this::evaluate);
  }

  private Evidence evaluate(boolean confirmed) {
    return EmergencyProof.evaluate(
        new Situation(
            new AssumedSiteLoss(replication, active.names(), now).reports(),
            active.site(),
            standby.site(),
            Optional.empty(),
            false,
            Optional.empty(),
            confirmed,
            now));
  }

  private static boolean isProvenByQuorum(Evidence evidence) {
    return evidence.rule() == Evidence.Rule.Q && evidence.holds();
  }

  /** What would happen to the VMs if the standby site, or the link to it, failed now. */
  public Forecast<StandbyLoss> standbyLoss() {
    Optional<QuorumVotes> any = reporting(link.sources()).findFirst().map(this::votes);
    if (any.filter(votes -> votes.count(Kind.DISK, standby.negate()) == 0).isPresent()) {
      return new Forecast<>(
          StandbyLoss.FREEZES,
          "no replica at " + active.site(),
          Optional.of(LayoutAdvice.addReplica(resource, active.site())));
    }
    List<NodeReport> hosts =
        reporting(link.sources()).filter(r -> r.hasDisk() || r.state().role().is(PRIMARY)).toList();
    if (hosts.isEmpty()) {
      return Forecast.of(StandbyLoss.UNKNOWN, notReported(active));
    }
    List<QuorumVotes> all = hosts.stream().map(this::votes).toList();
    if (!all.stream().allMatch(QuorumVotes::isKnown)) {
      return Forecast.of(StandbyLoss.UNKNOWN, "the quorum setting was not reported");
    }
    if (standby.names().isEmpty() && !hasNoReplica()) {
      return Forecast.of(StandbyLoss.UNKNOWN, notReported(standby));
    }
    return all.stream()
        .filter(votes -> !votes.survivesLossOf(standby.names()::contains))
        .findFirst()
        .map(this::freeze)
        .orElse(Forecast.of(StandbyLoss.RUNS_ON, ""));
  }

  private Forecast<StandbyLoss> freeze(QuorumVotes votes) {
    return votes.hasQuorum()
        ? new Forecast<>(
            StandbyLoss.FREEZES, active.site() + " has no quorum on its own", advice(votes))
        : new Forecast<>(
            StandbyLoss.FREEZES, active.site() + " has already lost quorum", checkReplication());
  }

  private Optional<Fix> advice(QuorumVotes votes) {
    return new LayoutAdvice(resource, votes, active, standby).next().or(this::checkReplication);
  }

  private Optional<Fix> checkReplication() {
    return Optional.of(
        new Fix(
            "check the replicas and their connections",
            "linstor resource list --resources " + resource));
  }

  private static String notReported(Nodes at) {
    return "the node agents of %s are not reporting the disk".formatted(at.site());
  }

  private QuorumVotes votes(NodeReport report) {
    return QuorumVotes.of(report, replication.reports());
  }

  private Stream<NodeReport> reporting(List<NodeReport> reports) {
    return reports.stream().filter(report -> report.isCurrentAt(now, Freshness.REPORT));
  }
}
