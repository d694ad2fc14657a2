package io.siterecovery.platform.kubernetes.transport;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.siterecovery.platform.ApiServerClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size of an answer, and the time until its last byte. fabric8 accepts any size, and its
 * timeout ends with the headers.
 *
 * @param succeeded called after each successful response
 * @param clock is given the time of each successful response
 */
record BoundedHttpClient(HttpClient transport, Runnable succeeded, ApiServerClock clock)
    implements HttpClient {

  /**
   * Waits for the answer, so that the caller's thread parses it. On the event loop, a large answer
   * would delay other tenants.
   */
  @Override
  public <V> CompletableFuture<HttpResponse<V>> sendAsync(HttpRequest request, Class<V> type) {
    Consumer<@Nullable String> responded = clock.request();
    HttpResponse<V> response = inTime(request, transport.sendAsync(request, type)).join();
    if (!response.isSuccessful()) {
      throw ApiResponses.failure(response, text(response));
    }
    succeeded.run();
    response.headers("Date").forEach(responded);
    return CompletableFuture.completedFuture(response);
  }

  /** Waits for an answer with any status code. */
  RawResponse exchange(HttpRequest request) {
    HttpResponse<?> response = inTime(request, transport.sendAsync(request, byte[].class)).join();
    return new RawResponse(response.code(), text(response));
  }

  @Override
  public CompletableFuture<HttpResponse<AsyncBody>> consumeBytes(
      HttpRequest request, AsyncBody.Consumer<List<ByteBuffer>> consumer) {
    return inTime(request, transport.consumeBytes(request, consumer));
  }

  private static <T> CompletableFuture<T> inTime(HttpRequest request, CompletableFuture<T> wait) {
    long millis = ((StandardHttpRequest) request).getTimeout().toMillis();
    return wait.orTimeout(millis, TimeUnit.MILLISECONDS);
  }

  private static String text(HttpResponse<?> response) {
    try {
      return response.bodyString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public HttpRequest.Builder newHttpRequestBuilder() {
    return transport.newHttpRequestBuilder();
  }

  @Override
  public DerivedClientBuilder newBuilder() {
    throw new UnsupportedOperationException("a derived client would have no deadline");
  }

  @Override
  public WebSocket.Builder newWebSocketBuilder() {
    throw new UnsupportedOperationException("a WebSocket would bypass the address check");
  }

  @Override
  public boolean isClosed() {
    return transport.isClosed();
  }

  @Override
  public void close() {
    transport.close();
  }

  /** Cancels a body that is too large or too slow. Watches have limits of their own. */
  static final class Limits implements Interceptor {

    @Override
    public AsyncBody.Consumer<List<ByteBuffer>> consumer(
        AsyncBody.Consumer<List<ByteBuffer>> consumer, HttpRequest request) {
      if (isWatch(request)) {
        return consumer;
      }
      AtomicLong bytes = new AtomicLong();
      return (buffers, body) -> {
        buffers.forEach(buffer -> bytes.addAndGet(buffer.remaining()));
        if (bytes.get() > RawResponse.MAX_BYTES) {
          body.done().completeExceptionally(RawResponse.tooLarge());
        } else {
          consumer.consume(buffers, body);
        }
      };
    }

    @Override
    public void after(
        HttpRequest request,
        HttpResponse<?> response,
        AsyncBody.Consumer<List<ByteBuffer>> consumer) {
      if (!isWatch(request) && response.body() instanceof AsyncBody body) {
        var _ =
            inTime(request, body.done())
                .whenComplete((_, failure) -> {
                  if (failure != null) {
                    body.cancel();
                  }
                });
      }
    }

    private static boolean isWatch(HttpRequest request) {
      return ((StandardHttpRequest) request).isForStreaming();
    }
  }
}
