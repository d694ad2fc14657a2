package io.siterecovery.platform.kubernetes.transport;

import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import java.util.concurrent.CompletableFuture;

/** An HTTP response with any status code. */
public record RawResponse(int code, String body) {

  /** A page of 500 large objects fits. */
  static final int MAX_BYTES = 64 << 20;

  static KubernetesFailure tooLarge() {
    return new KubernetesFailure(
        KubernetesFailure.Reason.OTHER, 0, "the response is larger than " + MAX_BYTES + " bytes");
  }

  /**
   * Sends a request that does not pass through fabric8: a probe, or a call to a service's URL.
   *
   * @param awaited the request is cancelled when this fails
   */
  static Future<RawResponse> to(
      HttpClientRequest request, String content, CompletableFuture<?> awaited) {
    // The future reports the failure. Without a handler, it would also be logged.
    request.exceptionHandler(_ -> {});
    var _ =
        awaited.whenComplete((_, failure) -> {
          if (failure != null) {
            request.cancel();
          }
        });
    if (awaited.isDone()) {
      return Future.failedFuture("the call has ended");
    }
    return (content.isEmpty() ? request.send() : request.send(content)).compose(RawResponse::read);
  }

  private static Future<RawResponse> read(HttpClientResponse response) {
    Promise<RawResponse> reply = Promise.promise();
    Buffer bytes = Buffer.buffer();
    response.handler(chunk -> {
      if (bytes.length() + chunk.length() > MAX_BYTES) {
        reply.tryFail(tooLarge());
      } else {
        bytes.appendBuffer(chunk);
      }
    });
    response.exceptionHandler(reply::tryFail);
    response.endHandler(
        _ -> reply.tryComplete(new RawResponse(response.statusCode(), bytes.toString())));
    return reply.future();
  }
}
