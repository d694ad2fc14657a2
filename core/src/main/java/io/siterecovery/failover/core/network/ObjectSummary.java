package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reduces watched objects to the fields that decisions read, so that most of their changes cause no
 * work.
 */
public final class ObjectSummary {
  /** The field of an EndpointSlice's summary that says whether any endpoint is ready. */
  public static final String READY = "ready";

  private static final Map<ResourceKind, List<String>> FIELDS =
      Map.of(
          ResourceKind.VIRTUAL_MACHINE,
              List.of(
                  "/metadata/labels",
                  "/spec/template/metadata",
                  "/spec/template/spec/hostname",
                  "/spec/template/spec/networks"),
          ResourceKind.VIRTUAL_MACHINE_INSTANCE, List.of("/status/interfaces"),
          ResourceKind.POD,
              List.of("/metadata/labels", "/metadata/ownerReferences", "/metadata/annotations"),
          ResourceKind.ENDPOINT_SLICE, List.of("/metadata/labels"),
          ResourceKind.NETWORK_ATTACHMENT, List.of("/spec/config"),
          ResourceKind.KUBE_OVN_SUBNET, List.of("/spec/provider", "/spec/cidrBlock"));

  private static final List<String> OTHER_KINDS =
      List.of(
          "/metadata/namespace",
          "/metadata/uid",
          "/metadata/resourceVersion",
          "/metadata/deletionTimestamp",
          "/metadata/annotations",
          "/metadata/ownerReferences",
          "/spec",
          "/status");

  public static ObjectNode of(ResourceKind kind, JsonNode object) {
    ObjectNode summary = JsonNodeFactory.instance.objectNode();
    summary.putObject("metadata").put("name", name(object));
    for (String field : FIELDS.getOrDefault(kind, OTHER_KINDS)) {
      JsonPointer path = JsonPointer.compile(field);
      if (!object.at(path).isMissingNode()) {
        summary
            .withObject(path.head())
            .set(path.last().getMatchingProperty(), object.at(path).deepCopy());
      }
    }
    if (summary.at("/metadata/annotations") instanceof ObjectNode annotations) {
      annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
      annotations
          .properties()
          .removeIf(one ->
              kind.equals(ResourceKind.POD)
                  && !PodAddress.isInAnnotation(one.getKey())
                  && !one.getKey().equals(NetworkNames.MULTUS));
    }
    if (kind.equals(ResourceKind.ROUTE) && summary.at("/spec/tls") instanceof ObjectNode tls) {
      tls.retain("externalCertificate");
    }
    if (kind.equals(ResourceKind.ENDPOINT_SLICE)) {
      // An unset condition means ready.
      summary.put(
          READY,
          object
              .path("endpoints")
              .valueStream()
              .anyMatch(endpoint -> endpoint.at("/conditions/ready").asBoolean(true)));
    }
    return summary;
  }

  public static String name(JsonNode object) {
    return object.at("/metadata/name").asText();
  }

  public static String annotation(JsonNode object, String key) {
    return object.at("/metadata/annotations").path(key).asText();
  }

  /** Whether Site Recovery keeps this object in sync with one at the other site. */
  public static boolean isCopy(JsonNode object) {
    return !annotation(object, ApiGroups.COPY_OF).isEmpty();
  }

  /** The name of the object's owner of this kind. */
  public static Optional<String> owner(JsonNode object, String kind) {
    return object
        .at("/metadata/ownerReferences")
        .valueStream()
        .filter(owner -> owner.path("kind").asText().equals(kind))
        .map(owner -> owner.path("name").asText())
        .findFirst();
  }

  /** The JSON in a string field; a missing node if it is malformed. */
  static JsonNode embedded(String text) {
    try {
      return ResourceJson.mapper().readTree(text);
    } catch (JsonProcessingException malformed) {
      return MissingNode.getInstance();
    }
  }

  private ObjectSummary() {}
}
