package io.siterecovery.tests.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the console with 10,000 VMs, and its server with 200 viewers. */
@Command(
    name = "page",
    description = {
      "Measure Site Manager: the console in Chromium with 10,000 VMs and 100 changes per second, and the server with 200 viewers.",
      "The onboarding API is simulated. Requires Node.js, chromium and openssl."
    },
    mixinStandardHelpOptions = true)
final class PageBench implements Callable<Integer> {

  @Option(
      names = "--chromium",
      paramLabel = "FILE",
      defaultValue = "/usr/bin/chromium",
      description = "path to Chromium (default: ${DEFAULT-VALUE})")
  private Path chromium = Path.of("/usr/bin/chromium");

  @Override
  public Integer call() throws Exception {
    Path home = Path.of(System.getProperty("site-recovery.home", "")).toAbsolutePath();
    Path page = home.resolve("site-manager/target/page");
    if (!Files.exists(page.resolve("built"))) {
      System.err.println(
          "the console is not built: install Node.js 26 or later, then run"
              + " mvn -pl site-manager -am package");
      return 1;
    }
    ProcessBuilder node =
        new ProcessBuilder("node", "browser/measure.mjs").directory(page.toFile()).inheritIO();
    node.environment().put("SITE_MANAGER", home.resolve("bin/site-manager").toString());
    node.environment().put("CHROMIUM", chromium.toString());
    return node.start().waitFor();
  }
}
