package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/**
 * Podman with its own image store, which is deleted with the folder.
 *
 * @param dir has {@code bin/docker}, so that printed commands build and run with it
 */
record Podman(Path dir) {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final long TIMEOUT_MINUTES = 15;

  /** Like Docker, accepts plain HTTP on loopback. */
  private static final String REGISTRIES =
      """
      [[registry]]
      location="127.0.0.1"
      insecure=true
      """;

  /** For machines without systemd and without the right to raise limits. */
  private static final String SETTINGS =
      """
      [containers]
      default_ulimits=["nofile=20000:20000","nproc=32768:32768"]
      [engine]
      cgroup_manager="cgroupfs"
      events_logger="file"
      """;

  /** Skips the test, with the reason, where no container runs. In CI, fails it instead. */
  static Podman in(Path dir) throws Exception {
    Podman podman = new Podman(dir);
    Path docker = Files.createDirectories(dir.resolve("bin")).resolve("docker");
    Files.writeString(dir.resolve("containers.conf"), SETTINGS);
    Files.writeString(dir.resolve("registries.conf"), REGISTRIES);
    Files.writeString(
        docker,
        """
        #!/usr/bin/env bash
        export CONTAINERS_CONF=%1$s/containers.conf CONTAINERS_REGISTRIES_CONF=%1$s/registries.conf
        exec podman --root %1$s/images --runroot %1$s/run "$@"
        """
            .formatted(dir));
    Files.setPosixFilePermissions(docker, PosixFilePermissions.fromString("rwxr-xr-x"));
    String problem = podman.problem();
    if (!problem.isEmpty() && Boolean.getBoolean("tools.required")) {
      throw new AssertionError("The installation needs podman (Debian: podman, runc): " + problem);
    }
    if (!problem.isEmpty()) {
      System.err.println(
          "SKIPPED: no pod is started from the images, and the installation is not"
              + " tested: podman: "
              + problem);
    }
    Assumptions.assumeTrue(problem.isEmpty(), "podman (Debian: podman, runc): " + problem);
    return podman;
  }

  /** Builds and runs the base image, to see whether containers work here. Returns the problem. */
  private String problem() throws Exception {
    Path script = Path.of("src/test/resources/install/make-base-image").toAbsolutePath();
    Path base = Files.createDirectories(dir.resolve("base"));
    Ended made = run(List.of(script.toString(), base.toString()));
    if (made.exit() != 0) {
      return made.text();
    }
    Ended ran = run(List.of("docker", "run", "--rm", "--network=host", "jre", "cat"));
    return ran.exit() == 0 ? "" : ran.text();
  }

  /** Runs lines as a reader of the documents types them, in the root of the repository. */
  void type(String lines) throws Exception {
    Ended ended = run(List.of("bash", "-ec", lines));
    assertThat(ended.exit()).as("%s: %s", lines, ended.text()).isZero();
  }

  /** Pulls an image unless it is present. Returns the problem. */
  String pull(String image) throws Exception {
    Ended pulled = run(List.of("bash", "-c", "docker image exists $0 || docker pull -q $0", image));
    return pulled.exit() == 0 ? "" : pulled.text().strip();
  }

  /** Starts a container that lives as long as the process. */
  Process start(List<String> arguments, Path log) {
    String java = System.getProperty("java.home") + ":/opt/java:ro";
    List<String> command = new ArrayList<>(List.of("docker", "run", "--rm", "--volume=" + java));
    command.addAll(arguments);
    try {
      return prepare(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record Ended(int exit, String text) {}

  private Ended run(List<String> command) throws Exception {
    Path out = Files.createTempFile(dir, "out", "");
    Process process =
        prepare(command).redirectErrorStream(true).redirectOutput(out.toFile()).start();
    if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      process.destroyForcibly().waitFor();
    }
    return new Ended(process.exitValue(), Files.readString(out, StandardCharsets.UTF_8));
  }

  private ProcessBuilder prepare(List<String> command) {
    List<String> found = new ArrayList<>(command);
    if (found.getFirst().equals("docker")) {
      found.set(0, dir.resolve("bin/docker").toString());
    }
    ProcessBuilder builder = new ProcessBuilder(found).directory(ROOT.toFile());
    builder.environment().merge("PATH", dir.resolve("bin") + ":", (path, own) -> own + path);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder.redirectInput(Path.of("/dev/null").toFile());
  }
}
