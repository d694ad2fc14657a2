package io.siterecovery.events.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One of Site Recovery's custom resources, or an alias of one; its CRD publishes the schema.
 *
 * @param spec as stored; an empty object if absent
 * @param status as stored; an empty object if absent
 * @param labels absent if it has none
 */
public record CustomResourceFact(
    ObjectMeta meta,
    List<String> finalizers,
    JsonNode spec,
    JsonNode status,
    @Nullable Map<String, String> labels)
    implements ClusterFact {

  public CustomResourceFact {
    finalizers = List.copyOf(finalizers);
    labels = labels == null || labels.isEmpty() ? null : Map.copyOf(labels);
  }

  public CustomResourceFact(
      ObjectMeta meta, List<String> finalizers, JsonNode spec, JsonNode status) {
    this(meta, finalizers, spec, status, null);
  }
}
