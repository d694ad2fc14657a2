package io.siterecovery.sandbox.players;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The machines of both sites, and the network between them. */
final class DrbdNodes {

  /** One machine: its kernel and the drbdsetup processes that listen to it. */
  static final class Node {
    final String site;
    final String address;
    final List<EventStream> streams = new ArrayList<>();
    boolean powered = true;
    boolean loaded = true;
    String bootId = UUID.randomUUID().toString();

    /** DRBD 8.4 is loaded, which the tools in the agent's image cannot use. */
    boolean inTreeModule;

    /** What drbdsetup has configured in this kernel, by resource. */
    final Map<String, ManualReplica> manual = new LinkedHashMap<>();

    private Node(String site, String address) {
      this.site = site;
      this.address = address;
    }

    boolean runsDrbd() {
      return powered && loaded;
    }

    void powerOff() {
      endStreams();
      manual.clear();
      powered = false;
    }

    void endStreams() {
      streams.forEach(EventStream::end);
      streams.clear();
    }
  }

  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Set<Set<String>> cuts = new HashSet<>();

  void add(String site, String node) {
    String address = "10.9.%d.%d".formatted(nodes.size() / 250, nodes.size() % 250 + 1);
    nodes.putIfAbsent(node, new Node(site, address));
  }

  Optional<Node> find(String node) {
    return Optional.ofNullable(nodes.get(node));
  }

  Node get(String node) {
    return find(node).orElseThrow(() -> new IllegalArgumentException("unknown node: " + node));
  }

  List<String> names() {
    return List.copyOf(nodes.keySet());
  }

  void endStreams() {
    nodes.values().forEach(Node::endStreams);
  }

  boolean reaches(String nodeA, String nodeB) {
    return !cuts.contains(Set.of(nodeA, nodeB));
  }

  /** Returns the pairs that were not cut before. */
  Set<Set<String>> cut(Collection<String> here, Collection<String> there) {
    Set<Set<String>> fresh = pairs(here, there);
    fresh.removeAll(cuts);
    cuts.addAll(fresh);
    return fresh;
  }

  /** Returns the pairs that were cut. */
  Set<Set<String>> heal(Collection<String> here, Collection<String> there) {
    Set<Set<String>> healed = pairs(here, there);
    healed.retainAll(cuts);
    cuts.removeAll(healed);
    return healed;
  }

  private static Set<Set<String>> pairs(Collection<String> here, Collection<String> there) {
    Set<Set<String>> pairs = new LinkedHashSet<>();
    for (String a : here) {
      there.stream().filter(b -> !b.equals(a)).forEach(b -> pairs.add(Set.of(a, b)));
    }
    return pairs;
  }
}
