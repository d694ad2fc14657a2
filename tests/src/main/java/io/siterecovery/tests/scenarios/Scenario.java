package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.scenarios.Layout.Recovery;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The scripted scenarios. Each begins and ends with all groups at the primary site. */
enum Scenario {
    /** The link is cut and heals, without a failover. */
    LINK_CUT(trial -> standbyLoss(trial, new Fault.LinkCut())),
    /** A planned failover and a failback. It also finds what the cut has left different. */
    PLANNED(Scenario::planned),
    /** The DR site loses power and returns, without a failover. */
    STANDBY_LOSS(trial -> standbyLoss(trial, new Fault.SitePower(Site.DR))),
    /** An emergency failover across a cut link, from a source that can still be reached. */
    CUT_FAILOVER(Scenario::cutFailover),
    /** The primary site loses power, is recovered and returns. */
    SITE_LOSS(Scenario::siteLoss),
    /** A user confirms that the primary site is off, while its guests write on. */
    SPLIT_BRAIN(Scenario::splitBrain);

    /** A guest that has no write acknowledged for this long is frozen. */
    private static final Duration FROZEN_AFTER = Duration.ofSeconds(2);

    /** {@code explain} and {@code watch} only print. */
    private static final Pattern NEXT_STEP =
            Pattern.compile("(?m):\\s+pgctl (?!explain |watch )(.*)$");

    @SuppressWarnings("ImmutableEnumChecker")
    private final Consumer<Trial> steps;

