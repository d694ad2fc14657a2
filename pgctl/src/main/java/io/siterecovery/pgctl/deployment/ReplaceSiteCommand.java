package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.OperatorModel;
import io.siterecovery.common.SiteIds;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl deployment replace-site}: assigns the role of a lost site to a new cluster. */
@Command(
    name = "replace-site",
    description = {
      "Replace a permanently lost site with a new cluster.",
      "VMs keep running at the other site. The old cluster can never rejoin."
    })
final class ReplaceSiteCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the deployment.")
  private String name = "";

  @Option(
      names = "--site",
      paramLabel = "CLUSTER",
      description = "The lost site. The new cluster takes its name.")
  private @Nullable String site;

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "Kubeconfig of the new cluster. Generate it with pgctl kubeconfig.")
  private @Nullable Path kubeconfig;

  @Option(
      names = "--abandon",
      paramLabel = "NAMESPACE/GROUP",
      split = ",",
      description =
          "Groups whose unrecoverable VMs to abandon. These VMs stay stopped; nothing is deleted.")
  private List<String> abandoned = List.of();

  @Option(names = "--dry-run", description = "Only check whether the site can be replaced.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation prompt.")
  private boolean yes;

  @Mixin private final Onboarding onboarding = new Onboarding();

  @Override
  public Integer call() {
    if (site == null || kubeconfig == null) {
      throw new UsageError("--site and --kubeconfig are required");
    }
    Terminal terminal = onboarding.clusters.terminal();
    ObjectNode request = request(site, kubeconfig);
    if (dryRun || !yes) {
      send(request.deepCopy().put("dryRun", true));
      terminal.success(site + " can be replaced with the new cluster");
      if (dryRun) {
        return 0;
      }
      if (!terminal.confirm(
          "Replace " + site + "? The old cluster can never rejoin deployment " + name + ".")) {
        if (!terminal.interactive()) {
          terminal.confirmationRequired("--yes");
        }
        return ExitCodes.FAILED;
      }
    }
    report(terminal, site, send(request));
    return 0;
  }

  private ObjectNode request(String lost, Path file) {
    ObjectNode request = ResourceJson.mapper().createObjectNode().put("site", lost);
    for (String group : abandoned) {
      if (!group.matches("[^/]+/[^/]+")) {
        throw new UsageError("--abandon expects NAMESPACE/GROUP, not " + group);
      }
      request.withArray("/abandon").add(group);
    }
    return request.put("kubeconfig", TextFile.read(file));
  }

  private JsonNode send(JsonNode request) {
    return onboarding.api().create(Onboarding.of(name) + "/sites:replace", request);
  }

  private void report(Terminal terminal, String replaced, JsonNode deployment) {
    String siteId =
        deployment
            .path("clusters")
            .valueStream()
            .filter(cluster -> cluster.path("name").asText().equals(replaced))
            .map(cluster -> cluster.path("clusterId").asText())
            .map(id -> id.substring(0, Math.min(id.length(), SiteIds.LENGTH)))
            .findFirst()
            .orElse("<id>");
    terminal.success(
        "The new cluster is now %s in deployment %s. The old cluster is retired"
            .formatted(replaced, name));
    String role = deployment.at("/clusters/dr/name").asText().equals(replaced) ? "dr" : "primary";
    terminal.println(
        "  1. Register your own kubeconfig for it, if you have not yet:  pgctl config add-cluster --name %s --kubeconfig <file> --role %s"
            .formatted(replaced, role));
    terminal.println(
        "  2. Install its node agents, and give them the Secret site-%s-agents:  pgctl deployment connect-agents %s"
            .formatted(siteId, replaced));
    terminal.println(
        "  3. Create the missing replicas:  "
            + terminal.bold(
                deployment.path("storageModel").asText().equals("drbd-operator")
                    ? OperatorModel.PROTECT_AGAIN
                    : "pgctl deployment rebuild-replicas " + name));
  }
}
