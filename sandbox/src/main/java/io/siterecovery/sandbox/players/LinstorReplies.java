package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Response;

/** The responses of LINSTOR's REST API that carry no data, and of the proxy in front of it. */
final class LinstorReplies {

  private static final long ERROR = 0xC000_0000_0000_0000L;
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** The API server's response when the controller is unreachable. */
  static final Response LOST =
      new Response(
          504,
          JSON.objectNode()
              .put("kind", "Status")
              .put("reason", "Timeout")
              .put("message", "the server was unable to return a response"));

  /** The API server's response once the controller's pod is not ready. */
  static final Response NO_ENDPOINTS =
      new Response(
          503,
          JSON.objectNode()
              .put("kind", "Status")
              .put("reason", "ServiceUnavailable")
              .put("message", "no endpoints available for service \"linstor-controller\""));

  static Response unknown() {
    return refused(404, 301, "Resource definition not found.");
  }

  /** The deletion of something that does not exist succeeds with a warning. */
  static Response absent() {
    ArrayNode response = JSON.arrayNode();
    response.addObject().put("ret_code", Long.MIN_VALUE | 3000).put("message", "not found");
    return new Response(200, response);
  }

  static Response done(int code) {
    ArrayNode response = JSON.arrayNode();
    response.addObject().put("ret_code", 17_563_649L).put("message", "done");
    return new Response(code, response);
  }

  /** The errors are listed among messages of success. */
  static Response refused(int code, int why, String message) {
    ArrayNode response = (ArrayNode) done(code).body();
    response.addObject().put("ret_code", ERROR | why).put("message", message);
    return new Response(code, response);
  }

  private LinstorReplies() {}
}
