package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.group.membership.LeftoverFence;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.Outage;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.view.SiteLiveness.ReportingAgent;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.ViewLag;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the capabilities' questions about the groups and sites of a deployment. */
public final class GroupViews {

  private final TenantView view;
  private final Tenant tenant;
  private final Deployment deployment;
  private final GroupRegister register;
  private final GroupMembership rosters;
  private final MemberViews members;
  private final MemberRemovalViews removals;
  private final TaintViews taints;
  private final SiteLiveness liveness;
  private final GroupObserver observer;

  /**
   * @param fenceEnforced whether our admission policy is enforced on a cluster, if known
   * @param syncProblems differences between a group's definitions at both sites
   */
  public GroupViews(
      TenantView view,
      Tenant tenant,
      Function<ClusterId, Optional<Boolean>> fenceEnforced,
      Function<GroupId, SyncResult> syncProblems) {
    this.view = view;
    this.tenant = tenant;
    this.deployment = new Deployment(view, tenant);
    this.register = new GroupRegister(view, tenant, sites(), deployment);
    this.rosters = new GroupMembership(view, tenant, register);
    this.taints = new TaintViews(view, tenant);
    this.members = new MemberViews(view, rosters, sites(), taints.keys());
    this.removals = new MemberRemovalViews(view, register, members, sites());
    this.liveness =
        new SiteLiveness(
            view,
            sites(),
            Objects.requireNonNullElse(tenant.zone().acceptedDrbdVersions(), List.of()));
    this.observer =
        new GroupObserver(
            view, tenant, deployment, register, members, taints, fenceEnforced, syncProblems);
  }

  public List<ClusterId> sites() {
    return List.of(new ClusterId(tenant.primary()), new ClusterId(tenant.dr()));
  }

  /** The diagnosis of each site; empty until anything is known of it. */
  public Map<ClusterId, Optional<Diagnosis>> diagnoses(Instant now) {
    return liveness.diagnoses(now);
  }

  public ViewLag lag() {
    return view.lag();
  }

  /** When a diagnosis may change without a new fact. */
  public Optional<Instant> nextSiteCheck(Instant now) {
    return liveness.nextCheck(now);
  }

  /** Node agents whose reports on disks count now. */
  public Set<ReportingAgent> reportingAgents(Instant now) {
    return liveness.reportingAgents(now);
  }

  /** When the set of these agents may change without a new fact. */
  public Instant nextAgentCheck(Instant now) {
    return liveness.nextAgentCheck(now);
  }

  /**
   * Every group that has an object or an ownership. An ownership that only has a history does not
   * count.
   */
  public Set<GroupId> groups() {
    return register.groups();
  }

  /** Discards the observations of groups that no longer exist. */
  public void retainOnly(Set<GroupId> groups) {
    observer.retainOnly(groups);
  }

  /** Drops cached results, which would otherwise keep deleted objects in memory. */
  public void dropCaches() {
    observer.retainOnly(Set.of());
    removals.dropCaches();
    register.dropCaches();
  }

  /** Updates the members of groups. Called before any reader of the change. */
  public void changed(Change change) {
    rosters.changed(change);
  }

  /** The groups affected by these changes, most urgent first. */
  public List<GroupId> affected(Collection<Change> changes) {
    Set<GroupId> concerned = new LinkedHashSet<>();
    changes.forEach(change -> concerned.addAll(rosters.affected(change)));
    if (concerned.size() < 2) {
      return List.copyOf(concerned);
    }
    Map<Urgency, List<GroupId>> byUrgency = new TreeMap<>();
    concerned.forEach(
        group -> byUrgency.computeIfAbsent(urgency(group), _ -> new ArrayList<>()).add(group));
    return byUrgency.values().stream().flatMap(List::stream).toList();
  }

  /** Groups with a VM whose definition has changed, but nothing else. */
  public Collection<GroupId> with(Change.Rewritten change) {
    return rosters.with(change.vm().namespace(), Set.of(change.vm().name()));
  }

