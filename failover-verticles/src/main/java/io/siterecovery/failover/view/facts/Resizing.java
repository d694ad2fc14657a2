package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.PodSize;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the edits of a VM's size that have no effect on the nodes that can run it. */
final class Resizing {

  /** Devices are left out, because the networks of a VM add to their number. */
  private static final Set<String> SIZE = Set.of("cpu", "memory");

  /** Whether the needs differ in size at most, and each node is large enough for both. */
  static boolean keepsNodes(
      @Nullable HostNeeds was, @Nullable HostNeeds is, Collection<ClusterFact> nodes) {
    if (was == null || is == null) {
      return was == null && is == null;
    }
    return was.equals(is)
        || (withoutSize(was).equals(withoutSize(is))
            && nodes.stream().allMatch(node -> takes(node, was) && takes(node, is)));
  }

  private static HostNeeds withoutSize(HostNeeds needs) {
    Map<String, Long> others = new HashMap<>(amounts(needs));
    others.keySet().removeAll(SIZE);
    return new HostNeeds(
        needs.processor(), needs.tolerations(), others, needs.apart(), needs.beside());
  }

  private static boolean takes(ClusterFact fact, HostNeeds needs) {
    Map<String, Long> offered = fact instanceof NodeFact node ? node.allocatable() : null;
    if (offered == null) {
      return true;
    }
    PodSize pod = needs.launcher();
    Map<String, Long> wanted =
        pod == null ? amounts(needs) : Map.of("memory", pod.memory(), "cpu", pod.cpu());
    return SIZE.stream()
        .allMatch(name -> wanted.getOrDefault(name, 0L) <= offered.getOrDefault(name, 0L));
  }

  private static Map<String, Long> amounts(HostNeeds needs) {
    Map<String, Long> amounts = needs.amounts();
    return amounts == null ? Map.of() : amounts;
  }

  private Resizing() {}
}
