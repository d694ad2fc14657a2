package io.siterecovery.platform.server;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.sharding.Isolation;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code bin/control-plane}. */
@Command(
    name = "control-plane",
    sortOptions = false,
    description = {
      "Runs the control plane for the deployments on a quorum cluster. Deployments are sharded across all instances started without --deployment.",
      "Settings are read from SITE_RECOVERY_* environment variables and from the file specified by SITE_RECOVERY_CONFIG_FILE."
    })
public final class ControlPlaneCommand implements Callable<Integer> {

  private static final int CANNOT_START = 2;

  private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneCommand.class);

  /** With the prefix {@code dr-} it must be a valid name of a namespace. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,58}[a-z0-9])?");

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--deployment",
      paramLabel = "NAME",
      description = {
        "run only this deployment; its namespace dr-NAME must have the label",
        ApiGroups.ISOLATION_LABEL + "=" + Isolation.DEDICATED_WORD
      })
  private @Nullable String deployment;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help and exit")
  @SuppressWarnings("unused")
  private boolean help;

  private final Map<String, String> environment;

  ControlPlaneCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  public static void main(String[] args) {
    int code = new CommandLine(new ControlPlaneCommand(System.getenv())).execute(args);
    // A started control plane keeps running. After --help, nothing does.
    if (code != 0) {
      System.exit(code);
    }
  }

  @Override
  public Integer call() {
    if (deployment != null && !NAME.matcher(deployment).matches() && spec != null) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "--deployment: \"" + deployment + "\" is not a valid deployment name");
    }
    try {
      Configuration configuration = Configuration.load(environment);
      List<ServiceModule> modules =
          ServiceLoader.load(ServiceModule.class).stream()
              .map(ServiceLoader.Provider::get)
              .toList();
      ControlPlane controlPlane =
          new ControlPlane(configuration, modules, Optional.ofNullable(deployment));
      Runtime.getRuntime().addShutdownHook(new Thread(controlPlane::stop, "stop"));
      Future.await(controlPlane.start());
      return 0;
    } catch (Configuration.Faulty | Kubeconfig.Refused | IOException | RuntimeException e) {
      LOG.atError().addKeyValue("reason", e.getMessage()).log("cannot start");
      return CANNOT_START;
    }
  }
}
