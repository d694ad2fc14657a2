package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Problem;
import io.siterecovery.failover.core.network.AddedAnnotations;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.LoadBalancer;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.failover.core.network.NetworkObservation;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.network.PodAddress;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.failover.core.network.Route;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.AddressRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the condition {@code Reachable}. It is about the active site, and needs nothing from the
 * other one.
 */
public final class ReachableCondition {
  public static final String TYPE = "Reachable";

  /** Maximum number of problems in the message. */
  private static final int MAX_PROBLEMS = 16;

  private final GroupObservation observed;
  private final Predicate<Problem> excused;
  private final NetworkFeatures features;
  private final ClusterId site;
  private final SiteObjects objects;
  private final List<String> running;
  private final List<Reachability> results = new ArrayList<>();

  private ReachableCondition(
      GroupObservation observed,
      NetworkFeatures features,
      GroupObservation.Site active,
      Predicate<Problem> excused) {
    this.observed = observed;
    this.excused = excused;
    this.features = features;
    this.site = active.cluster();
    this.objects = observed.network().at(site);
    this.running =
        active.members().stream()
            .filter(member -> member.vm().isPresent() && !isOff(member))
            .map(Member::name)
            .toList();
  }

  private static boolean isOff(Member member) {
    return member.halted()
        || (member.instance().isEmpty()
            && member
                .vm()
                .map(VirtualMachineFact::runStrategy)
                .filter("Manual"::equals)
                .isPresent());
  }

  /** Empty if the group has asked for nothing that could be checked. */
  public static Optional<Reachability> of(GroupObservation observed) {
    return of(observed, _ -> false);
  }

  private static Optional<Reachability> of(GroupObservation observed, Predicate<Problem> excused) {
    NetworkFeatures features = NetworkFeatures.of(observed);
    if (!features.isChecked()) {
      return Optional.empty();
    }
    Optional<GroupObservation.Site> active = observed.activeSite().flatMap(observed::site);
    if (observed.ownership().flatMap(current -> current.ownership().lock()).isPresent()) {
      return checking("a failover of the group is in progress");
    }
    if (active.isEmpty() || observed.frozenBy().isPresent()) {
      return checking("the group has no active site; see the Owned condition");
    }
    return active.get().known()
        ? Optional.of(new ReachableCondition(observed, features, active.get(), excused).check())
        : checking("the API server of %s is unreachable".formatted(active.get().cluster()));
  }

  private static Optional<Reachability> checking(String why) {
    return Optional.of(new Reachability(Reason.CHECKING, why));
  }

  public static Optional<Condition> condition(
      GroupObservation observed, Predicate<Problem> excused) {
    return of(observed, excused)
        .map(result ->
            GroupConditions.condition(
                TYPE, result.reason().status(), result.reason().toString(), result.message()));
  }

  /** What an emergency failover from this site cannot take care of. */
  public static List<String> emergencyWarnings(GroupObservation observed, ClusterId from) {
    List<String> warnings = new ArrayList<>();
    IncludedResources included = new IncludedResources(observed, from);
    for (ObjectRef policy : included.outdatedPolicies()) {
      warnings.add(
          "%s is outdated on %s, so it may not protect the VMs there"
              .formatted(policy, observed.otherThan(from)));
    }
    included
        .absentPolicies()
        .forEach(policy ->
            warnings.add(
                "%s does not exist on %s, so it does not protect the VMs there"
                    .formatted(policy, observed.otherThan(from))));
    if (NetworkFeatures.of(observed).keepsAddresses()) {
      warnings.add(
          "if %s is cut off but still running, it may go on announcing the group's addresses. Only the network's operators can stop that"
              .formatted(from));
    }
    return warnings;
  }

