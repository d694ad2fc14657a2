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
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.GroupSeen;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.group.Member.Disk;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.Beat;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.simulator.control.Bugs;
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

/** Bugs that prevent the start of sound VMs after the loss of a site, or give them a wrong disk. */
final class RescueMutants {

    private static final Instant NEVER_TOO_OLD = Instant.parse("2200-01-01T00:00:00Z");

    static List<Mutant> all() {
        return List.of(
                Mutant.deciding(
                        "last-words-count",
                        "the last report of a dead host counts as its present state",
                        sound -> AlteredEmergencies.reports(sound, RescueMutants::spokenNow)),
                Mutant.deciding(
                        "words-without-module",
                        "the last report of a host without DRBD's module counts as its present state",
                        sound -> AlteredEmergencies.reports(sound, RescueMutants::withModule)),
                Mutant.deciding(
                        "consistent-is-outdated",
                        "a replica that is Consistent for a moment is refused for good",
                        sound ->
                                new AlteredEmergencies(
                                        sound, r -> states(r, RescueMutants::outdated))),
                Mutant.deciding(
                        "replicas-have-no-age",
                        "a replica that was cut off is taken for as good as the others",
                        sound -> AlteredEmergencies.reports(sound, RescueMutants::withoutAge)),
                Mutant.seeing(
                        "dead-host-is-waited-for",
                        "VMs of a host that people say is off are waited for",
                        RescueMutants::withoutHosts),
                Mutant.deciding(
                        "all-or-none",
                        "an emergency is judged by the whole group, not VM by VM",
                        sound -> AlteredDecisions.preflight(sound, RescueMutants::whole)),
                Mutant.deciding(
                        "one-stray-ends-all",
                        "a group whose object has become invalid is taken for none",
                        OnlyValid::new),
                Mutant.deciding(
                        "dry-run-asks-less",
                        "a dry run does not look for what the target lacks",
                        sound -> AlteredDecisions.preflight(sound, RescueMutants::complete)),
                Mutant.doing(
                        "edits-stay-there",
                        "changes that people make in the copy of a group are not carried to the"
                                + " original",
                        (_, actions) ->
                                actions.stream()
                                        .filter(a -> !(a instanceof GroupEffect.Settle))
                                        .toList()),
                Mutant.deciding(
                        "joiners-stay-behind",
                        "a VM that joins after the move is started without a proof",
                        Unproven::new),
                new Mutant(
                        "open-after-30-s",
                        "node agents open the nodes of a site that returns after 30 s, although the"
                                + " control plane has not halted its VMs",
                        () ->
                                new Bugs() {
                                    @Override
                                    public Optional<Duration> longestWait() {
                                        return Optional.of(Duration.ofSeconds(30));
                                    }
                                }),
                Mutant.acting(
                        "disk-by-name",
                        "the copy of a claim is kept although its disk was made again",
                        RescueMutants::keepingClaims),
                Mutant.deciding(
                        "deletion-is-missed",
                        "a claim that is being deleted is taken for a sound one",
                        Undeleted::new),
                Mutant.deciding(
                        "first-volume-is-believed",
                        "a claim is taken to lead to the volume that it had first",
                        FirstVolumes::new));
    }

    /** Nothing is known of the hosts on which the source's VMs remain. */
    private static Observation withoutHosts(Observation o) {
        List<Vm> vms =
                o.source().vms().stream().map(v -> with(v, Vm::remains, Remains.NONE)).toList();
        return with(o, Observation::source, with(o.source(), Side::vms, vms));
    }

    private static NodeReport spokenNow(NodeReport r) {
        boolean silent = !(r.beat() instanceof Beat.Heard(_, _, _, var loaded)) || loaded;
        return silent ? heard(r) : r;
    }

    private static NodeReport withModule(NodeReport r) {
        boolean unloaded = r.beat() instanceof Beat.Heard(_, _, _, var loaded) && !loaded;
        return unloaded ? heard(r) : r;
    }

