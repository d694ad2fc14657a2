package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.failover.core.network.NetworkObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.status.ReplacedDisk;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.BootOrder;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of everything observed about a group.
 *
 * @param quorumClusterListed whether the quorum cluster has been fully listed, so that an absent
 *     ProtectionGroup or GroupOwnership is known not to exist
 * @param definition the user's ProtectionGroup; empty if it was deleted
 * @param operation the Failover that holds the lock
 * @param sites both sites, {@code primary} first
 * @param definitions sync findings for the standby site
 * @param past durations of the group's earlier failovers
 * @param restrictions deployment restrictions that apply to the group
 * @param tested results of the group's existing TestFailovers
 * @param unforcedSyncs the group's resources that LINSTOR would restore without a full sync
 */
public record GroupObservation(
    Instant now,
    String deployment,
    String instanceId,
    GroupId group,
    boolean quorumClusterListed,
    Optional<Definition> definition,
    Optional<ObservedOwnership> ownership,
    Optional<Operation> operation,
    List<Site> sites,
    Replication replication,
    DrbdTaints taints,
    SyncResult definitions,
    FailoverDurations past,
    DeploymentRestrictions restrictions,
    List<LastTest> tested,
    NetworkObservation network,
    Selection selection,
    Optional<PlanStage> planStage,
    SnapshotObservation snapshots,
    RoutineWork routine,
    List<ReplacedDisk> replacedDisks,
    Set<String> unforcedSyncs) {

  /** For a group without a selector, network resources or snapshots. */
  public GroupObservation(
      Instant now,
      String deployment,
      String instanceId,
      GroupId group,
      boolean quorumClusterListed,
      Optional<Definition> definition,
      Optional<ObservedOwnership> ownership,
      Optional<Operation> operation,
      List<Site> sites,
      Replication replication,
      DrbdTaints taints,
      SyncResult definitions,
      FailoverDurations past,
      DeploymentRestrictions restrictions,
      List<LastTest> tested) {
    this(
        now,
        deployment,
        instanceId,
        group,
        quorumClusterListed,
        definition,
        ownership,
        operation,
        sites,
        replication,
        taints,
        definitions,
        past,
        restrictions,
        tested,
        NetworkObservation.NONE,
        Selection.NONE,
        Optional.empty(),
        SnapshotObservation.NONE,
        RoutineWork.NONE,
        List.of(),
        Set.of());
  }

  /**
   * The authoritative, user-created ProtectionGroup.
   *
   * @param at cluster on which the definition was created; empty for {@code dr-<d>}
   * @param meta with its creation by the control plane's clock
   * @param origin that cluster as a {@link
   *     io.siterecovery.failover.core.group.membership.CopyOrigin}; empty if it is not known
   * @param labels those by which plans select the group
   * @param onlyStatus its status, if no site has an object of the group that could store one
   */
  public record Definition(
      Optional<ClusterId> at,
      ObjectMeta meta,
      ProtectionGroupSpec spec,
      String origin,
      Map<String, String> labels,
      Optional<ProtectionGroupStatus> onlyStatus) {

    public Definition(Optional<ClusterId> at, ObjectMeta meta, ProtectionGroupSpec spec) {
      this(at, meta, spec, "", Map.of(), Optional.empty());
    }

    public boolean paused() {
      return Boolean.TRUE.equals(spec.paused());
    }

    public boolean desiresStopped() {
      return "stopped".equals(spec.desiredState());
    }
  }

  /**
   * @param emergency whether all VMs at the source stop at once, without regard to the boot order
   */
  public record Operation(String uid, FailoverStep step, boolean emergency) {
    public Operation(String uid, FailoverStep step) {
      this(uid, step, false);
    }
  }

  /**
   * The observed state of one site.
   *
   * @param complete whether all objects of the site were listed since the watchers started
   * @param fenceEnforced whether an admission policy enforces the fence; empty if that is not known
   * @param heldVms VMs of the namespace that the start guard keeps from starting here
   * @param closedNodes nodes that have the start-up taint
   * @param replacement present if this cluster replaced a lost one: its nodes that have an agent
   * @param invalidEdit present instead of {@code copy} while the object is invalid
   * @param clockAhead how far the clock of its API server is ahead of the control plane's
   */
  public record Site(
      ClusterId cluster,
      boolean reachable,
      boolean complete,
      Optional<Copy> copy,
      List<Member> members,
      Optional<FenceFact> fence,
      Optional<Boolean> fenceEnforced,
      Set<String> heldVms,
      Set<String> closedNodes,
      Optional<List<Host>> replacement,
      Optional<InvalidEdit> invalidEdit,
      Nodes nodes,
      Duration clockAhead) {

    public Site {
      members = byName(members);
    }

    /** When one of its objects was created, by the control plane's clock. */
    public Instant creationOf(ObjectMeta object) {
      return object.createdAt().minus(clockAhead);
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
        Optional<Boolean> fenceEnforced) {
      this(
          cluster,
          reachable,
          complete,
          copy,
          members,
          fence,
          fenceEnforced,
          Set.of(),
          Set.of(),
          Optional.empty(),
          Optional.empty(),
          Nodes.UNKNOWN,
          Duration.ZERO);
    }

    /** Whether the observation is complete, so that an absent object is known not to exist. */
    public boolean known() {
      return reachable && complete;
    }

    public Site with(Predicate<Member> which) {
      return new Site(
          cluster,
          reachable,
          complete,
          copy,
          members.stream().filter(which).toList(),
          fence,
          fenceEnforced,
          heldVms,
          closedNodes,
          replacement,
          invalidEdit,
          nodes,
          clockAhead);
    }

    /** The group's object at this site, even if its spec is invalid. */
    public Optional<Copy> object() {
      return copy.or(() -> invalidEdit.map(InvalidEdit::object));
    }

    /**
     * @param entry one of the {@link FenceEntries}, such as the name of a VM
     */
    public Optional<FencingToken> fencedBy(String entry) {
      return fence.map(f -> f.claims().get(entry)).flatMap(FencingToken::parse);
    }

    public boolean fences(String entry) {
      return fence.filter(f -> f.claims().containsKey(entry)).isPresent();
    }

    /** Whether the fence lists the VM and all of its disks. */
    public boolean fencesAll(Member member) {
      return fences(member.name()) && member.diskEntries().stream().allMatch(this::fences);
    }

    public boolean anyRunning() {
      return members.stream().anyMatch(m -> m.power() != Power.DOWN);
    }

    /** Whether any VM of the group is configured to run at this site. */
    public boolean anyConfiguredToRun() {
      return members.stream().flatMap(m -> m.vm().stream()).anyMatch(vm -> !vm.halted());
    }
  }

  /** One of a group's ProtectionGroup objects. */
  public record Copy(
      ObjectMeta meta, ProtectionGroupSpec spec, ProtectionGroupStatus status, Role role) {

    /** Whether the object defines the group or follows another object. */
    public enum Role {
      ORIGINAL,
      COPY,
      /** Counts as the original, but is still stored as a copy. */
      PROMOTED,
      /** Counts as a copy, but the annotations of a copy have not been stored yet. */
      DEMOTED
    }

    /** An object in the role with which it is stored. */
    public Copy(ObjectMeta meta, ProtectionGroupSpec spec, ProtectionGroupStatus status) {
      this(
          meta,
          spec,
          status,
          meta.annotations().containsKey(ApiGroups.COPY_OF) ? Role.COPY : Role.ORIGINAL);
    }

    public boolean isManagedCopy() {
      return role == Role.COPY || role == Role.DEMOTED;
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
   * Narrows the observation to the given VMs. If none of them was recovered, their original site
   * appears as active, because that is the source of their next failover.
   */
  public GroupObservation of(Set<String> vms) {
    return with(
        now,
        ownership.map(o -> fromOriginalSite(o, vms)),
        sites.stream().map(site -> site.with(m -> vms.contains(m.name()))).toList(),
        replication.of(vms),
        definitions.of(finding -> concerns(finding, vms)));
  }

  private GroupObservation with(
      Instant moment,
      Optional<ObservedOwnership> owned,
      List<Site> shown,
      Replication replicas,
      SyncResult found) {
    return new GroupObservation(
        moment,
        deployment,
        instanceId,
        group,
        quorumClusterListed,
        definition,
        owned,
        operation,
        shown,
        replicas,
        taints,
        found,
        past,
        restrictions,
        tested,
        network,
        selection,
        planStage,
        snapshots,
        routine,
        replacedDisks,
        unforcedSyncs);
  }

  public GroupObservation withSnapshots(SnapshotObservation scheduled) {
    return with(scheduled, routine);
  }

  /** Continues the routine work of an earlier observation. */
  public GroupObservation after(RoutineWork earlier) {
    return with(snapshots, earlier.next(sites, replication, snapshots, now));
  }

  private GroupObservation with(SnapshotObservation scheduled, RoutineWork work) {
    return new GroupObservation(
        now,
        deployment,
        instanceId,
        group,
        quorumClusterListed,
        definition,
        ownership,
        operation,
        sites,
        replication,
        taints,
        definitions,
        past,
        restrictions,
        tested,
        network,
        selection,
        planStage,
        scheduled,
        work,
        replacedDisks,
        unforcedSyncs);
  }

  /** Whether one of the VMs needs the object of the finding. */
  private boolean concerns(SyncProblem finding, Set<String> vms) {
    ObjectRef id = finding.id();
    return sites.stream()
        .flatMap(site -> site.members().stream())
        .filter(member -> vms.contains(member.name()))
        .anyMatch(member -> member.needs(id));
  }

  private ObservedOwnership fromOriginalSite(ObservedOwnership observed, Set<String> vms) {
    Ownership ownership = observed.ownership();
    Optional<ClusterId> other =
        sites.stream().map(Site::cluster).filter(site -> !ownership.owner().isAt(site)).findFirst();
    boolean behind =
        ownership.owner() instanceof Owner.At
            && !vms.isEmpty()
            && notRecoveredAt(ownership.owner().home().orElseThrow()).containsAll(vms);
    return behind && other.isPresent()
        ? new ObservedOwnership(
            observed.uid(), observed.resourceVersion(), ownership.asIfOwnedBy(other.get()))
        : observed;
  }

  /** Empty until the group has an active site. */
  public Optional<Membership> membership() {
    return ownership
        .map(ObservedOwnership::ownership)
        .flatMap(o -> Membership.of(sites, o, o.fencingToken(deployment, group)));
  }

  /** False while all listed VMs still wait to join the group. */
  public boolean hasMembers() {
    return sites.stream().anyMatch(site -> !site.members().isEmpty());
  }

  /** The active site; empty if the group has no owner or is failing over. */
  public Optional<ClusterId> activeSite() {
    return ownership
        .map(o -> o.ownership().owner())
        .flatMap(h -> h instanceof Owner.At(var at) ? Optional.of(at) : Optional.empty());
  }

  /**
   * VMs that stay stopped at a site where the group may run, until a Failover verifies that they
   * can start safely.
   */
  public Set<String> notRecoveredAt(ClusterId site) {
    Set<String> left = ownership.map(o -> o.ownership().notRecoveredAt(site)).orElse(Set.of());
    Set<String> joined =
        membership()
            .filter(members -> members.active().cluster().equals(site))
            .map(Membership::unverified)
            .orElse(Set.of());
    return joined.isEmpty()
        ? left
        : Stream.concat(left.stream(), joined.stream()).collect(Collectors.toSet());
  }

  /**
   * The spec whose {@code desiredState} applies at a site. The other site's object is ignored,
   * because it is {@code stopped} while the group runs here. It may be the only one if the group
   * was restored from a backup and has not been synced yet.
   */
  public Optional<ProtectionGroupSpec> specAt(Site site) {
    return site.copy()
        .map(Copy::spec)
        .or(() -> definition.filter(d -> d.at().isEmpty() || isAt(d, site)).map(Definition::spec));
  }

  private static boolean isAt(Definition definition, Site site) {
    return definition.at().filter(site.cluster()::equals).isPresent();
  }

  public BootOrder bootOrder() {
    return BootOrder.of(desiredMembers());
  }

  /** The members in the user's definition, or in a copy if the definition was deleted. */
  public List<ProtectionGroupSpec.Member> desiredMembers() {
    return definition
        .map(Definition::spec)
        .or(() -> sites.stream().flatMap(s -> s.copy().stream()).map(Copy::spec).findFirst())
        .map(spec -> ExcessMembers.without(spec, restrictions.pending().vms().keySet()))
        .map(ProtectionGroupSpec::virtualMachines)
        .orElse(List.of());
  }

  /**
   * Finds a fencing token newer than the GroupOwnership. That means a newer instance manages the
   * group or the quorum cluster was restored from a backup, so this instance must change nothing. A
   * GroupOwnership without an owner cannot conflict, because the next owner is derived from the
   * fences.
   */
  public Optional<String> frozenBy() {
    Ownership current = ownership.map(ObservedOwnership::ownership).orElse(null);
    if (current == null || current.owner() instanceof Owner.Unclaimed) {
      return Optional.empty();
    }
    FencingToken ours = current.fencingToken(deployment, group);
    Predicate<FencingToken> isNewer = token -> token.sameGroup(ours) && token.isHigherThan(ours);
    for (Site site : sites) {
      for (Member member : site.members()) {
        Optional<FencingToken> newer =
            member
                .fencingToken()
                .filter(isNewer)
                .or(() -> site.fencedBy(member.name()).filter(isNewer));
        if (newer.isPresent()) {
          return Optional.of(member.name() + " has fencing token " + newer.get());
        }
      }
    }
    return Optional.empty();
  }

  /** The other one of the two sites. */
  public ClusterId otherThan(ClusterId cluster) {
    return sites.stream()
        .map(Site::cluster)
        .filter(site -> !site.equals(cluster))
        .findFirst()
        .orElse(cluster);
  }

  /** The network mappings from this site to the other. */
  public NetworkMap networksFrom(ClusterId cluster) {
    return sites.getFirst().cluster().equals(cluster) ? network.toDr() : network.toDr().reversed();
  }

  public Optional<Site> site(ClusterId cluster) {
    return sites.stream().filter(s -> s.cluster().equals(cluster)).findAny();
  }
}
