package io.siterecovery.failover.core.group;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.Finding;
import io.siterecovery.failover.core.definition.Findings;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.Meant;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.Host;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.BootOrder;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that is known about a group at one moment.
 *
 * @param hubComplete whether the objects of the quorum cluster were all listed, so that a missing
 *     definition or GroupOwnership does not exist
 * @param definition the user's definition of the group; empty if it was deleted
 * @param operation the running Failover that has the lock
 * @param sites the site with the role {@code primary} comes first
 * @param definitions findings about the copies of definitions at the site that does not hold the
 *     group
 * @param past durations of the group's earlier failovers
 * @param standing restrictions of the deployment that affect the group
 * @param tested results of the group's TestFailovers that still exist
 */
public record GroupObservation(
        Instant now,
        String deployment,
        String instanceId,
        GroupId group,
        boolean hubComplete,
        Optional<Definition> definition,
        Optional<OwnershipSeen> ownership,
        Optional<Operation> operation,
        List<Site> sites,
        Replication replication,
        DrbdTaints taints,
        Findings definitions,
        PastMoves past,
        DeploymentRestrictions standing,
        List<LastTest> tested) {

    /**
     * The user's definition of the group, which decides what happens to it.
     *
     * @param at cluster on which the definition was created; empty for {@code dr-<d>}
     * @param origin that cluster as a {@link CopyOrigin}; empty if it is not known
     */
    public record Definition(
            Optional<ClusterId> at, ObjectMeta meta, ProtectionGroupSpec spec, String origin) {

        public Definition(Optional<ClusterId> at, ObjectMeta meta, ProtectionGroupSpec spec) {
            this(at, meta, spec, "");
        }

        public boolean paused() {
            return Boolean.TRUE.equals(spec.paused());
        }

        public boolean wishesStopped() {
            return "stopped".equals(spec.desiredState());
        }
    }

    /**
     * @param emergency whether all VMs at the source stop at once, without regard to the boot order
     */
    public record Operation(String uid, String step, boolean emergency) {
        public Operation(String uid, String step) {
            this(uid, step, false);
        }
    }

    /**
     * The observed state of one site.
     *
     * @param complete whether all objects of the site were listed since the watchers started
     * @param fenceHolds whether an admission policy refuses to start the VMs in the fence; empty if
     *     that is not known
     * @param unreleasedNodes nodes that returned after a loss, and stay closed to new pods until
     *     the control plane releases DRBD resources there
     * @param replacement present if this cluster replaced a lost one: its nodes that have an agent
     */
    public record Site(
            ClusterId cluster,
            boolean reachable,
            boolean complete,
            Optional<Copy> copy,
            List<Member> members,
            Optional<FenceFact> fence,
            Optional<Boolean> fenceHolds,
            Set<String> unreleasedNodes,
            Optional<List<Host>> replacement) {

        public Site {
            members = byName(members);
        }

        private static Indexed<Member> byName(List<Member> members) {
            return Indexed.by(Member::name, members);
        }

        /** The member of this name; empty if the group does not list it. */
        public Optional<Member> member(String name) {
            List<Member> named = byName(members).with(name);
            return named.isEmpty() ? Optional.empty() : Optional.of(named.getFirst());
        }

        public Site(
                ClusterId cluster,
                boolean reachable,
                boolean complete,
                Optional<Copy> copy,
                List<Member> members,
                Optional<FenceFact> fence,
                Optional<Boolean> fenceHolds,
                Set<String> unreleasedNodes) {
            this(
                    cluster,
                    reachable,
                    complete,
                    copy,
                    members,
                    fence,
                    fenceHolds,
                    unreleasedNodes,
                    Optional.empty());
        }

        public Site(
                ClusterId cluster,
                boolean reachable,
                boolean complete,
                Optional<Copy> copy,
                List<Member> members,
                Optional<FenceFact> fence,
                Optional<Boolean> fenceHolds) {
            this(cluster, reachable, complete, copy, members, fence, fenceHolds, Set.of());
        }

        /** Whether an object that was not seen at this site does not exist there. */
        public boolean known() {
            return reachable && complete;
        }

        Site with(Predicate<Member> which) {
            return new Site(
                    cluster,
                    reachable,
                    complete,
                    copy,
                    members.stream().filter(which).toList(),
                    fence,
                    fenceHolds,
                    unreleasedNodes,
                    replacement);
        }

        public Optional<Claim> fencedBy(String vm) {
            return fence.map(f -> f.claims().get(vm)).flatMap(Claim::parse);
        }

        public boolean anyRunning() {
            return members.stream().anyMatch(m -> m.power() != Power.DOWN);
        }

        /** Whether the cluster would start any VM of the group by itself. */
        public boolean anyMeant() {
            return members.stream().flatMap(m -> m.vm().stream()).anyMatch(vm -> !vm.halted());
        }
    }

    /** The ProtectionGroup object on a workload cluster. */
    public record Copy(ObjectMeta meta, ProtectionGroupSpec spec, ProtectionGroupStatus status) {

        public boolean madeByUs() {
            return meta.annotations().containsKey(ApiGroups.COPY_OF);
        }

        /** Whether this is our copy of the object with the given uid. */
        public boolean isOf(String uid) {
            return uid.equals(meta.annotations().get(ApiGroups.COPY_OF));
        }
    }

    /** The same observation with another time. */
    public GroupObservation at(Instant moment) {
        return moment.equals(now) ? this : with(moment, ownership, sites, replication, definitions);
    }

    /**
     * The observation reduced to some VMs. If all of them were left behind, the group appears as
     * held by the site where they are, because a failover of these VMs starts there.
     */
    public GroupObservation of(Set<String> vms) {
        return with(
                now,
                ownership.map(o -> seenFromBehind(o, vms)),
                sites.stream().map(site -> site.with(m -> vms.contains(m.name()))).toList(),
                replication.of(vms),
                definitions.of(finding -> concerns(finding, vms)));
    }

    private GroupObservation with(
            Instant moment,
            Optional<OwnershipSeen> owned,
            List<Site> shown,
            Replication replicas,
            Findings found) {
        return new GroupObservation(
                moment,
                deployment,
                instanceId,
                group,
                hubComplete,
                definition,
                owned,
                operation,
                shown,
                replicas,
                taints,
                found,
                past,
                standing,
                tested);
    }

    /** Whether one of the VMs needs the object of the finding. */
    private boolean concerns(Finding finding, Set<String> vms) {
        Named id = finding.id();
        return sites.stream()
                .flatMap(site -> site.members().stream())
                .filter(member -> vms.contains(member.name()))
                .anyMatch(member -> member.needs(id));
    }

    private OwnershipSeen seenFromBehind(OwnershipSeen seen, Set<String> vms) {
        Ownership ownership = seen.ownership();
        Optional<ClusterId> other =
                sites.stream()
                        .map(Site::cluster)
                        .filter(site -> !ownership.holder().isAt(site))
                        .findFirst();
        boolean behind =
                ownership.holder() instanceof Holder.At
                        && !vms.isEmpty()
                        && leftBehindAt(ownership.holder().home().orElseThrow()).containsAll(vms);
        return behind && other.isPresent()
                ? new OwnershipSeen(
                        seen.uid(), seen.resourceVersion(), ownership.seenFrom(other.get()))
                : seen;
    }

    /** The cluster that holds the group; empty if the group is unclaimed or moving. */
    public Optional<ClusterId> holder() {
        return ownership
                .map(o -> o.ownership().holder())
                .flatMap(h -> h instanceof Holder.At(var at) ? Optional.of(at) : Optional.empty());
    }

    /**
     * VMs that stay stopped at a site although the group may run there, until a Failover has proven
     * that they may run.
     */
    public Set<String> leftBehindAt(ClusterId site) {
        Set<String> left = ownership.map(o -> o.ownership().leftBehindAt(site)).orElse(Set.of());
        Set<String> joined = new MisplacedMembers(this).unprovenAt(site);
        return joined.isEmpty()
                ? left
                : Stream.concat(left.stream(), joined.stream()).collect(Collectors.toSet());
    }

    /** The state of a site in the form that decisions about a Failover use. */
    public Side side(Site site) {
        WaitingVms waiting = GroupPolicy.waiting(this, site);
        MisplacedMembers misplaced = new MisplacedMembers(this);
        Map<String, Duration> timeouts = startTimeouts();
        // An operation does not wait for a VM that joined after its Grant: that needs a new order.
        Set<String> left =
                ownership.map(o -> o.ownership().leftBehindAt(site.cluster())).orElse(Set.of());
        List<String> unproven =
                ownership.flatMap(o -> o.ownership().lock()).stream()
                        .flatMap(_ -> misplaced.unprovenAt(site.cluster()).stream())
                        .filter(vm -> !left.contains(vm))
                        .sorted()
                        .toList();
        RestingVms resting = new RestingVms(this);
        return new Side(
                site.known(),
                site.members().stream()
                        .filter(m -> !left.contains(m.name()) && !unproven.contains(m.name()))
                        .map(
                                m ->
                                        new Vm(
                                                m.name(),
                                                m.vm().isPresent(),
                                                misplaced.includes(site, m)
                                                        ? Power.DOWN
                                                        : m.powerMeant(site),
                                                m.claim(),
                                                site.fencedBy(m.name()),
                                                waiting.shown(m.name()),
                                                Optional.ofNullable(timeouts.get(m.name())),
                                                new Remains(m.hosts(), m.halted(), m.problem()),
                                                resting.areMeantToRest(site, m),
                                                m.disks().stream()
                                                        .filter(d -> d.pvc().isEmpty())
                                                        .map(d -> d.claim())
                                                        .toList()))
                        .toList(),
                meant(site),
                false,
                unproven,
                site.unreleasedNodes());
    }

    /**
     * The spec whose {@code desiredState} counts at a site. An object of the other site does not
     * count: it says {@code stopped} there while the group runs here. It may be all there is, when
     * a group was restored from a backup and not copied yet.
     */
    Optional<ProtectionGroupSpec> specAt(Site site) {
        return site.copy()
                .map(Copy::spec)
                .or(
                        () ->
                                definition
                                        .filter(d -> d.at().isEmpty() || isAt(d, site))
                                        .map(Definition::spec));
    }

    private static boolean isAt(Definition definition, Site site) {
        return definition.at().filter(site.cluster()::equals).isPresent();
    }

    private Meant meant(Site site) {
        return specAt(site).filter(spec -> "stopped".equals(spec.desiredState())).isPresent()
                ? Meant.STOPPED
                : Meant.RUNNING;
    }

    BootOrder bootOrder() {
        return BootOrder.of(wished());
    }

    /** Start timeouts of the VMs that have their own. */
    private Map<String, Duration> startTimeouts() {
        Map<String, Duration> timeouts = new HashMap<>();
        for (ProtectionGroupSpec.Member member : wished()) {
            if (member.startTimeoutSeconds() != null) {
                timeouts.put(member.name(), Duration.ofSeconds(member.startTimeoutSeconds()));
            }
        }
        return timeouts;
    }

    /** The members in the user's definition, or in a copy if the definition was deleted. */
    private List<ProtectionGroupSpec.Member> wished() {
        return definition
                .map(Definition::spec)
                .or(
                        () ->
                                sites.stream()
                                        .flatMap(s -> s.copy().stream())
                                        .map(Copy::spec)
                                        .findFirst())
                .map(ProtectionGroupSpec::virtualMachines)
                .orElse(List.of());
    }

    public Optional<Site> site(ClusterId cluster) {
        return sites.stream().filter(s -> s.cluster().equals(cluster)).findAny();
    }
}
