package io.siterecovery.simulator;

import io.siterecovery.failover.core.diagnosis.AutomaticResponse.Answer.Order;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.control.Write;
import io.siterecovery.simulator.control.WriteInterceptor;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Agent;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Injects faults for a time, and ends them all afterwards. */
final class Troubles implements WriteInterceptor {

    private static final long SECOND = EventQueue.SECOND;
    private static final double AT_A_MOMENT_THAT_MATTERS = 0.1;
    private static final int FAULTS_OF_ACTIONS = 4;
    private static final Map<Trouble, Quirk> QUIRKS =
            Map.of(
                    Trouble.TIMEOUTS,
                    Quirk.NOTICES_LATE,
                    Trouble.FREEZES,
                    Quirk.SUSPENDS_IO,
                    Trouble.BITMAPS,
                    Quirk.STALE_BITMAPS);

    private final EventQueue agenda;
    private final RandomSource dice;
    private final RunTrace story;
    private final World world;
    private final Network network;
    private final Set<Trouble> wanted;
    private final long until;
    private final Set<String> off = new HashSet<>();
    private final Set<String> unreached = new HashSet<>();
    private Consumer<String> siteLost = site -> {};
    private @Nullable ControlPlane control;
    private boolean over;

    Troubles(
            EventQueue agenda,
            RandomSource dice,
            RunTrace story,
            World world,
            Network network,
            Set<Trouble> wanted,
            long until) {
        this.agenda = agenda;
        this.dice = dice;
        this.story = story;
        this.world = world;
        this.network = network;
        this.wanted = wanted;
        this.until = until;
    }

    /** Sets a listener for the loss of a site. */
    void whenSiteIsLost(Consumer<String> told) {
        siteLost = told;
    }

    void begin(ControlPlane processes) {
        control = processes;
        if (!Collections.disjoint(wanted, Trouble.delayingFacts())) {
            world.delayFacts();
        }
        QUIRKS.forEach(
                (trouble, quirk) -> {
                    if (has(trouble)) {
                        world.add(quirk);
                    }
                });
        if (has(Trouble.CALLS)) {
            network.unreliable(dice.of(List.of(0.01, 0.03, 0.1)));
        }
        if (has(Trouble.TOPICS)) {
            world.broker().slow(0.03);
        }
        if (has(Trouble.STUBBORN)) {
            List.of(World.EAST, World.WEST)
                    .forEach(site -> world.kubeVirt(site).stubborn(dice.of(List.of(0.1, 0.5))));
        }
        if (has(Trouble.ACTIONS)) {
            // These faults outlast the others: most actions are requested only afterwards.
            world.agents().values().forEach(agent -> agent.actions().inject(FAULTS_OF_ACTIONS));
        }
        if (has(Trouble.CLOCKS)) {
            processes.clocksOff(dice.of(List.of(200 * EventQueue.MILLI, 2 * SECOND)));
        }
        every(Trouble.OUTAGES, 25, this::outage);
        every(Trouble.WATCHES, 8, () -> processes.breakSomeWatch());
        every(Trouble.BROKER, 30, this::brokerAway);
        every(Trouble.CRASHES, 20, this::crash);
        every(Trouble.PAUSES, 20, () -> pause(processes.current()));
        every(Trouble.REPLICATION, 25, this::cut);
        every(Trouble.NODES, 40, this::nodeOff);
        every(Trouble.AGENTS, 15, this::agentEnds);
        every(Trouble.SITES, 30, this::siteLost);
        every(Trouble.HUB, 60, this::hubCutOff);
        every(Trouble.VERIFY, 10, this::verify);
        every(Trouble.STANDALONE, 40, this::standAlone);
    }

    double watchTrouble() {
        return !over && has(Trouble.WATCHES) ? 0.05 : 0;
    }

    double topicTrouble() {
        return !over && has(Trouble.TOPICS) ? 0.05 : 0;
    }

    boolean has(Trouble trouble) {
        return wanted.contains(trouble);
    }

