package io.siterecovery.tests.install;

import io.siterecovery.tests.clusters.CondaPackages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** Runs a release of the real helm. */
final class HelmCli {

  enum Release {
    HELM_3("3.17.3"),
    HELM_4("4.1.3");

    private final String version;

    Release(String version) {
      this.version = version;
    }
  }

  /**
   * Only detects a hang. A playbook takes up to twenty minutes while other tests share the cores.
   */
  private static final long TIMEOUT_SECONDS = 2_400;

  private final Path helm;
  private final Path home;
  private final String kubeconfig;

  private HelmCli(Path helm, Path home, String kubeconfig) {
    this.helm = helm;
    this.home = home;
    this.kubeconfig = kubeconfig;
  }

  /** Skips the test, with the reason, where the binary cannot be had. */
  static HelmCli of(Release release, Path home, String kubeconfig) throws Exception {
    Path helm = find(release, home);
    Path config = Files.writeString(home.resolve(release + ".kubeconfig"), kubeconfig);
    return new HelmCli(helm, home, config.toString());
  }

  Path path() {
    return helm;
  }

  /** The same helm for another cluster. */
  HelmCli on(Path other) {
    return new HelmCli(helm, home, other.toString());
  }

  /** Returns the output of a command that must succeed. */
  String out(String... arguments) throws Exception {
    Ended ended = run(arguments);
    if (ended.exit() != 0) {
      throw new AssertionError("helm " + String.join(" ", arguments) + ": " + ended.text());
    }
    return ended.text();
  }

  /** Returns the error output of a command that must fail. */
  String err(String... arguments) throws Exception {
    Ended ended = run(arguments);
    if (ended.exit() == 0) {
      throw new AssertionError("helm succeeded: " + ended.text());
    }
    return ended.text();
  }

  /** Runs a command line as a reader of the documents types it, in the root of the repository. */
  String type(String line) throws Exception {
    ProcessBuilder builder = prepare(List.of("bash", "-ec", line));
    builder.environment().merge("PATH", helm.getParent() + ":", (old, own) -> own + old);
    Ended ended = ended(builder.directory(Path.of("..").toFile()), home);
    if (ended.exit() != 0) {
      throw new AssertionError(line + ": " + ended.text());
    }
    return ended.text();
  }

  /** The same for a line that must fail. */
  String refused(String line) throws Exception {
    return type("if " + line + "; then echo it succeeded; false; fi");
  }

  private Ended run(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(helm.toString()));
    command.addAll(List.of(arguments));
    return ended(prepare(command), home);
  }

  private ProcessBuilder prepare(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("KUBECONFIG", kubeconfig);
    builder.environment().put("HOME", home.toString());
    builder.environment().remove("PGCTL_HOME");
    return builder;
  }

  private record Ended(int exit, String text) {}

  private static Ended ended(ProcessBuilder builder, Path dir) throws Exception {
    Path out = Files.createTempFile(dir, "out", "");
    Process process =
        builder
            .redirectErrorStream(true)
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
            .redirectOutput(out.toFile())
            .start();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("hangs: " + builder.command());
    }
    return new Ended(process.exitValue(), Files.readString(out));
  }

  /** conda-forge's build, or else a helm of the same major version on the PATH. */
  private static Path find(Release release, Path dir) throws Exception {
    try {
      return CondaPackages.install("kubernetes-helm=" + release.version).resolve("helm");
    } catch (CondaPackages.Unavailable e) {
      String own =
          "helm version --short 2>&1 | grep -q '^v%s[.]' && command -v helm"
              .formatted(release.version.charAt(0));
      Ended found = ended(new ProcessBuilder("bash", "-c", own), dir);
      if (found.exit() == 0) {
        return Path.of(found.text().strip());
      }
      String problem = "%s is not on the PATH, and %s".formatted(release, e.getMessage());
      System.err.println("SKIPPED: charts are not tested: " + problem);
      return Assumptions.abort(problem);
    }
  }
}
