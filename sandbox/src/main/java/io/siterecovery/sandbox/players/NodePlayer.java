package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.Node;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Simulates the kubelets: creates the Node objects and reports the power and the boot of each host.
 */
final class NodePlayer implements WorkQueue.Work {

  private static final String PATH = "/api/v1/nodes";

  private final String site;
  private final ClusterApi api;
  private final ClusterView view;
  private final DrbdHosts drbd;

  NodePlayer(String site, ClusterApi api, ClusterView view, DrbdHosts drbd) {
    this.site = site;
    this.api = api;
    this.view = view;
    this.drbd = drbd;
  }

  @Override
  public boolean reconcile(String name) throws IOException, InterruptedException {
    Optional<Node> node = view.nodes.get(null, name);
    if (node.isEmpty()) {
      if (!drbd.isPowered(name)) {
        return true;
      }
      Response created = ClusterApi.await(api.create(PATH, body(name)));
      if (!created.ok() && !created.conflict()) {
        return false;
      }
    }
    String ready = drbd.isPowered(name) ? "True" : "Unknown";
    if (node.filter(n -> reports(n, ready) && !hasUnreportedBoot(n, drbd)).isPresent()) {
      return true;
    }
    Response response =
        ClusterApi.await(api.merge(PATH + "/" + name + "/status", status(name, ready)));
    if (response.ok()) {
      view.nodes.wrote(api.read(response, Node.class));
    }
    return response.ok();
  }

  /** Whether the host is on, and its Node does not show this boot yet. */
  static boolean hasUnreportedBoot(Node node, DrbdHosts drbd) {
    String name = node.getMetadata().getName();
    return drbd.isPowered(name)
        && (node.getStatus() == null
            || node.getStatus().getNodeInfo() == null
            || !drbd.bootId(name).equals(node.getStatus().getNodeInfo().getBootID()));
  }

  private static boolean reports(Node node, String ready) {
    return node.getStatus() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(c -> c.getType().equals("Ready") && c.getStatus().equals(ready));
  }

  private Map<String, ?> body(String name) {
    return Map.of(
        "apiVersion",
        "v1",
        "kind",
        "Node",
        "metadata",
        Map.of(
            "name",
            name,
            "labels",
            Map.of(
                "kubernetes.io/hostname",
                name,
                "kubernetes.io/arch",
                "amd64",
                "topology.kubernetes.io/zone",
                site,
                "kubevirt.io/schedulable",
                "true")),
        "spec",
        Map.of("podCIDR", "10.244.0.0/16"));
  }

  private Map<String, ?> status(String name, String ready) {
    // Has room for the VMs of the largest benchmark.
    Map<String, String> resources = Map.of("cpu", "512", "memory", "4Ti", "pods", "250");
    return Map.of(
        "status",
        Map.of(
            "conditions",
            List.of(
                Map.of(
                    "type",
                    "Ready",
                    "status",
                    ready,
                    "reason",
                    ready.equals("True") ? "KubeletReady" : "NodeStatusUnknown")),
            // A silent node keeps its last report.
            "nodeInfo",
            ready.equals("True") ? Map.of("bootID", drbd.bootId(name)) : Map.of(),
            "addresses",
            List.of(Map.of("type", "Hostname", "address", name)),
            "capacity",
            resources,
            "allocatable",
            resources));
  }
}
