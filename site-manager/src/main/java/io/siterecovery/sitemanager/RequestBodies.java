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

    /** Leaves the body in the socket. If no handler reads it, it is discarded with the response. */
    static void hold(RoutingContext context) {
        HttpServerRequest request = context.request();
        request.pause();
        context.addHeadersEndHandler(
                _ -> {
                    if (!request.isEnded()) {
                        request.resume();
                    }
                });
        context.next();
    }

    /**
     * Waits for the body; an empty one is an empty object.
     *
     * @throws HttpException with 413 as soon as it exceeds {@link #MAX_BYTES}
     */
    static JsonObject read(RoutingContext context) {
        HttpServerRequest request = context.request();
        if ("100-continue".equalsIgnoreCase(request.getHeader("Expect"))) {
            request.response().writeContinue();
        }
        Buffer body = Buffer.buffer();
        Promise<Void> complete = Promise.promise();
        request.handler(
                        chunk -> {
                            if (body.length() + chunk.length() > MAX_BYTES) {
                                complete.tryFail(new HttpException(413));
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