  private Reachability check() {
    if (running.isEmpty()) {
      return new Reachability(Reason.STOPPED, "no VM of the group is set to run on " + site);
    }
    if ((features.services() || features.routes())
        && knows(ResourceKind.VIRTUAL_MACHINE, ResourceKind.SERVICE, ResourceKind.ENDPOINT_SLICE)) {
      checkServices();
      Route.KINDS.stream()
          .filter(kind -> features.routes() && knows(kind))
          .forEach(this::checkRoutes);
    }
    if ((features.keepsAddresses() || features.changesAddresses())
        && knows(ResourceKind.VIRTUAL_MACHINE, ResourceKind.VIRTUAL_MACHINE_INSTANCE)) {
      running.forEach(
          vm -> objects.of(ResourceKind.VIRTUAL_MACHINE).get(vm).ifPresent(this::checkAddresses));
    }
    checkDns();
    List<Reachability> problems =
        results.stream()
            .filter(result -> result.reason() != Reason.REACHABLE)
            .distinct()
            .sorted(Comparator.comparing(Reachability::reason))
            .limit(MAX_PROBLEMS)
            .toList();
    Reason reason = problems.isEmpty() ? Reason.REACHABLE : problems.getFirst().reason();
    List<String> parts =
        new ArrayList<>(
            (problems.isEmpty() ? results : problems)
                .stream().map(Reachability::message).distinct().toList());
    if (parts.isEmpty()) {
      parts.add("there is no Service, route or address to check");
    }
    ClusterId other = observed.otherThan(site);
    if (observed.site(other).filter(GroupObservation.Site::reachable).isEmpty()) {
      parts.addAll(emergencyWarnings(observed, other));
    }
    return new Reachability(reason, site + ": " + String.join("; ", parts));
  }

  private boolean knows(ResourceKind... kinds) {
    for (ResourceKind kind : kinds) {
      Listing listing = objects.of(kind);
      listing
          .problem(kind, site)
          .ifPresent(why ->
              add(
                  listing.state() == Listing.State.PENDING ? Reason.CHECKING : Reason.NOT_CHECKED,
                  why));
    }
    return objects.knows(List.of(kinds));
  }

  private void checkServices() {
    Set<String> served =
        objects.of(ResourceKind.ENDPOINT_SLICE).stream()
            .filter(slice -> slice.path(ObjectSummary.READY).asBoolean())
            .map(slice -> slice.at("/metadata/labels").path("kubernetes.io/service-name").asText())
            .collect(Collectors.toSet());
    List<JsonNode> services =
        PodSelection.ofVms(objects, running.stream()).all(ResourceKind.SERVICE);
    for (JsonNode service : services) {
      String name = ObjectSummary.name(service);
      LoadBalancer balancer = new LoadBalancer(service);
      if (!served.contains(name) && !isExcused(service)) {
        add(Reason.NO_ENDPOINTS, "Service %s has no ready endpoint".formatted(name));
      } else if (balancer.exists() && !balancer.isAssigned()) {
        add(
            Reason.NO_ADDRESS,
            "Service %s has no external address. Check the address pools".formatted(name));
      } else if (balancer.exists() && !balancer.unassigned().isEmpty()) {
        add(
            Reason.ADDRESS_CHANGED,
            "Service %s does not have %s"
                .formatted(name, String.join(", ", balancer.unassigned())));
      } else {
        add(Reason.REACHABLE, "Services have endpoints");
      }
    }
    checkAbsent(ResourceKind.SERVICE, Reason.NO_ENDPOINTS);
    if (services.isEmpty()
        && !observed.network().at(observed.otherThan(site)).of(ResourceKind.SERVICE).isKnown()) {
      add(Reason.NO_ENDPOINTS, "no Service selects the group's VMs");
    }
  }

  /** Any one of the VMs behind a Service would do as its endpoint, so each needs an excuse. */
  private boolean isExcused(JsonNode service) {
    return running.stream()
        .filter(
            vm -> PodSelection.ofVms(objects, Stream.of(vm)).applies(ResourceKind.SERVICE, service))
        .allMatch(vm -> excused.test(new Problem(Problem.Kind.NO_ENDPOINT, new Problem.Vm(vm))));
  }

  private void checkRoutes(ResourceKind kind) {
    for (JsonNode route : PodSelection.ofVms(objects, running.stream()).all(kind)) {
      new Route(kind, route)
          .notAdmitted()
          .ifPresentOrElse(
              why ->
                  add(
                      Reason.ROUTE_NOT_ADMITTED,
                      "%s %s is not admitted: %s"
                          .formatted(kind.kind(), ObjectSummary.name(route), why)),
              () -> add(Reason.REACHABLE, admitted(new Route(kind, route))));
    }
    checkAbsent(kind, Reason.ROUTE_NOT_ADMITTED);
  }

