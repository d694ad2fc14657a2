package io.siterecovery.tests.clusters;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Installs programs that Debian lacks from conda-forge, with micromamba. They are kept between
 * runs.
 */
public final class CondaPackages {

  private static final Path CACHE =
      Path.of(System.getProperty("user.home"), ".cache", "site-recovery", "conda");
  private static final long TIMEOUT_MINUTES = 10;

  /** The packages cannot be installed on this machine. */
  public static final class Unavailable extends Exception {
    Unavailable(String message) {
      super(message);
    }
  }

  private CondaPackages() {}

  /**
   * Returns the folder with the programs.
   *
   * @param packages each as {@code name=version}
   */
  public static synchronized Path install(String... packages)
      throws Unavailable, IOException, InterruptedException {
    String name = String.join("_", packages).replace('=', '-');
    Path prefix = Files.createDirectories(CACHE).resolve(name);
    Path complete = prefix.resolve("complete");
    // Tests run in two processes, which may need the same packages at once.
    try (FileChannel file =
            FileChannel.open(
                CACHE.resolve(name + ".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        FileLock _ = file.lock()) {
      if (!Files.exists(complete)) {
        create(prefix, List.of(packages), CACHE.resolve(name + ".log"));
        Files.createFile(complete);
      }
    }
    return prefix.resolve("bin");
  }

  private static void create(Path prefix, List<String> packages, Path log)
      throws Unavailable, InterruptedException {
    List<String> command = new ArrayList<>(List.of("micromamba", "create", "--yes"));
    command.addAll(List.of("--override-channels", "--channel", "conda-forge"));
    command.addAll(List.of("--prefix", prefix.toString()));
    command.addAll(packages);
    Process micromamba;
    try {
      micromamba =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException e) {
      throw new Unavailable("micromamba is needed on the PATH to install " + packages);
    }
    if (!micromamba.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      micromamba.destroyForcibly().waitFor();
    }
    if (micromamba.exitValue() != 0) {
      String problem = "micromamba did not install " + packages + ": see " + log;
      if (Boolean.getBoolean("tools.required")) {
        throw new AssertionError(problem);
      }
      throw new Unavailable(problem);
    }
  }
}
