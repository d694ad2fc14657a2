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
  public static Path install(String... packages)
      throws Unavailable, IOException, InterruptedException {
    return install(List.of(packages), List.of());
  }

  /** The same for programs from PyPI, with a Python of their own. */
  public static Path python(String version, String... requirements)
      throws Unavailable, IOException, InterruptedException {
    return install(List.of("python=" + version, "pip"), List.of(requirements));
  }

  private static synchronized Path install(List<String> packages, List<String> requirements)
      throws Unavailable, IOException, InterruptedException {
    // A script cannot name an interpreter with a long path.
    String name =
        String.join("_", requirements.isEmpty() ? packages : requirements.subList(0, 1))
            .replace('=', '-');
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
        Path log = CACHE.resolve(name + ".log");
        String create = "micromamba create --yes --override-channels --channel conda-forge";
        run(List.of((create + " --prefix").split(" ")), prefix, packages, log);
        if (!requirements.isEmpty()) {
          List<String> pip =
              List.of(prefix.resolve("bin/pip").toString(), "install", "--no-compile", "--prefix");
          run(pip, prefix, requirements, log);
        }
        Files.createFile(complete);
      }
    }
    return prefix.resolve("bin");
  }

  private static void run(List<String> program, Path prefix, List<String> packages, Path log)
      throws Unavailable, InterruptedException {
    List<String> command = new ArrayList<>(program);
    command.add(prefix.toString());
    command.addAll(packages);
    Process installer;
    try {
      installer =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException e) {
      throw new Unavailable("micromamba is needed on the PATH to install " + packages);
    }
    if (!installer.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      installer.destroyForcibly().waitFor();
    }
    if (installer.exitValue() != 0) {
      String problem = program.getFirst() + " did not install " + packages + ": see " + log;
      if (Boolean.getBoolean("tools.required")) {
        throw new AssertionError(problem);
      }
      throw new Unavailable(problem);
    }
  }
}
