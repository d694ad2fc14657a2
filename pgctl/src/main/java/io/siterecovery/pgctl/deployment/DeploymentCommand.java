package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.deployment.verify.VerifyCommand;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code pgctl deployment}: manages deployments through the onboarding API. */
@Command(
    name = "deployment",
    description = "Create, inspect, verify and delete deployments.",
    subcommands = {
      CreateDeploymentCommand.class,
      DeploymentCommand.Lister.class,
      DeploymentCommand.Get.class,
      DeploymentCommand.Preflight.class,
      VerifyCommand.class,
      ConnectAgentsCommand.class,
      ReplaceCredentialCommand.class,
      ReplaceSiteCommand.class,
      RebuildReplicasCommand.class,
      DeploymentCommand.Delete.class
    })
public final class DeploymentCommand implements Callable<Integer> {

  @Override
  public Integer call() {
    throw new UsageError(
        "a subcommand is required: create, list, get, preflight, verify, connect-agents, replace-credential, replace-site, rebuild-replicas or delete");
  }

  /** A cluster argument: {@code <name>=<kubeconfig>}. */
  public record ClusterArgument(String name, Path kubeconfig) {

    public static ClusterArgument read(String argument) {
      int equals = argument.indexOf('=');
      if (equals < 1 || equals == argument.length() - 1) {
        throw new TypeConversionException(
            "expected <cluster>=<kubeconfig>, but got " + Failure.quoted(argument));
      }
      return new ClusterArgument(
          argument.substring(0, equals), Path.of(argument.substring(equals + 1)));
    }
  }

  /** {@code pgctl deployment list}. */
  @Command(name = "list", description = "List the deployments that you have access to.")
  static final class Lister implements Callable<Integer> {

    @Option(
        names = {"-o", "--output"},
        paramLabel = "json|yaml",
        description = "Print the API response in this format.")
    private OutputFormat format = OutputFormat.TABLE;

    @Mixin private final Onboarding onboarding = new Onboarding();
    @Mixin final ClusterOptions clusterOptions = onboarding.clusters.options;

    @Override
    public Integer call() {
      List<JsonNode> all = new ArrayList<>();
      String more = "";
      do {
        JsonNode page =
            onboarding
                .api()
                .get(Onboarding.DEPLOYMENTS + (more.isEmpty() ? "" : "?continue=" + more));
        page.path("items").forEach(all::add);
        more = page.path("continue").asText();
      } while (!more.isEmpty());
      show(onboarding.clusters.terminal(), format, all, false);
      return 0;
    }
  }

  /** {@code pgctl deployment get}. */
  @Command(name = "get", description = "Show one deployment.")
  static final class Get implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the deployment.")
    private String name = "";

    @Option(
        names = {"-o", "--output"},
        paramLabel = "json|yaml",
        description = "Print the API response in this format.")
    private OutputFormat format = OutputFormat.TABLE;

    @Mixin private final Onboarding onboarding = new Onboarding();
    @Mixin final ClusterOptions clusterOptions = onboarding.clusters.options;

    @Override
    public Integer call() {
      JsonNode found = onboarding.api().get(Onboarding.of(name));
      show(onboarding.clusters.terminal(), format, List.of(found), true);
      return 0;
    }
  }

  /** {@code pgctl deployment preflight}. */
  @Command(
      name = "preflight",
      description = "Check that both clusters of a deployment meet the prerequisites.")
  static final class Preflight implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the deployment.")
    private String name = "";

    @Mixin private final Onboarding onboarding = new Onboarding();
    @Mixin final ClusterOptions clusterOptions = onboarding.clusters.options;

    @Override
    public Integer call() {
      Terminal terminal = onboarding.clusters.terminal();
      JsonNode result = onboarding.api().get(Onboarding.of(name) + "/preflight");
      for (JsonNode cluster : result.path("clusters")) {
        terminal.println(
            cluster.path("name").asText() + " (" + cluster.path("role").asText() + "):");
        for (JsonNode finding : cluster.path("findings")) {
          String text = finding.path("check").asText() + ": " + finding.path("message").asText();
          switch (finding.path("outcome").asText()) {
            case "ok" -> terminal.success(text);
            case "failed" -> terminal.failure(text);
            default -> terminal.warning(text);
          }
        }
      }
      return result.path("passed").asBoolean() ? 0 : ExitCodes.FAILED;
    }
  }

  /** {@code pgctl deployment delete}. */
  @Command(
      name = "delete",
      description = {
        "Delete a deployment and the resources that were created for it.",
        "VMs and their data are not affected."
      })
  static final class Delete implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the deployment.")
    private String name = "";

    @Option(
        names = "--force",
        description = "Delete even if a group is failed over or an operation is in progress.")
    private boolean force;

    @Option(
        names = {"-y", "--yes"},
        description = "Skip the confirmation prompt.")
    private boolean yes;

    @Mixin private final Onboarding onboarding = new Onboarding();
    @Mixin final ClusterOptions clusterOptions = onboarding.clusters.options;

    @Override
    public Integer call() {
      Terminal terminal = onboarding.clusters.terminal();
      if (!yes
          && !terminal.confirm(
              "Delete deployment "
                  + name
                  + "? Its VMs are kept, but will no longer be protected.")) {
        if (!terminal.interactive()) {
          terminal.confirmationRequired("--yes");
        }
        return ExitCodes.FAILED;
      }
      onboarding.api().delete(Onboarding.of(name) + (force ? "?force=true" : ""));
      terminal.success("Deployment " + name + " is being deleted");
      return 0;
    }
  }

  private static void show(
      Terminal terminal, OutputFormat format, List<JsonNode> deployments, boolean single) {
    if (format.raw()) {
      terminal.document(format.of(deployments, single));
      return;
    }
    Table table = new Table("NAME", "PHASE", "PRIMARY", "DR", "NAMESPACES", "ON FAILURE");
    for (JsonNode one : deployments) {
      List<String> namespaces = new ArrayList<>();
      one.path("namespaces").forEach(namespace -> namespaces.add(namespace.asText()));
      table.row(
          one.path("name").asText(),
          one.path("phase").asText(),
          one.path("clusters").path("primary").path("name").asText("-"),
          one.path("clusters").path("dr").path("name").asText("-"),
          namespaces.isEmpty() ? "all" : String.join(",", namespaces),
          one.path("failureResponse").asText("-"));
    }
    table.lines().forEach(terminal::println);
  }
}
