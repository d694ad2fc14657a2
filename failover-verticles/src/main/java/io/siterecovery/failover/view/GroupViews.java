package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.Findings;
import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.group.Departure;
import io.siterecovery.failover.core.group.DeploymentRestrictions;
import io.siterecovery.failover.core.group.DrbdTaints;
import io.siterecovery.failover.core.group.ExcessMembers;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Operation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.view.SiteLiveness.Speaker;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Puts together observations of groups from the facts of a deployment. */
public final class GroupViews {

    /** The last observation of a group, with the versions of the view. */
    private record Looked(long version, long factsVersion, GroupObservation seen) {}

    private final TenantView view;
    private final Tenant tenant;
    private final Function<ClusterId, Optional<Boolean>> fenceHolds;
    private final Function<GroupId, Findings> findings;
    private final Deployment deployment;
    private final GroupRegister register;
    private final GroupMembership rosters;
    private final MemberViews members;
    private final NewMembers newcomers;
    private final DepartureViews departures;
    private final TaintViews taints;
    private final SiteLiveness signs;
    private final Map<GroupId, Looked> looked = new HashMap<>();

    /**
     * @param fenceHolds whether our admission policy is in force on a cluster, if that is known
     * @param findings differences between a group's definitions at both sites
     */
    public GroupViews(
            TenantView view,
            Tenant tenant,
            Function<ClusterId, Optional<Boolean>> fenceHolds,
            Function<GroupId, Findings> findings) {
        this.view = view;
        this.tenant = tenant;
        this.fenceHolds = fenceHolds;
        this.findings = findings;
        this.deployment = new Deployment(view, tenant);
        this.register = new GroupRegister(view, tenant, sites(), deployment);
        this.rosters = new GroupMembership(view, tenant, register);
        this.taints = new TaintViews(view, tenant);
        this.members = new MemberViews(view, rosters, sites(), taints.keys());
        this.newcomers = new NewMembers(view, tenant, sites());
        this.departures = new DepartureViews(view, register, members, sites());
        this.signs = new SiteLiveness(view, sites());
    }

    public List<ClusterId> sites() {
        return List.of(new ClusterId(tenant.primary()), new ClusterId(tenant.dr()));
    }

    /** The diagnosis of each site; empty until anything is known of it. */
    public Map<ClusterId, Optional<Diagnosis>> diagnoses(Instant now) {
        return signs.diagnoses(now);
    }

    /** When a diagnosis may change without a new fact. */
    public Optional<Instant> lookAtSitesAgain(Instant now) {
        return signs.lookAgain(now);
    }

    /** Node agents whose reports on disks count now. */
    public Set<Speaker> speaking(Instant now) {
        return signs.speaking(now);
    }

    /** When the set of these agents may change without a new fact. */
    public Instant listenAgain(Instant now) {
        return signs.listenAgain(now);
    }

    /**
     * Every group that has an object or an ownership. An ownership that only has a history does not
     * count.
     */
    public Set<GroupId> groups() {
        return register.groups();
    }

    /** Discards the observations of groups that no longer exist. */
    public void keepOnly(Set<GroupId> groups) {
        looked.keySet().retainAll(groups);
    }

    /** Discards all observations. They are shared only while one change is processed. */
    public void forgetObservations() {
        looked.clear();
    }

    /** Discards everything that can be computed again from the facts. */
    public void rest() {
        forgetObservations();
        rosters.rest();
        departures.rest();
        register.rest();
    }

    /** Whether the facts are compressed. */
    public boolean isAtRest() {
        return view.isAtRest();
    }

    /** Updates the members of groups. Called before any reader of the change. */
    public void changed(Change change) {
        rosters.changed(change);
    }