    /** Ends all faults. */
    void end() {
        over = true;
        story.tell("", () -> "— from here on everything works —");
        network.unreliable(0);
        List.of(World.EAST, World.WEST, World.QUORUM).forEach(c -> network.down(c, false));
        world.outageEnds();
        world.replicationCut(false);
        List.copyOf(unreached).forEach(this::siteBack);
        List.copyOf(off).forEach(this::nodeOn);
        world.agents().values().stream().filter(a -> !a.alive()).forEach(Agent::start);
        world.broker().away(false);
        world.broker().slow(0);
        ControlPlane processes = processes();
        processes.processes().forEach(Process::goOn);
        if (!processes.current().alive()) {
            processes.start();
        }
        processes.retireAllButLast();
        processes.mendWatches();
    }

    private ControlPlane processes() {
        if (control == null) {
            throw new IllegalStateException("not begun");
        }
        return control;
    }

    /** Injects some faults exactly when a GroupOwnership or a Failover is written. */
    private void murphy(Write write) {
        String kind = write.key().kind().kind();
        boolean matters = kind.equals("GroupOwnership") || kind.equals("Failover");
        if (!matters || !dice.chance(AT_A_MOMENT_THAT_MATTERS)) {
            return;
        }
        List<Runnable> able = new ArrayList<>();
        add(able, Trouble.OUTAGES, this::outage);
        add(able, Trouble.WATCHES, () -> processes().breakSomeWatch());
        add(able, Trouble.BROKER, this::brokerAway);
        add(able, Trouble.PAUSES, () -> pause(processes().current()));
        add(able, Trouble.REPLICATION, this::cut);
        add(able, Trouble.NODES, this::nodeOff);
        add(able, Trouble.AGENTS, this::agentEnds);
        add(able, Trouble.SITES, this::siteLost);
        if (!able.isEmpty()) {
            Runnable what = dice.of(able);
            agenda.after(
                    dice.around(100 * EventQueue.MILLI),
                    () -> {
                        if (!over) {
                            what.run();
                        }
                    });
        }
    }

    private void add(List<Runnable> able, Trouble trouble, Runnable what) {
        if (has(trouble)) {
            able.add(what);
        }
    }

    private void every(Trouble trouble, int meanSeconds, Runnable what) {
        if (has(trouble)) {
            long next = dice.between(0, 2 * meanSeconds * 1000) * EventQueue.MILLI;
            if (agenda.micros() + next < until) {
                agenda.after(
                        next,
                        () -> {
                            if (!over) {
                                what.run();
                                every(trouble, meanSeconds, what);
                            }
                        });
            }
        }
    }

    private void outage() {
        String cluster = dice.of(List.of(World.EAST, World.WEST, World.QUORUM));
        story.tell("network", () -> cluster + " does not answer");
        network.down(cluster, true);
        later(
                1,
                40,
                () -> {
                    story.tell("network", () -> cluster + " answers again");
                    network.down(cluster, false);
                    world.outageEnds();
                });
    }

    /** Switches off a site, or disconnects it while its VMs continue. */
    private void siteLost() {
        String site = dice.chance(0.7) ? World.EAST : World.WEST;
        if (!unreached.isEmpty()) {
            return;
        }
        boolean dark = dice.chance(0.5);
        story.tell("site", () -> site + (dark ? " goes dark" : " is cut off"));
        unreached(site);
        if (!dark) {
            world.replicationCut(true);
        }
        for (String node : world.layout().nodes(site)) {
            if (dark && off.add(node)) {
                world.hosts().power(node, false);
            }
        }
        siteLost.accept(site);
        later(20, world.layout().automatic() ? 180 : 60, () -> siteBack(site));
    }

    private void hubCutOff() {
        if (unreached.isEmpty()) {
            story.tell("site", () -> "the hub hears of neither site");
            List<String> sites = List.of(World.EAST, World.WEST);
            sites.forEach(this::unreached);
            later(80, 160, () -> sites.forEach(this::siteBack));
        }
    }

    private void unreached(String site) {
        unreached.add(site);
        world.reached(site, false);
        network.down(site, true);
        world.layout().nodes(site).forEach(node -> agent(node).stop());
    }

