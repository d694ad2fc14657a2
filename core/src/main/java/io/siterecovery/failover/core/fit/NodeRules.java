package io.siterecovery.failover.core.fit;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.failover.core.fit.Obstacle.Cause;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.NodeSelectors;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Sorts the nodes of a site by whether they accept one VM, following the scheduler's rules. What is
 * not known about a node never counts against it.
 */
final class NodeRules {

  /** virt-handler sets this label, and KubeVirt makes every launcher pod select it. */
  private static final String RUNS_VMS = "kubevirt.io/schedulable";

  private static final String CORDON = "node.kubernetes.io/unschedulable";

  /** Taints that Kubernetes removes once the node is healthy again. */
  private static final Set<String> UNHEALTHY =
      Set.of(
          "node.kubernetes.io/not-ready",
          "node.kubernetes.io/unreachable",
          "node.kubernetes.io/disk-pressure",
          "node.kubernetes.io/pid-pressure",
          "node.kubernetes.io/network-unavailable");

  /** Kubernetes lets every pod with requests tolerate it. */
  private static final String MEMORY_PRESSURE = "node.kubernetes.io/memory-pressure";

  /** The taints of DRBD's agents are handled by the failover itself. */
  private static final String OF_DRBD = "drbd.linbit.com/";

  /** Why a node that suits the VM takes no VM now. */
  private enum State {
    CORDONED("cordoned"),
    NOT_READY("not ready"),
    NO_HANDLER("not schedulable for KubeVirt (%s=false)".formatted(RUNS_VMS)),
    STARTING("waiting for the node agent to remove the start-up taint");

    final String text;

    State(String text) {
      this.text = text;
    }
  }

  private final Demand demand;
  private final Nodes nodes;
  private final Predicate<String> isPassed;
  private final Map<String, Long> requests;
  private final Set<String> available = new HashSet<>();
  private final Map<State, Set<String>> unavailable = new EnumMap<>(State.class);

  /** What each of the unsuitable nodes lacks. */
  private final Map<String, List<String>> unsuitable = new TreeMap<>();

  NodeRules(Demand demand, Nodes nodes) {
    this(demand, nodes, key -> key.startsWith(OF_DRBD) || nodes.passedTaints().contains(key));
  }

  /**
   * @param isPassed by its key, whether a taint is out of the way by the time the VM starts
   */
  NodeRules(Demand demand, Nodes nodes, Predicate<String> isPassed) {
    this.isPassed = isPassed;
    this.demand = demand;
    this.nodes = nodes;
    this.requests = demand.requests();
    nodes.byName().forEach(this::sort);
  }

  /** The nodes as they will be once none is cordoned, unhealthy or starting. */
  static Nodes inService(Nodes nodes) {
    Set<String> passed = new HashSet<>(nodes.passedTaints());
    passed.addAll(UNHEALTHY);
    passed.addAll(List.of(CORDON, ApiGroups.NODE_NOT_READY));
    Map<String, NodeFact> byName = new HashMap<>(nodes.byName());
    byName.replaceAll((_, node) -> inService(node));
    return new Nodes(byName, passed);
  }

  private static NodeFact inService(NodeFact node) {
    Map<String, String> labels = node.labels();
    if (labels != null) {
      labels = new HashMap<>(labels);
      labels.replace(RUNS_VMS, "true");
    }
    return new NodeFact(
        node.meta(), true, false, node.taints(), labels, node.processor(), node.allocatable());
  }

  private void sort(String name, NodeFact node) {
    if (!demand.replicas().stream().allMatch(name::equals)) {
      return;
    }
    List<String> lacking = lackingOn(name, node);
    if (!lacking.isEmpty()) {
      unsuitable.put(name, lacking);
      return;
    }
    state(node)
        .ifPresentOrElse(
            state -> unavailable.computeIfAbsent(state, _ -> new TreeSet<>()).add(name),
            () -> available.add(name));
  }

  Demand demand() {
    return demand;
  }

  Map<String, Long> requests() {
    return requests;
  }

  /** The nodes that accept the VM now, whatever their free capacity. */
  Set<String> available() {
    return available;
  }

  /** The nodes that would accept the VM if it were not for their state, as a clause. */
  Optional<String> unavailable() {
    return unavailable.entrySet().stream()
        .map(same ->
            (same.getValue().size() == 1 ? "node %s is %s" : "nodes %s are %s")
                .formatted(Obstacle.some(List.copyOf(same.getValue())), same.getKey().text))
        .reduce((one, other) -> one + " and " + other);
  }

  /** Why no node accepts the VM. */
  Optional<Obstacle> obstacle() {
    if (!available.isEmpty()) {
      return Optional.empty();
    }
    Cause state =
        unavailable.keySet().equals(Set.of(State.CORDONED)) ? Cause.CORDONED : Cause.NOT_READY;
    String prefix = demand.replicas().isEmpty() ? "" : "the replica's ";
    return unavailable()
        .map(clause -> demand.obstacle(state, prefix + clause))
        .or(() -> Optional.of(demand.replicas().isEmpty() ? unmet() : tied()));
  }