    /** Groups that must be looked at after these changes, the most urgent first. */
    public List<GroupId> concerned(Collection<Change> changes) {
        Set<GroupId> concerned = new LinkedHashSet<>();
        changes.forEach(change -> concerned.addAll(rosters.concerned(change)));
        if (concerned.size() < 2) {
            return List.copyOf(concerned);
        }
        Map<Urgency, List<GroupId>> byUrgency = new TreeMap<>();
        concerned.forEach(
                group ->
                        byUrgency
                                .computeIfAbsent(urgency(group), _ -> new ArrayList<>())
                                .add(group));
        return byUrgency.values().stream().flatMap(List::stream).toList();
    }

    /** Groups with a VM whose definition has changed, but nothing else. */
    public Collection<GroupId> with(Change.Rewritten change) {
        return rosters.with(change.vm().namespace(), Set.of(change.vm().name()));
    }

    /** The number of VMs in the smallest group whose VMs have changed; 0 for any other change. */
    public int groupSize(Change change) {
        if (!(change instanceof Change.Machines || change instanceof Change.Running)) {
            return 0;
        }
        return rosters.concerned(change).stream().mapToInt(this::size).min().orElse(0);
    }

    /** Prefers the last observation, because reading the definition compares all its members. */
    private int size(GroupId group) {
        Looked last = looked.get(group);
        return last != null
                ? last.seen().sites().getFirst().members().size()
                : register.definition(group).map(d -> d.spec().virtualMachines().size()).orElse(0);
    }

    /** The group of a VM. */
    public Optional<GroupId> memberOf(String namespace, String vm) {
        return rosters.memberOf(namespace, vm);
    }

    /**
     * Whether a group without an object does not exist. Objects of a silent site are known, unless
     * they are as recent as its silence. If no site answers, this instance may be cut off itself.
     */
    public boolean absenceCounts(Instant now) {
        return hubComplete()
                && sites().stream().anyMatch(this::known)
                && sites().stream().allMatch(site -> known(site) || isSilent(site, now));
    }

    private boolean isSilent(ClusterId site, Instant now) {
        return view.reachability(site.name())
                .filter(r -> !r.reachable())
                .filter(r -> r.since().plus(Diagnosis.TO_CONFIRM).isBefore(now))
                .isPresent();
    }

    /** Whether the deployment is being removed, or gives the group's namespace back. */
    public boolean leaving(GroupId group) {
        return deployment.leaving(group.namespace());
    }

    /** The namespaces that the deployment still has; null: all. */
    public @Nullable List<String> namespaces() {
        return deployment.unlisted().kept();
    }

    /** Reasons why namespaces that are no longer listed are not given back yet. */
    public Collection<String> namespaceBlockers() {
        return deployment.unlisted().blockers().values();
    }

    public boolean hubComplete() {
        return view.reachability(FactKey.QUORUM).filter(ReachabilityFact::complete).isPresent();
    }

    public boolean isHubSilent() {
        return view.reachability(FactKey.QUORUM).filter(hub -> !hub.reachable()).isPresent();
    }

    public boolean known(ClusterId site) {
        return view.reachability(site.name())
                .filter(r -> r.complete() && r.reachable())
                .isPresent();
    }

    /**
     * The resourceVersion of a group's object; empty if there is none.
     *
     * @param site empty: the object in {@code dr-<d>}
     */
    public String resourceVersion(GroupId group, Optional<ClusterId> site) {
        return view.resourceVersion(
                site.map(ClusterId::name).orElse(FactKey.QUORUM),
                new Named(
                        ResourceKind.PROTECTION_GROUP,
                        site.isPresent() ? group.namespace() : tenant.namespace(),
                        group.name()));
    }

    /** Whether a site answers, and not all of what it has is known yet. */
    public boolean isBeingListed() {
        return sites().stream()
                .flatMap(site -> view.reachability(site.name()).stream())
                .anyMatch(site -> site.reachable() && !site.complete());
    }

    public Optional<OwnershipSeen> ownership(GroupId group) {
        return register.ownership(group);
    }

    public boolean isInOperation(GroupId group) {
        return ownership(group).filter(o -> o.ownership().lock().isPresent()).isPresent();
    }

