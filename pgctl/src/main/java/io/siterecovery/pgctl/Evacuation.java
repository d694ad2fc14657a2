package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.OrderLocation.Wish;
import io.siterecovery.pgctl.Site.Role;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.FailoverWatch;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.Progress;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves all groups of one cluster: says first which can go, asks once, and then makes one Failover
 * for each, the most important groups first.
 */
final class Evacuation {

    /** Maximum number of groups that are named for one reason. The others are counted. */
    private static final int NAMED = 5;

    /** The refusal of groups that only a user's confirmation can start. */
    private static final String NEEDS_WORD = "ConfirmationNeeded";

    /** A group, with the answer of its dry run. */
    private record Candidate(OrderLocation location, Wish wish, FailoverStatus preflight) {

        boolean goes() {
            return Outcome.isCompleted(preflight);
        }

        boolean loses() {
            return preflight.dataLoss() != null && !preflight.dataLoss().verdict().equals("NoLoss");
        }
    }

    private final MoveOptions options;
    private final Connection clusters;
    private final Terminal terminal;
    private final String from;
    private final String target;
    private final String explicitTarget;
    private final boolean emergency;

    Evacuation(MoveOptions options, String from, @Nullable String to, boolean emergency) {
        this.options = options;
        this.clusters = options.clusters;
        this.terminal = clusters.terminal();
        this.emergency = emergency;
        Optional<Site> source = clusters.site(from);
        this.from = source.map(Site::name).orElse(from);
        this.explicitTarget = to == null ? "" : " --to " + to;
        this.target =
                to != null
                        ? to
                        : source.filter(site -> site.role() == Role.DR).isPresent()
                                ? "primary"
                                : "dr";
    }

    /** The exit code: that of the group that fared worst. */
    int run() {
        Overview overview = new Overview(ClusterSurvey.of(clusters, options.clusters.namespace));
        List<Group> groups =
                overview.groups().stream()
                        .filter(group -> from.equals(group.holder()))
                        .sorted(java.util.Comparator.comparingInt(Group::priority))
                        .toList();
        if (groups.isEmpty()) {
            throw new Failure(
                    Failure.Kind.NOT_FOUND, "no group belongs to " + from + ": pgctl status");
        }
        List<Candidate> candidates = ask(groups);
        List<Candidate> going = candidates.stream().filter(Candidate::goes).toList();
        List<Candidate> staying = candidates.stream().filter(one -> !one.goes()).toList();
        describe(going);
        describeRefusals(staying);
        if (going.isEmpty() || options.dryRun) {
            return going.size() == groups.size() ? Outcome.MOVED.code() : Outcome.REFUSED.code();
        }
        if (!agreed(going)) {
            return Pgctl.FAILED;
        }
        List<Outcome> outcomes = new ArrayList<>(move(going));
        while (outcomes.size() < groups.size()) {
            outcomes.add(Outcome.REFUSED);
        }
        long arrived = outcomes.stream().filter(outcome -> outcome == Outcome.MOVED).count();
        if (arrived == outcomes.size()) {
            terminal.good(
                    arrived + " of " + StatusCommand.count(outcomes.size(), "group") + " moved");
        } else {
            terminal.bad(
                    arrived + " of " + StatusCommand.count(outcomes.size(), "group") + " moved");
        }
        if (staying.stream().anyMatch(this::needsWord)) {
            terminal.say("  When " + from + " is off for sure:  " + withForce());
        }
        terminal.say("  See what is left to do:  pgctl status");
        return outcomes.stream().mapToInt(Outcome::code).max().orElse(0);
    }

    private List<Candidate> ask(List<Group> groups) {
        AtomicInteger answered = new AtomicInteger();
        try (WaitingLine waitingLine =
                new WaitingLine(terminal, "checking " + groups.size() + " groups")) {
            Attempts<Group, Candidate> asked =
                    Attempts.of(
                            groups,
                            group -> {
                                Candidate candidate =
                                        ask(new GroupName(group.namespace(), group.name()));
                                waitingLine.now(
                                        "checked "
                                                + answered.incrementAndGet()
                                                + " of "
                                                + groups.size()
                                                + " groups");
                                return candidate;
                            });
            describeFailures(asked.failed(), Group::id);
            return List.copyOf(asked.done().values());
        }
    }

    /** Groups without an answer. The others move without them. */
    private <A> void describeFailures(Map<A, Failure> failed, Function<A, String> name) {
        failed.entrySet().stream()
                .limit(NAMED)
                .forEach(
                        one ->
                                terminal.bad(
                                        name.apply(one.getKey())
                                                + " cannot go: "
                                                + one.getValue().sentence()));
        if (failed.size() > NAMED) {
            terminal.bad(
                    StatusCommand.count(failed.size() - NAMED, "more group")
                            + " cannot go, for reasons like these");
        }
    }

    private Candidate ask(GroupName group) {
        OrderLocation location = OrderLocation.find(clusters, group, target);
        Wish wish =
                new Wish(target, emergency, options.force, options.partial, false, options.reason);
        FailoverStatus answer =
                location.ask(wish, clusters.settings(), _ -> {}, options.timeout, false);
        return new Candidate(location, wish, answer);
    }

    private void describe(List<Candidate> going) {
        if (!going.isEmpty()) {
            terminal.warning("FAILOVER OPERATION");
            terminal.say("Source: " + from);
            terminal.say("Target: " + going.getFirst().preflight().targetCluster());
            Table table = new Table("GROUP", "VMS", "COST");
            for (Candidate one : going) {
                table.row(
                        one.location().name().toString(),
                        one.location().group().map(group -> "" + group.size()).orElse("?"),
                        Progress.cost(one.preflight()));
            }
            table.lines().forEach(terminal::say);
            for (Candidate one : going) {
                Outcome.leftBehind(one.preflight())
                        .forEach(vm -> FailoverSummary.behind(terminal, vm));
            }
        }
    }

