package io.siterecovery.sitemanager;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.Deflater;

/**
 * A chunk of an event stream, shared by all browsers that display a deployment. It is compressed
 * only once, because independently compressed and flushed chunks concatenate into a valid stream.
 *
 * @param packed as raw deflate data
 */
record FeedPart(Buffer plain, Buffer packed) {

  private static final int BLOCK = 16 << 10;

  static FeedPart of(String text) {
    byte[] plain = text.getBytes(StandardCharsets.UTF_8);
    return new FeedPart(Buffer.buffer(plain), Buffer.buffer(packed(plain)));
  }

  private static byte[] packed(byte[] plain) {
    Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    try {
      deflater.setInput(plain);
      ByteArrayOutputStream packed = new ByteArrayOutputStream();
      byte[] block = new byte[BLOCK];
      int length;
      do {
        length = deflater.deflate(block, 0, BLOCK, Deflater.SYNC_FLUSH);
        packed.write(block, 0, length);
      } while (length == BLOCK);
      return packed.toByteArray();
    } finally {
      deflater.end();
    }
  }
}
