package io.siterecovery.sitemanager;

import io.siterecovery.sitemanager.Sessions.Session;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a request's session and parameters, and writes its answer. */
final class Exchanges {

  private static final Logger LOG = LoggerFactory.getLogger(Exchanges.class);
  private static final String SESSION = "session";

  /** Names of deployments and Failovers, so that no path of another resource can be formed. */
  private static final String NAME = "[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?";

  static void setSession(RoutingContext context, Session session) {
    context.put(SESSION, session);
  }

  static Session session(RoutingContext context) {
    return Objects.requireNonNull(context.get(SESSION));
  }

  static String name(RoutingContext context, String parameter) {
    return validName(parameter, context.pathParam(parameter));
  }

  /** A query parameter that must be a name. */
  static String parameter(RoutingContext context, String parameter) {
    return validName(parameter, context.request().getParam(parameter));
  }

  private static String validName(String parameter, @Nullable String name) {
    if (name == null || !name.matches(NAME)) {
      throw new IllegalArgumentException(
          parameter + " must consist of at most 253 lowercase letters, digits, - and .");
    }
    return name;
  }

  static void failed(RoutingContext context) {
    Throwable cause = context.failure();
    if (context.response().headWritten()) {
      context.response().reset();
    } else if (cause instanceof RequestRefused refusal) {
      refuse(context, refusal.status(), String.valueOf(refusal.getMessage()));
    } else if (cause instanceof IllegalArgumentException) {
      refuse(context, 400, String.valueOf(cause.getMessage()));
    } else if (cause instanceof io.vertx.core.json.DecodeException
        || cause instanceof ClassCastException) {
      refuse(context, 400, "the request body is not the expected JSON");
    } else if (cause != null && !(cause instanceof HttpException)) {
      LOG.atError().setCause(cause).log("request failed");
      refuse(context, 500, "internal error; see the Site Manager log for details");
    } else {
      refuse(context, Math.max(400, context.statusCode()), "the request was rejected");
    }
  }

  static void refuse(RoutingContext context, int status, String message) {
    json(context, status, new JsonObject().put("message", message));
  }

  static void json(RoutingContext context, int status, JsonObject body) {
    context
        .response()
        .setStatusCode(status)
        .putHeader("Content-Type", "application/json")
        .putHeader("Cache-Control", "no-store")
        .end(body.encode() + "\n");
  }

  private Exchanges() {}
}
