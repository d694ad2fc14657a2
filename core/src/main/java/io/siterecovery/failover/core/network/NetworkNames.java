package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies network mappings to the definition of a VM or a MultiNetworkPolicy. Text that no mapping
 * concerns keeps its spelling.
 */
public record NetworkNames(NetworkMap map, String namespace) {
  /**
   * Requests addresses on a primary user-defined network: a JSON object of lists, by interface
   * name.
   */
  public static final String OVN_ADDRESSES = "network.kubevirt.io/addresses";

  public static final String MULTUS = "k8s.v1.cni.cncf.io/networks";
  private static final String MULTUS_DEFAULT = "v1.multus-cni.io/default-network";
  private static final String POLICY_FOR = "k8s.v1.cni.cncf.io/policy-for";

  void rewrite(ResourceKind kind, ObjectNode definition) {
    if (kind.equals(ResourceKind.MULTI_NETWORK_POLICY)
        && definition.at("/metadata/annotations") instanceof ObjectNode annotations
        && annotations.has(POLICY_FOR)) {
      annotations.put(POLICY_FOR, references(annotations.get(POLICY_FOR).asText()));
    } else if (kind.equals(ResourceKind.VIRTUAL_MACHINE)) {
      for (JsonNode network : definition.at("/spec/template/spec/networks")) {
        if (network.path("multus") instanceof ObjectNode multus && multus.has("networkName")) {
          multus.put("networkName", reference(multus.get("networkName").asText()));
        }
      }
      if (definition.at("/spec/template/metadata/annotations") instanceof ObjectNode annotations) {
        ObjectNode before = annotations.deepCopy();
        annotations.removeAll();
        before
            .properties()
            .forEach(one ->
                annotations.put(key(one.getKey()), value(one.getKey(), one.getValue().asText())));
      }
    }
  }

  /**
   * The key of an annotation at the other site. kube-ovn's keys begin with {@code
   * <network>.<namespace>}.
   */
  String key(String key) {
    return kubeOvnNetwork(key)
        .map(network -> provider(map.network(network)) + key.substring(provider(network).length()))
        .orElse(key);
  }

  private Optional<String> kubeOvnNetwork(String key) {
    return map.entries().stream()
        .map(NetworkMap.Entry::from)
        .filter(network ->
            key.startsWith(provider(network) + ".ovn.")
                || key.startsWith(provider(network) + ".kubernetes.io/"))
        .findFirst();
  }

  private static String provider(String network) {
    return NetworkMap.nameOf(network) + "." + NetworkMap.namespaceOf(network);
  }

  private String value(String key, String value) {
    if (key.endsWith(PodAddress.KUBE_OVN_ADDRESS)) {
      return Stream.of(value.split(",", -1))
          .map(address -> address(key, address))
          .collect(Collectors.joining(","));
    }
    return switch (key) {
      case MULTUS -> attachments(value);
      case MULTUS_DEFAULT -> new NetworkNames(map, "kube-system").attachments(value);
      case OVN_ADDRESSES ->
          edited(value, interfaces -> interfaces.forEach(list -> move(namespace + "/", list)));
      default -> value;
    };
  }

  /** The address at the other site that is requested with this annotation. */
  String address(String key, String address) {
    boolean isPodNetwork =
        key.equals(OVN_ADDRESSES) || key.equals("ovn" + PodAddress.KUBE_OVN_ADDRESS);
    return map.address(isPodNetwork ? namespace + "/" : kubeOvnNetwork(key).orElse(""), address);
  }

  private void move(String network, JsonNode addresses) {
    for (int i = 0; addresses instanceof ArrayNode list && i < list.size(); i++) {
      String[] parts = list.get(i).asText().split("/", 2);
      list.set(i, map.address(network, parts[0]) + (parts.length > 1 ? "/" + parts[1] : ""));
    }
  }

  private String attachments(String text) {
    return text.strip().startsWith("[")
        ? edited(text, list -> list.forEach(this::attachment))
        : references(text);
  }

  private void attachment(JsonNode element) {
    String in = element.path("namespace").asText("");
    String network = (in.isEmpty() ? namespace : in) + "/" + element.path("name").asText();
    move(network, element.path("ips"));
    String other = map.network(network);
    if (element instanceof ObjectNode attachment && !other.equals(network)) {
      attachment
          .put("name", NetworkMap.nameOf(other))
          .put("namespace", NetworkMap.namespaceOf(other));
    }
  }

  /** Names separated by commas, each with {@code @interface} if it has one. */
  private String references(String text) {
    return Pattern.compile("(^|,)(\\s*)([^,@\\s]+)")
        .matcher(text)
        .replaceAll(found -> "$1$2" + Matcher.quoteReplacement(reference(found.group(3))));
  }

  private String reference(String reference) {
    String other = map.network(NetworkMap.qualified(namespace, reference));
    return !reference.contains("/") && NetworkMap.namespaceOf(other).equals(namespace)
        ? NetworkMap.nameOf(other)
        : other;
  }

  private static String edited(String json, Consumer<JsonNode> edit) {
    JsonNode before = ObjectSummary.embedded(json);
    JsonNode after = before.deepCopy();
    edit.accept(after);
    return after.equals(before) ? json : after.toString();
  }
}
