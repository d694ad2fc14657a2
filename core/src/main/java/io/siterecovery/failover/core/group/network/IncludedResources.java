package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.LoadBalancer;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.network.Route;
import io.siterecovery.failover.core.network.RouteNeeds;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the network resources of a group at one site, and finds what the other site lacks.
 *
 * <p>Safety: without its policies a VM would start unprotected, so a planned failover waits until
 * {@link #missingPolicies} is empty.
 */
public final class IncludedResources {
  /** Maximum number of names in a remark. */
  private static final int MAX_NAMES = 8;

  private final GroupObservation observed;
  private final NetworkFeatures features;
  private final ClusterId from;
  private final ClusterId to;
  private final SiteObjects source;
  private final SiteObjects target;
  private final PodSelection members;
  private final Predicate<String> wantsPolicies;
  private final Map<ResourceKind, PolicyCopies> policies = new HashMap<>();

  /** For questions that do not depend on other groups. */
  public IncludedResources(GroupObservation observed, ClusterId from) {
    this(observed, from, _ -> false);
  }

  /**
   * @param wantsPolicies whether a VM of the namespace is in a group that includes NetworkPolicies
   */
  public IncludedResources(
      GroupObservation observed, ClusterId from, Predicate<String> wantsPolicies) {
    this.wantsPolicies = wantsPolicies;
    this.observed = observed;
    this.features = NetworkFeatures.of(observed);
    this.from = from;
    this.to = observed.otherThan(from);
    this.source = observed.network().at(from);
    this.target = observed.network().at(to);
    this.members =
        PodSelection.ofVms(source, features.syncedKinds().isEmpty() ? Stream.of() : memberNames());
  }

  private Stream<String> memberNames() {
    return observed.site(from).stream()
        .flatMap(site -> site.members().stream())
        .filter(member -> member.takenBy().isEmpty())
        .map(Member::name);
  }

  /** Whether the group's VMs must not start without an object of this kind. */
  public static boolean isRequired(ResourceKind kind) {
    return PodSelection.POLICIES.contains(kind) || kind.equals(ResourceKind.USER_DEFINED_NETWORK);
  }

  /** The objects that the group includes, whether or not they can be synced. */
  public List<ObjectRef> chosen() {
    return features.syncedKinds().stream()
        .flatMap(kind ->
            ids(kind, PodSelection.POLICIES.contains(kind) ? policies(kind).all() : chosen(kind)))
        .toList();
  }

  private Stream<ObjectRef> ids(ResourceKind kind, Stream<JsonNode> objects) {
    return objects.map(object -> id(kind, ObjectSummary.name(object)));
  }

  private PolicyCopies policies(ResourceKind kind) {
    return policies.computeIfAbsent(
        kind, _ -> new PolicyCopies(kind, chosen(kind).toList(), source, target, to, neighbors()));
  }

  private List<Neighbor> neighbors() {
    return Neighbor.of(target, memberNames().collect(Collectors.toSet()), wantsPolicies);
  }

  private Stream<JsonNode> chosen(ResourceKind kind) {
    Stream<JsonNode> applying =
        kind.equals(ResourceKind.USER_DEFINED_NETWORK)
            ? source.of(kind).stream().filter(this::isUsed)
            : members.all(kind).stream();
    // OpenShift generates a Route from each Ingress, and does so at the other site too.
    return applying.filter(
        object -> !isDeleting(object) && ObjectSummary.owner(object, "Ingress").isEmpty());
  }

  /** A mapped network has another definition at each site. */
  private boolean isUsed(JsonNode network) {
    String namespace = observed.group().namespace();
    String name = ObjectSummary.name(network);
    boolean isUsed =
        network.path("spec").findValuesAsText("role").contains("Primary")
            || memberNames()
                .flatMap(vm -> source.of(ResourceKind.VIRTUAL_MACHINE).get(vm).stream())
                .flatMap(vm ->
                    vm.at("/spec/template/spec/networks").findValuesAsText("networkName").stream())
                .anyMatch(reference ->
                    NetworkMap.qualified(namespace, reference).equals(namespace + "/" + name));
    return isUsed && observed.networksFrom(from).entry(namespace, name).isEmpty();
  }

  /** The objects that can be compared now, and the Secrets and ConfigMaps that they need. */
  public List<ObjectRef> toSync() {
    return features.syncedKinds().stream()
        .filter(this::isComparable)
        .flatMap(kind ->
            PodSelection.POLICIES.contains(kind)
                ? ids(kind, policies(kind).toSync())
                : chosen(kind).flatMap(object -> withNeeds(kind, object)))
        .toList();
  }

  private boolean isComparable(ResourceKind kind) {
    return source.of(kind).isKnown() && target.of(kind).state() == Listing.State.LISTED;
  }

  private Stream<ObjectRef> withNeeds(ResourceKind kind, JsonNode object) {
    return Stream.concat(
        needs(kind, object).stream()
            .flatMap(needs -> needs.copied().stream())
            .map(need -> id(need.kind(), need.name())),
        ids(kind, Stream.of(object)));
  }

  /** Ingress controllers also read the annotations of Services. A refused route needs nothing. */
  private Optional<RouteNeeds> needs(ResourceKind kind, JsonNode object) {
    boolean isRefused =
        Route.KINDS.contains(kind)
            && new Route(kind, object).refusal(observed.network().domains()).isPresent();
    return features.routes() && !isRefused
        ? Optional.of(new RouteNeeds(kind, object))
        : Optional.empty();
  }

  /** What may be created now, so that no policy of a member stays absent. */
  public List<ObjectRef> policiesToCreate() {
    return absentPolicies().stream()
        .map(ObjectRef::kind)
        .distinct()
        .flatMap(kind -> ids(kind, policies(kind).toSync()))
        .filter(id -> target.of(id.kind()).get(id.name()).isEmpty())
        .toList();
  }

  /** Whether no watch is still starting. */
  public boolean isListed() {
    return features.watchedKinds().stream()
        .flatMap(kind -> Stream.of(source.of(kind), target.of(kind)))
        .noneMatch(listing -> listing.state() == Listing.State.PENDING);
  }

  /**
   * The policies that select a member and do not exist at the other site, or why that is unknown.
   */
  public List<String> missingPolicies() {
    if (!features.policies()) {
      return List.of();
    }
    List<String> missing = new ArrayList<>();
    Listing vms = source.of(ResourceKind.VIRTUAL_MACHINE);
    if (!vms.isKnown() || isLabelsUnknown(vms)) {
      missing.add(
          "the labels of the VMs on %s are not known yet, so their policies are not"
              .formatted(from));
    }
    for (ResourceKind kind : PodSelection.POLICIES) {
      source.of(kind).problem(kind, from).ifPresent(missing::add);
      chosen(kind)
          .findAny()
          .flatMap(_ -> target.of(kind).problem(kind, to))
          .ifPresent(missing::add);
    }
    absentPolicies().forEach(id -> missing.add("%s does not exist on %s".formatted(id, to)));
    return List.copyOf(missing);
  }

  private boolean isLabelsUnknown(Listing vms) {
    return observed.site(from).stream()
        .flatMap(site -> site.members().stream())
        .anyMatch(member -> member.vm().isPresent() && vms.get(member.name()).isEmpty());
  }

  /**
   * The policies that are known to be absent at the other site. The source's last known state
   * counts.
   */
  public List<ObjectRef> absentPolicies() {
    return PodSelection.POLICIES.stream()
        .filter(kind -> features.policies() && target.of(kind).isKnown())
        .flatMap(kind ->
            chosen(kind)
                .map(ObjectSummary::name)
                .filter(
                    name -> target.of(kind).get(name).filter(copy -> !isDeleting(copy)).isEmpty())
                .map(name -> id(kind, name)))
        .toList();
  }

  /** The policies of members whose copies have other rules. */
  List<ObjectRef> outdatedPolicies() {
    return PodSelection.POLICIES.stream()
        .filter(_ -> features.policies())
        .flatMap(kind -> ids(kind, chosen(kind).filter(policies(kind)::isOutdated)))
        .toList();
  }

  /**
   * What comparing the objects does not show: missing permissions and kinds, and copies that the
   * other site does not serve.
   */
  public List<SyncProblem> problems() {
    List<SyncProblem> problems = new ArrayList<>();
    for (ClusterId site : List.of(from, to)) {
      List<ResourceKind> forbidden =
          features.watchedKinds().stream()
              .filter(
                  kind -> observed.network().at(site).of(kind).state() == Listing.State.FORBIDDEN)
              .toList();
      if (!forbidden.isEmpty()) {
        problems.add(
            new SyncProblem.Missing(
                id(ResourceKind.PROTECTION_GROUP, observed.group().name()),
                "lacks its network resources, because the control plane may not watch %s on %s. Apply rbac-network.yaml there"
                    .formatted(
                        forbidden.stream()
                            .map(ResourceKind::plural)
                            .collect(Collectors.joining(", ")),
                        site),
                forbidden.stream().anyMatch(PodSelection.POLICIES::contains)));
      }
    }
    for (ResourceKind kind : features.syncedKinds()) {
      chosen(kind)
          .map(ObjectSummary::name)
          .forEach(name -> problem(kind, name).ifPresent(problems::add));
      if (isListed() && isComparable(kind)) {
        problems.addAll(
            PodSelection.POLICIES.contains(kind) ? withheld(kind) : absentBackends(kind));
      }
    }
    return problems;
  }

  private List<SyncProblem> withheld(ResourceKind kind) {
    PolicyCopies copies = policies(kind);
    List<SyncProblem> problems = new ArrayList<>();
    for (JsonNode policy : copies.all().toList()) {
      ObjectRef id = id(kind, ObjectSummary.name(policy));
      copies
          .obstacle(policy)
          .map(why -> "is not synced: " + why)
          .ifPresent(
              why -> problems.add(new SyncProblem.Missing(id, why, copies.selectsMember(policy))));
    }
    return problems;
  }

  private List<SyncProblem> absentBackends(ResourceKind kind) {
    List<SyncProblem> problems = new ArrayList<>();
    for (JsonNode route : chosen(kind).toList()) {
      ObjectRef id = id(kind, ObjectSummary.name(route));
      needs(kind, route).stream()
          .flatMap(needs -> needs.services().stream())
          .filter(this::staysAbsent)
          .map(name ->
              "forwards to Service %s, which the group does not include. Create it on %s"
                  .formatted(name, to))
          .forEach(why -> problems.add(new SyncProblem.Missing(id, why, false)));
    }
    return problems;
  }

  private boolean staysAbsent(String service) {
    ResourceKind kind = ResourceKind.SERVICE;
    return target.of(kind).isKnown()
        && target.of(kind).get(service).isEmpty()
        && source
            .of(kind)
            .get(service)
            .filter(found -> !(features.services() && members.applies(kind, found)))
            .isPresent();
  }

  private Optional<SyncProblem> problem(ResourceKind kind, String name) {
    if (target.of(kind).state() == Listing.State.NOT_INSTALLED) {
      return Optional.of(
          new SyncProblem.Missing(
              id(kind, name),
              "cannot be synced, because %s does not serve %s. Install its CRD there"
                  .formatted(to, kind.qualified()),
              isRequired(kind)));
    }
    return target
        .of(kind)
        .get(name)
        .flatMap(copy -> notServed(kind, copy))
        .map(why -> new SyncProblem.Missing(id(kind, name), why, false));
  }

  private Optional<String> notServed(ResourceKind kind, JsonNode copy) {
    if (Route.KINDS.contains(kind)) {
      return new Route(kind, copy)
          .notAdmitted()
          .map(why -> "is not admitted on %s: %s".formatted(to, why));
    }
    LoadBalancer balancer = new LoadBalancer(copy);
    return balancer.exists() && (!balancer.isAssigned() || !balancer.unassigned().isEmpty())
        ? Optional.of(
            "has not been assigned %s on %s. Check the address pools there"
                .formatted(
                    balancer.unassigned().isEmpty()
                        ? "an address"
                        : String.join(", ", balancer.unassigned()),
                    to))
        : Optional.empty();
  }

  /** What users should know before a failover, although everything is synced. */
  public List<String> remarks() {
    List<String> remarks = new ArrayList<>();
    List<String> manual =
        source.of(ResourceKind.SERVICE).stream()
            .filter(service -> features.services() && service.at("/spec/selector").isEmpty())
            .map(ObjectSummary::name)
            .filter(name -> target.of(ResourceKind.SERVICE).get(name).isEmpty())
            .limit(MAX_NAMES)
            .toList();
    if (!manual.isEmpty() && target.of(ResourceKind.SERVICE).isKnown()) {
      remarks.add(
          "Services without a selector are not synced, and %s lacks these: %s"
              .formatted(to, String.join(", ", manual)));
    }
    for (ResourceKind kind :
        features.policies() ? PodSelection.POLICIES : List.<ResourceKind>of()) {
      chosen(kind)
          .filter(policy ->
              target
                  .of(kind)
                  .get(ObjectSummary.name(policy))
                  .filter(copy -> !copy.path("spec").equals(policy.path("spec")))
                  .isEmpty())
          .forEach(policy ->
              movedBlock(policy)
                  .ifPresent(cidr ->
                      remarks.add(
                          "%s has an ipBlock for %s, but that network has other addresses on %s. Add a rule for them"
                              .formatted(id(kind, ObjectSummary.name(policy)), cidr, to))));
    }
    List<Neighbor> neighbors = features.syncedKinds().isEmpty() ? List.of() : neighbors();
    for (ResourceKind kind : features.syncedKinds()) {
      for (JsonNode object : chosen(kind).toList()) {
        ObjectRef id = id(kind, ObjectSummary.name(object));
        needs(kind, object)
            .map(RouteNeeds::manual)
            .filter(needs -> !needs.isEmpty())
            .map(needs ->
                "%s needs objects that are not synced. Check that %s has %s"
                    .formatted(id, to, names(needs.stream())))
            .ifPresent(remarks::add);
        sideEffect(id, neighbors).ifPresent(remarks::add);
      }
    }
    return remarks;
  }

  private Optional<String> sideEffect(ObjectRef id, List<Neighbor> neighbors) {
    return target
        .of(id.kind())
        .get(id.name())
        .filter(ObjectSummary::isCopy)
        .map(copy ->
            names(
                neighbors.stream()
                    .filter(neighbor -> neighbor.isSelectedBy(id.kind(), copy))
                    .map(Neighbor::name)))
        .filter(names -> !names.isEmpty())
        .map(names -> "the copy of %s on %s also selects %s".formatted(id, to, names));
  }

  private static String names(Stream<String> all) {
    return all.distinct().limit(MAX_NAMES).collect(Collectors.joining(", "));
  }

  /**
   * A range of the policy that lies in a mapped network, unless another one lies in that network's
   * counterpart.
   */
  private Optional<String> movedBlock(JsonNode policy) {
    List<String> blocks =
        policy.path("spec").findValues("ipBlock").stream()
            .map(block -> block.path("cidr").asText())
            .toList();
    return observed.networksFrom(from).entries().stream()
        .filter(NetworkMap.Entry::changesAddresses)
        .filter(entry -> blocks.stream().noneMatch(entry.toRange().orElseThrow()::contains))
        .flatMap(entry -> blocks.stream().filter(entry.fromRange().orElseThrow()::contains))
        .findFirst();
  }

  static boolean isDeleting(JsonNode object) {
    return object.path("metadata").has("deletionTimestamp");
  }

  private ObjectRef id(ResourceKind kind, String name) {
    return new ObjectRef(kind, observed.group().namespace(), name);
  }
}
