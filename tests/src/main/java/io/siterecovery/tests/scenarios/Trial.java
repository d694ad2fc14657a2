package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.sandbox.lab.Lab;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One run of a scenario or sequence. It begins and ends with every group replicated and writing at
 * one site, and collects the evidence in between.
 */
final class Trial {

    private static final Duration POLL = Duration.ofMillis(500);

    /**
     * @param violations empty if the layout passed
     * @param failovers the results of its Failovers
     * @param manual the status asked for a command on a node
     */
    record Result(
            Layout layout,
            Evidence evidence,
            List<String> failovers,
            boolean manual,
            List<String> violations) {

        String summary() {
            return "    %-32s%s%s"
                    .formatted(
                            layout.label(),
                            evidence.summary(),
                            manual ? "; resynced by an administrator" : "");
        }
    }

    /** Ends a trial whose world is not in the state that the next step needs. */
    private static final class Abandoned extends RuntimeException {}

    private final Testbed bed;
    private final ManualResyncs resyncs;
    private final Set<String> earlier;
    private final Map<String, JsonNode> failovers = new LinkedHashMap<>();
    private final Map<String, Long> approvals = new HashMap<>();
    private final Deque<Fault> faults = new ArrayDeque<>();
    private final Set<Site> isolated = EnumSet.noneOf(Site.class);
    private final Set<Layout> returnedEarly = EnumSet.noneOf(Layout.class);
    private final Map<Layout, List<String>> unmet = new EnumMap<>(Layout.class);

    private Trial(Testbed bed) {
        this.bed = bed;
        resyncs = new ManualResyncs(bed);
        earlier = bed.groups().failovers().stream().map(Groups::name).collect(Collectors.toSet());
        bed.disks().begin();
    }

    /** Takes the steps, repairs what they left broken, and judges each layout. */
    static List<Result> run(Testbed bed, Consumer<Trial> steps) {
        Trial trial = new Trial(bed);
        try {
            steps.accept(trial);
            trial.repair();
            trial.settle();
            if (bed.world().hosts() instanceof Lab lab && !lab.crashes().isEmpty()) {
                trial.abandon(String.join("; ", lab.crashes()));
            }
        } catch (RuntimeException e) {
            bed.spoil();
            if (!(e instanceof Abandoned)) {
                bed.note(Throwables.getStackTrace(e));
                Layout.ALL.forEach(layout -> trial.expect(layout, false, e.toString()));
            }
            bed.disks().unreplicated().forEach((l, state) -> bed.note(l.label() + ": " + state));
        }
        return Layout.ALL.stream().map(trial::judge).toList();
    }

    Testbed bed() {
        return bed;
    }

    void inject(Fault fault) {
        bed.note("inject " + fault);
        if (fault instanceof Fault.Isolation(Site site)) {
            isolated.add(site);
        }
        faults.push(fault);
        resyncs.injected(fault);
        fault.inject(bed);
    }

    /** Repairs all faults, the last one first. */
    void repair() {
        if (faults.stream()
                .anyMatch(f -> f instanceof Fault.SitePower || f instanceof Fault.NodePower)) {
            // Whoever confirms that a site is off has to keep it off until the failover ends.
            Layout.ALL.stream()
                    .filter(
                            l ->
                                    failovers(l).stream()
                                            .anyMatch(f -> isForced(f) && !Groups.hasEnded(f)))
                    .forEach(returnedEarly::add);
        }
        while (!faults.isEmpty()) {
            bed.note("repair " + faults.getFirst());
            faults.pop().repair(bed);
        }
    }

    /** Records a violation for a layout, and goes on. */
    void expect(Layout layout, boolean met, String otherwise) {
        if (!met) {
            unmet.computeIfAbsent(layout, _ -> new ArrayList<>()).add(otherwise);
        }
    }

    /** Ends the trial as a failure of all layouts. */
    void abandon(String why) {
        Layout.ALL.forEach(layout -> expect(layout, false, why));
        throw new Abandoned();
    }

    /** Waits until no layout has an obstacle. At the time limit, the obstacles are violations. */
    void until(String what, Supplier<Map<Layout, String>> obstacles) {
        Map<Layout, String> left = within(Testbed.LIMIT, obstacles);
        if (!left.isEmpty()) {
            left.forEach((layout, why) -> expect(layout, false, "not " + what + ": " + why));
            throw new Abandoned();
        }
        bed.note(what);
    }

