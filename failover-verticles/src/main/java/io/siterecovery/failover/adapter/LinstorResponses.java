package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.linstor.Results;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.linstor.LinstorRefusal;
import io.siterecovery.platform.linstor.LinstorSecret;
import io.vertx.core.Future;
import java.util.List;

/**
 * Extracts errors from LINSTOR responses. Responses contain DRBD shared secrets in plain text, so
 * nothing else from them is logged or shown.
 */
final class LinstorResponses {

  /** The message has to fit into the status. */
  private static final int MAX_MESSAGE = 2_000;

  /** The body of a successful read. */
  static JsonNode body(ServiceAnswer response) {
    if (!response.isSuccess()) {
      throw refusal(response);
    }
    if (!response.body().isContainerNode()) {
      throw new LinstorRefusal(Results.NOT_LINSTOR);
    }
    return response.body();
  }

  /** The items of a successful read of a list. */
  static List<JsonNode> list(ServiceAnswer response) {
    JsonNode body = body(response);
    if (!body.isArray()) {
      throw new LinstorRefusal(Results.NOT_LINSTOR);
    }
    return body.valueStream().toList();
  }

  /** The outcome of a change. */
  static Future<Void> ok(ServiceAnswer response) {
    return response.isSuccess() && Results.errors(response.body()).isEmpty()
        ? Future.succeededFuture()
        : Future.failedFuture(refusal(response));
  }

  static boolean isRejected(ServiceAnswer response) {
    return response.code() == 401 || response.code() == 403;
  }

  private static LinstorRefusal refusal(ServiceAnswer response) {
    if (isRejected(response)) {
      return new LinstorRefusal(
          "LINSTOR rejected the request (HTTP %d): it requires a valid token or client certificate. Store one in the Secret %s and set spec.linstor.url in the ProtectionZone"
              .formatted(response.code(), LinstorSecret.NAME));
    }
    if (response.code() / 100 == 3) {
      return new LinstorRefusal(
          "LINSTOR returned a redirect (HTTP %d), as its HTTP port does when TLS is enabled. Set spec.linstor.url in the ProtectionZone to the https address"
              .formatted(response.code()));
    }
    List<String> errors = Results.errors(response.body());
    String all = errors.isEmpty() ? "HTTP " + response.code() : String.join("; ", errors);
    return new LinstorRefusal(
        "LINSTOR: " + (all.length() <= MAX_MESSAGE ? all : all.substring(0, MAX_MESSAGE) + "…"));
  }

  private LinstorResponses() {}
}
