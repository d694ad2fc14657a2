package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A LinstorSatellite, in which Piraeus merges all configurations of one node and reports its state.
 *
 * @param properties LINSTOR node properties that Piraeus sets
 * @param computed name prefixes of the properties whose values are not evaluated here
 * @param pools the storage pools that Piraeus is to create
 * @param configurationError why it could not
 */
public record LinstorSatellite(
    Map<String, String> properties,
    List<String> computed,
    List<String> pools,
    Optional<String> configurationError,
    boolean usesHostNetwork,
    Connection connection) {

  private static final Pattern NODE_FIELD =
      Pattern.compile("metadata\\.(labels|annotations)\\['([^'*]+)']");

  /** Piraeus stores a podTemplate as a patch in JSON. Users write patches in YAML. */
  private static final Pattern HOST_NETWORK =
      Pattern.compile("hostNetwork\"?(:|\\s+value:|,\\s*\"value\":)\\s*true");

  /** The connection between the satellite and the LINSTOR controller. */
  public enum Connection {
    ONLINE,
    /** The Piraeus operator cannot reach the controller. */
    NO_CONTROLLER,
    /** The controller cannot reach the satellite, or the satellite's pod is not running. */
    OFFLINE,
    NOT_REPORTED
  }

  /** For a satellite whose Node cannot be read. */
  public static LinstorSatellite of(JsonNode satellite) {
    return of(satellite, MissingNode.getInstance());
  }

  static LinstorSatellite of(JsonNode satellite, JsonNode node) {
    Map<String, String> properties = new HashMap<>();
    List<String> computed = new ArrayList<>();
    for (JsonNode property : satellite.at("/spec/properties")) {
      String name = property.path("name").asText();
      String field = property.at("/valueFrom/nodeFieldRef").asText();
      Matcher entry = NODE_FIELD.matcher(field);
      if (!property.path("value").asText().isEmpty()) {
        properties.put(name, property.path("value").asText());
      } else if (field.equals("metadata.name")) {
        properties.put(name, satellite.at("/metadata/name").asText());
      } else if (entry.matches()) {
        JsonNode value = node.path("metadata").path(entry.group(1)).path(entry.group(2));
        if (value.isTextual() || !property.path("optional").asBoolean()) {
          properties.put(name, value.asText());
        }
      } else {
        computed.add(name);
      }
    }
    return new LinstorSatellite(
        properties,
        computed,
        satellite
            .at("/spec/storagePools")
            .valueStream()
            .map(pool -> pool.path("name").asText())
            .toList(),
        Optional.of(condition(satellite, "Configured"))
            .filter(configured -> configured.path("status").asText().equals("False"))
            .map(configured -> configured.path("message").asText()),
        satellite
            .at("/spec/patches")
            .valueStream()
            .anyMatch(one -> HOST_NETWORK.matcher(one.path("patch").asText()).find()),
        connection(satellite));
  }

  private static Connection connection(JsonNode satellite) {
    String available = condition(satellite, "Available").path("status").asText();
    String configured = condition(satellite, "Configured").path("message").asText();
    return switch (available) {
      case "True" -> Connection.ONLINE;
      case "False" ->
          configured.contains("Controller unreachable")
              ? Connection.NO_CONTROLLER
              : Connection.OFFLINE;
      default -> Connection.NOT_REPORTED;
    };
  }

  private static JsonNode condition(JsonNode satellite, String type) {
    return satellite
        .at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asText().equals(type))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }
}