  /**
   * Clients that use the host of the other site do not arrive here, so a different one is named.
   * The other site may be lost, and its host unknown.
   */
  private String admitted(Route route) {
    String name = ObjectSummary.name(route.object());
    List<String> hosts = route.servedHosts();
    List<String> there =
        observed
            .network()
            .at(observed.otherThan(site))
            .of(route.kind())
            .get(name)
            .map(other -> new Route(route.kind(), other).servedHosts())
            .orElse(List.of());
    if (hosts.isEmpty() || hosts.equals(there)) {
      return "routes are admitted";
    }
    return "Route %s is admitted with the host %s%s"
        .formatted(
            name,
            String.join(", ", hosts),
            there.isEmpty()
                ? ""
                : ", not %s as on %s"
                    .formatted(String.join(", ", there), observed.otherThan(site)));
  }

  /** A user's object that served the VMs at the other site, and was not synced before they left. */
  private void checkAbsent(ResourceKind kind, Reason reason) {
    ClusterId other = observed.otherThan(site);
    PodSelection.ofVms(observed.network().at(other), running.stream()).all(kind).stream()
        .filter(object ->
            !ObjectSummary.isCopy(object) && object.at("/metadata/ownerReferences").isEmpty())
        .filter(object -> !ObjectSummary.annotation(object, ApiGroups.SITE_SPECIFIC).equals("true"))
        .map(ObjectSummary::name)
        .filter(name -> objects.of(kind).get(name).isEmpty())
        .forEach(name ->
            add(
                reason,
                "%s %s exists only on %s. Create it on %s, or mark it as site-specific"
                    .formatted(kind.kind(), name, other, site)));
  }

  private void checkAddresses(JsonNode vm) {
    String name = ObjectSummary.name(vm);
    JsonNode interfaces =
        objects
            .of(ResourceKind.VIRTUAL_MACHINE_INSTANCE)
            .get(name)
            .map(guest -> guest.at("/status/interfaces"))
            .orElse(MissingNode.getInstance());
    List<String> all = addresses(interfaces.valueStream());
    for (String kept :
        PodAddress.requestedBy(AddedAnnotations.of(ResourceKind.VIRTUAL_MACHINE, vm))) {
      expect(
          name,
          all,
          all.contains(AddressRange.canonical(kept)),
          Reason.ADDRESS_CHANGED,
          "VM %s does not have its address %s".formatted(name, kept));
    }
    for (JsonNode network : vm.at("/spec/template/spec/networks")) {
      String reference =
          NetworkMap.qualified(
              observed.group().namespace(), network.at("/multus/networkName").asText());
      observed
          .networksFrom(site)
          .entry(NetworkMap.namespaceOf(reference), NetworkMap.nameOf(reference))
          .filter(NetworkMap.Entry::changesAddresses)
          .ifPresent(entry -> {
            AddressRange range = entry.fromRange().orElseThrow();
            List<String> own =
                addresses(
                        interfaces
                            .valueStream()
                            .filter(nic -> nic.path("name").equals(network.path("name"))))
                    .stream()
                    .filter(address -> address.contains(":") != range.isIpv4())
                    .toList();
            expect(
                name,
                own,
                own.stream().anyMatch(range::contains),
                Reason.ADDRESS_NOT_CHANGED,
                "VM %s has %s on %s, whose range is %s. Use DHCP, or prepare the guest for a new address"
                    .formatted(name, String.join(", ", own), reference, range));
          });
    }
  }

  private void expect(
      String vm, List<String> reported, boolean isRight, Reason reason, String problem) {
    if (reported.isEmpty()) {
      add(
          Reason.CHECKING,
          "VM %s has not reported its address. That needs the guest agent".formatted(vm));
    } else {
      add(
          isRight ? Reason.REACHABLE : reason,
          isRight ? "VMs have the expected addresses" : problem);
    }
  }

  private static List<String> addresses(Stream<JsonNode> interfaces) {
    return interfaces
        .flatMap(nic -> nic.path("ipAddresses").valueStream())
        .map(address -> AddressRange.canonical(address.asText()))
        .toList();
  }

  private void checkDns() {
    if (!features.dns().isEmpty()) {
      long epoch = observed.ownership().orElseThrow().ownership().epoch();
      results.add(
          observed
              .network()
              .dns()
              .filter(dns ->
                  dns.site().equals(site)
                      && dns.epoch() == epoch
                      && dns.names().equals(features.dns()))
              .map(NetworkObservation.Dns::result)
              .orElseGet(() -> new Reachability(Reason.CHECKING, "DNS has not been checked yet")));
    }
  }

  private void add(Reason reason, String message) {
    results.add(new Reachability(reason, message));
  }
}