    private void siteBack(String site) {
        if (unreached.remove(site)) {
            story.tell("site", () -> site + " is back");
            world.reached(site, true);
            world.replicationCut(false);
            network.down(site, false);
            for (String node : world.layout().nodes(site)) {
                nodeOn(node);
                if (!agent(node).alive()) {
                    agent(node).start();
                }
            }
        }
    }

    private Agent agent(String node) {
        Agent agent = world.agents().get(node);
        if (agent == null) {
            throw new IllegalArgumentException(node);
        }
        return agent;
    }

    private void brokerAway() {
        story.tell("broker", () -> "is away");
        world.broker().away(true);
        later(
                1,
                15,
                () -> {
                    story.tell("broker", () -> "is back");
                    world.broker().away(false);
                });
    }

    private void cut() {
        world.replicationCut(true);
        later(
                1,
                25,
                () -> {
                    if (unreached.isEmpty()) {
                        world.replicationCut(false);
                    }
                });
    }

    /** As after a mismatch of options, or an administrator's {@code disconnect}. */
    private void standAlone() {
        DrbdResource resource = dice.of(List.copyOf(world.resources().values()));
        Replica one = dice.of(resource.replicas());
        Replica other = dice.of(resource.replicas());
        if (one.isUp() && other.isUp() && !one.equals(other)) {
            story.tell("drbd", () -> one + " is StandAlone toward " + other.node());
            resource.commands().disconnect(one, other);
        }
    }

    /** Some verifications take hours. */
    private void verify() {
        DrbdResource resource = dice.of(List.copyOf(world.resources().values()));
        long takes = dice.between(10, 1000) * SECOND;
        story.tell("drbd", () -> "verifies " + resource.name() + " for " + takes / SECOND + " s");
        resource.commands().verify(takes);
    }

    private void nodeOff() {
        String node = dice.of(List.copyOf(world.agents().keySet()));
        if (off.add(node)) {
            world.hosts().power(node, false);
            later(3, 40, () -> nodeOn(node));
        }
    }

    private void nodeOn(String node) {
        if (off.remove(node)) {
            world.hosts().power(node, true);
        }
    }

    private void agentEnds() {
        Agent agent = dice.of(List.copyOf(world.agents().values()));
        if (agent.alive() && !off.contains(agent.node())) {
            story.tell("agent", () -> agent.node() + " ends");
            agent.stop();
            later(
                    1,
                    15,
                    () -> {
                        boolean reached = !unreached.contains(world.layout().siteOf(agent.node()));
                        if (reached && !off.contains(agent.node()) && !agent.alive()) {
                            story.tell("agent", () -> agent.node() + " starts");
                            agent.start();
                        }
                    });
        }
    }

    private void later(int fromSeconds, int toSeconds, Runnable what) {
        agenda.after(
                dice.between(fromSeconds * 1000, toSeconds * 1000) * EventQueue.MILLI,
                () -> {
                    if (!over) {
                        what.run();
                    }
                });
    }

    private void crash() {
        Process process = processes().current();
        process.kill();
        replace(process);
    }

    /** The same instance is started again at once, or another one takes over after a while. */
    private void replace(Process dead) {
        if (dice.chance(0.5)) {
            later(
                    0,
                    5,
                    () -> {
                        if (processes().current().equals(dead)) {
                            processes().start();
                        }
                    });
        } else {
            processes().takeOverFrom(dead);
        }
    }

    private void pause(Process process) {
        process.pause(dice.between(200, 40_000) * EventQueue.MILLI);
        processes().takeOverFrom(process);
    }

    @Override
    public Order beforeWrite(Process process, String cluster, Write write) {
        if (over || control == null) {
            return Order.GO_ON;
        }
        murphy(write);
        if (has(Trouble.PAUSES) && dice.chance(0.01)) {
            pause(process);
            return Order.GO_ON;
        }
        if (has(Trouble.CRASHES) && dice.chance(0.01)) {
            replace(process);
            return dice.chance(0.5) ? Order.END_BEFORE : Order.END_AFTER;
        }
        return has(Trouble.CALLS) && dice.chance(0.01) ? Order.LOSE_THE_ANSWER : Order.GO_ON;
    }
}