    /**
     * Says once what holds for many groups, so that what to do is not lost among hundreds of lines.
     */
    private void describeRefusals(List<Candidate> staying) {
        List<Candidate> unconfirmed = staying.stream().filter(this::needsWord).toList();
        if (!unconfirmed.isEmpty()) {
            terminal.bad(
                    StatusCommand.count(unconfirmed.size(), "group")
                            + " cannot go yet, because nothing proves that "
                            + from
                            + " has stopped: "
                            + names(unconfirmed)
                            + "\nMake sure that "
                            + from
                            + " is off: power it off, or cut its storage network. Then type: "
                            + withForce());
        }
        Map<String, List<Candidate>> others =
                staying.stream()
                        .filter(one -> !needsWord(one))
                        .collect(
                                Collectors.groupingBy(
                                        one -> Outcome.reason(one.preflight()),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        others.forEach(
                (reason, those) -> {
                    those.stream().limit(NAMED).forEach(this::describeRefusal);
                    if (those.size() > NAMED) {
                        terminal.bad(
                                StatusCommand.count(those.size() - NAMED, "more group")
                                        + " cannot go: "
                                        + reason);
                    }
                    terminal.say("  More:  pgctl explain " + reason);
                });
    }

    private void describeRefusal(Candidate one) {
        terminal.bad(
                one.location().name()
                        + " cannot go: "
                        + FailoverSummary.plain(one.preflight())
                                .lines()
                                .limit(2)
                                .collect(Collectors.joining("\n")));
    }

    private boolean needsWord(Candidate refused) {
        return !options.force && Outcome.reason(refused.preflight()).equals(NEEDS_WORD);
    }

    private String withForce() {
        return "pgctl failover --all --from "
                + from
                + explicitTarget
                + " --emergency --force"
                + (clusters.namespace == null ? "" : " -n " + clusters.namespace);
    }

    private static String names(List<Candidate> groups) {
        return groups.stream()
                        .limit(NAMED)
                        .map(one -> one.location().name().toString())
                        .collect(Collectors.joining(", "))
                + (groups.size() > NAMED ? " and " + (groups.size() - NAMED) + " more" : "");
    }

    private boolean agreed(List<Candidate> going) {
        boolean loses = going.stream().anyMatch(Candidate::loses);
        if (options.acceptLoss || (options.yes && !loses)) {
            return true;
        }
        if (!terminal.interactive()) {
            terminal.error(
                    "pgctl: nothing was changed: there is no terminal to ask on. Add "
                            + (loses ? "--accept-loss" : "--yes"));
            return false;
        }
        return terminal.confirm("Move " + StatusCommand.count(going.size(), "group") + "?");
    }

    private List<Outcome> move(List<Candidate> going) {
        AtomicInteger ended = new AtomicInteger();
        long began = System.nanoTime();
        Attempts<Candidate, String> orders =
                Attempts.of(going, one -> one.location().order(one.wish(), clusters.settings()));
        describeFailures(orders.failed(), one -> one.location().name().toString());
        Map<Candidate, String> ordered = orders.done();
        if (options.noWait) {
            ordered.values().forEach(name -> terminal.good("Ordered as failover/" + name));
            return ordered.keySet().stream().map(_ -> Outcome.MOVED).toList();
        }
        try (WaitingLine waitingLine =
                        new WaitingLine(terminal, "moving " + ordered.size() + " groups");
                CommandPrompt prompt = new CommandPrompt(terminal)) {
            List<Callable<Outcome>> watches = new ArrayList<>();
            ordered.forEach(
                    (one, failover) ->
                            watches.add(
                                    () -> {
                                        Outcome outcome = follow(one, failover, began, prompt);
                                        waitingLine.now(
                                                ended.incrementAndGet()
                                                        + " of "
                                                        + ordered.size()
                                                        + " ended");
                                        return outcome;
                                    }));
            return ClusterSurvey.together(watches);
        }
    }

    private Outcome follow(Candidate one, String failover, long began, CommandPrompt prompt) {
        try {
            return untilEnd(one, failover, began, prompt);
        } catch (Failure e) {
            terminal.bad(one.location().name() + " is no longer followed: " + e.sentence());
            return Outcome.NO_ANSWER;
        }
    }

    private Outcome untilEnd(Candidate one, String failover, long began, CommandPrompt prompt) {
        Optional<FailoverStatus> end =
                one.location()
                        .watch(failover)
                        .untilEnd(
                                prompt::accept,
                                _ -> {},
                                options.timeout == null
                                        ? null
                                        : Duration.ofSeconds(options.timeout));
        if (end.isEmpty()) {
            terminal.bad(one.location().name() + " still moves: pgctl status");
            return Outcome.NO_ANSWER;
        }
        FailoverStatus status = end.get();
        Outcome outcome = Outcome.of(status);
        if (Outcome.isCompleted(status)) {
            terminal.good(
                    one.location().name()
                            + " runs on "
                            + status.targetCluster()
                            + " ("
                            + FailoverWatch.secondsSince(began)
                            + " s; "
                            + Progress.cost(status)
                            + ")");
            Outcome.leftBehind(status).forEach(vm -> FailoverSummary.behind(terminal, vm));
        } else {
            terminal.bad(one.location().name() + ": " + Objects.requireNonNull(status.message()));
        }
        return outcome;
    }
}
