package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;

/** Reads a request body only on demand, which is after the handler has authorized the user. */
final class RequestBodies {

  static final int MAX_BYTES = 64 << 10;

  /** For manifests and kubeconfigs. The onboarding API has the same limit. */
  static final int MAX_LARGE_BYTES = 1 << 20;

  /** Leaves the body in the socket. If no handler reads it, it is discarded with the response. */
  static void hold(RoutingContext context) {
    HttpServerRequest request = context.request();
    request.pause();
    context.addHeadersEndHandler(_ -> {
      if (!request.isEnded()) {
        request.resume();
      }
    });
    context.next();
  }

  /**
   * Waits for the body; an empty one is an empty object.
   *
   * @throws RequestRefused with 413 as soon as it exceeds {@link #MAX_BYTES}
   */
  static JsonObject read(RoutingContext context) {
    return read(context, MAX_BYTES);
  }

  /** Like {@link #read}, with the limit {@link #MAX_LARGE_BYTES}. */
  static JsonObject readLarge(RoutingContext context) {
    return read(context, MAX_LARGE_BYTES);
  }

  private static JsonObject read(RoutingContext context, int limit) {
    HttpServerRequest request = context.request();
    if ("100-continue".equalsIgnoreCase(request.getHeader("Expect"))) {
      request.response().writeContinue();
    }
    Buffer body = Buffer.buffer();
    Promise<Void> complete = Promise.promise();
    request
        .handler(chunk -> {
          if (body.length() + chunk.length() > limit) {
            complete.tryFail(
                new RequestRefused(413, "the request body must not exceed " + limit + " bytes"));
          } else {
            body.appendBuffer(chunk);
          }
        })
        .exceptionHandler(_ -> complete.tryFail(new HttpException(400)))
        .endHandler(complete::tryComplete)
        .resume();
    await(complete.future());
    return body.length() == 0 ? new JsonObject() : new JsonObject(body);
  }

  private RequestBodies() {}
}
