package io.siterecovery.platform.kubernetes;

import io.siterecovery.platform.KubernetesFailure;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits the body of a watch into lines before it is decoded. A line break is one byte that is part
 * of no other character, so a buffer boundary cannot split a character.
 */
final class WatchLines {

  /** Maximum length of a line, far above the largest object that etcd accepts. */
  static final int MAX_LINE_BYTES = 8 << 20;

  private ByteArrayOutputStream rest = new ByteArrayOutputStream();

  /** The lines that end in these buffers, without line breaks and empty lines. */
  List<byte[]> accept(List<byte[]> buffers) {
    List<byte[]> lines = new ArrayList<>();
    for (byte[] bytes : buffers) {
      accept(bytes, lines);
    }
    return lines;
  }

  private void accept(byte[] bytes, List<byte[]> lines) {
    int start = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        rest.write(bytes, start, i - start);
        start = i + 1;
        if (rest.size() > 0) {
          lines.add(rest.toByteArray());
          // The old buffer would keep the size of the largest line, for each watch.
          rest = new ByteArrayOutputStream();
        }
      }
    }
    rest.write(bytes, start, bytes.length - start);
    if (rest.size() > MAX_LINE_BYTES) {
      throw new KubernetesFailure(
          KubernetesFailure.Reason.OTHER,
          0,
          "a watch event is larger than " + MAX_LINE_BYTES + " bytes");
    }
  }
}
