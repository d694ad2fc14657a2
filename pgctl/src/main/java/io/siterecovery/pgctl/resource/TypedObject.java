package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/** A custom resource whose spec and status are each read once, when they are first needed. */
public final class TypedObject<S extends Record, T extends Record> {
  private final JsonNode json;
  private final Class<S> specType;
  private final Class<T> statusType;
  private volatile @Nullable S spec;
  private volatile @Nullable T status;

  public TypedObject(JsonNode json, Class<S> specType, Class<T> statusType) {
    this.json = json;
    this.specType = specType;
    this.statusType = statusType;
  }

  /** Output and edits use the JSON, because the records lack the fields of newer versions. */
  public JsonNode json() {
    return json;
  }

  public String name() {
    return json.path("metadata").path("name").asText();
  }

  public String namespace() {
    return json.path("metadata").path("namespace").asText();
  }

  public S spec() {
    if (spec == null) {
      spec = LenientRecords.spec(json, specType);
    }
    return spec;
  }

  public T status() {
    if (status == null) {
      status = LenientRecords.status(json, statusType);
    }
    return status;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TypedObject<?, ?> that && json.equals(that.json);
  }

  @Override
  public int hashCode() {
    return name().hashCode();
  }
}
