package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.core.protection.ReplicaSiting;
import io.siterecovery.failover.core.protection.ReplicaSiting.Host;
import io.siterecovery.failover.core.protection.ReplicaSiting.Neighbor;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.PodAffinity;
import io.siterecovery.platform.KubernetesJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects what {@link ReplicaSiting} needs, and keeps a chosen node until the view shows it. */
final class ChosenNodes {

  /**
   * The nodes for a VM's replicas, best first; none stands for any.
   *
   * @param here at the cluster where the VM runs
   */
  record Choice(List<String> here, List<String> there) {}

  private record Reservation(String cluster, SiteObjectName vm) {}

  private final Ports ports;
  private final TenantView view;
  private final GroupViews views;
  private final ProtectionObserver observer;

  /** Other requests choose while the DRBDVolumes of one are being created. */
  private final Map<Reservation, String> reserved = new HashMap<>();

  ChosenNodes(Ports ports, TenantView view, GroupViews views, ProtectionObserver observer) {
    this.ports = ports;
    this.view = view;
    this.views = views;
    this.observer = observer;
  }

  /**
   * Chooses the nodes and has the DRBDVolumes created.
   *
   * @return why there is no node, or else the refusal of {@code create}
   */
  Optional<String> choose(ObservedRequest request, Function<Choice, Optional<String>> create) {
    SiteObjectName vm = vmOf(request);
    String here = observer.here(request);
    String there = observer.there(request);
    Map<SiteObjectName, PodAffinity> rules = rules(here, request);
    Optional<VirtualMachineDefinition> definition = definition(vm);
    if (definition.isEmpty()) {
      return Optional.of("waiting for %s to report VM %s".formatted(here, vm.name()));
    }
    List<String> standby = chosen(there, request);
    if (standby.isEmpty() && !hosts(there).isEmpty()) {
      Demand demand = views.demand(new ClusterId(there), vm, definition.get());
      standby = siting(there, demand, rules).best(accepted(there, demand));
      if (standby.isEmpty()) {
        return Optional.of(refusal(there, demand));
      }
    }
    List<String> active = chosen(here, request);
    if (active.isEmpty()) {
      // The VM's disks may tie it to any of these nodes, so none is left out.
      Demand demand = views.demand(new ClusterId(here), vm, definition.get());
      active =
          Optional.ofNullable(running(here).get(vm))
              .map(List::of)
              .orElseGet(
                  () -> siting(here, demand, rules).ranked(List.copyOf(accepted(here, demand))));
    }
    standby.stream().findFirst().ifPresent(node -> reserved.put(new Reservation(there, vm), node));
    try {
      return create.apply(new Choice(active, standby));
    } finally {
      reserved.remove(new Reservation(there, vm));
    }
  }

  /** Why the VM must keep running: no node would take it on its new disks. */
  Optional<String> restartWaits(ObservedRequest request) {
    ClusterId here = new ClusterId(observer.here(request));
    SiteObjectName vm = vmOf(request);
    // On its original disks, the VM is no longer tied to the node of its replicas.
    List<String> replicas = request.deleting() ? List.of() : chosen(here.name(), request);
    return observer
        .fact(here.name(), request)
        .map(VirtualMachineFact::definition)
        .filter(_ -> observer.runs(here.name(), request))
        .map(definition -> views.demand(here, vm, definition))
        .map(demand ->
            demand.among(replicas.size() == 1 ? Set.copyOf(replicas) : Set.of(), Map.of()))
        .flatMap(demand -> StartCheck.onRestart(views.nodes(here), demand))
        .map(obstacle ->
            "the VM is not restarted yet, because it could not start again on %s: %s. The request continues once this is fixed"
                .formatted(here, obstacle.detail()));
  }

  private Set<String> accepted(String cluster, Demand demand) {
    return StartCheck.nodesFor(views.nodes(new ClusterId(cluster)), demand);
  }

  private String refusal(String cluster, Demand demand) {
    String why =
        StartCheck.alone(views.nodes(new ClusterId(cluster)), demand)
            .map(Obstacle::detail)
            .orElse("its podAntiAffinity, or that of another VM, rules out the nodes that fit");
    return "no node of %s can run VM %s: %s. Protection continues when there is such a node"
        .formatted(cluster, demand.name(), why);
  }

  /** Where the request's replicas are, or are about to be. All disks of a VM share one node. */
  private List<String> chosen(String cluster, ObservedRequest request) {
    var volumes =
        ProtectionObserver.disks(request).stream()
            .flatMap(disk -> observer.volume(cluster, request, disk.volume()).stream())
            .toList();
    Stream<List<String>> placed =
        volumes.stream()
            .map(volume -> volume.readableStatus().map(DrbdVolumeStatus::nodeName).orElse(""))
            .filter(node -> !node.isEmpty())
            .map(List::of);
    Stream<List<String>> planned =
        volumes.stream()
            .map(volume -> volume.readableSpec().map(DrbdVolumeSpec::nodes).orElse(List.of()));
    return Stream.concat(placed, planned).findFirst().orElse(List.of());
  }