  /** Names what the closest node lacks. A node that runs no VMs at all is the last choice. */
  private Obstacle unmet() {
    List<String> fewest = List.of();
    int best = Integer.MAX_VALUE;
    for (Map.Entry<String, List<String>> node : unsuitable.entrySet()) {
      boolean runsVms = !hasNoHandler(Objects.requireNonNull(nodes.byName().get(node.getKey())));
      int distance = node.getValue().size() + (runsVms ? 0 : Short.MAX_VALUE);
      if (distance < best) {
        best = distance;
        fewest = node.getValue();
      }
    }
    return demand.obstacle(
        Cause.REQUIREMENTS, "requires a node with " + String.join(" and ", fewest));
  }

  private Obstacle tied() {
    String where = String.join(" and ", new TreeSet<>(demand.replicas()));
    String detail =
        demand.replicas().size() > 1
            ? "requires a node with the replicas of all its disks, which are on " + where
            : unsuitable.isEmpty()
                ? "the replica's node %s is gone".formatted(where)
                : "%s; its replicas tie it to %s".formatted(unmet().detail(), where);
    return demand.obstacle(Cause.REPLICA_NODE, detail);
  }

  private Optional<State> state(NodeFact node) {
    Set<String> keys = blocking(node).stream().map(NodeRules::key).collect(Collectors.toSet());
    if ((node.unschedulable() && !isTolerated(CORDON + ":NoSchedule")) || keys.contains(CORDON)) {
      return Optional.of(State.CORDONED);
    }
    if (!node.ready() || keys.stream().anyMatch(UNHEALTHY::contains)) {
      return Optional.of(State.NOT_READY);
    }
    Map<String, String> labels = node.labels();
    if (labels != null && !"true".equals(labels.get(RUNS_VMS))) {
      return Optional.of(State.NO_HANDLER);
    }
    return keys.contains(ApiGroups.NODE_NOT_READY) ? Optional.of(State.STARTING) : Optional.empty();
  }

  private static boolean hasNoHandler(NodeFact node) {
    Map<String, String> labels = node.labels();
    return labels != null && !labels.containsKey(RUNS_VMS);
  }

  /** What a node lacks until someone changes it or the VM. */
  private List<String> lackingOn(String nodeName, NodeFact node) {
    List<String> lacking = new ArrayList<>();
    if (hasNoHandler(node)) {
      lacking.add("virt-handler (label %s)".formatted(RUNS_VMS));
    }
    Map<String, String> labels = node.labels();
    List<String> selectors = demand.selectors();
    if (labels != null
        && !selectors.isEmpty()
        && selectors.stream().noneMatch(s -> NodeSelectors.matches(s, nodeName, labels))) {
      lacking.add("labels " + String.join(", or ", selectors));
    }
    for (String taint : blocking(node)) {
      String key = key(taint);
      if (!key.equals(CORDON)
          && !key.equals(ApiGroups.NODE_NOT_READY)
          && !UNHEALTHY.contains(key)) {
        lacking.add("no taint " + taint + " (or add a toleration)");
      }
    }
    processor(node, lacking);
    Map<String, Long> offered = node.allocatable();
    if (offered != null) {
      requests.forEach((name, amount) -> {
        boolean isSize = name.equals(Demand.MEMORY) || name.equals(Demand.CPU);
        if (!isSize && offered.getOrDefault(name, 0L) < amount) {
          lacking.add(Demand.shown(name, amount));
        }
      });
    }
    return lacking;
  }

  private void processor(NodeFact node, List<String> lacking) {
    String offered = node.processor();
    List<String> wanted = demand.needs().processor();
    if (offered == null || wanted == null) {
      return;
    }
    String names = "," + offered + ",";
    for (String name : wanted) {
      // A node that lists no capability in this category may still have them.
      String sort = name.substring(0, name.indexOf('/') + 1);
      if (!names.contains("," + name + ",") && offered.contains(sort)) {
        lacking.add(ability(name));
      }
    }
  }

  private static String ability(String name) {
    String shown = name.substring(name.indexOf('/') + 1);
    return name.startsWith(HostNeeds.MACHINE_TYPE)
        ? "machine type " + shown
        : "a CPU that supports " + (shown.equals(name) ? name : "Hyper-V " + shown);
  }

  /** The taints that keep the VM off a node. */
  private List<String> blocking(NodeFact node) {
    return node.taints().stream()
        .filter(taint -> !taint.endsWith(":PreferNoSchedule") && !isTolerated(taint))
        .filter(taint -> !isPassed.test(key(taint)) && !key(taint).equals(MEMORY_PRESSURE))
        .toList();
  }

  private static String key(String taint) {
    return taint.split("[=:]", 2)[0];
  }

  private boolean isTolerated(String taint) {
    List<String> tolerations = demand.needs().tolerations();
    return tolerations != null && tolerations.stream().anyMatch(t -> tolerates(t, taint));
  }

  private static boolean tolerates(String toleration, String taint) {
    int end = taint.lastIndexOf(':');
    String pair = taint.substring(0, Math.max(end, 0));
    int colon = toleration.lastIndexOf(':');
    boolean forEffect =
        colon < 0 || toleration.substring(colon + 1).equals(taint.substring(end + 1));
    String which = colon < 0 ? toleration : toleration.substring(0, colon);
    String whole = pair.contains("=") ? pair : pair + "=";
    return forEffect && (which.isEmpty() || which.equals(key(taint)) || which.equals(whole));
  }
}
