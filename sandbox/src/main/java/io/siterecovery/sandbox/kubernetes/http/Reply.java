package io.siterecovery.sandbox.kubernetes.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** The response to a client. */
sealed interface Reply {
  String JSON = "application/json";

  /** A complete response. */
  record Body(int code, String contentType, Buffer bytes, List<String> warnings) implements Reply {}

  /** A stream of watch events, open until either side ends it. */
  record Stream(WatchRequest watch) implements Reply {}

  /** The log of a container, open until either side ends it. */
  record Following(PodLogs.Log log) implements Reply {}

  /** A WebSocket to a port of a pod. */
  record Forwarding(int port) implements Reply {}

  static Reply json(int code, JsonNode node) {
    return json(code, node, List.of());
  }

  static Reply json(int code, JsonNode node, List<String> warnings) {
    return new Body(code, JSON, Buffer.buffer(Json.bytes(node)), warnings);
  }

  static Reply text(String text) {
    return text(200, text);
  }

  static Reply text(int code, String text) {
    return new Body(code, "text/plain", Buffer.buffer(text), List.of());
  }
}
