package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.AddressRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An IP address that kube-ovn or OVN-Kubernetes has given a pod. Both record it in the pod's
 * annotations.
 *
 * @param annotation the one with which a VM requests this address
 * @param subnet the name of kube-ovn's Subnet; empty for OVN-Kubernetes
 */
public record PodAddress(String annotation, String address, String subnet) {
  static final String KUBE_OVN_ADDRESS = ".kubernetes.io/ip_address";

  private static final String KUBE_OVN_SUBNET = ".kubernetes.io/logical_switch";
  private static final String OVN_NETWORKS = "k8s.ovn.org/pod-networks";

  static boolean isInAnnotation(String key) {
    return key.equals(OVN_NETWORKS)
        || key.endsWith(KUBE_OVN_ADDRESS)
        || key.endsWith(KUBE_OVN_SUBNET);
  }

  /** The addresses of a pod that can be requested elsewhere. */
  public static List<PodAddress> of(JsonNode pod) {
    List<PodAddress> all = new ArrayList<>();
    for (var annotation : pod.at("/metadata/annotations").properties()) {
      String key = annotation.getKey();
      if (key.endsWith(KUBE_OVN_ADDRESS)) {
        String subnet =
            ObjectSummary.annotation(pod, key.replace(KUBE_OVN_ADDRESS, KUBE_OVN_SUBNET));
        Stream.of(annotation.getValue().asText().split(",", -1))
            .forEach(address -> all.add(new PodAddress(key, address, subnet)));
      }
    }
    // The cluster's default network is also primary, unless the namespace has one of its own.
    ovnNetworks(pod, "primary")
        .flatMap(network -> network.getValue().path("ip_addresses").valueStream())
        .forEach(cidr ->
            all.add(
                new PodAddress(NetworkNames.OVN_ADDRESSES, cidr.asText().split("/", 2)[0], "")));
    return all.stream().filter(one -> AddressRange.parse(one.address()).isPresent()).toList();
  }

  /**
   * Secondary OVN-Kubernetes networks that assign the pod an address. KubeVirt cannot request one
   * on them.
   */
  public static List<String> secondaryNetworks(JsonNode pod) {
    return ovnNetworks(pod, "secondary")
        .filter(network -> !network.getValue().path("ip_addresses").isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Stream<Map.Entry<String, JsonNode>> ovnNetworks(JsonNode pod, String role) {
    return ObjectSummary.embedded(ObjectSummary.annotation(pod, OVN_NETWORKS))
        .propertyStream()
        .filter(network -> !network.getKey().equals("default"))
        .filter(network -> network.getValue().path("role").asText("secondary").equals(role));
  }

  /** The addresses in annotations that request some. */
  public static List<String> requestedBy(Map<String, String> annotations) {
    return annotations.entrySet().stream()
        .filter(one -> !one.getKey().endsWith(KUBE_OVN_SUBNET))
        .flatMap(one ->
            one.getKey().equals(NetworkNames.OVN_ADDRESSES)
                ? ObjectSummary.embedded(one.getValue())
                    .valueStream()
                    .flatMap(JsonNode::valueStream)
                    .map(JsonNode::asText)
                : Stream.of(one.getValue().split(",", -1)))
        .toList();
  }

  public PodAddress mapped(NetworkNames names) {
    return new PodAddress(names.key(annotation), names.address(annotation, address), subnet);
  }

  public boolean isSame(PodAddress other) {
    return annotation.equals(other.annotation)
        && AddressRange.canonical(address).equals(AddressRange.canonical(other.address));
  }

  /** The kind in which a site defines the range of this address. */
  public ResourceKind definedBy() {
    return annotation.equals(NetworkNames.OVN_ADDRESSES)
        ? ResourceKind.NETWORK_ATTACHMENT
        : ResourceKind.KUBE_OVN_SUBNET;
  }

  /** Whether the site can assign this address. A VM that requests any other would not start. */
  public boolean isAssignableAt(SiteObjects site) {
    return site.of(definedBy()).stream().anyMatch(this::isIn);
  }

  /** The annotation that selects kube-ovn's Subnet. */
  public String subnetAnnotation() {
    return annotation.replace(KUBE_OVN_ADDRESS, KUBE_OVN_SUBNET);
  }

  /**
   * Selects the site's Subnet with this address. Otherwise kube-ovn looks only in the Subnets of
   * the pod's namespace.
   */
  public Map<String, String> subnetRequest(SiteObjects site) {
    return site.of(ResourceKind.KUBE_OVN_SUBNET).stream()
        .filter(this::isIn)
        .findFirst()
        .map(found -> Map.of(subnetAnnotation(), ObjectSummary.name(found)))
        .orElse(Map.of());
  }

  private boolean isIn(JsonNode network) {
    String ranges =
        definedBy().equals(ResourceKind.NETWORK_ATTACHMENT)
            ? primaryRanges(network)
            : subnetRanges(network);
    return Stream.of(ranges.split(",", -1))
        .flatMap(range -> AddressRange.parse(range.strip()).stream())
        .anyMatch(range -> range.contains(address));
  }

  /**
   * KubeVirt's IPAM controller honors requests only on a primary network with persistent addresses.
   */
  private static String primaryRanges(JsonNode network) {
    JsonNode config = ObjectSummary.embedded(network.at("/spec/config").asText());
    return config.path("role").asText().equals("primary")
            && config.path("allowPersistentIPs").asBoolean()
        ? config.path("subnets").asText()
        : "";
  }

  /**
   * All Subnets of the pod network have the provider {@code ovn}, so only their names tell them
   * apart.
   */
  private String subnetRanges(JsonNode object) {
    String provider = object.at("/spec/provider").asText("");
    boolean serves =
        (provider.isEmpty() || provider.equals("ovn"))
            ? annotation.equals("ovn" + KUBE_OVN_ADDRESS)
                && ObjectSummary.name(object).equals(subnet)
            : annotation.equals(provider + KUBE_OVN_ADDRESS);
    return serves ? object.at("/spec/cidrBlock").asText() : "";
  }
}
