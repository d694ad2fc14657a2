package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.network.AddedAnnotations;
import io.siterecovery.failover.core.network.LoadBalancer;
import io.siterecovery.failover.core.network.NetworkAdaptation;
import io.siterecovery.failover.core.network.NetworkNames;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.network.PodAddress;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which addresses the copies of a group's VMs and Services request.
 *
 * <p>Safety: a VM that requests an address it cannot get does not start. So an address is requested
 * only while the other site can assign it. An original needs no request, because its own cluster
 * has kept its address.
 */
public final class KeptAddresses {
  private static final Optional<Map<String, String>> NOTHING = Optional.of(Map.of());

  private final GroupObservation observed;
  private final ClusterId from;
  private final ClusterId to;
  private final SiteObjects source;
  private final SiteObjects target;
  private final boolean enabled;
  private final Map<ObjectRef, Map<String, String>> requests = new HashMap<>();
  private final List<SyncProblem> problems = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();

  public KeptAddresses(GroupObservation observed, ClusterId from) {
    NetworkFeatures features = NetworkFeatures.of(observed);
    this.observed = observed;
    this.from = from;
    this.to = observed.otherThan(from);
    this.source = observed.network().at(from);
    this.target = observed.network().at(to);
    this.enabled = features.keepsAddresses();
    List<ResourceKind> needed = List.of(ResourceKind.POD, ResourceKind.VIRTUAL_MACHINE);
    if (enabled && source.knows(needed) && target.knows(needed)) {
      Set<String> members =
          observed.site(from).stream()
              .flatMap(site -> site.members().stream())
              .map(Member::name)
              .collect(Collectors.toCollection(TreeSet::new));
      ofVms(members);
      if (features.services()) {
        PodSelection.ofVms(source, members.stream())
            .all(ResourceKind.SERVICE)
            .forEach(service -> ofService(service, members));
      }
    }
  }

  /** How the copy of an object differs from it. */
  public NetworkAdaptation adaptation(ObjectRef id) {
    return new NetworkAdaptation(
        observed.networksFrom(from),
        requests(id),
        observed.network().domains(),
        NetworkFeatures.of(observed).syncsUserNetworks());
  }

  /**
   * The annotations with which the copy requests addresses; empty while they are unknown, as for a
   * stopped VM.
   */
  public Optional<Map<String, String>> requests(ObjectRef id) {
    boolean hasAddress =
        id.kind().equals(ResourceKind.VIRTUAL_MACHINE) || id.kind().equals(ResourceKind.SERVICE);
    return enabled && hasAddress ? Optional.ofNullable(requests.get(id)) : NOTHING;
  }

  /** Addresses that could be kept once a user has fixed something. */
  public List<SyncProblem> problems() {
    return problems;
  }

  /** Addresses that cannot be kept on their kind of network. */
  public List<String> remarks() {
    return remarks;
  }

  private void ofVms(Set<String> members) {
    Map<String, JsonNode> pods = new HashMap<>();
    // The target pod of a live migration has no addresses at first.
    source.of(ResourceKind.POD).stream()
        .forEach(pod ->
            pods.merge(vmOf(pod), pod, (one, other) -> PodAddress.of(one).isEmpty() ? other : one));
    List<PodAddress> taken =
        target.of(ResourceKind.POD).stream()
            .filter(pod -> !members.contains(vmOf(pod)))
            .flatMap(pod -> PodAddress.of(pod).stream())
            .toList();
    Set<String> impossible = new TreeSet<>();
    for (String name : members) {
      JsonNode pod = pods.get(name);
      Optional<JsonNode> vm = source.of(ResourceKind.VIRTUAL_MACHINE).get(name);
      if (pod != null && vm.isPresent() && isRunning(name) && !hasOriginalAtTarget(name)) {
        List<PodAddress> addresses = PodAddress.of(pod);
        ofVm(vm.get(), addresses, taken);
        impossible.addAll(PodAddress.secondaryNetworks(pod));
        if (addresses.isEmpty() && podInterface(vm.get()).isPresent()) {
          impossible.add("the default pod network");
        }
      }
    }
    if (!impossible.isEmpty()) {
      remarks.add(
          "VMs get new addresses on %s, where KubeVirt cannot request one. Reach them through a Service"
              .formatted(String.join(" and ", impossible)));
    }
  }

  private void ofVm(JsonNode vm, List<PodAddress> addresses, List<PodAddress> taken) {
    if (!target.knows(addresses.stream().map(PodAddress::definedBy).toList())) {
      return;
    }
    ObjectRef id = id(ResourceKind.VIRTUAL_MACHINE, vm);
    NetworkNames names = new NetworkNames(observed.networksFrom(from), id.namespace());
    Set<String> ours = AddedAnnotations.of(ResourceKind.VIRTUAL_MACHINE, vm).keySet();
    Predicate<String> own =
        key -> vm.at("/spec/template/metadata/annotations").has(key) && !ours.contains(key);
    Map<String, String> annotations = new TreeMap<>();
    addresses.stream()
        .collect(Collectors.groupingBy(PodAddress::annotation, TreeMap::new, Collectors.toList()))
        .forEach((key, onNetwork) -> {
          List<PodAddress> mapped =
              onNetwork.stream().map(address -> address.mapped(names)).toList();
          Optional<String> obstacle =
              mapped.stream().flatMap(address -> obstacle(address, taken).stream()).findFirst();
          boolean isUsers = own.test(key);
          obstacle.ifPresent(why ->
              problems.add(
                  new SyncProblem.Missing(
                      id,
                      (isUsers
                              ? "requests an address that it cannot get: "
                              : "would get a new address: ")
                          + why,
                      false)));
          if (obstacle.isEmpty() && !own.test(onNetwork.getFirst().subnetAnnotation())) {
            annotations.putAll(mapped.getFirst().subnetRequest(target));
          }
          if (obstacle.isEmpty() && !isUsers) {
            value(vm, mapped)
                .ifPresent(value -> annotations.put(mapped.getFirst().annotation(), value));
          }
        });
    requests.put(id, annotations);
  }

