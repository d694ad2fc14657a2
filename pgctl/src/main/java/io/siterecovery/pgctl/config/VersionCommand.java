package io.siterecovery.pgctl.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.Release;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cli.DocumentOption;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl version}: the versions that a bug report or an upgrade needs. */
@Command(
    name = "version",
    description = "Print the versions of pgctl, the control plane and each cluster.")
public final class VersionCommand implements Callable<Integer> {

  public static final String CLIENT = Release.VERSION;

  private static final String CONTROL_PLANES =
      "/apis/apps/v1/deployments?labelSelector=app.kubernetes.io/name%3Dcontrol-plane,app.kubernetes.io/part-of%3Dsite-recovery";

  @Option(names = "--client", description = "Print only the version of pgctl; contact no cluster.")
  private boolean clientOnly;

  @Mixin private final DocumentOption output = new DocumentOption();
  @Mixin final ClusterOptions clusterOptions;
  private final Connection clusters;

  public VersionCommand() {
    this(new Connection());
  }

  public VersionCommand(Connection clusters) {
    this.clusters = clusters;
    this.clusterOptions = clusters.options;
  }

  @Override
  public Integer call() {
    ObjectNode report = ResourceJson.mapper().createObjectNode();
    report.put("clientVersion", CLIENT);
    List<Failure> failures = new ArrayList<>();
    try {
      clusters.useShortTimeout();
      for (Site site : clientOnly ? List.<Site>of() : clusters.sites()) {
        try {
          addVersions(site, report);
        } catch (Failure e) {
          failures.add(e);
        }
      }
    } catch (Failure noConfiguration) {
      failures.add(noConfiguration);
    }
    List<String> lines =
        new ArrayList<>(List.of("Client Version: " + report.path("clientVersion").asText()));
    if (!clientOnly) {
      lines.add("Control Plane Version: " + report.path("controlPlaneVersion").asText("unknown"));
    }
    report
        .path("kubernetesVersions")
        .forEachEntry((cluster, version) ->
            lines.add("Kubernetes Version (%s): %s".formatted(cluster, version.asText())));
    Terminal terminal = clusters.terminal();
    output.print(terminal, report, lines);
    failures.forEach(failure -> terminal.error("pgctl: " + failure.sentence()));
    return failures.isEmpty() ? 0 : ExitCodes.FAILED;
  }

  private static void addVersions(Site site, ObjectNode report) {
    String kubernetes = site.api().get("/version").path("gitVersion").asText();
    report.withObject("/kubernetesVersions").put(site.name(), kubernetes);
    String controlPlane = site.role() == Site.Role.PRIMARY ? "" : controlPlane(site.api());
    if (!controlPlane.isEmpty()) {
      report.put("controlPlaneVersion", controlPlane);
    }
  }

  /** The version that the chart installed; empty if the user may not list Deployments. */
  public static String controlPlane(ApiServer api) {
    try {
      return api.get(CONTROL_PLANES)
          .path("items")
          .valueStream()
          .map(one -> one.at("/metadata/labels/app.kubernetes.io~1version").asText())
          .distinct()
          .collect(Collectors.joining(", "));
    } catch (Failure e) {
      return "";
    }
  }
}
