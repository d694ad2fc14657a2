package io.siterecovery.pgctl.forcestart;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.SourceConfirmation;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.LenientRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl force-start}: recovers a lost site when the quorum cluster is also lost. */
@Command(
    name = "force-start",
    description = {
      "Start the VMs of a lost site when the quorum cluster is also down.",
      "pgctl cannot verify that the lost site is powered off. Requires administrator access to the surviving site."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All VMs that should run are running.",
      "1:Nothing was changed.",
      "4:Some VMs are not running."
    })
public final class ForceStartCommand implements Callable<Integer> {
  /** A healthy control plane sets the first status of a request within a second. */
  private static final Duration CONTROL_PLANE_RESPONDS = Duration.ofSeconds(3);

  @Option(names = "--from", paramLabel = "CLUSTER", required = true, description = "The lost site.")
  private String from = "";

  @Option(names = "--dry-run", description = "Show the plan without starting any VMs.")
  private boolean dryRun;

  @Option(
      names = "--accept-loss",
      description =
          "Skip the prompt: confirm that the site is powered off and accept unknown data loss.")
  private boolean confirmed;

  @Option(
      names = {"-y", "--yes"},
      description = "Has no effect. Use --accept-loss to skip the prompt.")
  boolean yes;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait for each VM (default: 300).")
  private int timeout = 300;

  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    if (timeout < 1) {
      throw new UsageError("--timeout must be at least 1 second");
    }
    clusters.useShortTimeout();
    Site lost = lostSite();
    ClusterReply survivor = survivor(ClusterSurvey.of(clusters, clusters.namespace), lost);
    if (survivor.groups().isEmpty()) {
      throw new Failure(
          Failure.Kind.NOT_FOUND,
          survivor.site().name() + " has no protection groups; nothing was changed");
    }
    ApiServer api = survivor.site().api();
    List<ForceStartDecision> decisions = decisions(api, survivor.groups(), lost);
    requireNoControlPlane(survivor);
    ForceStartReport report = new ForceStartReport(clusters.terminal(), survivor.site(), decisions);
    report.preview();
    List<ForceStartDecision> starting =
        decisions.stream().filter(decision -> !decision.takenOver().isEmpty()).toList();
    if (dryRun || starting.isEmpty()) {
      return report.exitCode(List.of());
    }
    if (!isConfirmed(lost)) {
      return ExitCodes.FAILED;
    }
    List<ForcedBoot.Result> results = start(api, starting);
    report.outcome(
        results,
        clusters.scoped(
            "pgctl force-start --from "
                + lost.name()
                + (clusters.namespace == null ? "" : " -n " + clusters.namespace)));
    return report.exitCode(results);
  }

  private Site lostSite() {
    if (clusters.workloads().size() < 2 || clusters.site(Site.Role.QUORUM).isEmpty()) {
      throw Failure.configuration(
          "force-start needs all three clusters, to check that the quorum cluster and the lost site are unreachable. Register them with pgctl config add-cluster");
    }
    return clusters
        .site(from)
        .filter(Site::hasWorkloads)
        .orElseThrow(() ->
            new UsageError(
                "--from must be "
                    + String.join(" or ", clusters.workloads().stream().map(Site::name).toList())
                    + ", not "
                    + from));
  }

  /** A cluster that responds at all, even with an error, is not lost. */
  static ClusterReply survivor(List<ClusterReply> replies, Site lost) {
    for (ClusterReply reply : replies) {
      boolean mustBeLost = reply.site() == lost || !reply.site().hasWorkloads();
      if (mustBeLost && reply.failure().isEmpty()) {
        throw refusal(
            reply.site() == lost
                ? lost.name() + " is reachable, so its VMs may be running"
                : "the quorum cluster "
                    + reply.site().name()
                    + " is reachable, so use a regular failover instead");
      }
      if (reply
          .failure()
          .filter(why -> !mustBeLost || why.kind() != Failure.Kind.UNREACHABLE)
          .isPresent()) {
        throw refusal(reply.failure().get().sentence());
      }
    }
    return replies.stream().filter(reply -> reply.failure().isEmpty()).findFirst().orElseThrow();
  }

  /** The quorum cluster may be unreachable from this machine only, so probe with a dry run. */
  private void requireNoControlPlane(ClusterReply survivor) {
    FailoverLocation location = FailoverLocation.of(survivor.site(), survivor.groups().getFirst());
    FailoverRequest request =
        new FailoverRequest(survivor.site().role().value(), true, false, false, true, null);
    String probe = location.submit(request, clusters.settings());
    String path = ApiServer.path(ResourceKind.FAILOVER, location.namespace(), probe);
    boolean responds =
        new ObjectWatch(location.api(), ResourceKind.FAILOVER, location.namespace(), probe)
            .until(ForceStartCommand::isHandled, _ -> {}, CONTROL_PLANE_RESPONDS)
            .isPresent();
    location.api().delete(path);
    if (responds) {
      throw refusal(
          "pgctl cannot reach the quorum cluster, but the control plane is running, so use a regular failover instead");
    }
  }

  private static boolean isHandled(JsonNode failover) {
    FailoverStatus status = LenientRecords.status(failover, FailoverStatus.class);
    return status.step() != null || status.state() != null;
  }

  private static Failure refusal(String why) {
    return new Failure(
        Failure.Kind.REFUSED, "nothing was changed: " + why + ". For details, run: pgctl status");
  }

  private static List<ForceStartDecision> decisions(ApiServer api, List<Group> groups, Site lost) {
    Map<String, Set<String>> pvcs = new HashMap<>();
    return GroupAtSite.read(api, groups).stream()
        .sorted(Comparator.comparingInt(at -> at.group().priority()))
        .map(at ->
            ForceStartDecision.of(
                at,
                lost.name(),
                pvcs.computeIfAbsent(
                    at.group().namespace(),
                    in ->
                        GroupAtSite.byName(api.list(ResourceKind.PERSISTENT_VOLUME_CLAIM, in))
                            .keySet())))
        .toList();
  }

  private boolean isConfirmed(Site lost) {
    Terminal terminal = clusters.terminal();
    terminal.warning(
        "pgctl cannot verify that %s is off. Power it off or disconnect its storage network: running a VM at both sites corrupts its data."
            .formatted(lost.name()));
    if (!confirmed && !terminal.interactive()) {
      terminal.confirmationRequired("--accept-loss to confirm that " + lost.name() + " is off");
    }
    return confirmed || terminal.ask(SourceConfirmation.question("Start these VMs?", lost.name()));
  }

  private List<ForcedBoot.Result> start(ApiServer api, List<ForceStartDecision> decisions) {
    Function<ForceStartDecision, ForcedBoot> boot =
        decision -> new ForcedBoot(api, decision, Duration.ofSeconds(timeout));
    decisions.stream().map(boot).forEach(ForcedBoot::writeTokens);
    Map<String, Map<String, List<String>>> fenced = new TreeMap<>();
    for (ForceStartDecision decision : decisions) {
      GroupAtSite at = decision.at();
      List<String> entries =
          decision.takenOver().stream().flatMap(vm -> at.entries(vm).stream()).toList();
      FenceOverride.unguard(
          api, at.newestToken().orElseThrow().deployment(), at.group().namespace(), entries);
      entries.stream()
          .filter(at::isFenced)
          .forEach(vm ->
              fenced
                  .computeIfAbsent(
                      at.newestToken().orElseThrow().deployment(), _ -> new TreeMap<>())
                  .computeIfAbsent(at.group().namespace(), _ -> new ArrayList<>())
                  .add(vm));
    }
    fenced.forEach((deployment, vms) -> FenceOverride.unfence(api, deployment, vms));
    try (ProgressPrinter _ = new ProgressPrinter(clusters.terminal(), "starting VMs")) {
      return ForcedStages.run(decisions, boot.andThen(ForcedBoot::run));
    }
  }
}
