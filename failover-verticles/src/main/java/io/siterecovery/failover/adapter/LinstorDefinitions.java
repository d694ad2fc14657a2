package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.linstor.Definition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/** Reads many of LINSTOR's resource definitions with few calls. */
public record LinstorDefinitions(LinstorRoute route) {

  /** Keeps the URL within the limits of proxies. */
  private static final int RESOURCES_PER_CALL = 50;

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The properties of each of these resources that LINSTOR has. It ignores the case of names. */
  public Map<String, JsonNode> properties(Collection<String> resources) {
    Map<String, JsonNode> found = new HashMap<>();
    if (!resources.isEmpty()) {
      await(route.refresh());
    }
    for (List<String> some :
        resources.stream().gather(Gatherers.windowFixed(RESOURCES_PER_CALL)).toList()) {
      String query = "?resource_definitions=" + String.join("&resource_definitions=", some);
      var call = route.call("GET", "/v1/resource-definitions" + query, null, TIMEOUT);
      for (Definition definition :
          await(call.map(LinstorResponses::list)).stream().map(Definition::of).toList()) {
        some.stream()
            .filter(definition.name()::equalsIgnoreCase)
            .forEach(resource -> found.put(resource, definition.properties()));
      }
    }
    return found;
  }
}
