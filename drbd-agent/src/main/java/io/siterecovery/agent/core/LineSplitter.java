package io.siterecovery.agent.core;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Splits a byte stream into lines. Text without a newline is not a line, so a child process that
 * dies while it prints leaves no partial line.
 */
public final class LineSplitter {

  /** Receives each line, in order. */
  public interface Lines {
    void line(String line);

    /** A line was longer than any line of drbdsetup and was dropped. */
    void tooLong();
  }

  /** Maximum length of a line; longer ones are dropped as a whole. */
  public static final int MAX_LINE_BYTES = 64 << 10;

  private byte[] rest = new byte[0];
  private boolean dropping;

  public void feed(byte[] bytes, int length, Lines lines) {
    int start = 0;
    for (int i = 0; i < length; i++) {
      if (bytes[i] == '\n') {
        line(bytes, start, i, lines);
        start = i + 1;
      }
    }
    appendPartial(bytes, start, length);
  }

  /** Whether the last line has no newline yet. */
  public boolean insideLine() {
    return rest.length > 0 || dropping;
  }

  private void line(byte[] bytes, int start, int end, Lines lines) {
    boolean whole = rest.length == 0 && end - start <= MAX_LINE_BYTES;
    if (!whole) {
      appendPartial(bytes, start, end);
    }
    if (dropping) {
      lines.tooLong();
    } else {
      lines.line(
          whole
              ? new String(bytes, start, end - start, StandardCharsets.UTF_8)
              : new String(rest, StandardCharsets.UTF_8));
    }
    dropping = false;
    rest = new byte[0];
  }

  private void appendPartial(byte[] bytes, int start, int end) {
    if (dropping || start == end) {
      return;
    }
    int length = rest.length + end - start;
    if (length > MAX_LINE_BYTES) {
      dropping = true;
      rest = new byte[0];
      return;
    }
    byte[] joined = Arrays.copyOf(rest, length);
    System.arraycopy(bytes, start, joined, rest.length, end - start);
    rest = joined;
  }
}
