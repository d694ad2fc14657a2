package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.DeploymentFile;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.deployment.verify.VerifyCommand;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
      DeploymentCommand.Create.class,
      DeploymentCommand.Lister.class,
      DeploymentCommand.Get.class,
      DeploymentCommand.Preflight.class,
      VerifyCommand.class,
      ReplaceCredentialCommand.class,
      ReplaceSiteCommand.class,
      RebuildReplicasCommand.class,
      DeploymentCommand.Delete.class
    })
public final class DeploymentCommand implements Callable<Integer> {

  @Override
  public Integer call() {
    throw new UsageError(
        "a subcommand is required: create, list, get, preflight, verify, replace-credential, replace-site, rebuild-replicas or delete");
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

  /** {@code pgctl deployment create}. */
  @Command(name = "create", description = "Create a deployment and wait until it is active.")
  static final class Create implements Callable<Integer> {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "NAME",
        description = "Name of the deployment.")
    private @Nullable String name;

    @Option(
        names = "--primary",
        paramLabel = "CLUSTER=KUBECONFIG",
        description =
            "Name and kubeconfig of the primary cluster. Generate the file with pgctl kubeconfig.")
    private @Nullable ClusterArgument primary;

    @Option(
        names = "--dr",
        paramLabel = "CLUSTER=KUBECONFIG",
        description = "Name and kubeconfig of the DR cluster.")
    private @Nullable ClusterArgument dr;

    @Option(
        names = "--namespaces",
        paramLabel = "NAMESPACE",
        split = ",",
        description = "Namespaces that the deployment manages (default: all).")
    private @Nullable List<String> namespaces;

    @Option(
        names = "--allowed-cidrs",
        paramLabel = "RANGE",
        split = ",",
        description = "Address ranges that its clusters may use, including local ranges.")
    private @Nullable List<String> allowedCidrs;

    @Option(
        names = "--failure-response",
        paramLabel = "Manual|Automatic",
        description = "Whether to fail over automatically when a site is lost (default: Manual).")
    private @Nullable String failureResponse;

    @Option(
        names = "--drbd-actions",
        paramLabel = "Agent|Manual",
        description = "Whether node agents or an operator run DRBD commands (default: Agent).")
    private @Nullable String drbdActions;

    @Option(
        names = {"-f", "--file"},
        paramLabel = "FILE",
        description =
            "Read the deployment from a JSON or YAML file, which can set every API field.")
    private @Nullable Path file;

    @Option(
        names = "--no-wait",
        description = "Return without waiting for the deployment to become active.")
    private boolean noWait;

    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        converter = Seconds.class,
        description = "How long to wait (default: 300).")
    private int timeout = 300;

    @Mixin private final Onboarding onboarding = new Onboarding();
    @Mixin final ClusterOptions clusterOptions = onboarding.clusters.options;

    @Override
    public Integer call() {
      Terminal terminal = onboarding.clusters.terminal();
      String created =
          (file == null ? createFromOptions() : createFrom(file)).path("name").asText();
      terminal.success("Created deployment " + created);
      return noWait ? 0 : await(terminal, created);
    }

    private int await(Terminal terminal, String deployment) {
      long end = System.nanoTime() + Duration.ofSeconds(timeout).toNanos();
      String phase = "";
      try (ProgressPrinter printer = new ProgressPrinter(terminal, "Provisioning")) {
        while (System.nanoTime() < end) {
          JsonNode now = onboarding.api().get(Onboarding.of(deployment));
          phase = now.path("phase").asText();
          printer.update(phase + ": " + now.path("message").asText());
          if (phase.equals("Active") || phase.equals("Failed")) {
            break;
          }
          LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
      }
      if (phase.equals("Active")) {
        terminal.success("The deployment is active. You can now create protection groups");
        return 0;
      }
      terminal.failure("The deployment did not become active: its phase is " + phase);
      terminal.println("  Find the cause:  pgctl deployment preflight " + deployment);
      return ExitCodes.FAILED;
    }

    private JsonNode createFrom(Path path) {
      if (Stream.of(primary, dr, namespaces, allowedCidrs, failureResponse, drbdActions)
          .anyMatch(Objects::nonNull)) {
        throw new UsageError(
            "--file cannot be combined with other deployment options. Set them in the file");
      }
      DeploymentFile request = new DeploymentFile(path);
      String inFile = request.content().path("name").asText();
      if (name != null && !name.equals(inFile)) {
        throw new UsageError(
            "NAME is %s, but the name in %s is %s"
                .formatted(Failure.quoted(name), path, Failure.quoted(inFile)));
      }
      try {
        return onboarding.api().create(Onboarding.DEPLOYMENTS, request.content());
      } catch (Failure e) {
        throw request.located(e);
      }
    }

    private JsonNode createFromOptions() {
      if (name == null || primary == null || dr == null) {
        throw Failure.configuration("NAME, --primary and --dr are required unless you use --file");
      }
      ObjectNode manifest = ResourceJson.mapper().createObjectNode().put("name", name);
      ObjectNode clusters = manifest.putObject("clusters");
      clusters.set("primary", cluster(primary));
      clusters.set("dr", cluster(dr));
      if (namespaces != null) {
        namespaces.forEach(manifest.withArray("/namespaces")::add);
      }
      if (allowedCidrs != null) {
        allowedCidrs.forEach(manifest.withArray("/allowedCidrs")::add);
      }
      if (failureResponse != null) {
        manifest.put("failureResponse", failureResponse);
      }
      manifest.put(
          "drbdActions", Objects.requireNonNullElse(drbdActions, ProtectionZoneSpec.AGENT));
      try {
        return onboarding.api().create(Onboarding.DEPLOYMENTS, manifest);
      } catch (Failure e) {
        ClusterArgument at = e.pointer().startsWith("/clusters/dr/") ? dr : primary;
        throw e.pointer().endsWith("/kubeconfig")
            ? new Failure(e.kind(), at.kubeconfig() + ": " + e.sentence())
            : e;
      }
    }

    private static ObjectNode cluster(ClusterArgument cluster) {
      return ResourceJson.mapper()
          .createObjectNode()
          .put("name", cluster.name())
          .put("kubeconfig", TextFile.read(cluster.kubeconfig()));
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
