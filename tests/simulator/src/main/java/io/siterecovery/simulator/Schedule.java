package io.siterecovery.simulator;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.World;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Runs one seed from the first event to the verdict. */
public final class Schedule {

    private static final long SECOND = EventQueue.SECOND;

    /**
     * After the last fault, all operations must end within this time, by the product's own
     * deadlines.
     */
    private static final long TIMEOUT = 700 * SECOND;

    /** Longer than a full pass. */
    private static final long QUIET = 310 * SECOND;

    /** Shorter after a rescue, because all other schedules check the full time. */
    private static final long QUIET_AFTER_A_RESCUE = 20 * SECOND;

    private static final long IDLE = 3_600 * SECOND;

    /** In seconds. After a minute of silence groups leave a lost site automatically. */
    private static final long TIME_TO_RESPOND = 150;

    private static final long MOST_STEPS = 500_000;

    private final long seed;
    private final EventQueue agenda = new EventQueue();
    private final RunTrace story;
    private final World world;
    private final ControlPlane control;
    private final Troubles troubles;
    private final VmOwners people;
    private final UserChanges changes;
    private final Operators operators;
    private final Oracle oracle;
    private final Optional<NodeClosures> closures;
    private final Optional<Rescue> rescue;
    private final Optional<EarlyReturn> earlyReturn;
    private final long chaosEnds;

    /** Whether there are no faults, so that all orders must be carried out. */
    private final boolean calm;

    /**
     * Whether no fault is permitted in any seed. The control plane is then also checked while idle.
     */
    private final boolean undisturbed;

    private long steps;

    /**
     * @param allowed the faults of which each seed draws some
     * @param tell whether to write the trace
     */
    public Schedule(long seed, Set<Trouble> allowed, Bugs bugs, boolean tell) {
        this.seed = seed;
        RandomSource dice = new RandomSource(seed);
        story = new RunTrace(agenda, tell);
        Set<Trouble> wanted = draw(allowed, dice.fork());
        Layout drawn = Layout.any(dice.fork());
        // A separate source of random numbers, so that later draws do not depend on it.
        Layout layout = layout(drawn, wanted, new RandomSource(~seed));
        calm = Trouble.harmless().containsAll(wanted) && !layout.unclear();
        undisturbed = allowed.isEmpty();
        boolean lost = wanted.contains(Trouble.SITES) || wanted.contains(Trouble.HUB);
        long chaos = dice.between(20, wanted.contains(Trouble.RESCUES) ? 40 : 90);
        chaosEnds = (chaos + (layout.automatic() && lost ? TIME_TO_RESPOND : 0)) * SECOND;
        story.tell(
                "", () -> "seed " + seed + ": " + wanted + " until " + chaosEnds / SECOND + " s");
        story.tell("", () -> layout.toString());
        world = new World(layout, agenda, dice.fork(), story);
        world.hosts().openAfter(bugs.longestWait());
        world.agents()
                .values()
                .forEach(agent -> bugs.skippedCheck().ifPresent(agent.actions()::skip));
        RandomSource setting = new RandomSource(-seed);
        for (String deployment : layout.deployments()) {
            if (setting.chance(0.5) || wanted.contains(Trouble.ACTIONS)) {
                story.tell("", () -> deployment + " has drbdActions: Agent");
                world.letAgentsAct(deployment);
            }
        }
        oracle = new Oracle(world, agenda, story);
        Network network = new Network(dice.fork());
        troubles = new Troubles(agenda, dice.fork(), story, world, network, wanted, chaosEnds);
        control =
                new ControlPlane(
                        agenda,
                        dice.fork(),
                        story,
                        new ProcessEnvironment(
                                world,
                                network,
                                troubles,
                                bugs,
                                troubles::watchTrouble,
                                troubles::topicTrouble,
                                oracle::called,
                                oracle.isolation()::published));
        RandomSource human = dice.fork();
        people = new VmOwners(agenda, human, story, world, chaosEnds);
        changes = new UserChanges(agenda, human, story, world, chaosEnds);
        operators = new Operators(agenda, human, story, world, chaosEnds);
        RandomSource when = dice.fork();
        closures =
                wanted.contains(Trouble.TAINTS)
                        ? Optional.of(
                                new NodeClosures(agenda, dice.fork(), story, world, chaosEnds))
                        : Optional.empty();
        rescue =
                wanted.contains(Trouble.RESCUES)
                        ? Optional.of(
                                new Rescue(
                                        agenda,
                                        dice.fork(),
                                        story,
                                        world,
                                        network,
                                        oracle.rescue(),
                                        wanted,
                                        chaosEnds))
                        : Optional.empty();
        earlyReturn =
                rescue.isPresent() && allowed.contains(Trouble.RETURNS)
                        ? Optional.of(
                                new EarlyReturn(agenda, new RandomSource(~seed), world, control))
                        : Optional.empty();
        if (wanted.contains(Trouble.DISKS)) {
            long latest = rescue.map(Rescue::at).orElse(15 * SECOND) - 10 * SECOND;
            Reinstallation again = new Reinstallation(agenda, dice.fork(), story, world, chaosEnds);
            agenda.after(when.between(4 * SECOND, latest), again::begin);
        }
        if (wanted.contains(Trouble.CLAIMS)) {
            // Faults of calls, watches and instances may delay the status for any time.
            ClaimDeletion.Expectation told =
                    Collections.disjoint(wanted, EnumSet.range(Trouble.CALLS, Trouble.STUBBORN))
                            ? oracle.rescue()::deleted
                            : (_, _, _) -> {};
            ClaimDeletion deletion =
                    new ClaimDeletion(agenda, dice.fork(), story, world, chaosEnds, told);
            agenda.after(when.between(5 * SECOND, 7 * SECOND), deletion::begin);
        }
        if (rescue.isEmpty() || wanted.contains(Trouble.ORDERS)) {
            agenda.after(when.between(2000, 15_000) * EventQueue.MILLI, operators::firstOrder);
        }
    }

