package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;

/** A resource definition, from {@code /v1/resource-definitions}. */
public record Definition(String name, String resourceGroup, JsonNode properties) {

  public static Definition of(JsonNode definition) {
    return new Definition(
        definition.path("name").asText(),
        definition.path("resource_group_name").asText(),
        definition.path("props"));
  }
}
