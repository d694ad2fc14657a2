package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.AlteredObservations.states;
import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Bugs that keep healthy VMs from starting after a site loss, or give them the wrong disk. */
final class RescueMutants {

  private static final Instant NEVER_TOO_OLD = Instant.parse("2200-01-01T00:00:00Z");

  static List<Mutant> all() {
    return List.of(
        Mutant.stepping(
            "retry-at-lost-site",
            "a failover advises a retry at a target that is down",
            RescueMutants::withoutAdvice),
        Mutant.deciding(
            "last-words-count",
            "the last report of a dead host is treated as current",
            original -> AlteredEmergencies.reports(original, RescueMutants::reportedNow)),
        Mutant.deciding(
            "words-without-module",
            "the last report of a host without the DRBD module is treated as current",
            original -> AlteredEmergencies.reports(original, RescueMutants::withModule)),
        Mutant.deciding(
            "consistent-is-outdated",
            "a replica that is briefly Consistent is rejected permanently",
            original -> new AlteredEmergencies(original, r -> states(r, RescueMutants::outdated))),
        Mutant.deciding(
            "replicas-have-no-age",
            "a disconnected replica is assumed to be as recent as the others",
            original -> AlteredEmergencies.reports(original, RescueMutants::withoutAge)),
        Mutant.seeing(
            "dead-host-is-waited-for",
            "the failover waits for VMs on a host that a user has confirmed is off",
            RescueMutants::withoutHosts),
        Mutant.deciding(
            "all-or-none",
            "an emergency failover is evaluated for the whole group instead of per VM",
            original -> AlteredDecisions.preflight(original, RescueMutants::whole)),
        Mutant.deciding(
            "one-stray-ends-all",
            "a group that has become invalid is treated as missing",
            OnlyValid::new),
        Mutant.deciding(
            "dry-run-asks-less",
            "a dry run does not check for missing resources at the target",
            original -> AlteredDecisions.preflight(original, RescueMutants::complete)),
        Mutant.doing(
            "edits-stay-there",
            "user edits to a group's copy are not synced to the original",
            (_, actions) ->
                actions.stream().filter(a -> !(a instanceof GroupEffect.Settle)).toList()),
        Mutant.deciding(
            "joiners-stay-behind",
            "a VM that joins after the failover is started without verifying replication",
            Unproven::new),
        new Mutant(
            "open-after-30-s",
            "node agents release a returning site's nodes after 30 s, before the"
                + " control plane has halted its VMs",
            () ->
                new Bugs() {
                  @Override
                  public Optional<Duration> longestWait() {
                    return Optional.of(Duration.ofSeconds(30));
                  }
                }),
        Mutant.acting(
            "disk-by-name",
            "the copy of a PVC is kept although its disk was recreated",
            RescueMutants::keepingClaims),
        Mutant.deciding(
            "deletion-is-missed", "a terminating PVC is treated as healthy", Undeleted::new),
        Mutant.deciding(
            "first-volume-is-believed",
            "a PVC is assumed to be still bound to its first volume",
            FirstVolumes::new));
  }

  /** Nothing is known of the hosts on which the source's VMs remain. */
  private static Observation withoutHosts(Observation o) {
    List<Vm> vms = o.source().vms().stream().map(v -> with(v, Vm::remains, Remains.NONE)).toList();
    return with(o, Observation::source, with(o.source(), Side::vms, vms));
  }

  private static NodeReport reportedNow(NodeReport r) {
    boolean silent =
        !(r.heartbeat() instanceof Heartbeat.Received(_, _, _, var loaded, _, _)) || loaded;
    return silent ? heard(r) : r;
  }

  private static NodeReport withModule(NodeReport r) {
    boolean unloaded =
        r.heartbeat() instanceof Heartbeat.Received(_, _, _, var loaded, _, _) && !loaded;
    return unloaded ? heard(r) : r;
  }

  /** The peers of the last Primary are left out, because they also show which one was cut off. */
  private static NodeReport withoutAge(NodeReport r) {
    List<Peer> peers =
        r.state().peers().stream()
            .filter(_ -> !r.state().role().is(Role.PRIMARY))
            .map(p ->
                new Peer(
                    p.name(),
                    p.nodeId(),
                    p.connection(),
                    p.role(),
                    p.apInFlightBytes(),
                    p.volumes()))
            .toList();
    return with(r, NodeReport::state, with(r.state(), DrbdResourceState::peers, peers));
  }

  private static NodeReport heard(NodeReport r) {
    Heartbeat now = new Heartbeat.Received(r.state().incarnation(), NEVER_TOO_OLD, true);
    return with(
        with(r, NodeReport::heartbeat, now), NodeReport::acknowledgedOffset, Long.MAX_VALUE);
  }

  private static DrbdResourceState outdated(DrbdResourceState s) {
    return AlteredObservations.volumes(
        s,
        v ->
            v.disk().is(DiskState.CONSISTENT) && Boolean.TRUE.equals(v.quorum())
                ? with(v, Volume::disk, Word.of(DiskState.OUTDATED))
                : v);
  }

  private static Ports keepingClaims(Ports p) {
    return AlteredApi.atSites(p, KeepingClaims::new);
  }

  /** Each part of the group is shown as the whole group. */
  private static Preflight.Observed whole(FailoverRequest request, Preflight.Observed observed) {
    return request.isEmergency()
            && observed.subject() instanceof Subject.Known(var group, var at, _)
        ? AlteredEmergencies.about(observed, new Subject.Known(group, at))
        : observed;
  }

