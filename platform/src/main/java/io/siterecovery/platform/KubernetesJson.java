package io.siterecovery.platform;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.Untyped;

/** JSON in the form of the Kubernetes API: no null values, times as RFC 3339. */
public final class KubernetesJson {

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              // Thread-local buffers are useless with virtual threads: each thread is
              // used once.
              JsonFactory.builder()
                  .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
                  .build())
          .addModule(new JavaTimeModule())
          .addModule(new Jdk8Module())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  public static JsonMapper mapper() {
    return MAPPER;
  }

  /** The complete object as a JSON tree. */
  public static JsonNode tree(GenericKubernetesResource object) {
    ObjectNode tree = MAPPER.createObjectNode();
    if (object.getApiVersion() != null) {
      tree.put("apiVersion", object.getApiVersion());
    }
    if (object.getKind() != null) {
      tree.put("kind", object.getKind());
    }
    if (object.getMetadata() != null) {
      tree.set("metadata", MAPPER.valueToTree(object.getMetadata()));
    }
    object.getAdditionalProperties().forEach((name, part) -> tree.set(name, Untyped.tree(part)));
    return tree;
  }

  /**
   * A top-level part of an object ({@code spec}, {@code status}, {@code data}) as a record.
   *
   * @throws IllegalArgumentException if it does not fit; an absent part reads as {@code {}}
   */
  public static <T> T part(GenericKubernetesResource object, String part, Class<T> type) {
    Object value = object.getAdditionalProperties().get(part);
    JsonNode tree = value == null ? MAPPER.createObjectNode() : Untyped.tree(value);
    try {
      return MAPPER.treeToValue(tree, type);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(part + ": " + e.getOriginalMessage(), e);
    }
  }

  /**
   * Converts a JSON tree to an object, for a request that creates it.
   *
   * @throws IllegalArgumentException if the tree is not a Kubernetes object
   */
  public static GenericKubernetesResource object(JsonNode tree) {
    try {
      return MAPPER.treeToValue(tree, GenericKubernetesResource.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  /** Whether an object has all wanted values. Its other fields are ignored. */
  public static boolean covers(JsonNode present, JsonNode wanted) {
    if (wanted.isObject()) {
      return wanted.properties().stream()
          .allMatch(field -> covers(present.path(field.getKey()), field.getValue()));
    }
    if (wanted.isArray()) {
      if (!present.isArray() || present.size() != wanted.size()) {
        return false;
      }
      for (int i = 0; i < wanted.size(); i++) {
        if (!covers(present.get(i), wanted.get(i))) {
          return false;
        }
      }
      return true;
    }
    return present.asText().equals(wanted.asText()) && present.isValueNode();
  }

  private KubernetesJson() {}
}
