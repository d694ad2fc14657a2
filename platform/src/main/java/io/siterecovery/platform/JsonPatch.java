package io.siterecovery.platform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/**
 * A JSON Patch (RFC 6902). Its tests guard the write. If one fails, nothing is written, and the
 * call fails with {@link KubernetesFailure.Reason#CONFLICT}.
 */
public final class JsonPatch {

  private final ArrayNode operations = KubernetesJson.mapper().createArrayNode();
  private boolean guarded;

  public static JsonPatch create() {
    return new JsonPatch();
  }

  public JsonPatch test(String path, @Nullable Object value) {
    guarded = true;
    return operation("test", path).value(value);
  }

  /** Tests that the object still has the version that was observed. */
  public JsonPatch testVersion(String resourceVersion) {
    return test("/metadata/resourceVersion", resourceVersion);
  }

  public JsonPatch add(String path, @Nullable Object value) {
    return operation("add", path).value(value);
  }

  public JsonPatch replace(String path, @Nullable Object value) {
    return operation("replace", path).value(value);
  }

  public JsonPatch remove(String path) {
    return operation("remove", path);
  }

  /**
   * Escapes a key for use in a path. For example, {@code siterecovery.trilio.io/claim} has a slash.
   */
  public static String escape(String key) {
    return key.replace("~", "~0").replace("/", "~1");
  }

  public JsonNode toJson() {
    return operations.deepCopy();
  }

  public boolean isGuarded() {
    return guarded;
  }

  @Override
  public String toString() {
    return operations.toString();
  }

  private JsonPatch operation(String op, String path) {
    operations.addObject().put("op", op).put("path", path);
    return this;
  }

  private JsonPatch value(@Nullable Object value) {
    ObjectNode last = (ObjectNode) operations.get(operations.size() - 1);
    last.set("value", KubernetesJson.mapper().valueToTree(value));
    return this;
  }

  private JsonPatch() {}
}