    Scenario(Consumer<Trial> steps) {
        this.steps = steps;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    void run(Trial trial) {
        steps.accept(trial);
    }

    private static void planned(Trial trial) {
        succeed(trial, "failover --all --from cluster1 --to cluster2 --yes");
        awaitWrites(trial, Site.DR);
        failBack(trial);
        for (Layout layout : Layout.ALL) {
            List<String> verdicts =
                    trial.failovers(layout).stream()
                            .map(failover -> failover.at("/status/dataLoss/verdict").asText())
                            .toList();
            trial.expect(
                    layout, verdicts.equals(List.of("NoLoss", "NoLoss")), "reported " + verdicts);
        }
    }

    private static void standbyLoss(Trial trial, Fault fault) {
        awaitForecasts(trial);
        trial.inject(fault);
        awaitLinkDown(trial);
    }

    private static void cutFailover(Trial trial) {
        trial.inject(new Fault.LinkCut());
        awaitLinkDown(trial);
        // A DR site that the tie-breaker has told of newer data must refuse.
        Program.Result result =
                trial.bed()
                        .pgctl("failover --all --from cluster1 --emergency --accept-loss --force");
        trial.until("finished", trial::unfinished);
        for (Layout layout : Layout.ALL) {
            boolean moved = trial.site(layout).equals(Optional.of(Site.DR));
            trial.expect(
                    layout, moved || !layout.freezes(), "the frozen VM stayed: " + result.output());
        }
        trial.repair();
        failBack(trial);
    }

    private static void siteLoss(Trial trial) {
        awaitForecasts(trial);
        trial.inject(new Fault.SitePower(Site.PRIMARY));
        recoverAsAdvised(trial);
        trial.repair();
        failBack(trial);
    }

    private static void splitBrain(Trial trial) {
        trial.inject(new Fault.Isolation(Site.PRIMARY));
        recoverAsAdvised(trial);
        trial.repair();
        Layout split = Layout.NO_QUORUM;
        trial.until(
                "shown as diverged",
                () ->
                        divergence(trial, split).hasNonNull("until")
                                ? Map.of()
                                : Map.of(split, divergence(trial, split).toString()));
        JsonNode shown = divergence(trial, split);
        succeed(
                trial,
                "reprotect %s -n %s --discard --yes".formatted(split.group(), Groups.NAMESPACE));
        trial.until("finished", trial::unfinished);
        trial.shown(Groups.name(trial.failovers(split).getLast()), shown);
        failBack(trial);
        Disks disks = trial.bed().disks();
        trial.expect(split, disks.wasWrittenTwice(split), "the two writers were not seen");
        long excess = shown.path("bytes").asLong() - disks.lost(split);
        trial.expect(split, excess == 0, "%d bytes more were shown than lost".formatted(excess));
    }

    /** Knows no command but {@code pgctl status}, and needs one more. */
    private static void recoverAsAdvised(Trial trial) {
        trial.until(
                "reported as lost",
                () ->
                        groupsAt(
                                trial,
                                Site.DR,
                                group -> readiness(group).contains("cluster1 is unreachable")));
        String[] status = {""};
        trial.until(
                "advised",
                () -> {
                    status[0] = trial.bed().pgctl("status").output();
                    return status[0].contains("pgctl failover --all")
                            ? Map.of()
                            : Trial.each(_ -> Optional.of(status[0]));
                });
        List<String> advice =
                NEXT_STEP.matcher(status[0]).results().map(step -> step.group(1)).toList();
        List<Long> forcedBefore = Layout.ALL.stream().map(trial.bed()::forcedPromotions).toList();
        advice.forEach(command -> succeed(trial, command + " --accept-loss"));
        awaitWrites(trial, Site.DR);
        trial.until("finished", trial::unfinished);
        for (Layout layout : Layout.ALL) {
            boolean confirmed =
                    Groups.isTrue(trial.failovers(layout).getLast(), "SafetyOverridden");
            boolean forced =
                    trial.bed().forcedPromotions(layout)
                            > forcedBefore.get(Layout.ALL.indexOf(layout));
            trial.expect(
                    layout,
                    confirmed == (layout.recovery() != Recovery.UNATTENDED)
                            && forced == (layout.recovery() == Recovery.FORCED_PROMOTION),
                    "expected %s, but confirmed is %s and forced is %s"
                            .formatted(layout.recovery(), confirmed, forced));
        }
    }

    private static void failBack(Trial trial) {
        trial.settle();
        succeed(trial, "failback --all --yes");
        awaitWrites(trial, Site.PRIMARY);
        trial.until("finished", trial::unfinished);
    }

    /** The command must also leave nothing to do on a node. */
    private static void succeed(Trial trial, String command) {
        Program.Result result = trial.bed().pgctl(command);
        if (result.code() != 0 || result.output().matches("(?s).*drbd(adm|setup).*")) {
            trial.unfinished();
            trial.abandon(
                    "pgctl %s ended with %d; see the transcript".formatted(command, result.code()));
        }
    }

    /** The groups say beforehand what the loss of either site would mean. */
    private static void awaitForecasts(Trial trial) {
        trial.until(
                "forecast correctly",
                () -> {
                    Map<Layout, JsonNode> groups = trial.bed().groups().at(Site.PRIMARY);
                    return Trial.each(
                            layout -> wrongForecast(layout, requireNonNull(groups.get(layout))));
                });
    }

    private static Optional<String> wrongForecast(Layout layout, JsonNode group) {
        JsonNode ready = Groups.condition(group, "ReadyForEmergency");
        JsonNode standby = Groups.condition(group, "ToleratesStandbyLoss");
        boolean recovery =
                switch (ready.path("reason").asText()) {
                    case "Unattended" -> layout.recovery() == Recovery.UNATTENDED;
                    case "ConfirmationNeeded" ->
                            layout.recovery()
                                    == (readiness(group).contains("promoted by force")
                                            ? Recovery.FORCED_PROMOTION
                                            : Recovery.CONFIRMATION);
                    default -> false;
                };
        boolean freeze =
                standby.path("status").asText().equals(layout.freezes() ? "False" : "True");
        return recovery && freeze ? Optional.empty() : Optional.of(ready + " " + standby);
    }

    /** Waits until the product knows of the fault, and just the guests of the table are frozen. */
    private static void awaitLinkDown(Trial trial) {
        trial.until(
                "reported as not replicated",
                () ->
                        groupsAt(
                                trial,
                                Site.PRIMARY,
                                group -> !Groups.isTrue(group, "ReplicationHealthy")));
        trial.until(
                "frozen as forecast",
                () -> {
                    Instant since = Instant.now();
                    trial.bed().last(FROZEN_AFTER);
                    return Trial.each(
                            layout ->
                                    writes(trial, layout, Site.PRIMARY, since) == layout.freezes()
                                            ? Optional.of(
                                                    layout.freezes()
                                                            ? "the guest writes"
                                                            : "the guest is frozen")
                                            : Optional.empty());
                });
    }

    private static void awaitWrites(Trial trial, Site site) {
        Instant since = Instant.now();
        trial.until(
                "writing at " + site.cluster(),
                () ->
                        Trial.each(
                                layout ->
                                        writes(trial, layout, site, since)
                                                ? Optional.empty()
                                                : Optional.of("no write was acknowledged")));
    }

    private static boolean writes(Trial trial, Layout layout, Site site, Instant since) {
        return trial.bed().disks().acknowledgedSince(since, layout, site) > 0;
    }

    private static Map<Layout, String> groupsAt(
            Trial trial, Site site, Predicate<JsonNode> wanted) {
        Map<Layout, JsonNode> groups = trial.bed().groups().at(site);
        return Trial.each(
                layout ->
                        Optional.ofNullable(groups.get(layout))
                                .filter(wanted.negate())
                                .map(Scenario::readiness));
    }

    private static String readiness(JsonNode group) {
        return Groups.condition(group, "ReadyForEmergency").path("message").asText();
    }

    private static JsonNode divergence(Trial trial, Layout layout) {
        return requireNonNull(trial.bed().groups().at(Site.DR).get(layout))
                .at("/status/virtualMachines/0/divergence");
    }
}