    /** The peers of the last Primary are left out, because they also show which one was cut off. */
    private static NodeReport withoutAge(NodeReport r) {
        List<Peer> peers =
                r.state().peers().stream()
                        .filter(_ -> !r.state().role().is(Role.PRIMARY))
                        .map(
                                p ->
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
        Beat now = new Beat.Heard(r.state().incarnation(), NEVER_TOO_OLD, true);
        return with(with(r, NodeReport::beat, now), NodeReport::seenThrough, Long.MAX_VALUE);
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
    private static Preflight.Seen whole(FailoverOrder order, Preflight.Seen seen) {
        return order.isEmergency() && seen.subject() instanceof Subject.Known(var group, var at, _)
                ? AlteredEmergencies.about(seen, new Subject.Known(group, at))
                : seen;
    }

    /** In a dry run nothing is missing at the target. */
    private static Preflight.Seen complete(FailoverOrder order, Preflight.Seen seen) {
        return order.isDryRun()
                ? AlteredEmergencies.about(
                        seen, at -> with(at, GroupSeen::missingAtTarget, List.of()))
                : seen;
    }

    /** Forgets the members of a group as soon as its object is invalid. */
    private static final class OnlyValid extends AlteredDecisions {

        private final Set<GroupId> invalid = new HashSet<>();

        OnlyValid(Decisions sound) {
            super(sound);
        }

        @Override
        public GroupDecision group(GroupObservation seen) {
            // An invalid object is not shown at its site; the last valid definition stands for it.
            if (seen.definition()
                    .flatMap(GroupObservation.Definition::at)
                    .flatMap(seen::site)
                    .filter(site -> site.copy().isEmpty())
                    .isPresent()) {
                invalid.add(seen.group());
            } else {
                invalid.remove(seen.group());
            }
            return super.group(seen);
        }

        @Override
        public FailoverState judge(Pending pending, FailoverOrder order, Preflight.Seen seen) {
            return seen.subject() instanceof Subject.Known(var group, _, _)
                            && invalid.contains(group)
                    ? super.judge(
                            pending, order, AlteredEmergencies.about(seen, new Subject.Unknown()))
                    : super.judge(pending, order, seen);
        }
    }

    /** VMs that were left behind are started at once, like VMs that only did not start. */
    private static final class Unproven extends AlteredDecisions {

        Unproven(Decisions sound) {
            super(sound);
        }

        @Override
        public FailoverState judge(Pending pending, FailoverOrder order, Preflight.Seen seen) {
            FailoverState next = super.judge(pending, order, seen);
            return next instanceof Closing(var plan, var deadline) && plan.isRecall()
                    ? new StartingVms(retry(plan), deadline)
                    : next;
        }

        private static FailoverPlan retry(FailoverPlan plan) {
            return with(
                    with(plan.leaving(List.of()), FailoverPlan::source, plan.target()),
                    FailoverPlan::recalled,
                    Set.of());
        }
    }

    /** Shows each claim as if it were not being deleted. */
    private static final class Undeleted extends AlteredDecisions {

        Undeleted(Decisions sound) {
            super(sound);
        }

        @Override
        public GroupDecision group(GroupObservation seen) {
            return super.group(with(seen, GroupObservation::sites, each(seen.sites(), this::site)));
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

    /** The index of volumes keeps the first volume of each claim until the next restart. */
    private static final class FirstVolumes extends AlteredDecisions {

        private final Map<String, GroupVolume> first;

        FirstVolumes(Decisions sound) {
            this(sound, new HashMap<>());
        }

        private FirstVolumes(Decisions sound, Map<String, GroupVolume> first) {
            super(
                    new AlteredEmergencies(
                            sound,
                            r ->
                                    with(
                                            r,
                                            Replication::volumes,
                                            r.volumes().stream()
                                                    .map(v -> first.getOrDefault(v.shown(), v))
                                                    .toList())));
            this.first = first;
        }

        @Override
        public GroupDecision group(GroupObservation seen) {
            seen.replication().volumes().stream()
                    .filter(v -> v.resource().isPresent())
                    .forEach(v -> first.putIfAbsent(v.shown(), v));
            return super.group(seen);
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

    private RescueMutants() {}
}
