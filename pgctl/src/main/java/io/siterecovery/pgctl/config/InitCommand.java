package io.siterecovery.pgctl.config;

import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code pgctl init}: creates the user's configuration. */
@Command(name = "init", description = "Create an empty configuration in ~/.kube/pgctl.")
public final class InitCommand implements Callable<Integer> {

  @Override
  public Integer call() {
    Settings settings = Settings.read(Settings.home());
    Terminal terminal = Terminal.ofProcess();
    terminal.success(
        (settings.create() ? "Created " : "Configuration already exists: ")
            + settings.folder().resolve("config"));
    terminal.println("  Next, register each cluster:");
    terminal.println(
        "  pgctl config add-cluster --name <cluster> --kubeconfig <file> --role primary|dr|quorum");
    return 0;
  }
}
