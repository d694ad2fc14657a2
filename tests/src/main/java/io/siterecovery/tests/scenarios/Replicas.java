package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.platform.KubernetesJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * DRBD, as {@code drbdsetup} shows it on the nodes. Nothing here comes from the product.
 *
 * @param nodes those of both sites
 * @param thirdSite the nodes that have no agent
 * @param resources the names of each layout's DRBD resources
 */
record Replicas(
    Drbdsetup drbdsetup,
    List<String> nodes,
    List<String> thirdSite,
    Function<Layout, List<String>> resources) {

  interface Drbdsetup {
    /** Returns the standard output; empty if the command failed. */
    Optional<String> run(String node, List<String> arguments);
  }

  /** The sandbox's tie-breaker that never connects. */
  private static final String UNREACHABLE_NODE = "never-node1";

  /** For each layout that is not fully replicated, what DRBD says about it. */
  Map<Layout, String> unreplicated(List<Layout> layouts) {
    Map<String, JsonNode> statuses = new LinkedHashMap<>();
    nodes.forEach(node -> statuses.put(node, status(node)));
    Map<Layout, String> found = new LinkedHashMap<>();
    for (Layout layout : layouts) {
      List<String> faults = new ArrayList<>();
      statuses.forEach((node, status) -> {
        if (!status.isArray()) {
          faults.add(node + " does not answer");
        }
        of(layout, status).flatMap(Replicas::faults).forEach(fault -> faults.add(node + fault));
      });
      for (String resource : resources.apply(layout)) {
        if (statuses.values().stream().flatMap(s -> of(resource, s)).findAny().isEmpty()) {
          faults.add("no node has the resource " + resource);
        }
      }
      if (!faults.isEmpty()) {
        found.put(layout, String.join(", ", faults));
      }
    }
    return found;
  }

  /** Such as {@code UpToDate} or {@code Diskless}; empty if the node reports no replica. */
  Optional<String> diskState(Layout layout, String node) {
    return of(layout, status(node)).map(Replicas::diskState).findFirst();
  }

  /** The third site has no agent, so its administrator has to end StandAlone there. */
  List<Layout> reconnectThirdSite(List<Layout> layouts) {
    List<Layout> reconnected = new ArrayList<>();
    for (String node : thirdSite) {
      JsonNode status = status(node);
      for (Layout layout : layouts) {
        for (String resource : resources.apply(layout)) {
          for (String peer : peers(resource, status, "connection-state", "StandAlone")) {
            drbdsetup.run(node, List.of("connect", resource, peer));
            reconnected.add(layout);
          }
        }
      }
    }
    return reconnected;
  }

  /** As {@code drbdadm invalidate-remote} does; the lab has no resource files. */
  void resync(Layout layout, String from, String to) {
    for (String resource : resources.apply(layout)) {
      for (String peer : peers(resource, status(from), "name", to)) {
        drbdsetup.run(from, List.of("invalidate-remote", resource, peer, "0", "--reset-bitmap=no"));
      }
    }
  }

  /** The node IDs at the other end of the connections whose field has this value. */
  private List<String> peers(String resource, JsonNode status, String field, String value) {
    return of(resource, status)
        .flatMap(one -> one.path("connections").valueStream())
        .filter(link -> link.path(field).asText().equals(value))
        .map(link -> link.path("peer-node-id").asText())
        .toList();
  }

  private Stream<JsonNode> of(Layout layout, JsonNode status) {
    return resources.apply(layout).stream().flatMap(resource -> of(resource, status));
  }

  private static Stream<JsonNode> of(String resource, JsonNode status) {
    return status.valueStream().filter(one -> one.path("name").asText().equals(resource));
  }

  private static String diskState(JsonNode resource) {
    return resource.at("/devices/0/disk-state").asText();
  }

  private static Stream<String> faults(JsonNode resource) {
    Stream<String> disk =
        Stream.of(diskState(resource))
            .filter(state -> !Set.of("UpToDate", "Diskless").contains(state))
            .map(state -> " is " + state);
    boolean diskless = resource.at("/devices/0/client").asBoolean();
    Stream<String> links =
        resource
            .path("connections")
            .valueStream()
            .filter(link -> !link.path("name").asText().equals(UNREACHABLE_NODE))
            .filter(link ->
                diskless
                    ? !link.path("connection-state").asText().equals("Connected")
                    : !replication(link).equals("Established"))
            .map(link ->
                " to %s is %s/%s"
                    .formatted(
                        link.path("name").asText(),
                        link.path("connection-state").asText(),
                        replication(link)));
    return Stream.concat(disk, links);
  }

  private static String replication(JsonNode link) {
    return link.at("/peer_devices/0/replication-state").asText();
  }

  /** A missing node if the command fails. */
  private JsonNode status(String node) {
    Optional<String> output = drbdsetup.run(node, List.of("status", "--json"));
    try {
      return output.isEmpty()
          ? MissingNode.getInstance()
          : KubernetesJson.mapper().readTree(output.get());
    } catch (IOException e) {
      throw new IllegalStateException(
          "drbdsetup on %s printed no JSON: %s".formatted(node, output.get()), e);
    }
  }
}