  /** Groups with a VM whose disks' counters have changed, but nothing else. */
  public Collection<GroupId> with(Change.Written change) {
    return rosters.with(change.namespace(), change.vms());
  }

  /** The number of VMs in the smallest group whose VMs have changed; 0 for any other change. */
  public int groupSize(Change change) {
    if (!(change instanceof Change.Machines
        || change instanceof Change.Running
        || change instanceof Change.Written)) {
      return 0;
    }
    return rosters.affected(change).stream().mapToInt(observer::size).min().orElse(0);
  }

  /** The number of VMs in a group. */
  public int size(GroupId group) {
    return observer.size(group);
  }

  /** What a VM needs of a site. */
  public Demand demand(ClusterId site, SiteObjectName vm, VirtualMachineDefinition definition) {
    return members.demand(site, vm, definition);
  }

  public Nodes nodes(ClusterId site) {
    return members.nodes(site);
  }

  /** The group of a VM. */
  public Optional<GroupId> memberOf(String namespace, String vm) {
    return rosters.memberOf(namespace, vm);
  }

  /**
   * Whether a group without an object can be assumed not to exist. An unreachable site's objects
   * are known, except those created just before it became unreachable. If no site is reachable,
   * this instance may itself be partitioned.
   */
  public boolean absenceCounts(Instant now) {
    return isQuorumListed()
        && sites().stream().anyMatch(this::known)
        && sites().stream().allMatch(site -> known(site) || isUnreachable(site, now));
  }

  /** Whether a site is confirmed to be unreachable. A new instance first reports every site so. */
  public boolean isUnreachable(ClusterId site, Instant now) {
    return view.reachability(site.name())
        .filter(r -> !r.reachable())
        .filter(r -> r.since().plus(Diagnosis.TO_CONFIRM).isBefore(now))
        .isPresent();
  }

  /** Whether the deployment is being removed, and nothing blocks that. */
  public boolean isBeingRemoved() {
    return deployment.isBeingRemoved();
  }

  /** Whether the deployment is being removed, or is releasing the group's namespace. */
  public boolean leaving(GroupId group) {
    return deployment.leaving(group.namespace());
  }

  /** The namespaces that the deployment still has; null: all. */
  public @Nullable List<String> namespaces() {
    return deployment.unlisted().kept();
  }

  /** Why namespaces that are no longer listed have not been released yet. */
  public Collection<String> namespaceBlockers() {
    return deployment.unlisted().blockers().values();
  }

  /** The confirmed outage of Kafka that keeps all facts from arriving. */
  public Optional<Outage> staleBecause(Instant now) {
    return view.kafkaOutage().flatMap(_ -> Outage.ofAllSites(diagnoses(now).values()));
  }

  public boolean isQuorumListed() {
    return observer.isQuorumListed();
  }

  public boolean isQuorumUnreachable() {
    return view.reachability(FactKey.QUORUM)
        .filter(quorumCopy -> !quorumCopy.reachable())
        .isPresent();
  }

  public boolean known(ClusterId site) {
    return view.reachability(site.name()).filter(r -> r.complete() && r.reachable()).isPresent();
  }

  /**
   * The resourceVersion of a group's object; empty if there is none.
   *
   * @param site empty: the object in {@code dr-<d>}
   */
  public String resourceVersion(GroupId group, Optional<ClusterId> site) {
    return view.resourceVersion(
        site.map(ClusterId::name).orElse(FactKey.QUORUM),
        new ObjectRef(
            ResourceKind.PROTECTION_GROUP,
            site.isPresent() ? group.namespace() : tenant.namespace(),
            group.name()));
  }

  /** Whether a reachable site has not been fully listed yet. */
  public boolean isBeingListed() {
    return sites().stream()
        .flatMap(site -> view.reachability(site.name()).stream())
        .anyMatch(site -> site.reachable() && !site.complete());
  }

