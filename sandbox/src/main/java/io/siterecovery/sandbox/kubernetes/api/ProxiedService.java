package io.siterecovery.sandbox.kubernetes.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** A service behind the API server: a service of the cluster, or an aggregated API. */
public interface ProxiedService {

  /**
   * A request as it is passed on.
   *
   * @param path below the service, in segments
   * @param query values of the parameter that each of its paths selects by
   * @param body a missing node if there is none
   */
  record Request(String method, List<String> path, List<String> query, JsonNode body) {}

  /**
   * @param body sent as plain text if it is a text node
   */
  record Response(int code, JsonNode body) {}

  /** Handles a request. The call may block. */
  Response respond(Request request);

  /**
   * Whether the service has a JSON representation of its response. If not, a client that accepts
   * only JSON gets 406.
   */
  default boolean producesJson(String method) {
    return true;
  }

  /** The parameter that {@link Request#query} has the values of. */
  default String parameter(List<String> path) {
    return "resources";
  }
}