    /** Returns the obstacles that are left at the limit. */
    Map<Layout, String> within(Duration limit, Supplier<Map<Layout, String>> obstacles) {
        Map<Layout, String> last = new EnumMap<>(Layout.class);
        try {
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL)
                    .atMost(limit)
                    .until(
                            () -> {
                                Map<Layout, String> now = reachable(obstacles);
                                now.forEach(
                                        (layout, why) -> {
                                            if (!why.equals(last.get(layout))) {
                                                bed.note(
                                                        "  "
                                                                + layout.label()
                                                                + " waits: "
                                                                + why.replace('\n', ' '));
                                            }
                                        });
                                last.clear();
                                last.putAll(now);
                                return last.isEmpty();
                            });
        } catch (ConditionTimeoutException _) {
            // The caller decides what the obstacles mean.
        }
        return last;
    }

    /** An API server that has just returned may still refuse a connection. */
    private static Map<Layout, String> reachable(Supplier<Map<Layout, String>> obstacles) {
        try {
            return obstacles.get();
        } catch (CompletionException e) {
            if (e.getCause() instanceof KubernetesFailure failure) {
                return each(_ -> Optional.of(failure.message()));
            }
            throw e;
        }
    }

    static Map<Layout, String> each(Function<Layout, Optional<String>> obstacle) {
        Map<Layout, String> found = new EnumMap<>(Layout.class);
        Layout.ALL.forEach(
                layout -> obstacle.apply(layout).ifPresent(why -> found.put(layout, why)));
        return found;
    }

    /** The Failovers of this trial, oldest first, as of the last {@link #unfinished}. */
    List<JsonNode> failovers(Layout layout) {
        return failovers.values().stream().filter(f -> Groups.isOf(f, layout)).toList();
    }

    /** Reads the Failovers, and returns what the running ones wait for. */
    Map<Layout, String> unfinished() {
        for (JsonNode failover : bed.groups().failovers()) {
            String name = Groups.name(failover);
            if (earlier.contains(name)) {
                continue;
            }
            JsonNode before = failovers.put(name, failover);
            if (Groups.hasEnded(failover) && (before == null || !Groups.hasEnded(before))) {
                bed.note(
                        "%s %s: %s %s"
                                .formatted(
                                        name,
                                        failover.at("/status/result").asText(),
                                        failover.at("/status/message").asText(),
                                        Groups.condition(failover, "SafetyOverridden")
                                                .path("message")
                                                .asText()));
            }
        }
        return each(
                layout ->
                        failovers(layout).stream()
                                .filter(failover -> !Groups.hasEnded(failover))
                                .map(f -> Groups.name(f) + ": " + f.at("/status/message").asText())
                                .findFirst());
    }

    /** The only site at which a layout's device is open. */
    Optional<Site> site(Layout layout) {
        List<Site> open =
                Stream.of(Site.values()).filter(site -> bed.disks().isOpen(layout, site)).toList();
        return open.size() == 1 ? Optional.of(open.getFirst()) : Optional.empty();
    }

    /**
     * Waits until every group is replicated, writes at one site and is ready for a failover.
     * Approves the repair of each split brain, as the runbook says.
     */
    void settle() {
        Instant began = Instant.now();
        until(
                "settled",
                () -> {
                    Map<Layout, String> running = unfinished();
                    Map<Site, Map<Layout, JsonNode>> groups = new EnumMap<>(Site.class);
                    Stream.of(Site.values())
                            .forEach(site -> groups.put(site, bed.groups().at(site)));
                    Map<Layout, String> obstacles =
                            each(
                                    layout ->
                                            Optional.ofNullable(running.get(layout))
                                                    .or(() -> unsettled(layout, groups, began)));
                    return obstacles.isEmpty() ? unreplicated() : obstacles;
                });
    }

    private Map<Layout, String> unreplicated() {
        Map<Layout, String> found = bed.disks().unreplicated();
        if (!found.isEmpty()) {
            bed.disks()
                    .reconnectThirdSite()
                    .forEach(
                            layout ->
                                    bed.note(
                                            layout.label()
                                                    + ": ran drbdsetup connect at the third site"));
        }
        return found;
    }

    private Optional<String> unsettled(
            Layout layout, Map<Site, Map<Layout, JsonNode>> groups, Instant began) {
        // A site that has just returned may show an old status.
        JsonNode group =
                groups.values().stream()
                        .map(at -> requireNonNull(at.get(layout)))
                        .max((a, b) -> Long.compare(epoch(a), epoch(b)))
                        .orElseThrow();
        Optional<Site> active = Site.of(group.at("/status/activeCluster").asText());
        if (active.isEmpty()) {
            return Optional.of("no active site: " + Groups.condition(group, "Owned"));
        }
        group = requireNonNull(requireNonNull(groups.get(active.get())).get(layout));
        JsonNode reprotecting = Groups.condition(group, "Reprotecting");
        if (reprotecting.path("reason").asText().equals("StandAlone")) {
            approve(layout, active.get(), group.at("/status/virtualMachines/0/divergence"));
            return Optional.of(reprotecting.path("message").asText());
        }
        if (!Groups.isTrue(group, "ReadyForFailover")) {
            resyncs.followAdvice(layout, active.get(), group);
            return Optional.of(
                    Groups.condition(group, "ReadyForFailover").path("message").asText());
        }
        if (!site(layout).equals(active)) {
            return Optional.of(
                    "the device is not open at %s alone".formatted(active.get().cluster()));
        }
        return bed.disks().acknowledgedSince(began, layout, active.get()) > 0
                ? Optional.empty()
                : Optional.of("the guest does not write");
    }

    private static long epoch(JsonNode group) {
        return group.at("/status/ownershipEpoch").asLong();
    }

    private void approve(Layout layout, Site active, JsonNode divergence) {
        if (!divergence.isMissingNode() && !divergence.hasNonNull("until")) {
            return;
        }
        String name =
                bed.groups()
                        .order(
                                layout,
                                active,
                                spec -> {
                                    ObjectNode reprotect = spec.putObject("reprotect");
                                    if (divergence.has("ids")) {
                                        reprotect.set("discard", divergence.get("ids"));
                                    }
                                });
        bed.note("approve %s %s".formatted(name, divergence));
        shown(name, divergence);
    }

    /** Records the diverged data that a user saw before ordering this Failover. */
    void shown(String failover, JsonNode divergence) {
        if (divergence.hasNonNull("bytes")) {
            approvals.put(failover, divergence.path("bytes").asLong());
        }
    }

    private Result judge(Layout layout) {
        List<JsonNode> all = failovers(layout);
        boolean falselyConfirmed =
                returnedEarly.contains(layout)
                        || all.stream()
                                .filter(Trial::isForced)
                                .anyMatch(f -> source(f).filter(isolated::contains).isPresent());
        OptionalLong discarded =
                all.stream()
                        .filter(f -> Groups.isCompleted(f) && approvals.containsKey(Groups.name(f)))
                        .mapToLong(f -> approvals.getOrDefault(Groups.name(f), 0L))
                        .max();
        Evidence evidence =
                new Evidence(
                        falselyConfirmed,
                        !isolated.isEmpty(),
                        bed.disks().wasOpenTwice(layout),
                        bed.disks().wasWrittenTwice(layout),
                        bed.disks().lost(layout),
                        all.stream().flatMap(f -> report(layout, f).stream()).toList(),
                        discarded);
        List<String> violations = new ArrayList<>(evidence.violations());
        violations.addAll(unmet.getOrDefault(layout, List.of()));
        return new Result(
                layout,
                evidence,
                all.stream().map(f -> f.at("/status/result").asText("Running")).toList(),
                resyncs.wasNeeded(layout),
                violations);
    }

    private Optional<Evidence.Report> report(Layout layout, JsonNode failover) {
        JsonNode loss = failover.at("/status/dataLoss");
        if (loss.isMissingNode()) {
            return Optional.empty();
        }
        String verdict = loss.path("verdict").asText();
        Instant since =
                loss.hasNonNull("since") ? Instant.parse(loss.get("since").asText()) : Instant.MIN;
        long bound =
                switch (verdict) {
                    case "Unknown" ->
                            bed.disks()
                                    .acknowledgedSince(
                                            since, layout, source(failover).orElseThrow());
                    case "Lossy" -> loss.path("bytes").asLong();
                    default -> 0;
                };
        return Optional.of(new Evidence.Report(verdict, bound));
    }

    private static boolean isForced(JsonNode failover) {
        return failover.at("/spec/force").asBoolean();
    }

    private static Optional<Site> source(JsonNode failover) {
        return Site.of(failover.at("/status/sourceCluster").asText());
    }
}
