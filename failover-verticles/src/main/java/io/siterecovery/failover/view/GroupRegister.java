package io.siterecovery.failover.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.membership.CopiedLabels;
import io.siterecovery.failover.core.group.membership.CopyOrigin;
import io.siterecovery.failover.core.group.membership.GroupParser;
import io.siterecovery.failover.core.group.membership.GroupParser.ParsedGroup;
import io.siterecovery.failover.core.group.membership.GroupResolver;
import io.siterecovery.failover.core.group.membership.GroupResolver.ClusterState;
import io.siterecovery.failover.core.group.membership.ResolvedGroup;
import io.siterecovery.failover.core.group.membership.ResolvedGroup.Source;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.InvalidEdit;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The groups of a deployment, with their definitions and ownerships. */
final class GroupRegister {

  /** An ownership with its group. */
  private record Owned(GroupId group, ObservedOwnership observed) {}

  private final TenantView view;
  private final Tenant tenant;
  private final List<ClusterId> sites;
  private final Deployment deployment;
  private final GroupParser parser;
  private final ParsedResourceCache parsed = new ParsedResourceCache();

  /** Cached for the current view version, since each reconcile needs them many times. */
  private final Map<GroupId, ResolvedGroup> resolved = new HashMap<>();

  private long readAt = -1;
  private ActiveGroups counted = ActiveGroups.NONE;
  private long countedAt = -1;

  GroupRegister(TenantView view, Tenant tenant, List<ClusterId> sites, Deployment deployment) {
    this.view = view;
    this.tenant = tenant;
    this.sites = sites;
    this.deployment = deployment;
    this.parser = new GroupParser(tenant.namespace(), tenant::ownsNamespace);
  }

  void dropCaches() {
    parsed.forget();
    resolved.clear();
  }

  /**
   * Every group that has an object or an ownership. An ownership that only has a history does not
   * count.
   */
  Set<GroupId> groups() {
    Set<GroupId> groups = new LinkedHashSet<>();
    for (ClusterId site : sites) {
      for (String namespace : view.namespaces(site.name(), ResourceKind.PROTECTION_GROUP)) {
        view.list(site.name(), ResourceKind.PROTECTION_GROUP, namespace)
            .keySet()
            .forEach(name -> groups.add(new GroupId(namespace, name)));
      }
    }
    quorumFacts(ResourceKind.PROTECTION_GROUP)
        .forEach((name, _) -> quorumGroup(name).ifPresent(groups::add));
    quorumFacts(ResourceKind.GROUP_OWNERSHIP)
        .forEach((name, fact) -> {
          if (fact instanceof CustomResourceFact own) {
            Owned owned = parsed.of(own, GroupRegister::owned);
            if (counts(owned.observed(), owned.group())) {
              groups.add(owned.group());
            }
          }
        });
    return groups;
  }

  /** Whether this is one of {@link #groups()}. */
  boolean has(GroupId group) {
    return sites.stream().anyMatch(site -> object(site, group).isPresent())
        || isOnQuorumCluster(group)
        || ownership(group).filter(observed -> counts(observed, group)).isPresent();
  }

  private boolean counts(ObservedOwnership observed, GroupId group) {
    return deployment.leaving(group.namespace()) || !observed.ownership().isRetired();
  }

  Optional<ObservedOwnership> ownership(GroupId group) {
    return quorumFact(ResourceKind.GROUP_OWNERSHIP, group.ownershipName())
        .map(fact -> parsed.of(fact, GroupRegister::owned).observed());
  }

  static boolean hasActiveSite(ObservedOwnership observed) {
    return !(observed.ownership().owner() instanceof Owner.Unclaimed);
  }

  ActiveGroups activeGroups() {
    if (countedAt != view.factsVersion()) {
      counted = count();
      countedAt = view.factsVersion();
    }
    return counted;
  }

  private ActiveGroups count() {
    int groups = 0;
    int machines = 0;
    int inOperation = 0;
    long atRisk = 0;
    boolean riskUnknown = false;
    for (ClusterFact fact : quorumFacts(ResourceKind.GROUP_OWNERSHIP).values()) {
      if (fact instanceof CustomResourceFact own) {
        Owned owned = parsed.of(own, GroupRegister::owned);
        if (hasActiveSite(owned.observed())) {
          groups++;
          machines += members(owned.group(), definition(owned.group())).size();
          inOperation += owned.observed().ownership().lock().isPresent() ? 1 : 0;
          JsonNode risk = atRisk(owned);
          atRisk += risk.path("bytes").asLong();
          riskUnknown |= risk.path("unknown").asBoolean();
        }
      }
    }
    return new ActiveGroups(groups, machines, inOperation, atRisk, riskUnknown);
  }

