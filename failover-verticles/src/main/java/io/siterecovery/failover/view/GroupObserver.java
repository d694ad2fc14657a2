package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.membership.Provisioning;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Membership;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.group.model.RoutineWork;
import io.siterecovery.failover.core.group.model.UnjoinedVms;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.failover.core.network.NetworkObservation;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.status.ReplacedDisk;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds observations of groups from the facts of a deployment. Each is cached per view version,
 * because several capabilities need it.
 */
final class GroupObserver {

  /** The last observation of a group, with the versions of the view. */
  private record CachedObservation(long version, long factsVersion, GroupObservation observed) {}

  private final TenantView view;
  private final Tenant tenant;
  private final Deployment deployment;
  private final GroupRegister register;
  private final MemberViews members;
  private final TaintViews taints;
  private final Function<ClusterId, Optional<Boolean>> fenceEnforced;
  private final Function<GroupId, SyncResult> syncProblems;
  private final List<ClusterId> clusters;
  private final NewMembers newcomers;
  private final NetworkMap networks;
  private final PlanStages stages;
  private final Map<GroupId, CachedObservation> observations = new HashMap<>();

  GroupObserver(
      TenantView view,
      Tenant tenant,
      Deployment deployment,
      GroupRegister register,
      MemberViews members,
      TaintViews taints,
      Function<ClusterId, Optional<Boolean>> fenceEnforced,
      Function<GroupId, SyncResult> syncProblems) {
    this.view = view;
    this.tenant = tenant;
    this.deployment = deployment;
    this.register = register;
    this.members = members;
    this.taints = taints;
    this.fenceEnforced = fenceEnforced;
    this.syncProblems = syncProblems;
    this.clusters = List.of(new ClusterId(tenant.primary()), new ClusterId(tenant.dr()));
    this.stages = new PlanStages(view, tenant.namespace());
    this.newcomers = new NewMembers(view, tenant, clusters);
    this.networks =
        NetworkMap.of(
            Objects.requireNonNullElse(tenant.zone().networkMappings(), List.of()),
            tenant::ownsNamespace);
  }

  void retainOnly(Set<GroupId> groups) {
    observations.keySet().retainAll(groups);
  }

  Map<GroupId, PlanStage> planStages() {
    return stages.all();
  }

  boolean isQuorumListed() {
    return view.reachability(FactKey.QUORUM).filter(ReachabilityFact::complete).isPresent();
  }

  /** Prefers the last observation, because reading the definition compares all its members. */
  int size(GroupId group) {
    CachedObservation last = observations.get(group);
    return last != null
        ? last.observed().sites().getFirst().members().size()
        : register.definition(group).map(d -> d.spec().virtualMachines().size()).orElse(0);
  }

  GroupObservation observe(GroupId group, String instanceId, Instant now) {
    CachedObservation last = observations.get(group);
    if (last != null
        && last.version() == view.version()
        && isCurrent(last.observed(), instanceId)) {
      return last.observed().at(now);
    }
    GroupObservation observed =
        buildObservation(
                group,
                register.members(group, register.definition(group)),
                /* isCandidate= */ false,
                instanceId,
                now)
            .after(last == null ? RoutineWork.NONE : last.observed().routine());
    observations.put(group, new CachedObservation(view.version(), view.factsVersion(), observed));
    return observed;
  }

  /** Whether the parts that are not in the view are unchanged. */
  private boolean isCurrent(GroupObservation observed, String instanceId) {
    return observed.instanceId().equals(instanceId)
        && observed.definitions().equals(syncProblems.apply(observed.group()))
        && observed.sites().stream()
            .allMatch(s -> s.fenceEnforced().equals(fenceEnforced.apply(s.cluster())));
  }

  GroupObservation observeCandidate(GroupId group, String vm, Instant now) {
    return buildObservation(group, List.of(vm), /* isCandidate= */ true, "", now);
  }