    /** The lock of an operation that has ended or is gone. */
    public Optional<Ownership.Lock> lockOfEnded(GroupId group) {
        return ownership(group)
                .flatMap(seen -> seen.ownership().lock())
                .filter(
                        lock ->
                                operation(lock)
                                        .filter(failover -> !RequestPolicy.hasEnded(failover))
                                        .isEmpty());
    }

    /** The Failover in {@code dr-<d>} that has the lock. */
    public Optional<CustomResourceFact> operation(Ownership.Lock lock) {
        return view.get(
                        CustomResourceFact.class,
                        FactKey.QUORUM,
                        ResourceKind.FAILOVER,
                        tenant.namespace(),
                        lock.failover())
                .filter(failover -> failover.meta().uid().equals(lock.uid()));
    }

    /** The ownership's epoch; 0 while no site holds the group. */
    public long epoch(GroupId group) {
        return ownership(group).map(o -> o.ownership().epoch()).orElse(0L);
    }

    /** Groups that an operation moves to a site and has not started there yet. */
    public Set<GroupId> movingTo(ClusterId site) {
        Set<GroupId> moving = new HashSet<>();
        for (GroupId group : groups()) {
            ownership(group)
                    .filter(
                            o ->
                                    o.ownership().holder() instanceof Holder.Moving(_, var to)
                                            && to.equals(site))
                    .ifPresent(_ -> moving.add(group));
        }
        return moving;
    }

    /** Usage of the limited resources. */
    public HeldGroups held() {
        return register.held();
    }

    /** The group's object in {@code dr-<d>}, if it is defined there. */
    public Optional<Copy> hubCopy(GroupId group) {
        return register.hubCopy(group);
    }

    /** Whether the group is defined in {@code dr-<d>}, even if that object is invalid now. */
    public boolean isWrittenAtHub(GroupId group) {
        return register.definition(group).filter(d -> d.at().isEmpty()).isPresent();
    }

    /** The fault in a group's definition; empty if it is valid. */
    public Optional<String> fault(GroupId group) {
        return register.fault(group);
    }

    /** The fault in an object in {@code dr-<d>}; empty if it is valid. */
    public Optional<String> hubFault(String name) {
        return register.hubFault(name);
    }

    /** The priority of the group's calls. */
    public Urgency urgency(GroupId group) {
        return register.definition(group)
                .map(d -> d.spec().priority())
                .map(Urgency::ofPriority)
                .orElse(Urgency.NORMAL);
    }

    /** The schedule of the group's tests, if it has one. */
    public Optional<TestSchedule> testSchedule(GroupId group) {
        return register.definition(group).map(d -> d.spec().testSchedule());
    }

    public boolean hasDrbdTaints(ClusterId site) {
        return taints.any(site);
    }

    /** Nodes of a site that stay closed until the control plane releases DRBD resources there. */
    public Set<String> unreleasedNodes(ClusterId site) {
        return taints.unreleased(site);
    }

    /** Adds to the taints whether DRBD's agents are about to remove them. */
    public Taints withCause(List<NodeTaint> inTheWay, ClusterId site) {
        return taints.withCause(inTheWay, site);
    }

    /** Keys of the taints that DRBD's agents set. */
    public Set<String> drbdTaints() {
        return taints.keys();
    }

    /** Whether one of these nodes has data of the group's disks. */
    public boolean carried(GroupId group, ClusterId site, Set<String> nodes, Instant now) {
        return observe(group, "", now).replication().reports().stream()
                .filter(NodeReport::hasDisk)
                .anyMatch(r -> r.cluster().equals(site) && nodes.contains(r.node()));
    }

    /** The group, and VMs that carry its claim although its definition does not list them. */
    public Departure.Seen departing(GroupObservation seen, Optional<Instant> goneSince) {
        return departures.of(seen, goneSince, leaving(seen.group()));
    }

