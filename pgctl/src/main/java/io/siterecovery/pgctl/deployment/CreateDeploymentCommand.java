package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Poll;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.DeploymentFile;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.deployment.DeploymentCommand.ClusterArgument;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl deployment create}. */
@Command(name = "create", description = "Create a deployment and wait until it is active.")
final class CreateDeploymentCommand implements Callable<Integer> {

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
          "Name and kubeconfig of the primary cluster (default: the registered one, for which pgctl creates a kubeconfig and connects the node agents).")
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
      description =
          "Whether node agents or an operator run DRBD commands (default: Agent, unless the agents of a registered site may not).")
  private @Nullable String drbdActions;

  @Option(
      names = "--storage-model",
      paramLabel = "linstor|drbd-operator",
      description = "What replicates the disks (default: linstor).")
  private @Nullable String storageModel;

  @Option(
      names = "--accept-drbd-version",
      paramLabel = "VERSION",
      description =
          "Use this DRBD version although it can lose acknowledged writes. Repeat the option for several versions.")
  private @Nullable List<String> acceptedDrbdVersions;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Read the deployment from a JSON or YAML file, which can set every API field.")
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
    List<SiteAgents> agents =
        file == null && primary == null && dr == null ? registeredSites() : List.of();
    String created =
        (file == null ? createFromOptions(agents) : createFrom(file)).path("name").asText();
    terminal.success("Created deployment " + created);
    for (SiteAgents site : agents) {
      JsonNode credential =
          site.credentialFrom(onboarding.installation(), Duration.ofSeconds(timeout));
      // Other deployments may depend on that address.
      if (!site.useOtherBrokersThan(credential)) {
        terminal.success(site.connect(credential));
      }
    }
    return noWait ? 0 : awaitActive(terminal, created, agents);
  }

  /** The agents of the primary site, then those of the DR site. */
  private List<SiteAgents> registeredSites() {
    List<Site> sites =
        name == null
            ? List.of()
            : Stream.of(Site.Role.PRIMARY, Site.Role.DR)
                .flatMap(role -> onboarding.clusters.site(role).stream())
                .toList();
    return sites.size() == 2
        ? sites.stream().map(site -> SiteAgents.at(site.api())).toList()
        : List.of();
  }

  private int awaitActive(Terminal terminal, String deployment, List<SiteAgents> agents) {
    String phase;
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "Provisioning")) {
      phase =
          Poll.until(Duration.ofSeconds(timeout), () -> finalPhase(deployment, agents, printer))
              .orElseGet(
                  () -> onboarding.api().get(Onboarding.of(deployment)).path("phase").asText());
    }
    if (phase.equals("Active")) {
      terminal.success("The deployment is active. You can now create protection groups");
      return 0;
    }
    terminal.failure("The deployment did not become active: its phase is " + phase);
    List<SiteAgents> silent = agents.isEmpty() ? agents : silent(deployment, agents);
    silent.forEach(site -> terminal.println("  " + site.adviceOnSilence()));
    if (silent.isEmpty()) {
      terminal.println("  Find the cause:  pgctl deployment preflight " + deployment);
    }
    return ExitCodes.FAILED;
  }

  /** Reports the progress, and returns the phase once it is Active or Failed. */
  private Optional<String> finalPhase(
      String deployment, List<SiteAgents> agents, ProgressPrinter printer) {
    JsonNode now = onboarding.api().get(Onboarding.of(deployment));
    String phase = now.path("phase").asText();
    printer.update(phase + ": " + now.path("message").asText());
    if (phase.equals("Active") || phase.equals("Failed")) {
      return Optional.of(phase);
    }
    agents.forEach(site -> site.installation().failIfAnImageIsMissing());
    return Optional.empty();
  }

  private List<SiteAgents> silent(String deployment, List<SiteAgents> agents) {
    List<String> names =
        onboarding
            .api()
            .get(Onboarding.of(deployment) + "/preflight")
            .path("clusters")
            .valueStream()
            .filter(cluster ->
                cluster.path("findings").valueStream().anyMatch(this::isAboutSilentAgents))
            .map(cluster -> cluster.path("name").asText())
            .toList();
    return agents.stream().filter(site -> names.contains(site.clusterName())).toList();
  }

  private boolean isAboutSilentAgents(JsonNode finding) {
    return finding.path("check").asText().equals("agents")
        && finding.path("outcome").asText().equals("failed");
  }

  private JsonNode createFrom(Path path) {
    if (Stream.of(
            primary,
            dr,
            namespaces,
            allowedCidrs,
            failureResponse,
            drbdActions,
            storageModel,
            acceptedDrbdVersions)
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

  private JsonNode createFromOptions(List<SiteAgents> agents) {
    if (name == null || (agents.isEmpty() && (primary == null || dr == null))) {
      throw Failure.configuration(
          "NAME, --primary and --dr are required unless you use --file. To leave out --primary and --dr, register both sites with pgctl init");
    }
    ObjectNode manifest = ResourceJson.mapper().createObjectNode().put("name", name);
    ObjectNode clusters = manifest.putObject("clusters");
    if (primary != null && dr != null) {
      clusters.set("primary", cluster(primary.name(), TextFile.read(primary.kubeconfig())));
      clusters.set("dr", cluster(dr.name(), TextFile.read(dr.kubeconfig())));
    } else {
      onboarding.awaitStart(Duration.ofSeconds(timeout));
      clusters.set("primary", cluster(agents.getFirst()));
      clusters.set("dr", cluster(agents.getLast()));
    }
    if (storageModel != null) {
      manifest.put("storageModel", storageModel);
    }
    if (namespaces != null) {
      namespaces.forEach(manifest.withArray("/namespaces")::add);
    }
    if (allowedCidrs != null) {
      allowedCidrs.forEach(manifest.withArray("/allowedCidrs")::add);
    }
    if (acceptedDrbdVersions != null) {
      acceptedDrbdVersions.forEach(manifest.withArray("/acceptedDrbdVersions")::add);
    }
    if (failureResponse != null) {
      manifest.put("failureResponse", failureResponse);
    }
    String possible =
        agents.stream().allMatch(SiteAgents::runDrbdCommands)
            ? ProtectionZoneSpec.AGENT
            : ProtectionZoneSpec.MANUAL;
    manifest.put("drbdActions", Objects.requireNonNullElse(drbdActions, possible));
    try {
      return onboarding.api().create(Onboarding.DEPLOYMENTS, manifest);
    } catch (Failure e) {
      ClusterArgument at = e.pointer().startsWith("/clusters/dr/") ? dr : primary;
      throw at != null && e.pointer().endsWith("/kubeconfig")
          ? new Failure(e.kind(), at.kubeconfig() + ": " + e.sentence())
          : e;
    }
  }

  private static ObjectNode cluster(SiteAgents site) {
    return cluster(
        site.clusterName(),
        KubeconfigCommand.issue(site.installation().api(), KubeconfigCommand.YEAR_HOURS)
            .kubeconfig());
  }

  private static ObjectNode cluster(String name, String kubeconfig) {
    return ResourceJson.mapper().createObjectNode().put("name", name).put("kubeconfig", kubeconfig);
  }
}