    private static Layout layout(Layout drawn, Set<Trouble> wanted, RandomSource dice) {
        Layout layout = wanted.contains(Trouble.TAINTS) ? drawn.crowded() : drawn;
        if (wanted.contains(Trouble.RESCUES)) {
            layout = Disaster.layout(layout, wanted);
        }
        if (wanted.contains(Trouble.DISKS)) {
            layout = layout.emptied();
        }
        if (wanted.contains(Trouble.UNREACHABLE)) {
            return layout.withTieBreaker(Layout.NOWHERE);
        }
        return wanted.contains(Trouble.TIEBREAKERS)
                ? layout.withTieBreaker(dice.of(List.of(World.EAST, World.WEST)))
                : layout;
    }

    /** Draws the faults of a seed: none, some or all. */
    private static Set<Trouble> draw(Set<Trouble> allowed, RandomSource dice) {
        double share = dice.of(List.of(0.0, 0.15, 0.3, 0.6));
        Set<Trouble> wanted = EnumSet.noneOf(Trouble.class);
        // One more draw would change what each seed means.
        for (Trouble trouble : EnumSet.range(Trouble.CALLS, Trouble.REQUESTS)) {
            if (dice.chance(share) && allowed.contains(trouble)) {
                wanted.add(trouble);
            }
        }
        if (allowed.contains(Trouble.RESCUES)) {
            wanted.add(Trouble.RESCUES);
        }
        if (allowed.contains(Trouble.CHANGES)) {
            wanted.add(Trouble.CHANGES);
        }
        return wanted;
    }

    public Outcome run() {
        try {
            play();
        } catch (RuntimeException e) {
            oracle.found("Bug", stack(e));
        }
        return new Outcome(
                seed, oracle.violation(), steps, agenda.micros() / 1e6, ends(), story.lines());
    }

