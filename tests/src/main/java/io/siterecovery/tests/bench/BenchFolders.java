package io.siterecovery.tests.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A benchmark's working directories. They are deleted on success, and kept with their logs on
 * failure.
 */
final class BenchFolders {

  private static final List<Path> FOLDERS = new ArrayList<>();

  static Path folder(String name) throws IOException {
    Path folder = Files.createTempDirectory(name);
    FOLDERS.add(folder);
    return folder;
  }

  static void end(int exitCode) {
    for (Path folder : FOLDERS) {
      if (exitCode == 0) {
        delete(folder);
      } else {
        System.err.println("logs: " + folder);
      }
    }
  }

  private static void delete(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException | UncheckedIOException e) {
      System.err.println("failed to remove " + folder + ": " + e.getMessage());
    }
  }

  private BenchFolders() {}
}
