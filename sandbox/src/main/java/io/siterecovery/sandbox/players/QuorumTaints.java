package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Simulates DRBD's high-availability agents, which taint their node while a resource there has lost
 * quorum. They reconcile every few seconds, so a removed taint comes back while its cause persists,
 * and is removed automatically afterwards.
 */
final class QuorumTaints {

  static final int EVERY_SECONDS = 5;

  private static final String KEY = "drbd.linbit.com/lost-quorum";

  private final ClusterApi api;
  private final ClusterView view;
  private final DrbdHosts drbd;
  private final List<String> machines;

  QuorumTaints(ClusterApi api, ClusterView view, DrbdHosts drbd, List<String> machines) {
    this.api = api;
    this.view = view;
    this.drbd = drbd;
    this.machines = machines;
  }

  /**
   * Checks all nodes. A write that fails, or meets a changed node, is repeated at the next check.
   */
  void reconcile() {
    for (String machine : machines) {
      Optional<Node> node = view.nodes.get(null, machine);
      if (node.isPresent() && node.get().getSpec() != null && drbd.isPowered(machine)) {
        reconcile(machine, node.get());
      }
    }
  }

  private void reconcile(String machine, Node node) {
    List<Taint> taints = new ArrayList<>(node.getSpec().getTaints());
    boolean tainted = taints.removeIf(t -> t.getKey().equals(KEY));
    boolean lost = drbd.lostQuorum(machine);
    if (tainted == lost) {
      return;
    }
    if (lost) {
      String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
      taints.add(
          new TaintBuilder().withKey(KEY).withEffect("NoSchedule").withTimeAdded(now).build());
    }
    var _ =
        api.merge(
                "/api/v1/nodes/" + machine,
                Map.of(
                    "metadata",
                    Map.of("resourceVersion", node.getMetadata().getResourceVersion()),
                    "spec",
                    Map.of("taints", taints)))
            .thenAccept((Response response) -> {
              if (response.ok()) {
                view.nodes.wrote(api.read(response, Node.class));
              }
            });
  }
}
