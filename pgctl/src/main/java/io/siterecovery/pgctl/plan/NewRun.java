package io.siterecovery.pgctl.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.StoredPlan;
import io.siterecovery.pgctl.resource.StoredRun;
import io.siterecovery.pgctl.resource.UserRequests;
import io.siterecovery.pgctl.resource.Zone;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * What {@code pgctl plan run} and {@code test} share: their options, and the creation of the run.
 */
final class NewRun {

  private static final int MAX_REASON = 512;

  @Parameters(index = "0", paramLabel = "PLAN", description = "Name of the RecoveryPlan.")
  private String plan = "";

  @Option(
      names = "--to",
      paramLabel = "CLUSTER",
      description =
          "Target cluster (default: the DR cluster; in an emergency, the surviving cluster). To fail back, use primary.")
  private @Nullable String target;

  @Option(
      names = "--name",
      paramLabel = "RUN",
      description = "Name of the run (default: generated).")
  private @Nullable String name;

  @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record in the report.")
  private @Nullable String reason;

  @Option(names = "--no-wait", description = "Start the run and return without waiting for it.")
  private boolean noWait;

  @Mixin private final RunMonitor monitor = new RunMonitor();
  @Mixin final PlanOptions options = new PlanOptions();

  JsonNode plan() {
    requireShort(reason);
    if (name != null) {
      ApiServer.segment("--name", name);
    }
    return options.find(ResourceKind.RECOVERY_PLAN, plan);
  }

  static void requireShort(@Nullable String reason) {
    if (reason != null && reason.length() > MAX_REASON) {
      throw new UsageError(
          "--reason has %d characters, and the limit is %d".formatted(reason.length(), MAX_REASON));
    }
  }

  /** The target's name in the deployment, or as it was given if the user may not read that. */
  String target(JsonNode found, boolean emergency) {
    Optional<Zone> zone = zone(found);
    boolean drIsDown = zone.flatMap(one -> one.site(Site.Role.DR).filter(one::isDown)).isPresent();
    String wanted = Objects.requireNonNullElse(target, emergency && drIsDown ? "primary" : "dr");
    return zone.map(one -> one.resolve(wanted)).orElse(wanted);
  }

  /** The other site than the target, if it is down. */
  Optional<String> lostSite(JsonNode found, String to) {
    return zone(found)
        .flatMap(one ->
            one.sites().stream().filter(site -> !site.equals(to) && one.isDown(site)).findFirst());
  }

  /** Says whom the run will wait for, while its VMs are still running. */
  void previewApprovals(JsonNode found, String type, String to) {
    StoredPlan.of(found).stream()
        .flatMap(stored -> stored.approvals(type, to).stream())
        .forEach(approval ->
            options
                .clusters
                .terminal()
                .warning(
                    "The run will wait for "
                        + RunAdvice.awaited(approval, options.quorum().user())));
  }

  private Optional<Zone> zone(JsonNode found) {
    return options.zones(found.at("/metadata/namespace").asText()).stream().findFirst();
  }

  /**
   * @param what the part of a generated name that tells the type of run
   * @return the exit code
   */
  int start(JsonNode found, String to, String what, ObjectNode spec) {
    spec.put("plan", plan).put("targetCluster", to);
    if (reason != null) {
      spec.put("reason", reason);
    }
    Connection clusters = options.clusters;
    StoredRun run;
    try {
      run =
          StoredRun.create(
              options.quorum(),
              found.at("/metadata/namespace").asText(),
              Objects.requireNonNullElseGet(name, () -> UserRequests.generateName(plan, what)),
              spec,
              clusters.settings());
    } catch (Failure e) {
      throw e.kind() != Failure.Kind.ALREADY_EXISTS
          ? e
          : new Failure(
              e.kind(), e.sentence() + ". A run is carried out once: choose another --name");
    }
    if (noWait) {
      clusters.terminal().success("Created run " + run.name());
      clusters.terminal().println("  Watch it:  " + run.command(clusters, "watch", ""));
      return 0;
    }
    return monitor.follow(run, clusters);
  }
}
