package io.siterecovery.broker;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the two sites reach the broker.
 *
 * @param hosts every name or address that a client may use, and that the certificate therefore has
 * @param advertised the host to which Kafka sends its clients after their first request
 * @param isNodePort whether the hosts are the nodes of the quorum cluster
 */
record SiteAddress(List<String> hosts, String advertised, int port, boolean isNodePort) {

  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[([0-9a-fA-F:]+)]|([A-Za-z0-9][A-Za-z0-9.-]*)):([1-9][0-9]{0,4})");
  private static final int MAX_PORT = 65_535;

  /** A client tries each of these before it gives up, so a few are better than all. */
  private static final int MAX_BOOTSTRAP_SERVERS = 5;

  static SiteAddress given(String address) {
    Matcher parts = HOST_AND_PORT.matcher(address);
    if (!parts.matches() || Integer.parseInt(parts.group(3)) > MAX_PORT) {
      throw new IllegalArgumentException(
          "broker.address is \"%s\"; set it to HOST:PORT, for example kafka.example.com:9094"
              .formatted(address));
    }
    String host = Objects.requireNonNullElse(parts.group(1), parts.group(2));
    return new SiteAddress(List.of(host), host, Integer.parseInt(parts.group(3)), false);
  }

  /** Empty while the Service has no load balancer. */
  static Optional<SiteAddress> ofLoadBalancer(Service service) {
    if (service.getStatus() == null || service.getStatus().getLoadBalancer() == null) {
      return Optional.empty();
    }
    List<String> hosts =
        service.getStatus().getLoadBalancer().getIngress().stream()
            .flatMap(one -> Stream.of(one.getHostname(), one.getIp()))
            .filter(Objects::nonNull)
            .toList();
    int port = service.getSpec().getPorts().getFirst().getPort();
    return hosts.stream().findFirst().map(first -> new SiteAddress(hosts, first, port, false));
  }

  /**
   * Every node forwards the node port, but Kafka advertises only one host. That is the broker's own
   * node, because it is the only one that is certain to be up. If it fails, clients find the next
   * broker through the other nodes.
   */
  static SiteAddress ofNodePort(Service service, List<Node> nodes, String ownNode) {
    Integer port = service.getSpec().getPorts().getFirst().getNodePort();
    if (port == null) {
      throw new IllegalArgumentException(
          "Service %s has neither a load balancer nor a node port; set broker.address to the HOST:PORT at which the sites reach it"
              .formatted(service.getMetadata().getName()));
    }
    Stream<String> all =
        nodes.stream()
            .filter(node -> node.getStatus() != null)
            .flatMap(node -> node.getStatus().getAddresses().stream())
            .filter(address -> address.getType().equals("InternalIP"))
            .map(NodeAddress::getAddress);
    List<String> hosts = Stream.concat(all, Stream.of(ownNode)).distinct().toList();
    return new SiteAddress(hosts, ownNode, port, true);
  }

  String bootstrapServers() {
    return hosts.stream()
        .limit(MAX_BOOTSTRAP_SERVERS)
        .map(host -> join(host, port))
        .collect(Collectors.joining(","));
  }

  static String join(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
