package io.siterecovery.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The release that this build belongs to. */
public final class Release {

  /** The version of the Maven build, which is also that of the charts and the images. */
  public static final String VERSION = read();

  private static String read() {
    try (InputStream file = Release.class.getResourceAsStream("version.txt")) {
      return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8)
          .strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Release() {}
}
