package io.siterecovery.failover.core.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.VmSelector;
import java.util.Locale;

/** A NetworkPolicy or MultiNetworkPolicy. */
public record NetworkPolicy(JsonNode object) {
  public static final String INGRESS = "Ingress";
  public static final String EGRESS = "Egress";

  public String name() {
    return ObjectSummary.name(object);
  }

  public boolean selects(JsonNode labels) {
    return VmSelector.matches(object.at("/spec/podSelector"), labels);
  }

  /** Whether the policy limits a pod's traffic in this direction to what policies allow. */
  public boolean isolates(JsonNode labels, String direction) {
    JsonNode types = object.at("/spec/policyTypes");
    return selects(labels)
        && (types.isEmpty()
            ? direction.equals(INGRESS) || !rules(EGRESS).isEmpty()
            : types.valueStream().anyMatch(type -> type.asText().equals(direction)));
  }

  public JsonNode rules(String direction) {
    return object.path("spec").path(direction.toLowerCase(Locale.ROOT));
  }
}