    /**
     * The observation of a group. It is put together once for each version of the view, because
     * several capabilities need it.
     */
    public GroupObservation observe(GroupId group, String instanceId, Instant now) {
        Looked last = looked.get(group);
        if (last != null
                && last.version() == view.version()
                && isStillSo(last.seen(), instanceId)) {
            return last.seen().at(now);
        }
        GroupObservation seen = look(group, instanceId, now);
        looked.put(group, new Looked(view.version(), view.factsVersion(), seen));
        return seen;
    }

    /** Whether the parts that are not in the view are unchanged. */
    private boolean isStillSo(GroupObservation seen, String instanceId) {
        return seen.instanceId().equals(instanceId)
                && seen.definitions().equals(findings.apply(seen.group()))
                && seen.sites().stream()
                        .allMatch(s -> s.fenceHolds().equals(fenceHolds.apply(s.cluster())));
    }

    private GroupObservation look(GroupId group, String instanceId, Instant now) {
        Optional<OwnershipSeen> ownership = ownership(group);
        boolean held = ownership.filter(GroupRegister::isHeld).isPresent();
        Optional<Definition> written = register.definition(group);
        List<String> named = register.members(group, written);
        ExcessMembers surplus = held ? newcomers.surplus(group, named) : ExcessMembers.NONE;
        Optional<Definition> definition =
                written.map(
                        d ->
                                new Definition(
                                        d.at(),
                                        d.meta(),
                                        surplus.without(d.spec()),
                                        register.origin(d)));
        List<String> present = surplus.without(named);
        List<Site> sites = sites().stream().map(c -> site(c, group, present)).toList();
        Replication replication = new Replications(view, tenant).of(sites, ownership);
        Optional<Operation> operation =
                ownership.flatMap(o -> o.ownership().lock()).flatMap(register::operation);
        DrbdTaints closed = taints.of(group, sites, replication);
        return new GroupObservation(
                now,
                tenant.name(),
                instanceId,
                group,
                // While an object is invalid, its last valid definition applies in full.
                hubComplete()
                        && (written.isPresent()
                                || !(register.isMisfit(group) || register.awaitsRestore(group))),
                definition,
                ownership,
                operation,
                sites,
                replication,
                operation.filter(Operation::emergency).isPresent()
                        ? closed.toleratingAll(taints.keys())
                        : closed,
                findings.apply(group),
                view.pastMoves(group),
                standing(held, present).with(surplus),
                view.pastTests(group));
    }

    /** The restrictions for the group. Usage is counted only if the group may exceed a limit. */
    private DeploymentRestrictions standing(boolean held, List<String> members) {
        if (held || !tenant.granted().limited()) {
            return deployment.standing();
        }
        HeldGroups all = held();
        return deployment.standing(all.groups(), all.machines(), members.size());
    }

    /** Members are the largest part of an observation, and heartbeats do not change them. */
    private List<Member> members(ClusterId cluster, GroupId group, List<String> names) {
        return Optional.ofNullable(looked.get(group))
                .filter(last -> last.factsVersion() == view.factsVersion())
                .flatMap(last -> last.seen().site(cluster))
                .map(Site::members)
                .filter(known -> known.stream().map(Member::name).toList().equals(names))
                .orElseGet(
                        () -> {
                            Set<String> all = new LinkedHashSet<>(names);
                            return names.stream()
                                    .map(name -> members.of(cluster, group, name, all))
                                    .toList();
                        });
    }

    private Site site(ClusterId cluster, GroupId group, List<String> names) {
        Optional<ReachabilityFact> reach = view.reachability(cluster.name());
        return new Site(
                cluster,
                reach.filter(ReachabilityFact::reachable).isPresent(),
                reach.filter(ReachabilityFact::complete).isPresent(),
                register.siteCopy(cluster, group),
                members(cluster, group, names),
                view.get(
                        FenceFact.class,
                        cluster.name(),
                        ResourceKind.CONFIG_MAP,
                        group.namespace(),
                        ApiGroups.FENCE),
                fenceHolds.apply(cluster),
                unreleasedNodes(cluster),
                new Replications(view, tenant).ofReplacement(cluster));
    }
}
