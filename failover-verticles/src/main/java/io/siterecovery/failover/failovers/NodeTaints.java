package io.siterecovery.failover.failovers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.TaintSafety;
import io.siterecovery.failover.core.taint.TaintSafety.Instance;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and removes DRBD's taints on a site's nodes, and finds the groups with VMs on these nodes.
 * Both come from the site's API server. A list there is always current, and costs nothing while no
 * taint blocks a group. A topic that deployments share would be as stale as its slowest writer.
 *
 * <p>The lists cover all namespaces and may name objects of other deployments. These are only
 * counted, never kept, shown or logged.
 */
public final class NodeTaints {

  private final Ports ports;
  private final TenantView view;

  public NodeTaints(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
  }

  /**
   * The facts of this deployment about its own groups.
   *
   * @param movingThere groups that are failing over to the site
   * @param carried whether the nodes have disks of a group
   * @param memberOf the group of a VM, by its namespace and name
   */
  public record Own(
      Set<GroupId> movingThere,
      Predicate<GroupId> carried,
      BiFunction<String, String, Optional<GroupId>> memberOf) {}

  /** Other groups that have VMs on these nodes, or are failing over to them. */
  public Future<AffectedGroups> affectedGroups(
      GroupId group, ClusterId site, Set<String> nodes, Own own) {
    KubernetesApi cluster = ports.cluster(site.name());
    Future<List<GenericKubernetesResource>> vms =
        cluster.list(ResourceKind.VIRTUAL_MACHINE, null, (String) null);
    Future<List<GenericKubernetesResource>> instances =
        cluster.list(ResourceKind.VIRTUAL_MACHINE_INSTANCE, null, (String) null);
    return Future.all(vms, instances)
        .map(_ ->
            TaintSafety.affectedGroups(
                ports.tenant().name(),
                group,
                nodes,
                joined(vms.result(), instances.result(), own),
                own.movingThere(),
                own.carried()));
  }

  /** A node as it was read, with the keys of its taints in the order of the list. */
  public record ObservedNode(String name, String resourceVersion, List<String> keys) {

    public boolean has(NodeTaint taint) {
      return taint.node().equals(name) && keys.contains(taint.key());
    }
  }

  /** Reads a node and updates the view, which may still show taints that are gone. */
  public Future<Optional<ObservedNode>> read(ClusterId site, String node, Set<String> drbd) {
    return ports
        .cluster(site.name())
        .get(ResourceKind.NODE, "", node)
        .map(found -> {
          Optional<ObservedNode> observed = found.map(NodeTaints::observe);
          Set<String> there = Set.copyOf(observed.map(ObservedNode::keys).orElse(List.of()));
          removeFromView(
              site, node, Set.copyOf(drbd.stream().filter(key -> !there.contains(key)).toList()));
          return observed;
        });
  }

  /** Removes these taints and no others, if the node has not changed since it was read. */
  public Future<Void> remove(ClusterId site, ObservedNode node, Set<String> keys) {
    JsonPatch patch = JsonPatch.create().testVersion(node.resourceVersion());
    for (int i = node.keys().size() - 1; i >= 0; i--) {
      if (keys.contains(node.keys().get(i))) {
        String path = "/spec/taints/" + i;
        patch.test(path + "/key", node.keys().get(i)).remove(path);
      }
    }
    return ports
        .cluster(site.name())
        .patch(ResourceKind.NODE, "", node.name(), patch)
        .onSuccess(_ -> removeFromView(site, node.name(), keys))
        .mapEmpty();
  }

  /**
   * Adds those of the resources for which the node's agent keeps the start-up taint to the
   * annotation that releases them. The agent removes it once it has read it.
   *
   * @return the resources that were added
   */
  public Future<Set<String>> release(ClusterId site, String node, Set<String> resources) {
    KubernetesApi cluster = ports.cluster(site.name());
    return cluster
        .get(ResourceKind.NODE, "", node)
        .compose(found -> {
          JsonNode read = found.map(NodeTaints::tree).orElse(MissingNode.getInstance());
          Set<String> released = listed(read, ApiGroups.DRBD_RELEASE);
          Set<String> added = listed(read, ApiGroups.DRBD_PRIMARIES);
          added.retainAll(resources);
          added.removeAll(released);
          if (added.isEmpty() || released.contains(read.at("/status/nodeInfo/bootID").asText())) {
            return Future.succeededFuture(Set.of());
          }
          released.addAll(added);
          JsonPatch patch =
              JsonPatch.create()
                  .testVersion(read.at("/metadata/resourceVersion").asText())
                  .add(
                      "/metadata/annotations/" + JsonPatch.escape(ApiGroups.DRBD_RELEASE),
                      String.join(",", released));
          return cluster.patch(ResourceKind.NODE, "", node, patch).map(_ -> added);
        });
  }

  private static Set<String> listed(JsonNode node, String annotation) {
    return Stream.of(node.at("/metadata/annotations").path(annotation).asText().split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void removeFromView(ClusterId site, String node, Set<String> keys) {
    view.get(NodeFact.class, site.name(), ResourceKind.NODE, "", node)
        .ifPresent(fact ->
            view.apply(
                new FactKey(site.name(), ResourceKind.NODE.qualified(), "", node),
                fact.without(keys)));
  }

  private static ObservedNode observe(GenericKubernetesResource node) {
    List<String> keys = new ArrayList<>();
    tree(node).at("/spec/taints").forEach(taint -> keys.add(taint.path("key").asText()));
    return new ObservedNode(
        node.getMetadata().getName(), node.getMetadata().getResourceVersion(), keys);
  }

  private static List<Instance> joined(
      List<GenericKubernetesResource> vms, List<GenericKubernetesResource> instances, Own own) {
    Map<String, FencingToken> tokens = new HashMap<>();
    for (GenericKubernetesResource vm : vms) {
      Map<String, String> annotations = vm.getMetadata().getAnnotations();
      Optional.ofNullable(annotations == null ? null : annotations.get(ApiGroups.CLAIM))
          .flatMap(FencingToken::parse)
          .ifPresent(token -> tokens.put(key(vm), token));
    }
    List<Instance> joined = new ArrayList<>();
    for (GenericKubernetesResource instance : instances) {
      JsonNode status = tree(instance).path("status");
      String phase = status.path("phase").asText("");
      if (phase.equals("Succeeded") || phase.equals("Failed")) {
        continue;
      }
      String node = status.path("nodeName").asText("");
      joined.add(
          new Instance(
              node.isEmpty() ? Optional.empty() : Optional.of(node),
              Optional.ofNullable(tokens.get(key(instance))),
              own.memberOf()
                  .apply(instance.getMetadata().getNamespace(), instance.getMetadata().getName())));
    }
    return joined;
  }

  private static String key(GenericKubernetesResource object) {
    return object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
  }

  private static JsonNode tree(GenericKubernetesResource object) {
    return ResourceJson.mapper().valueToTree(object);
  }
}
