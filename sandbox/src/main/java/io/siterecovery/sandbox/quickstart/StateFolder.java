package io.siterecovery.sandbox.quickstart;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder with all files of one quickstart. It belongs to one run at a time and is emptied when
 * a run begins. A folder that no quickstart created is never emptied.
 */
final class StateFolder implements AutoCloseable {

  private static final String LOCK = "quickstart.lock";

  private final Path folder;
  private final FileChannel lockFile;

  private StateFolder(Path folder, FileChannel lockFile) {
    this.folder = folder;
    this.lockFile = lockFile;
  }

  /**
   * @throws QuickstartFailure if another run uses it, or if it has other files
   */
  static StateFolder take(Path requested) {
    Path folder = requested.toAbsolutePath().normalize();
    try {
      if (Files.exists(folder) && !Files.exists(folder.resolve(LOCK)) && !isEmpty(folder)) {
        throw new QuickstartFailure(
            "%s contains files that do not belong to a quickstart: specify another directory with --state"
                .formatted(folder));
      }
      Files.createDirectories(folder);
      // The folder will contain kubeconfigs and passwords.
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
      FileChannel lockFile =
          FileChannel.open(
              folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      @Nullable FileLock lock = lockFile.tryLock();
      if (lock == null) {
        lockFile.close();
        throw new QuickstartFailure(
            "another quickstart is running in %s: stop it, or specify another directory with --state"
                .formatted(folder));
      }
      StateFolder state = new StateFolder(folder, lockFile);
      state.empty();
      return state;
    } catch (IOException e) {
      throw new QuickstartFailure("cannot use %s: %s".formatted(folder, e), e);
    }
  }

  /** The given folder, or the default one of the quickstart. */
  static Path of(@Nullable Path named) {
    // bin/sandbox passes the project's folder.
    Path home = Path.of(System.getProperty("site-recovery.home", ""));
    return named == null ? home.resolve("target/quickstart") : named;
  }

  /** Whether a run uses this folder now. */
  static boolean isTaken(Path folder) {
    Path file = folder.resolve(LOCK);
    if (!Files.exists(file)) {
      return false;
    }
    try (FileChannel lockFile = FileChannel.open(file, StandardOpenOption.WRITE);
        @Nullable FileLock lock = lockFile.tryLock()) {
      return lock == null;
    } catch (OverlappingFileLockException e) {
      // A run in this process uses it.
      return true;
    } catch (IOException e) {
      throw new QuickstartFailure("cannot use %s: %s".formatted(folder, e), e);
    }
  }

  Path resolve(String name) {
    return folder.resolve(name);
  }

  /** The shortest path to a file from the current directory. */
  Path shown(String name) {
    return shown(folder.resolve(name));
  }

  static Path shown(Path file) {
    Path here = Path.of("").toAbsolutePath();
    Path whole = file.toAbsolutePath().normalize();
    return whole.startsWith(here) ? here.relativize(whole) : file;
  }

  Path subfolder(String name) {
    try {
      return Files.createDirectories(folder.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path write(String name, String text) {
    Path file = folder.resolve(name);
    try {
      Files.createDirectories(file.resolveSibling(""));
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Releases the folder; its files stay for later reading. */
  @Override
  public void close() throws IOException {
    lockFile.close();
  }

  private void empty() throws IOException {
    List<Path> paths;
    try (Stream<Path> all = Files.walk(folder)) {
      paths = all.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : paths) {
      if (!path.equals(folder) && !path.equals(folder.resolve(LOCK))) {
        Files.delete(path);
      }
    }
  }

  private static boolean isEmpty(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.findAny().isEmpty();
    }
  }
}
