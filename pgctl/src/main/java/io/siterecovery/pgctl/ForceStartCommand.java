package io.siterecovery.pgctl;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.OrderLocation.Wish;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** {@code pgctl force-start}: recovers a lost site while the quorum cluster is lost too. */
final class ForceStartCommand implements CommandSyntax.Command {
    /** A control plane that works gives a request its first status within a second. */
    private static final Duration CONTROL_PLANE_RESPONDS = Duration.ofSeconds(3);

    private final Connection clusters = new Connection();
    private String from = "";
    private boolean dryRun;
    private boolean confirmed;
    private int timeout = 300;

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Starts the VMs of a lost site while the quorum cluster is lost too.",
                        "Nothing can verify that the site is off. Needs administrator rights on the surviving site.")
                .required(
                        "--from", "CLUSTER", "The lost site.", String.class, value -> from = value)
                .flag("--dry-run", "Only show the plan.", value -> dryRun = value)
                .flag(
                        "--accept-loss",
                        "Do not ask: confirm that the site is off, and accept an unknown data loss.",
                        value -> confirmed = value)
                .flag("-y, --yes", "Not enough on its own; see --accept-loss.", _ -> {})
                .timeout("Longest wait for each VM; default: 300.", value -> timeout = value)
                .exitCodes(
                        "0:All VMs that should run are running.",
                        "1:Nothing was changed.",
                        Outcome.NOT_ALL_RUN.code() + ":Some VMs are not running.");
        clusters.declare(syntax, "Only groups of this namespace.");
    }

    @Override
    public Integer call() {
        if (timeout < 1) {
            throw new UsageError("--timeout must be at least 1 second");
        }
        clusters.hurry();
        Site lost = lostSite();
        ClusterReply survivor = survivor(ClusterSurvey.of(clusters, clusters.namespace), lost);
        if (survivor.groups().isEmpty()) {
            throw new Failure(
                    Failure.Kind.NOT_FOUND,
                    survivor.site().name() + " has no protection groups; nothing was changed");
        }
        ApiServer api = survivor.site().api();
        List<ForceStartPlan> plans = plans(api, survivor.groups(), lost);
        requireNoControlPlane(survivor);
        ForceStartReport report = new ForceStartReport(clusters.terminal(), survivor.site(), plans);
        report.plan();
        List<ForceStartPlan> starting =
                plans.stream().filter(plan -> !plan.takenOver().isEmpty()).toList();
        if (dryRun || starting.isEmpty()) {
            return report.exitCode(List.of());
        }
        if (!agreed(lost)) {
            return Pgctl.FAILED;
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
                    "force-start must check that the quorum cluster and the lost site are unreachable, so it needs all three clusters. Add them with pgctl config add-cluster");
        }
        return clusters.site(from)
                .filter(Site::hasWorkloads)
                .orElseThrow(
                        () ->
                                new UsageError(
                                        "--from must be "
                                                + String.join(
                                                        " or ",
                                                        clusters.workloads().stream()
                                                                .map(Site::name)
                                                                .toList())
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
                                        + " is reachable, so an ordinary failover is possible");
            }
            if (reply.failure()
                    .filter(why -> !mustBeLost || why.kind() != Failure.Kind.UNREACHABLE)
                    .isPresent()) {
                throw refusal(reply.failure().get().sentence());
            }
        }
        return replies.stream()
                .filter(reply -> reply.failure().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    /** Only this machine may have lost its route to the quorum cluster. */
    private void requireNoControlPlane(ClusterReply survivor) {
        OrderLocation location = OrderLocation.of(survivor.site(), survivor.groups().getFirst());
        Wish wish = new Wish(survivor.site().role().word(), true, false, false, true, null);
        String probe = location.order(wish, clusters.settings());
        String path = ApiServer.path(ResourceKind.FAILOVER, location.namespace(), probe);
        boolean responds =
                new ObjectWatch(location.api(), ResourceKind.FAILOVER, location.namespace(), probe)
                        .until(
                                one ->
                                        one.path("status").has("step")
                                                || one.path("status").has("state"),
                                _ -> {},
                                CONTROL_PLANE_RESPONDS)
                        .isPresent();
        location.api().delete(path);
        if (responds) {
            throw refusal(
                    "the control plane is working, although pgctl cannot reach the quorum cluster, so an ordinary failover is possible");
        }
    }

    private static Failure refusal(String why) {
        return new Failure(
                Failure.Kind.REFUSED, "nothing was changed: " + why + ". See: pgctl status");
    }

    private static List<ForceStartPlan> plans(ApiServer api, List<Group> groups, Site lost) {
        Map<String, Set<String>> pvcs = new HashMap<>();
        return GroupAtSite.read(api, groups).stream()
                .sorted(Comparator.comparingInt(at -> at.group().priority()))
                .map(
                        at ->
                                ForceStartPlan.of(
                                        at,
                                        lost.name(),
                                        pvcs.computeIfAbsent(
                                                at.group().namespace(),
                                                in ->
                                                        GroupAtSite.byName(
                                                                        api.list(
                                                                                ResourceKind
                                                                                        .PERSISTENT_VOLUME_CLAIM,
                                                                                in))
                                                                .keySet())))
                .toList();
    }

    private boolean agreed(Site lost) {
        Terminal terminal = clusters.terminal();
        terminal.warning(
                "Nothing can verify that %s is off. Power it off, or cut its storage network: a VM that runs at both sites corrupts its data."
                        .formatted(lost.name()));
        if (!confirmed && !terminal.interactive()) {
            terminal.error(
                    "pgctl: nothing was changed: there is no terminal to ask on. To confirm that %s is off, add --accept-loss"
                            .formatted(lost.name()));
        }
        return confirmed
                || terminal.confirm("Is " + lost.name() + " off, and should these VMs start?");
    }

    private List<ForcedBoot.Result> start(ApiServer api, List<ForceStartPlan> plans) {
        List<ForcedBoot> boots =
                plans.stream()
                        .map(plan -> new ForcedBoot(api, plan, Duration.ofSeconds(timeout)))
                        .toList();
        boots.forEach(ForcedBoot::writeTokens);
        Map<String, Map<String, List<String>>> fenced = new TreeMap<>();
        for (ForceStartPlan plan : plans) {
            GroupAtSite at = plan.at();
            plan.takenOver().stream()
                    .filter(at::isFenced)
                    .forEach(
                            vm ->
                                    fenced.computeIfAbsent(
                                                    at.newestToken().orElseThrow().deployment(),
                                                    _ -> new TreeMap<>())
                                            .computeIfAbsent(
                                                    at.group().namespace(), _ -> new ArrayList<>())
                                            .add(vm));
        }
        fenced.forEach((deployment, vms) -> FenceOverride.unfence(api, deployment, vms));
        try (WaitingLine _ = new WaitingLine(clusters.terminal(), "starting VMs")) {
            return ClusterSurvey.together(
                    boots.stream().<Callable<ForcedBoot.Result>>map(boot -> boot::run).toList());
        }
    }
}