  private ReplicaSiting siting(String cluster, Demand own, Map<SiteObjectName, PodAffinity> rules) {
    Map<SiteObjectName, String> nodes = running(cluster);
    for (ObservedRequest other : new RequestList(ports, view).cached()) {
      chosen(cluster, other).stream().findFirst().ifPresent(node -> nodes.put(vmOf(other), node));
    }
    reserved.forEach((reservation, node) -> {
      if (reservation.cluster().equals(cluster)) {
        nodes.putIfAbsent(reservation.vm(), node);
      }
    });
    SiteObjectName name = new SiteObjectName(own.namespace(), own.name());
    nodes.remove(name);
    List<Neighbor> neighbors =
        nodes.entrySet().stream()
            .map(other ->
                new Neighbor(
                    other.getValue(),
                    amounts(cluster, other.getKey()),
                    between(name, other.getKey(), rules, PodAffinity::apartFrom),
                    between(name, other.getKey(), rules, PodAffinity::near)))
            .toList();
    return new ReplicaSiting(own.qualifiedName(), own.requests(), hosts(cluster), neighbors);
  }

  /** The rules of either VM bind both, because the other one cannot move later. */
  private static Set<String> between(
      SiteObjectName one,
      SiteObjectName other,
      Map<SiteObjectName, PodAffinity> rules,
      BiFunction<PodAffinity, PodAffinity, List<String>> topologies) {
    PodAffinity first = rules.get(one);
    PodAffinity second = rules.get(other);
    Set<String> keys = new HashSet<>();
    if (first != null && second != null) {
      keys.addAll(topologies.apply(first, second));
      keys.addAll(topologies.apply(second, first));
    }
    return keys;
  }

  /** The view lacks the labels of the VMs' pods, so the VMs of the namespace are read. */
  private Map<SiteObjectName, PodAffinity> rules(String cluster, ObservedRequest request) {
    String namespace = request.spec().vmNamespace();
    Map<SiteObjectName, PodAffinity> rules = new HashMap<>();
    if (hosts(observer.there(request)).isEmpty()) {
      return rules;
    }
    for (var vm :
        await(ports.cluster(cluster).list(ResourceKind.VIRTUAL_MACHINE, namespace, null))) {
      rules.put(
          new SiteObjectName(namespace, vm.getMetadata().getName()),
          new PodAffinity(KubernetesJson.tree(vm)));
    }
    return rules;
  }

  private Map<SiteObjectName, String> running(String cluster) {
    Map<SiteObjectName, String> nodes = new HashMap<>();
    for (String namespace : view.namespaces(cluster, ResourceKind.VIRTUAL_MACHINE_INSTANCE)) {
      view.list(cluster, ResourceKind.VIRTUAL_MACHINE_INSTANCE, namespace)
          .forEach((name, fact) -> {
            if (fact instanceof VirtualMachineInstanceFact vmi && !vmi.isFinal()) {
              Optional.ofNullable(vmi.node())
                  .filter(node -> !node.isEmpty())
                  .ifPresent(node -> nodes.put(new SiteObjectName(namespace, name), node));
            }
          });
    }
    return nodes;
  }

  private Map<String, Host> hosts(String cluster) {
    Map<String, Host> hosts = new HashMap<>();
    view.list(cluster, ResourceKind.NODE, "")
        .forEach((name, fact) -> {
          if (fact instanceof NodeFact node) {
            hosts.put(
                name,
                new Host(
                    Objects.requireNonNullElse(node.labels(), Map.of()),
                    Objects.requireNonNullElse(node.allocatable(), Map.of())));
          }
        });
    return hosts;
  }

  private Map<String, Long> amounts(String cluster, SiteObjectName vm) {
    return definition(vm)
        .map(definition -> views.demand(new ClusterId(cluster), vm, definition).requests())
        .orElse(Map.of());
  }

  private Optional<VirtualMachineDefinition> definition(SiteObjectName vm) {
    return views.sites().stream()
        .flatMap(site ->
            view
                .get(
                    VirtualMachineFact.class,
                    site.name(),
                    ResourceKind.VIRTUAL_MACHINE,
                    vm.namespace(),
                    vm.name())
                .stream())
        .flatMap(fact -> Stream.ofNullable(fact.definition()))
        .findFirst();
  }

  private static SiteObjectName vmOf(ObservedRequest request) {
    return new SiteObjectName(request.spec().vmNamespace(), request.spec().vmName());
  }
}