  private Optional<String> obstacle(PodAddress address, List<PodAddress> taken) {
    if (!address.isAssignableAt(target)) {
      return Optional.of(
          "no %s on %s has %s. Create one, or map the address ranges"
              .formatted(
                  address.definedBy().equals(ResourceKind.KUBE_OVN_SUBNET)
                      ? "matching Subnet"
                      : "primary network with persistent addresses",
                  to,
                  address.address()));
    }
    return taken.stream().anyMatch(address::isSame)
        ? Optional.of(
            "a pod on %s has taken %s. Exclude the address from automatic allocation there"
                .formatted(to, address.address()))
        : Optional.empty();
  }

  private static Optional<String> value(JsonNode vm, List<PodAddress> onNetwork) {
    List<String> addresses = onNetwork.stream().map(PodAddress::address).toList();
    return onNetwork.getFirst().annotation().equals(NetworkNames.OVN_ADDRESSES)
        ? podInterface(vm)
            .map(name -> ResourceJson.mapper().valueToTree(Map.of(name, addresses)).toString())
        : Optional.of(String.join(",", addresses));
  }

  /** KubeVirt connects a VM without networks to the pod network, as {@code default}. */
  private static Optional<String> podInterface(JsonNode vm) {
    JsonNode networks = vm.at("/spec/template/spec/networks");
    return networks.isEmpty()
        ? Optional.of("default")
        : networks
            .valueStream()
            .filter(network -> network.has("pod"))
            .map(network -> network.path("name").asText())
            .findFirst();
  }

  /**
   * MetalLB announces an address while its Service has an endpoint, so only the group's VMs may be
   * endpoints at either site.
   */
  private void ofService(JsonNode service, Set<String> members) {
    ObjectRef id = id(ResourceKind.SERVICE, service);
    LoadBalancer balancer = new LoadBalancer(service);
    if (!balancer.exists()
        || balancer.hasOwnRequest()
        || target
            .of(ResourceKind.SERVICE)
            .get(id.name())
            .filter(found -> !ObjectSummary.isCopy(found))
            .isPresent()) {
      requests.put(id, Map.of());
    } else if (balancer.isAssigned()) {
      Optional<String> refusal =
          !balancer.isOfMetalLb()
              ? Optional.of("it is not from MetalLB")
              : balancer.isShared()
                  ? Optional.of("it shares the address with other Services")
                  : Stream.of(from, to)
                      .filter(site -> selectsOthers(service, observed.network().at(site), members))
                      .findFirst()
                      .map("it also selects other pods on %s"::formatted);
      refusal.ifPresent(
          why -> remarks.add("%s gets a new address on %s, because %s".formatted(id, to, why)));
      requests.put(
          id,
          refusal.isPresent()
              ? Map.of()
              : balancer.requestFor(target.of(ResourceKind.SERVICE).get(id.name())));
    }
  }

  private static boolean selectsOthers(JsonNode service, SiteObjects site, Set<String> members) {
    PodSelection vms =
        PodSelection.ofVms(
            site,
            site.of(ResourceKind.VIRTUAL_MACHINE).objects().keySet().stream()
                .filter(vm -> !members.contains(vm)));
    PodSelection pods =
        new PodSelection(
            site,
            site.of(ResourceKind.POD).stream()
                .filter(pod -> !members.contains(vmOf(pod)))
                .map(pod -> pod.at("/metadata/labels"))
                .toList());
    return vms.applies(ResourceKind.SERVICE, service)
        || pods.applies(ResourceKind.SERVICE, service);
  }

  private boolean isRunning(String vm) {
    return observed
        .site(from)
        .flatMap(site -> site.member(vm))
        .flatMap(Member::instance)
        .filter(VirtualMachineInstanceFact::isRunning)
        .isPresent();
  }

  private boolean hasOriginalAtTarget(String vm) {
    return observed
        .site(to)
        .flatMap(site -> site.member(vm))
        .flatMap(Member::vm)
        .filter(found -> !found.meta().annotations().containsKey(ApiGroups.COPY_OF))
        .isPresent();
  }

  /** The VM of a launcher pod; empty for any other pod. */
  public static String vmOf(JsonNode pod) {
    return ObjectSummary.owner(pod, "VirtualMachineInstance").orElse("");
  }

  private ObjectRef id(ResourceKind kind, JsonNode object) {
    return new ObjectRef(kind, observed.group().namespace(), ObjectSummary.name(object));
  }
}
