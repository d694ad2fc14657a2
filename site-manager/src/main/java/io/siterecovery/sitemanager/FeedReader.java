package io.siterecovery.sitemanager;

import io.siterecovery.sitemanager.Sessions.Session;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.zip.CRC32;

/** A browser that is subscribed to a deployment's feed. */
final class FeedReader {

  /** Deflate, without a name, a time or a system. */
  private static final byte[] GZIP_HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 255};

  private static final byte[] LAST_BLOCK = {3, 0};

  /**
   * Maximum bytes queued for a browser. Beyond this, it gets a full snapshot once it catches up.
   */
  private static final int MAX_QUEUE = 8 << 20;

  private final Session session;
  private final HttpServerResponse response;
  private final boolean packed;

  /** Whether the browser polls: it gets one snapshot, then reconnects. */
  private final boolean brief;

  private final CRC32 checksum = new CRC32();
  private long length;
  private boolean informed;
  private boolean behind;

  /**
   * @param packed whether the browser accepts gzip
   */
  FeedReader(Session session, HttpServerResponse response, boolean packed, boolean brief) {
    this.session = session;
    this.response = response;
    this.packed = packed;
    this.brief = brief;
    response
        .setChunked(true)
        .setWriteQueueMaxSize(MAX_QUEUE)
        .putHeader("Content-Type", "text/event-stream")
        .putHeader("Cache-Control", "no-store")
        // Neither proxies nor the server's own compression may buffer events.
        .putHeader("X-Accel-Buffering", "no")
        .putHeader("Content-Encoding", packed ? "gzip" : "identity");
    if (packed) {
      response.write(Buffer.buffer(GZIP_HEADER));
    }
  }

  Session session() {
    return session;
  }

  boolean isPolling() {
    return brief;
  }

  /** Whether the browser has the whole state, so that it needs only changes. */
  boolean hasSnapshot() {
    return informed;
  }

  void onGone(Runnable gone) {
    response.closeHandler(_ -> gone.run());
    response.exceptionHandler(_ -> gone.run());
  }

  /** Sends the whole state, to a slow browser when it is ready for more. */
  void sendState(FeedPart state) {
    if (!behind) {
      informed = true;
      write(state);
    }
  }

  /**
   * Sends a part, unless the browser is too slow.
   *
   * @param caughtUp called when a slow browser needs the whole state
   */
  void send(FeedPart part, Runnable caughtUp) {
    if (behind) {
      return;
    }
    if (response.writeQueueFull()) {
      behind = true;
      response.drainHandler(_ -> {
        behind = false;
        caughtUp.run();
      });
      return;
    }
    write(part);
  }

  private void write(FeedPart part) {
    checksum.update(part.plain().getBytes());
    length += part.plain().length();
    response.write(packed ? part.packed() : part.plain());
  }

  void end(FeedPart last) {
    write(last);
    if (packed) {
      response.write(
          Buffer.buffer(LAST_BLOCK)
              .appendIntLE((int) checksum.getValue())
              .appendIntLE((int) length));
    }
    response.end();
  }
}
