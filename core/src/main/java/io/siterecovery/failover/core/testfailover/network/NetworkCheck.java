package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.KeptNetworks.Network;
import io.siterecovery.model.KeptNetworksBuilder;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverSpecProbeBuilder;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.model.TestIsolation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether test VMs may start on the test's networks. The API server stores a definition
 * whether or not anything implements it, so a pod must first be attached to each network, and get
 * no address there. {@code policy: Warn} does not waive this.
 */
public final class NetworkCheck {

  /** Asks Multus for a pod's additional networks. */
  static final String REQUEST = "k8s.v1.cni.cncf.io/networks";

  /** Multus writes it before the pod's containers start. */
  private static final String STATUS = "k8s.v1.cni.cncf.io/network-status";

  /** The tests of a plan share a namespace, and each checks its own networks. */
  public static String jobName(String testUid) {
    return "network-check-%.8s".formatted(testUid);
  }

  public static boolean isDue(TestFailoverStatus status) {
    KeptNetworks networks = status.networks();
    return networks != null
        && !networks.networks().isEmpty()
        && !Boolean.TRUE.equals(networks.verified());
  }

  public static String missingMultus(String cluster) {
    return "keepNetworks needs Multus, which is not running on %s. Install Multus there, or run the test without keepNetworks"
        .formatted(cluster);
  }

  public static ObjectNode job(KeptNetworks networks, TestIsolation settings, JsonNode namespace) {
    Probe nothing =
        TestFailoverSpecProbeBuilder.builder()
            .name("network-check")
            .exec(new Probe.Exec(List.of("bash", "-c", "exit 0")))
            .image(settings.image())
            .build();
    ObjectNode spec = ProbeJob.spec(nothing, Map.of(), namespace);
    ArrayNode request = JsonNodeFactory.instance.arrayNode();
    names(networks).forEach(name -> request.addObject().put("name", name));
    spec.withObject("/template/metadata/annotations").put(REQUEST, request.toString());
    if (networks.node() != null) {
      spec.withObject("/template/spec").put("nodeName", networks.node());
    }
    return spec;
  }

  /**
   * The next status. A test that ends here is inconclusive.
   *
   * @param pod a missing node if there is none
   */
  public static TestFailoverStatus next(
      TestFailoverStatus status, JsonNode job, JsonNode pod, Instant now) {
    KeptNetworks networks = Objects.requireNonNull(status.networks());
    JsonNode attached =
        NetworkSelection.parse(pod.at("/metadata/annotations").path(STATUS).asText());
    String namespace = job.at("/metadata/namespace").asText();
    List<JsonNode> found =
        names(networks).stream()
            .flatMap(name -> attachment(attached, namespace + "/" + name).stream())
            .toList();
    if (found.stream().anyMatch(NetworkCheck::isRouted)) {
      return refused(
          status,
          "a test network gave its pod an address or a gateway, so it may not be isolated. Check what changes the CNI configuration on "
              + status.cluster(),
          now);
    }
    if (found.size() == names(networks).size()) {
      return TestFailoverStatusBuilder.builder(status)
          .networks(KeptNetworksBuilder.builder(networks).verified(true).build())
          .message("checking that the test namespace is isolated")
          .build();
    }
    if (pod.at("/status/containerStatuses/0/state").has("terminated")) {
      return refused(status, missingMultus(String.valueOf(status.cluster())), now);
    }
    return ProbeJob.state(job) == ProbeState.RUNNING
        ? status.in(TestFailoverPolicy.VOLUMES, "attaching a pod to the test networks")
        : refused(status, notAttached(networks, String.valueOf(status.cluster())), now);
  }

  /** The status of a test whose definition is not, or no longer, the template's. */
  public static TestFailoverStatus altered(TestFailoverStatus status, String name, Instant now) {
    return TestFailoverPolicy.notBegun(
        status,
        "the test was stopped, because its NetworkAttachmentDefinition %s was changed or removed, and may not be isolated. Exempt the test namespace from the webhook or controller that did this"
            .formatted(name),
        now);
  }

  /** The status of a test whose definitions or Job the cluster does not admit. */
  public static TestFailoverStatus rejected(TestFailoverStatus status, String why, Instant now) {
    return refused(
        status,
        "the test networks could not be set up (%.500s). Allow the control plane to create NetworkAttachmentDefinitions and Jobs in the test namespace"
            .formatted(why),
        now);
  }

  private static TestFailoverStatus refused(TestFailoverStatus status, String why, Instant now) {
    return TestFailoverPolicy.notBegun(status, "no VM was started: " + why, now);
  }

  private static String notAttached(KeptNetworks networks, String cluster) {
    return networks.type().equals(KeptNetworks.BRIDGE)
        ? "no pod could be attached to the test networks. Check that node %s of %s runs Multus, and has the CNI plugin bridge and a kernel with VLAN filtering"
            .formatted(networks.node(), cluster)
        : "no pod could be attached to the test networks. Check that %s runs Multus, and OVN-Kubernetes with multi-network support; otherwise, set spec.testIsolation.networkType: Bridge in the ProtectionZone"
            .formatted(cluster);
  }

  private static Optional<JsonNode> attachment(JsonNode attached, String name) {
    return attached.valueStream().filter(one -> one.path("name").asText().equals(name)).findFirst();
  }

  private static boolean isRouted(JsonNode attachment) {
    return !attachment.path("ips").isEmpty() || !attachment.path("gateway").isEmpty();
  }

  private static List<String> names(KeptNetworks networks) {
    return networks.networks().stream().map(Network::testNetwork).distinct().toList();
  }

  private NetworkCheck() {}
}