  private GroupObservation buildObservation(
      GroupId group, List<String> named, boolean isCandidate, String instanceId, Instant now) {
    Optional<ObservedOwnership> ownership = register.ownership(group);
    boolean held = ownership.filter(GroupRegister::hasActiveSite).isPresent();
    Optional<Definition> written = register.definition(group);

    ExcessMembers surplus = held ? newcomers.surplus(group, named) : ExcessMembers.NONE;
    List<String> present = surplus.without(named);
    List<Site> listed = clusters.stream().map(c -> site(c, group, present)).toList();
    Optional<Definition> definition =
        written.map(d ->
            new Definition(
                d.at(),
                d.meta(),
                surplus.without(d.spec()),
                register.origin(d),
                register.labels(group, d),
                listed.stream().allMatch(site -> site.object().isEmpty())
                    ? register.quorumCopy(group).map(GroupObservation.Copy::status)
                    : Optional.empty()));
    Predicate<String> isDead =
        node ->
            new Replications(view, tenant).of(listed, ownership).verdicts(now).of(node).isDead();
    PendingMembers pending =
        ownership
            .filter(_ -> !isCandidate)
            .map(ObservedOwnership::ownership)
            .flatMap(o -> Membership.of(listed, o, o.fencingToken(tenant.name(), group)))
            .map(members -> members.pending(group.namespace(), isDead))
            .orElse(PendingMembers.NONE)
            .and(isCandidate ? Map.of() : new Provisioning(group.namespace()).newVms(listed));
    List<Site> sites = listed.stream().map(pending::without).toList();
    List<String> selected =
        view.network().selection(group).ambiguous().stream()
            .filter(vm -> !isCandidate && !named.contains(vm))
            .toList();
    List<String> waiting =
        Stream.of(surplus.vms(), pending.vms().keySet(), selected)
            .flatMap(Collection::stream)
            .toList();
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
        isQuorumListed()
            && (written.isPresent()
                || !(register.isInvalid(group) || register.awaitsRestore(group))),
        definition,
        ownership,
        operation,
        sites,
        replication,
        operation.filter(Operation::emergency).isPresent()
            ? closed.toleratingAll(taints.keys())
            : closed,
        syncProblems.apply(group),
        view.pastFailovers(group),
        PreflightGate.ofGroup(view, tenant, group, sites)
            .filter(_ -> !held)
            .orElseGet(() -> restrictions(held, present))
            .with(surplus, pending, unjoined(group, waiting, ownership))
            .expecting(tenant.granted().protocol(), tenant.usesDrbdOperator()),
        view.pastTests(group),
        network(group),
        view.network().selection(group),
        Optional.ofNullable(stages.all().get(group)),
        view.snapshots(group),
        RoutineWork.NONE,
        replacedDisks(group, sites, ownership),
        replication.volumes().stream()
            .flatMap(volume -> volume.resource().stream())
            .filter(view.unforcedSyncs()::contains)
            .collect(Collectors.toSet()));
  }

  private List<ReplacedDisk> replacedDisks(
      GroupId group, List<Site> sites, Optional<ObservedOwnership> ownership) {
    boolean isAtDr =
        ownership.filter(o -> o.ownership().owner().isAt(clusters.getLast())).isPresent();
    List<Site> activeFirst = isAtDr ? sites.reversed() : sites;
    return new ReplacedDisks(view, group.namespace())
        .of(activeFirst.getFirst(), activeFirst.getLast());
  }

  private Optional<UnjoinedVms> unjoined(
      GroupId group, List<String> vms, Optional<ObservedOwnership> ownership) {
    if (vms.isEmpty()) {
      return Optional.empty();
    }
    List<Site> sites = clusters.stream().map(c -> site(c, group, vms)).toList();
    return Optional.of(new UnjoinedVms(sites, new Replications(view, tenant).of(sites, ownership)));
  }

  private NetworkObservation network(GroupId group) {
    Map<ClusterId, SiteObjects> objects = new HashMap<>();
    clusters.forEach(site -> objects.put(site, view.network().at(site, group.namespace())));
    return new NetworkObservation(
        objects, networks, tenant.granted().network().dnsSuffixes(), view.network().dns(group));
  }

  /** The restrictions for the group. Usage is counted only if the group may exceed a limit. */
  private DeploymentRestrictions restrictions(boolean held, List<String> members) {
    if (held || !tenant.granted().limited()) {
      return deployment.restrictions();
    }
    ActiveGroups all = register.activeGroups();
    return deployment.restrictions(all.groups(), all.machines(), members.size());
  }

  /** Members are the largest part of an observation, and heartbeats do not change them. */
  private List<Member> members(ClusterId cluster, GroupId group, List<String> names) {
    return Optional.ofNullable(observations.get(group))
        .filter(last -> last.factsVersion() == view.factsVersion())
        .flatMap(last -> last.observed().site(cluster))
        .map(Site::members)
        .filter(known -> known.stream().map(Member::name).toList().equals(names))
        .orElseGet(() -> {
          Set<String> all = new LinkedHashSet<>(names);
          return names.stream().map(name -> members.of(cluster, group, name, all)).toList();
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
        view.fence(cluster.name(), group.namespace()),
        fenceEnforced.apply(cluster),
        view.heldVms(cluster.name(), group.namespace()),
        taints.closed(cluster),
        new Replications(view, tenant).ofReplacement(cluster),
        register.invalidEdit(cluster, group),
        members.nodes(cluster),
        view.clockAhead(cluster.name()));
  }
}