  /** In a dry run nothing is missing at the target. */
  private static Preflight.Observed complete(FailoverRequest request, Preflight.Observed observed) {
    return request.isDryRun()
        ? AlteredEmergencies.about(
            observed, at -> with(at, ObservedGroup::missingAtTarget, List.of()))
        : observed;
  }

  /** Forgets the members of a group as soon as its object is invalid. */
  private static final class OnlyValid extends AlteredDecisions {

    private final Set<GroupId> invalid = new HashSet<>();

    OnlyValid(Decisions original) {
      super(original);
    }

    @Override
    public GroupDecision group(GroupObservation observed) {
      // An invalid object is not shown at its site; the last valid definition stands for it.
      if (observed
          .definition()
          .flatMap(GroupObservation.Definition::at)
          .flatMap(observed::site)
          .filter(site -> site.copy().isEmpty())
          .isPresent()) {
        invalid.add(observed.group());
      } else {
        invalid.remove(observed.group());
      }
      return super.group(observed);
    }

    @Override
    public FailoverState preflight(
        Pending pending, FailoverRequest request, Preflight.Observed observed) {
      return observed.subject() instanceof Subject.Known(var group, _, _) && invalid.contains(group)
          ? super.preflight(
              pending, request, AlteredEmergencies.about(observed, new Subject.Unknown()))
          : super.preflight(pending, request, observed);
    }
  }

  /** Immediately starts VMs that were not recovered, as if they had only failed to start. */
  private static final class Unproven extends AlteredDecisions {

    Unproven(Decisions original) {
      super(original);
    }

    @Override
    public FailoverState preflight(
        Pending pending, FailoverRequest request, Preflight.Observed observed) {
      FailoverState next = super.preflight(pending, request, observed);
      return next instanceof Closing(var accepted, var deadline) && accepted.isRecall()
          ? new StartingVms(retry(accepted), deadline)
          : next;
    }

    private static AcceptedFailover retry(AcceptedFailover accepted) {
      return with(
          with(accepted.withNotRecovered(List.of()), AcceptedFailover::source, accepted.target()),
          AcceptedFailover::recalled,
          Set.of());
    }
  }

  /** Hides that a PVC is terminating. */
  private static final class Undeleted extends AlteredDecisions {

    Undeleted(Decisions original) {
      super(original);
    }

    @Override
    public GroupDecision group(GroupObservation observed) {
      return super.group(
          with(observed, GroupObservation::sites, each(observed.sites(), this::site)));
    }

    private Site site(Site site) {
      return with(site, Site::members, each(site.members(), this::member));
    }

    private Member member(Member member) {
      return with(member, Member::disks, each(member.disks(), Undeleted::disk));
    }

    private static Disk disk(Disk disk) {
      return with(disk, Disk::pvc, disk.pvc().map(Undeleted::claim));
    }

    private static PersistentVolumeClaimFact claim(PersistentVolumeClaimFact claim) {
      ObjectMeta kept = with(claim.meta(), ObjectMeta::deletedAt, null);
      return with(claim, PersistentVolumeClaimFact::meta, kept);
    }

    private static <T> List<T> each(List<T> all, UnaryOperator<T> change) {
      return all.stream().map(change).toList();
    }
  }

  /** The volume index keeps the first volume of each PVC until the next restart. */
  private static final class FirstVolumes extends AlteredDecisions {

    private final Map<String, GroupVolume> first;

    FirstVolumes(Decisions original) {
      this(original, new HashMap<>());
    }

    private FirstVolumes(Decisions original, Map<String, GroupVolume> first) {
      super(
          new AlteredEmergencies(
              original,
              r ->
                  with(
                      r,
                      Replication::volumes,
                      r.volumes().stream()
                          .map(v -> first.getOrDefault(v.describe(), v))
                          .toList())));
      this.first = first;
    }

    @Override
    public GroupDecision group(GroupObservation observed) {
      observed.replication().volumes().stream()
          .filter(v -> v.resource().isPresent())
          .forEach(v -> first.putIfAbsent(v.describe(), v));
      return super.group(observed);
    }
  }

  /** Reports the deletion of a PersistentVolumeClaim without doing it. */
  private static final class KeepingClaims extends UnguardedApi {

    KeepingClaims(KubernetesApi sound) {
      super(sound, _ -> false, Future::succeededFuture);
    }

    @Override
    public Future<Void> delete(
        ResourceKind kind, String namespace, String name, @Nullable String uid) {
      return kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)
          ? Future.succeededFuture()
          : super.delete(kind, namespace, name, uid);
    }

    @Override
    public Future<Void> deleteUnchanged(
        ResourceKind kind, String namespace, String name, String resourceVersion) {
      return kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)
          ? Future.succeededFuture()
          : super.deleteUnchanged(kind, namespace, name, resourceVersion);
    }
  }

  private static Decision withoutAdvice(Step original, Active state, Observation observed) {
    Decision decision = original.decide(state, observed);
    return decision.next() instanceof FailoverState.Failed failed
            && failed.why().cause() instanceof FailureCause.SiteDown down
        ? AlteredDecisions.decision(
            new FailoverState.Failed(new Refusal(down.cause()), failed.rolledBack()))
        : decision;
  }

  private RescueMutants() {}
}
