package io.siterecovery.pgctl.config;

import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Parallel;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.KubeconfigCopy;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.connection.Site.Role;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl config}: manages the clusters in the user's configuration. */
@Command(
    name = "config",
    description = "Register clusters, test the connection to them, and view the settings.",
    subcommands = {
      ConfigCommand.AddCluster.class,
      ConfigCommand.Test.class,
      ConfigViewCommand.class
    })
public final class ConfigCommand implements Callable<Integer> {

  @Override
  public Integer call() {
    return new ConfigViewCommand().call();
  }

  /** {@code pgctl config add-cluster}. */
  @Command(name = "add-cluster", description = "Register a cluster and its kubeconfig.")
  static final class AddCluster implements Callable<Integer> {

    /** The roles that a cluster can be registered with. */
    enum ClusterRole {
      PRIMARY,
      DR,
      QUORUM
    }

    @Option(
        names = "--name",
        paramLabel = "CLUSTER",
        required = true,
        description = "Name of the cluster in the deployment.")
    private String name = "";

    @Option(
        names = "--kubeconfig",
        paramLabel = "FILE",
        required = true,
        description = "Kubeconfig of the cluster. It is copied to ~/.kube/pgctl.")
    private Path kubeconfig = Path.of("");

    @Option(
        names = "--role",
        paramLabel = "primary|dr|quorum",
        required = true,
        description = "Role of the cluster in the deployment.")
    private ClusterRole role = ClusterRole.PRIMARY;

    @Override
    public Integer call() {
      if (!name.matches("[A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?")) {
        throw Failure.configuration(
            "--name is "
                + Failure.quoted(name)
                + "; it must consist of letters, digits, '-' and '.'");
      }
      Settings settings = Settings.read(Settings.home());
      settings.create();
      Path inHome = settings.folder().resolve(kubeconfig);
      // The user's file wins, because the copy in pgctl's directory often has the same name.
      Path source = !Files.exists(kubeconfig) && Files.exists(inHome) ? inHome : kubeconfig;
      new KubeconfigCopy(settings.folder(), name).replaceWith(source);
      settings.set(role.name() + "_CLUSTER", name);
      Terminal terminal = Terminal.ofProcess();
      terminal.success(
          "Registered " + name + " as the " + Role.valueOf(role.name()).title() + " cluster");
      terminal.println("  Test the connection:  pgctl config test");
      return 0;
    }
  }

  /** {@code pgctl config test}. */
  @Command(name = "test", description = "Test the connection to every registered cluster.")
  static final class Test implements Callable<Integer> {

    private record Result(Site site, @Nullable String version, @Nullable Failure failure) {}

    private final Connection clusters = new Connection();

    @Mixin final ClusterOptions clusterOptions = clusters.options;

    @Override
    public Integer call() {
      Terminal terminal = clusters.terminal();
      clusters.settings().validate();
      List<Result> results =
          Parallel.run(
              clusters.sites().stream().map(site -> (Callable<Result>) () -> check(site)).toList());
      boolean all = true;
      for (Result result : results) {
        String role = result.site().role() == Role.GIVEN ? "" : result.site().role().title() + " ";
        terminal.step("Testing " + role + "cluster: " + result.site().name());
        if (result.failure() == null) {
          String title =
              role.isEmpty() ? "C" : role.substring(0, 1).toUpperCase(java.util.Locale.ROOT);
          terminal.success(
              title
                  + (role + "cluster").substring(1)
                  + " is accessible (version: "
                  + result.version()
                  + ")");
        } else {
          all = false;
          terminal.failure(result.failure().sentence());
        }
      }
      reportMissingSites(terminal);
      if (!clusters.settings().warnings().isEmpty()) {
        terminal.failure(
            "Some lines of the configuration are ignored. Fix the lines reported above");
        return ExitCodes.FAILED;
      }
      if (all) {
        terminal.success("All clusters are accessible");
        return 0;
      }
      terminal.println("  Check the kubeconfigs in " + clusters.settings().folder());
      return ExitCodes.FAILED;
    }

    private void reportMissingSites(Terminal terminal) {
      for (Role role : List.of(Role.PRIMARY, Role.DR)) {
        if (clusters.site(role).isEmpty() && clusters.site(Role.GIVEN).isEmpty()) {
          terminal.warning(
              "%s_CLUSTER is not set. Register the cluster with pgctl config add-cluster --role %s"
                  .formatted(role.name(), role.value()));
        }
      }
    }

    private static Result check(Site site) {
      try {
        // /version needs no authentication, so /apis is read to test the credential.
        String version = site.api().get("/version").path("gitVersion").asText();
        site.api().get("/apis");
        return new Result(site, version, null);
      } catch (Failure e) {
        return new Result(site, null, e);
      }
    }
  }
}
