package io.siterecovery.pgctl.cluster;

import io.siterecovery.common.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads user-supplied text files in any common encoding and with any line ending. */
public final class TextFile {

  private static final int MAX_MEBIBYTES = 8;

  /**
   * Reads a file, and decodes it with {@link SavedText}.
   *
   * @throws Failure if the file cannot be read, is too large, or is not text
   */
  public static String read(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes((MAX_MEBIBYTES << 20) + 1);
    } catch (IOException e) {
      throw Failure.file("read " + file, e);
    }
    if (bytes.length > MAX_MEBIBYTES << 20) {
      throw Failure.configuration(
          file + " is larger than " + MAX_MEBIBYTES + " MiB. Check the file name");
    }
    String text = SavedText.decode(bytes);
    if (text.indexOf('\0') >= 0) {
      throw Failure.configuration(file + " is not a text file. Save it as UTF-8");
    }
    return text;
  }

  private TextFile() {}
}
