package io.siterecovery.pgctl.config;

import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site.Role;
import io.siterecovery.pgctl.output.Terminal;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pgctl init}: creates the user's configuration. */
@Command(
    name = "init",
    description = {
      "Create the configuration in ~/.kube/pgctl, and register clusters.",
      "Each CONTEXT is a kubectl context, or the NAME of a file ~/.kube/config-NAME."
    })
public final class InitCommand implements Callable<Integer> {

  private final Map<Role, String> contexts = new EnumMap<>(Role.class);

  @Option(names = "--primary", paramLabel = "CONTEXT", description = "The primary site.")
  void primary(String context) {
    contexts.put(Role.PRIMARY, context);
  }

  @Option(names = "--dr", paramLabel = "CONTEXT", description = "The DR site.")
  void dr(String context) {
    contexts.put(Role.DR, context);
  }

  @Option(names = "--quorum", paramLabel = "CONTEXT", description = "The quorum cluster.")
  void quorum(String context) {
    contexts.put(Role.QUORUM, context);
  }

  @Override
  public Integer call() {
    Terminal terminal = Terminal.ofProcess();
    Settings settings = Settings.read(Settings.home());
    if (contexts.isEmpty()) {
      terminal.success(
          (settings.create() ? "Created " : "Configuration already exists: ")
              + settings.folder().resolve("config"));
      terminal.println("  Next, register each cluster:");
      terminal.println(
          "  pgctl config add-cluster --name <cluster> --kubeconfig <file> --role primary|dr|quorum");
      return 0;
    }
    Registration.of(contexts, Connection.defaultKubeconfigs(), Settings.userHome().resolve(".kube"))
        .saveIn(settings);
    contexts.forEach((role, name) ->
        terminal.success("Registered %s as the %s cluster".formatted(name, role.title())));
    return 0;
  }
}
