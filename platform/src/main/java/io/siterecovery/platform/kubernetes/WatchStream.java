package io.siterecovery.platform.kubernetes;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.kubernetes.transport.ApiConnection;
import io.siterecovery.platform.kubernetes.transport.ApiResponses;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One watch request. Its data arrives on an event loop, and the thread that created it reads it.
 */
final class WatchStream implements AutoCloseable {

  /** Buffers of up to 16 KiB that may wait for the reader. The rest waits at the API server. */
  private static final int MAX_UNREAD_BUFFERS = 64;

  private static final int MIN_SECONDS = 300;
  private static final int GRACE_SECONDS = 60;

  private static final String METADATA_ONLY =
      "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

  private final int seconds = ThreadLocalRandom.current().nextInt(MIN_SECONDS, 2 * MIN_SECONDS);
  private final Thread reader = Thread.currentThread();
  private final Queue<byte[]> unread = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final WatchLines lines = new WatchLines();
  private final String path;
  private final boolean metadataOnly;
  private @Nullable AsyncBody body;

  /** Prepares a request for the changes after this resource version. */
  WatchStream(Resources resources, Selector selector, String version) {
    this.metadataOnly = selector.metadataOnly();
    this.path =
        resources.path()
            + "?watch=true&allowWatchBookmarks=true"
            + parameter("labelSelector", selector.labels())
            + parameter("fieldSelector", selector.fields())
            + parameter("resourceVersion", version)
            + parameter("timeoutSeconds", String.valueOf(seconds));
  }

  private static String parameter(String name, @Nullable String value) {
    return value == null || value.isEmpty() ? "" : "&" + name + "=" + Resources.encode(value);
  }

  /** Sends the request, and waits until the response begins. Throws if it is refused. */
  void open(ApiConnection connection, Duration deadline) throws InterruptedException {
    HttpRequest.Builder request = connection.request(path, deadline).forStreaming();
    request.header("Accept", metadataOnly ? METADATA_ONLY : "application/json");
    CompletableFuture<HttpResponse<AsyncBody>> sent =
        connection.client().getHttpClient().consumeBytes(request.build(), this::arrived);
    HttpResponse<AsyncBody> response;
    try {
      response = sent.get();
    } catch (ExecutionException e) {
      throw ApiResponses.ofThrown(e);
    } catch (InterruptedException e) {
      var _ = sent.thenAccept(late -> late.body().cancel());
      throw e;
    }
    AsyncBody opened = response.body();
    body = opened;
    if (!response.isSuccessful()) {
      throw ApiResponses.failure(response, "");
    }
    var _ = opened.done().whenComplete((_, failure) -> end(failure));
    var _ =
        ended
            .orTimeout(seconds + GRACE_SECONDS, TimeUnit.SECONDS)
            .whenComplete((_, _) -> LockSupport.unpark(reader));
    request(MAX_UNREAD_BUFFERS);
  }

  /**
   * Waits for events, and returns all that have arrived, one per line.
   *
   * @return empty if the server has ended the stream
   * @throws KubernetesFailure if the stream broke
   */
  List<byte[]> next() throws InterruptedException {
    while (!Thread.interrupted()) {
      boolean last = ended.isDone();
      List<byte[]> buffers = new ArrayList<>();
      for (byte[] next = unread.poll(); next != null; next = unread.poll()) {
        buffers.add(next);
      }
      request(buffers.size());
      List<byte[]> events = lines.accept(buffers);
      if (!events.isEmpty()) {
        return events;
      }
      if (last) {
        if (ended.isCompletedExceptionally()) {
          throw ApiResponses.ofThrown(ended.exceptionNow());
        }
        return List.of();
      }
      if (buffers.isEmpty()) {
        LockSupport.park();
      }
    }
    throw new InterruptedException();
  }

  /** Breaks the stream, because its connection was replaced. Any thread may call it. */
  void stop() {
    end(new KubernetesFailure(Reason.UNREACHABLE, 0, "the connection was replaced"));
  }

  @Override
  public void close() {
    ended.complete(null);
    if (body != null && !body.done().isDone()) {
      body.cancel();
    }
  }

  private void request(int buffers) {
    for (int i = 0; body != null && i < buffers && !ended.isDone(); i++) {
      body.consume();
    }
  }

  private void arrived(List<ByteBuffer> buffers, AsyncBody from) {
    for (ByteBuffer buffer : buffers) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.get(bytes);
      unread.add(bytes);
    }
    LockSupport.unpark(reader);
  }

  private void end(@Nullable Throwable failure) {
    if (failure == null) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(ApiResponses.ofThrown(failure));
    }
  }
}
