package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.siterecovery.model.definition.AddressRange;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Simulates Multus for the pods of Jobs, with the CNI plugins {@code bridge} and {@code static}. A
 * bridge ends at its node, and carries each VLAN separately.
 */
final class Multus {

  static final String REQUEST = "k8s.v1.cni.cncf.io/networks";
  static final String STATUS = "k8s.v1.cni.cncf.io/network-status";

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * An additional interface of a pod.
   *
   * @param segment equal for the interfaces that can exchange frames
   * @param addresses with their prefix lengths
   */
  record Attachment(String name, String segment, List<String> addresses) {}

  private final ClusterApi api;

  Multus(ClusterApi api) {
    this.api = api;
  }

  /** Without Multus, nothing reads a pod's request, and the pod starts all the same. */
  boolean isRunning() throws IOException, InterruptedException {
    return !read("/api/v1/namespaces/kube-system")
        .at("/metadata/annotations")
        .has(WorkloadPlayers.WITHOUT_MULTUS);
  }

  /**
   * The interfaces of a pod; empty if one cannot be set up, so that the pod never starts.
   *
   * @param node null if the scheduler may choose any
   */
  Optional<List<Attachment>> attach(String namespace, @Nullable String node, String request)
      throws IOException, InterruptedException {
    List<Attachment> attached = new ArrayList<>();
    for (JsonNode wanted : parse(request)) {
      String name = namespace + "/" + wanted.path("name").asText();
      JsonNode config = config(name);
      List<String> ips = wanted.path("ips").valueStream().map(JsonNode::asText).toList();
      boolean isStatic = config.at("/ipam/type").asText().equals("static");
      boolean getsIps = isStatic && config.at("/capabilities/ips").asBoolean() && !ips.isEmpty();
      if (!config.path("type").asText().equals("bridge")
          || config.path("bridge").asText().length() > 15
          || (isStatic && !getsIps)) {
        return Optional.empty();
      }
      attached.add(new Attachment(name, segment(config, node), getsIps ? ips : List.of()));
    }
    return Optional.of(attached);
  }

  static String status(List<Attachment> attached) {
    ArrayNode status = JSON.createArrayNode();
    status
        .addObject()
        .put("name", "cluster")
        .put("default", true)
        .putArray("ips")
        .add("10.244.0.2");
    for (Attachment one : attached) {
      var entry = status.addObject().put("name", one.name());
      one.addresses().forEach(ip -> entry.withArrayProperty("ips").add(ip.split("/", 2)[0]));
    }
    return status.toString();
  }

  /** Whether a pod with these interfaces reaches a guest at this address. */
  boolean reaches(List<Attachment> attached, JsonNode vmi, String address)
      throws IOException, InterruptedException {
    for (JsonNode nic : vmi.at("/status/interfaces")) {
      if (nic.path("ipAddress").asText().equals(address)) {
        Optional<String> network = networkOf(vmi, nic.path("name").asText());
        if (network.isEmpty()) {
          return true;
        }
        String segment = segment(config(network.get()), vmi.at("/status/nodeName").asText());
        return attached.stream()
            .filter(own -> own.segment().equals(segment))
            .flatMap(own -> own.addresses().stream())
            .filter(own -> !own.startsWith(address + "/"))
            .anyMatch(own -> AddressRange.parse(own).orElseThrow().contains(address));
      }
    }
    return false;
  }

  /** A network of a VMI that has no definition. KubeVirt then creates no pod. */
  Optional<String> missingNetwork(Object instance) throws IOException, InterruptedException {
    JsonNode vmi = JSON.valueToTree(instance);
    for (JsonNode network : vmi.at("/spec/networks")) {
      Optional<String> name = networkOf(vmi, network.path("name").asText());
      if (name.isPresent() && !definition(name.get()).has("spec")) {
        return name;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> networkOf(JsonNode vmi, String nic) {
    return vmi.at("/spec/networks")
        .valueStream()
        .filter(network -> network.path("name").asText().equals(nic) && network.has("multus"))
        .map(network -> network.at("/multus/networkName").asText())
        .map(
            name -> name.contains("/") ? name : vmi.at("/metadata/namespace").asText() + "/" + name)
        .findFirst();
  }

  private static String segment(JsonNode config, @Nullable String node) {
    return "%s %s %d".formatted(node, config.path("bridge").asText(), config.path("vlan").asInt());
  }

  private JsonNode config(String qualified) throws IOException, InterruptedException {
    return parse(definition(qualified).at("/spec/config").asText());
  }

  private JsonNode definition(String qualified) throws IOException, InterruptedException {
    String[] parts = qualified.split("/", 2);
    return read(
        "/apis/k8s.cni.cncf.io/v1/namespaces/%s/network-attachment-definitions/%s"
            .formatted(parts[0], parts[1]));
  }

  static JsonNode parse(String text) {
    try {
      return JSON.readTree(text);
    } catch (JsonProcessingException malformed) {
      return JSON.missingNode();
    }
  }

  private JsonNode read(String path) throws IOException, InterruptedException {
    Response response = ClusterApi.await(api.get(path));
    if (!response.ok() && !response.missing()) {
      throw new IOException("cannot read " + path);
    }
    return response.ok() ? JSON.readTree(response.body()) : JSON.missingNode();
  }
}