    private void play() {
        troubles.begin(control);
        if (troubles.has(Trouble.GIT)) {
            people.gitTool();
        }
        if (troubles.has(Trouble.PEOPLE)) {
            people.meddle();
        }
        if (troubles.has(Trouble.RECORDS)) {
            people.dropRecords();
        }
        if (troubles.has(Trouble.MEMBERS)) {
            people.changeMembers();
        }
        if (troubles.has(Trouble.CHANGES)) {
            changes.start();
        }
        if (troubles.has(Trouble.ORDERS)) {
            operators.moreOrders();
        }
        if (troubles.has(Trouble.EMERGENCIES)) {
            troubles.whenSiteIsLost(operators::emergency);
            operators.panic();
        }
        closures.ifPresent(NodeClosures::begin);
        rescue.ifPresent(Rescue::begin);
        control.start();
        until(chaosEnds);
        if (failed()) {
            return;
        }
        troubles.end();
        closures.ifPresent(NodeClosures::end);
        rescue.ifPresent(
                r ->
                        r.run(
                                this::until,
                                this::failed,
                                () -> earlyReturn.ifPresent(EarlyReturn::begin)));
        earlyReturn.ifPresent(early -> until(agenda.micros() + early.length()));
        operators.repairUntilQuiet();
        long deadline = agenda.micros() + TIMEOUT;
        while (!settled() && agenda.micros() < deadline && !failed()) {
            until(agenda.micros() + 5 * SECOND);
        }
        // The last edits of users and slow guests still have consequences.
        until(agenda.micros() + 30 * SECOND);
        while (!isQuiet() && agenda.micros() < deadline + 3 * QUIET && !failed()) {
            until(oracle.lastWrite() + quiet());
        }
        if (!failed()) {
            if (!isQuiet()) {
                oracle.found("I9", "still writing long after everything has settled");
            }
            oracle.end().check();
            oracle.rescue().check();
            if (calm) {
                oracle.end().checkCalm();
            }
            if (undisturbed) {
                idle();
            }
        }
    }

    private void idle() {
        long before = oracle.lastWrite();
        until(agenda.micros() + IDLE);
        if (oracle.lastWrite() != before) {
            oracle.found("I9", "writing in an hour in which nothing happens");
        }
    }

    private boolean isQuiet() {
        return agenda.micros() - oracle.lastWrite() >= quiet();
    }

    private long quiet() {
        return rescue.isPresent() ? QUIET_AFTER_A_RESCUE : QUIET;
    }

    /** A node that starts waits up to two minutes for a peer that never connects. */
    private boolean settled() {
        return oracle.end().open().isEmpty()
                && !oracle.end().anyLocked()
                && oracle.end().unrepaired().isEmpty()
                && world.agents().keySet().stream().noneMatch(world.hosts()::isStartingUp);
    }

    private boolean failed() {
        return oracle.violation().isPresent();
    }

    private void until(long micros) {
        while (!failed() && agenda.step(micros)) {
            oracle.look();
            if (++steps > MOST_STEPS) {
                oracle.found("I9", "no end after " + steps + " steps");
            }
        }
    }

    private Map<String, Integer> ends() {
        Map<String, Integer> ends = new TreeMap<>();
        world.at(World.QUORUM)
                .list(ResourceKind.FAILOVER, null)
                .forEach(f -> ends.merge(end(f), 1, Integer::sum));
        return ends;
    }

    private static String end(io.siterecovery.simulator.world.Stored failover) {
        String state = failover.text("status", "state");
        for (var condition : failover.at("status", "conditions")) {
            if (condition.path("type").asText().equals("Succeeded")) {
                return state + " " + condition.path("reason").asText();
            }
        }
        return state.isEmpty() ? "open" : state;
    }

    static String stack(Throwable thrown) {
        StringBuilder text = new StringBuilder(thrown.toString());
        for (Throwable t = thrown; t != null; t = t.getCause()) {
            text.append("\n  ").append(t);
            for (StackTraceElement frame : t.getStackTrace()) {
                if (frame.getClassName().startsWith("io.siterecovery")) {
                    text.append("\n    at ").append(frame);
                }
            }
        }
        return text.toString();
    }

    Optional<Violation> violation() {
        return oracle.violation();
    }
}