  public Optional<ObservedOwnership> ownership(GroupId group) {
    return register.ownership(group);
  }

  public boolean isInOperation(GroupId group) {
    return ownership(group).filter(o -> o.ownership().lock().isPresent()).isPresent();
  }

  /** The unfinished Failover that has the group's lock. */
  public Optional<CustomResourceFact> lockHolder(GroupId group) {
    return ownership(group)
        .flatMap(observed -> observed.ownership().lock())
        .flatMap(this::operation)
        .filter(failover -> !RequestPolicy.hasEnded(failover));
  }

  /** Whether that Failover has {@code spec.hold}, and so gives way to an emergency failover. */
  public boolean hasHold(GroupId group) {
    return lockHolder(group)
        .filter(failover -> failover.spec().path("hold").asBoolean())
        .isPresent();
  }

  /** The group as its user defined it, on any cluster. */
  public Optional<Definition> definition(GroupId group) {
    return register.definition(group);
  }

  public Map<String, String> labels(GroupId group, Definition definition) {
    return register.labels(group, definition);
  }

  /** The lock of an operation that has ended or is gone. */
  public Optional<Ownership.Lock> lockOfEnded(GroupId group) {
    return ownership(group)
        .flatMap(observed -> observed.ownership().lock())
        .filter(lock ->
            operation(lock).filter(failover -> !RequestPolicy.hasEnded(failover)).isEmpty());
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

  /** The ownership epoch; 0 while the group has no active site. */
  public long epoch(GroupId group) {
    return ownership(group).map(o -> o.ownership().epoch()).orElse(0L);
  }

  /** Groups that are failing over to a site and have not been started there yet. */
  public Set<GroupId> movingTo(ClusterId site) {
    Set<GroupId> moving = new HashSet<>();
    for (GroupId group : groups()) {
      ownership(group)
          .filter(o -> o.ownership().owner() instanceof Owner.Moving(_, var to) && to.equals(site))
          .ifPresent(_ -> moving.add(group));
    }
    return moving;
  }

  /** Usage of the limited resources. */
  public ActiveGroups activeGroups() {
    return register.activeGroups();
  }

  /** The group's object in {@code dr-<d>}, if it is defined there. */
  public Optional<Copy> quorumCopy(GroupId group) {
    return register.quorumCopy(group);
  }

  /** The object with the most current status. That at an unreachable or returning site is old. */
  public Optional<Copy> currentObject(GroupId group) {
    record Stored(ClusterId site, Copy object) {}
    return sites().stream()
        .flatMap(site ->
            register.storedObject(site, group).map(object -> new Stored(site, object)).stream())
        .max(
            Comparator.comparing((Stored one) -> known(one.site()))
                .thenComparing(
                    one -> Objects.requireNonNullElse(one.object().status().ownershipEpoch(), 0L))
                .thenComparing(
                    one -> one.site().name().equals(one.object().status().activeCluster()))
                .thenComparing(one -> !one.object().isManagedCopy()))
        .map(Stored::object)
        .or(() -> quorumCopy(group));
  }

  /** Whether the group is defined in {@code dr-<d>}, even if that object is invalid now. */
  public boolean isDefinedOnQuorumCluster(GroupId group) {
    return register.definition(group).filter(d -> d.at().isEmpty()).isPresent();
  }

  /** The validation error in a group's definition; empty if it is valid. */
  public Optional<String> fault(GroupId group) {
    return register.fault(group);
  }

  /** Whether the object at a site is invalid, while a valid definition still applies. */
  public boolean hasInvalidEdit(ClusterId site, GroupId group) {
    return register.invalidEdit(site, group).isPresent();
  }

  /** The validation error in an object in {@code dr-<d>}; empty if it is valid. */
  public Optional<String> quorumFault(String name) {
    return register.quorumFault(name);
  }

  /** The priority of the group's calls. */
  public Urgency urgency(GroupId group) {
    return register
        .definition(group)
        .map(d -> d.spec().priority())
        .map(Urgency::ofPriority)
        .orElse(Urgency.NORMAL);
  }

  /** The groups that follow a plan when a site is recovered. */
  public Map<GroupId, PlanStage> planStages() {
    return observer.planStages();
  }

  /** The schedule of the group's tests, if it has one. */
  public Optional<TestSchedule> testSchedule(GroupId group) {
    return register.definition(group).map(d -> d.spec().testSchedule());
  }

  public boolean hasSnapshotSchedule(GroupId group) {
    return register.definition(group).map(d -> d.spec().snapshots()).isPresent();
  }

  /** Whether a scheduled snapshot is in progress at a reachable site. */
  public boolean isTakingSnapshot() {
    return view.snapshotsInProgress().anyMatch(snapshot -> known(snapshot.site()));
  }

  public boolean hasDrbdTaints(ClusterId site) {
    return taints.any(site);
  }

  /**
   * What the start guard lists for a group, as {@link FenceEntries}: its VMs, former members that
   * it has not released, and the PVCs of both.
   */
  public Set<String> guardedVms(GroupId group) {
    Set<String> vms = new HashSet<>(register.members(group, register.definition(group)));
    vms.addAll(register.marked(group));
    // A site can be lost right after a VM has joined, so its PVCs are listed before that. One that
    // is leaving can also join again while that site is unreachable.
    Set<String> listed = Set.copyOf(vms);
    for (String vm : listed) {
      if (!register.hasRecorded(group, vm)) {
        sites().stream()
            .flatMap(site -> members.of(site, group, vm, listed).fencedClaims())
            .forEach(claim -> vms.add(FenceEntries.ofClaim(claim)));
      }
    }
    ownership(group).stream()
        .flatMap(observed -> observed.ownership().recorded().values().stream())
        .flatMap(Set::stream)
        .forEach(claim -> vms.add(FenceEntries.ofClaim(claim)));
    return vms;
  }

  /** Adds to the taints whether DRBD's agents are about to remove them. */
  public Taints withCause(List<NodeTaint> blocking, ClusterId site) {
    return taints.withCause(blocking, site);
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

  /** The group, and the VMs that carry its fencing token but are no longer in its spec. */
  public MemberRemoval.Observed memberRemoval(
      GroupObservation observed, Optional<Instant> goneSince) {
    return removals.of(observed, goneSince, leaving(observed.group()));
  }

  /** The namespaces that have a fence at either site. */
  public Set<String> fencedNamespaces() {
    Set<String> namespaces = new TreeSet<>();
    sites().forEach(s -> namespaces.addAll(view.namespaces(s.name(), ResourceKind.CONFIG_MAP)));
    return namespaces;
  }

  /**
   * This deployment's entries in a namespace's fences whose VMs are in no group. There are none
   * unless all three clusters are known.
   *
   * @param vms the names to look up in a fence
   */
  public List<LeftoverFence> leftoverFences(
      String namespace, Function<FenceFact, Set<String>> vms) {
    return sites().stream().allMatch(this::known) && isQuorumListed()
        ? removals.leftovers(namespace, vms, vm -> memberOf(namespace, vm).isEmpty())
        : List.of();
  }

  /** The same for the entries of PVCs. */
  public List<LeftoverClaim> leftoverClaims(String namespace) {
    return sites().stream().allMatch(this::known) && isQuorumListed()
        ? removals.leftoverClaims(namespace)
        : List.of();
  }

  public GroupObservation observe(GroupId group, String instanceId, Instant now) {
    return observer.observe(group, instanceId, now);
  }

  /** The observation that a group would have if this VM were its only member. */
  public GroupObservation observeCandidate(GroupId group, String vm, Instant now) {
    return observer.observeCandidate(group, vm, now);
  }

  /** Why the VM may not be given these disks at a site. */
  public Optional<String> restoredPvcProblem(GroupId group, String site, FromSnapshot vm) {
    return new RestoredPvcs(view, site, group.namespace()).problem(vm);
  }
}