  /** The status at a site that is unreachable is not updated, so the other one counts then. */
  private JsonNode atRisk(Owned owned) {
    return sites.stream()
        .sorted(
            Comparator.comparing((ClusterId site) -> !isReachable(site))
                .thenComparing(site -> !owned.observed().ownership().owner().isAt(site)))
        .flatMap(site -> object(site, owned.group()).stream())
        .map(group -> group.status().path("dataAtRisk"))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private boolean isReachable(ClusterId site) {
    return view.reachability(site.name()).filter(ReachabilityFact::reachable).isPresent();
  }

  /** The Failover that has the lock. Another one with the same name does not count. */
  Optional<Operation> operation(Ownership.Lock lock) {
    return quorumFact(ResourceKind.FAILOVER, lock.failover())
        .filter(f -> f.meta().uid().equals(lock.uid()))
        .map(f -> {
          FailoverStatus stored = parsed.of(f, GroupRegister::readStatus);

          String type = f.spec().path("failoverType").asText();
          return new Operation(
              lock.uid(),
              FailoverStep.parse(stored.step()),
              type.equals("emergency") || goesOnWithoutSource(stored));
        });
  }

  /** The lost site has tainted the target's nodes, as in an emergency. */
  private boolean goesOnWithoutSource(FailoverStatus failover) {
    return failover.conditions() != null
        && failover.conditions().stream().anyMatch(c -> c.type().equals("VerifiedWhileHeld"))
        && view.reachability(String.valueOf(failover.sourceCluster()))
            .filter(site -> !site.reachable())
            .isPresent();
  }

  /** The group's object in {@code dr-<d>}, if it is defined there. */
  Optional<Copy> quorumCopy(GroupId group) {
    return parsedOnQuorumCluster(group.name())
        .filter(_ -> !deployment.leaving(group.namespace()) && isOnQuorumCluster(group))
        .flatMap(ParsedGroup::object);
  }

  /** The object as it is stored, even if it is invalid. */
  Optional<Copy> storedObject(ClusterId site, GroupId group) {
    return parsedAt(site, group).flatMap(ParsedGroup::object);
  }

  Optional<Copy> siteCopy(ClusterId site, GroupId group) {
    return Optional.ofNullable(resolved(group).objects().get(site));
  }

  Optional<InvalidEdit> invalidEdit(ClusterId site, GroupId group) {
    return parsedAt(site, group)
        .flatMap(ParsedGroup::fault)
        .filter(_ -> definition(group).isPresent())
        .flatMap(why -> storedObject(site, group).map(copy -> new InvalidEdit(copy, why)));
  }

  /** The definition of a group by a user, on any cluster. */
  Optional<Definition> definition(GroupId group) {
    return resolved(group).definition();
  }

  boolean isInvalid(GroupId group) {
    return resolved(group).source() instanceof Source.Invalid;
  }

  boolean awaitsRestore(GroupId group) {
    return resolved(group).source() instanceof Source.AwaitsRestore;
  }

  private ResolvedGroup resolved(GroupId group) {
    if (readAt != view.version()) {
      readAt = view.version();
      resolved.clear();
    }
    return resolved.computeIfAbsent(group, this::resolve);
  }

  private ResolvedGroup resolve(GroupId group) {
    return new GroupResolver(
            group,
            ownership(group).map(o -> o.ownership().owner()).orElseGet(Owner.Unclaimed::new),
            deployment.leaving(group.namespace()),
            state(FactKey.QUORUM, parsedOnQuorumCluster(group.name())),
            state(tenant.primary(), parsedAt(sites.getFirst(), group)),
            state(tenant.dr(), parsedAt(sites.getLast(), group)))
        .resolve();
  }

  private ClusterState state(String cluster, Optional<ParsedGroup> stored) {
    return new ClusterState(cluster, view.reachability(cluster), stored);
  }

  /** While the original's site is unreachable, users can add labels to the copy. */
  Map<String, String> labels(GroupId group, Definition definition) {
    Optional<ClusterId> at = definition.at();
    Stream<CustomResourceFact> objects =
        at.isEmpty()
            ? quorumFact(ResourceKind.PROTECTION_GROUP, group.name()).stream()
            : sites.stream()
                .filter(site -> site.equals(at.get()) || !isReachable(at.get()))
                .sorted(Comparator.comparing(site -> !site.equals(at.get())))
                .flatMap(site -> object(site, group).stream());
    return CopiedLabels.of(objects.toList());
  }

  /** The {@link CopyOrigin} that copies of a definition record. */
  String origin(Definition definition) {
    String cluster = definition.at().map(ClusterId::name).orElse(FactKey.QUORUM);
    String siteId = view.reachability(cluster).map(ReachabilityFact::siteId).orElse("");
    return definition.at().isPresent() ? siteId : CopyOrigin.ofQuorum(siteId);
  }

  /** The validation error in a group's definition; empty if it is valid. */
  Optional<String> fault(GroupId group) {
    return sites.stream()
        .flatMap(site -> parsedAt(site, group).flatMap(ParsedGroup::fault).stream())
        .findFirst()
        .or(() -> quorumFault(group.name()));
  }

  /** The validation error in an object in {@code dr-<d>}; empty if it is valid. */
  Optional<String> quorumFault(String name) {
    return parsedOnQuorumCluster(name).flatMap(ParsedGroup::fault);
  }

  /** The VMs of a group. Without a definition, these are the VMs that it has not released. */
  List<String> members(GroupId group, Optional<Definition> definition) {
    return named(group, definition).orElseGet(() -> marked(group));
  }

  /** The members that a definition lists; empty if there is no definition. */
  Optional<List<String>> named(GroupId group, Optional<Definition> definition) {
    return definition
        .map(Definition::spec)
        .or(() ->
            sites.stream()
                .flatMap(site -> siteCopy(site, group).stream())
                .map(Copy::spec)
                .findFirst())
        .map(GroupRegister::names);
  }

  static List<String> names(ProtectionGroupSpec spec) {
    return spec.virtualMachines().stream().map(ProtectionGroupSpec.Member::name).toList();
  }

  /** The VMs that the group has recorded, or that carry its fencing token. */
  List<String> marked(GroupId group) {
    Set<String> vms = new TreeSet<>(view.withFencingToken(owner(group), group.namespace()));
    ownership(group).ifPresent(observed -> vms.addAll(observed.ownership().recorded().keySet()));
    return List.copyOf(vms);
  }

  boolean hasRecorded(GroupId group, String vm) {
    return ownership(group).filter(observed -> observed.ownership().hasMember(vm)).isPresent();
  }

  /** The prefix of a group's fencing tokens. */
  String owner(GroupId group) {
    return tenant.name() + "/" + group.ownershipName();
  }

  private static Owned owned(CustomResourceFact fact) {
    GroupOwnershipSpec spec = ResourceJson.read("spec", fact.spec(), GroupOwnershipSpec.class);
    return new Owned(
        new GroupId(spec.namespace(), spec.group()),
        new ObservedOwnership(
            fact.meta().uid(), fact.meta().resourceVersion(), Ownerships.read(spec)));
  }

  private static FailoverStatus readStatus(CustomResourceFact failover) {
    return ResourceJson.read("status", failover.status(), FailoverStatus.class);
  }

  private Optional<ParsedGroup> parsedAt(ClusterId site, GroupId group) {
    return object(site, group)
        .map(fact -> parsed.of(fact, f -> parser.parse(f, group.namespace())));
  }

  private Optional<ParsedGroup> parsedOnQuorumCluster(String name) {
    return quorumFact(ResourceKind.PROTECTION_GROUP, name)
        .map(fact -> parsed.of(fact, f -> parser.parse(f, null)));
  }

  private Optional<CustomResourceFact> object(ClusterId site, GroupId group) {
    return view.get(
        CustomResourceFact.class,
        site.name(),
        ResourceKind.PROTECTION_GROUP,
        group.namespace(),
        group.name());
  }

  private Map<String, ClusterFact> quorumFacts(ResourceKind kind) {
    return view.list(FactKey.QUORUM, kind, tenant.namespace());
  }

  private Optional<CustomResourceFact> quorumFact(ResourceKind kind, String name) {
    return view.get(CustomResourceFact.class, FactKey.QUORUM, kind, tenant.namespace(), name);
  }

  private boolean isOnQuorumCluster(GroupId group) {
    return quorumGroup(group.name()).filter(group::equals).isPresent();
  }

  private Optional<GroupId> quorumGroup(String name) {
    return parsedOnQuorumCluster(name)
        .flatMap(ParsedGroup::memberNamespace)
        .map(namespace -> new GroupId(namespace, name));
  }
}
