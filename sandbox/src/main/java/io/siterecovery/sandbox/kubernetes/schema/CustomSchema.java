package io.siterecovery.sandbox.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.siterecovery.sandbox.kubernetes.api.FieldError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The compiled {@code openAPIV3Schema} of one version of a custom resource. */
public final class CustomSchema {

  /** The API servers of a process have the same CRDs, and their rules are slow to compile. */
  private static final Cache<String, CustomSchema> PARSED =
      Caffeine.newBuilder().maximumSize(100).build();

  private final SchemaNode root;

  private CustomSchema(SchemaNode root) {
    this.root = root;
  }

  public static CustomSchema parse(JsonNode openApiV3Schema) throws SchemaNode.Unusable {
    String text = openApiV3Schema.toString();
    CustomSchema schema = PARSED.getIfPresent(text);
    if (schema == null) {
      schema = new CustomSchema(SchemaNode.parse(openApiV3Schema.deepCopy()));
      PARSED.put(text, schema);
    }
    return schema;
  }

  /** The schema as the CRD has it. */
  public JsonNode raw() {
    return root.raw();
  }

  /** Removes unknown fields in place. Returns their paths. */
  public List<String> prune(ObjectNode object) {
    List<String> removed = new ArrayList<>();
    Pruning.prune(root, object, removed);
    return removed;
  }

  public void setDefaults(ObjectNode object) {
    Pruning.setDefaults(root, object);
  }

  public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode before) {
    return Validator.validate(root, object, before);
  }
}
