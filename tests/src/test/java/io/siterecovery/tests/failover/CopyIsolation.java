package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.siterecovery.sandbox.players.CopyRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks all writes to a cluster: no copy of a VM may ever have had access to production. */
final class CopyIsolation {

  private int machines;
  private final List<String> harm = new ArrayList<>();

  /**
   * Reads the writes.
   *
   * @param production names of its DRBD resources
   */
  static CopyIsolation on(KubernetesApiServer cluster, long sinceNanos, Set<String> production) {
    CopyIsolation observed = new CopyIsolation();
    Map<String, Map<String, JsonNode>> policies = new HashMap<>();
    Map<String, Map<String, JsonNode>> definitions = new HashMap<>();
    for (HistoryEntry entry : cluster.history()) {
      Map<String, JsonNode> here =
          policies.computeIfAbsent(entry.namespace(), _ -> new HashMap<>());
      Map<String, JsonNode> networks =
          definitions.computeIfAbsent(entry.namespace(), _ -> new HashMap<>());
      switch (entry.resource()) {
        case "networkpolicies.networking.k8s.io" -> follow(entry, here);
        case "network-attachment-definitions.k8s.cni.cncf.io" -> follow(entry, networks);
        case "virtualmachines.kubevirt.io", "persistentvolumes" -> {
          if (entry.nanoTime() > sinceNanos && !entry.verb().equals("delete")) {
            observed.look(entry, here.values(), networks, production);
          }
        }
        default -> {}
      }
    }
    return observed;
  }

  private static void follow(HistoryEntry entry, Map<String, JsonNode> objects) {
    objects.remove(entry.name());
    if (!entry.verb().equals("delete")) {
      objects.put(entry.name(), entry.object());
    }
  }

  private void look(
      HistoryEntry entry,
      Collection<JsonNode> policies,
      Map<String, JsonNode> networks,
      Set<String> production) {
    JsonNode object = entry.object();
    if (!CopyRules.isOfTest(object)) {
      return;
    }
    boolean isMachine = entry.resource().startsWith("virtualmachines");
    machines += isMachine && entry.verb().equals("create") ? 1 : 0;
    (isMachine ? CopyRules.wayOut(object, policies, networks) : CopyRules.disk(object, production))
        .ifPresent(fault -> harm.add(entry.name() + " " + fault));
  }

  /** The number of copies that were created. */
  int machines() {
    return machines;
  }

  List<String> harm() {
    return harm;
  }
}
