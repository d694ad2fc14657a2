package io.siterecovery.pgctl;

import static io.siterecovery.pgctl.StatusCommand.count;

import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reports clusters that are lost or unhealthy, and the command that recovers a lost site. */
record SiteAdvice(SiteCatalog catalog) implements Advisor {

    @Override
    public List<Advice> advise(Overview overview) {
        return overview.replies().stream().flatMap(reply -> of(overview, reply).stream()).toList();
    }

    /** They do not keep a group from being ready. Sites with the same warning share a finding. */
    static List<Advice> warnings(Overview overview) {
        Map<String, List<String>> sites = new LinkedHashMap<>();
        for (ClusterReply reply : overview.replies()) {
            overview.siteStatus(reply.site())
                    .map(SiteStatus::warnings)
                    .orElse(List.of())
                    .forEach(
                            text ->
                                    sites.computeIfAbsent(text, _ -> new ArrayList<>())
                                            .add(reply.site().name()));
        }
        return sites.entrySet().stream()
                .map(
                        one ->
                                Advice.warning(
                                        "SiteWarning",
                                        Advice.names(one.getValue(), name -> name)
                                                + ": "
                                                + one.getKey()))
                .toList();
    }

    private Optional<Advice> of(Overview overview, ClusterReply reply) {
        Site site = reply.site();
        if (overview.isLost(reply)) {
            return Optional.of(site.hasWorkloads() ? lost(overview, reply) : quorumLost(reply));
        }
        return overview.siteStatus(site)
                .filter(_ -> !reply.rejectsUs())
                .filter(
                        status ->
                                !status.verdict().equals("Healthy")
                                        && !OutageAdvice.explains(overview, status))
                .map(status -> unhealthy(site, status))
                .or(() -> reply.failure().map(why -> Advice.error(reply.access(), why.sentence())));
    }

    private static Advice unhealthy(Site site, SiteStatus status) {
        return Advice.error(
                        status.verdict(),
                        "%s has status %s: %s"
                                .formatted(site.name(), status.verdict(), checks(status)))
                .explained();
    }

    private static Advice quorumLost(ClusterReply reply) {
        return Advice.error(
                        "Unreachable",
                        cause(reply) + "\nFailovers cannot start until it is reachable again.")
                .then("If it is lost", "pgctl explain quorum");
    }

    private Advice lost(Overview overview, ClusterReply reply) {
        Site site = reply.site();
        String down =
                overview.siteStatus(site)
                        .map(status -> site.name() + " is down: " + checks(status))
                        .orElseGet(() -> cause(reply));
        List<Group> stranded =
                overview.groups().stream()
                        .filter(group -> !overview.strandedAt(site, group).isEmpty())
                        .toList();
        if (overview.survivors(site).isEmpty()) {
            return Advice.error("SiteDown", down);
        }
        if (stranded.isEmpty()) {
            return Advice.error("SiteDown", down + "\nNo groups need to be recovered from it.");
        }
        int vms =
                stranded.stream().mapToInt(group -> overview.strandedAt(site, group).size()).sum();
        Advice advice =
                Advice.error(
                        "SiteDown",
                        "%s\nNot recovered: %s in %s: %s%s"
                                .formatted(
                                        down,
                                        count(vms, "VM"),
                                        count(stranded.size(), "group"),
                                        Advice.names(stranded, Group::id),
                                        plans(stranded)));
        // An open run's own finding gives the next step for the groups that it is recovering.
        Route route = new Route.From(site.name(), null, true);
        List<Group> remaining =
                stranded.stream().filter(group -> catalog.runOf(group, route).isEmpty()).toList();
        return overview.canFailOver() ? withRecovery(advice, overview, site, remaining) : advice;
    }

    private String plans(List<Group> stranded) {
        Map<String, List<Group>> byPlan = new LinkedHashMap<>();
        for (Group group : stranded) {
            catalog.plan(group)
                    .ifPresent(
                            plan ->
                                    byPlan.computeIfAbsent(plan.name(), _ -> new ArrayList<>())
                                            .add(group));
        }
        return byPlan.entrySet().stream()
                .limit(Advice.MAX_NAMED)
                .map(
                        plan ->
                                "\nPlan %s recovers %s"
                                        .formatted(
                                                plan.getKey(),
                                                Advice.names(plan.getValue(), Group::id)))
                .collect(Collectors.joining());
    }

    /** The command asks for a confirmation unless every group is known to recover without it. */
    private static Advice withRecovery(
            Advice advice, Overview overview, Site lost, List<Group> stranded) {
        List<Group> recoverable =
                stranded.stream()
                        .filter(
                                group ->
                                        overview.strandedAt(lost, group).stream()
                                                .anyMatch(group::canStartHere))
                        .toList();
        if (recoverable.isEmpty()) {
            return advice;
        }
        String survivor = overview.survivors(lost).getFirst().name();
        String command = "pgctl failover --all --from " + lost.name() + " --emergency";
        return recoverable.stream().allMatch(Group::recoversUnattended)
                ? advice.then("Recover on " + survivor, command)
                : advice.then(
                        new Advice.NextStep(
                                "Make sure that %s is off, then recover on %s"
                                        .formatted(lost.name(), survivor),
                                command,
                                true));
    }

    private static String cause(ClusterReply reply) {
        return reply.failure().map(Failure::sentence).orElse(reply.site().name() + " is down");
    }

    private static String checks(SiteStatus status) {
        return String.join("; ", Objects.requireNonNullElse(status.witnesses(), List.of()));
    }
}
