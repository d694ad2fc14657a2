package io.siterecovery.simulator.world;

import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Faults of single nodes: lost power, an unloaded DRBD module, and broken replication links. */
public final class Hosts {

    private final World world;
    private final EventQueue events;
    private final RunTrace trace;
    private final Map<String, StartupTaint> startupTaints = new TreeMap<>();
    private final Set<String> withoutModule = new TreeSet<>();
    private final Set<String> lost = new TreeSet<>();
    private final Set<String> off = new TreeSet<>();
    private final Map<String, Map<String, String>> formerPrimaries = new TreeMap<>();
    private final Map<String, Integer> boots = new TreeMap<>();
    private Optional<Duration> longestWait = Optional.empty();

    Hosts(World world, EventQueue events, RunTrace trace) {
        this.world = world;
        this.events = events;
        this.trace = trace;
    }

    /** Plants a bug: starting nodes are untainted after this time, without a release. */
    public void openAfter(Optional<Duration> wait) {
        longestWait = wait;
    }

    /** Takes down a host and everything on it until {@link #restore} is called. */
    public void lose(String node) {
        power(node, false);
        lost.add(node);
        world.kubeVirt(world.layout().siteOf(node)).scheduler().exclude(node, true);
        agent(node).lost(true);
    }

    /** Notes which host of a site has which resources as Primary, as its agents do. */
    private void notePrimaries(String site) {
        world.resources()
                .values()
                .forEach(
                        r ->
                                r.primaries()
                                        .filter(replica -> replica.site.equals(site))
                                        .forEach(
                                                on ->
                                                        formerPrimaries(site)
                                                                .put(r.name(), on.node)));
    }

    /** The node of a site on which each resource was last Primary when a host there died. */
    Map<String, String> formerPrimaries(String site) {
        return formerPrimaries.computeIfAbsent(site, _ -> new TreeMap<>());
    }

    /**
     * A node loses its replication network, first towards the other site or everywhere at once; the
     * rest of it works.
     */
    public void cable(String node, boolean far, boolean near) {
        trace.log(
                "network",
                () ->
                        node
                                + (near
                                        ? " is cut off from all replicas"
                                        : far
                                                ? " is cut off from replicas elsewhere"
                                                : " reaches all replicas again"));
        for (DrbdResource resource : world.resources().values()) {
            if (resource.isOn(node)) {
                resource.on(node).farCut = far;
                resource.on(node).nearCut = near;
                resource.reconsiderLinks();
            }
        }
    }

    /** Clears permanent faults of the host. */
    public void restore(String node) {
        world.kubeVirt(world.layout().siteOf(node)).scheduler().exclude(node, false);
        if (world.resources().values().stream().anyMatch(r -> r.isOn(node) && r.on(node).farCut)) {
            cable(node, false, false);
        }
        if (lost.remove(node)) {
            agent(node).lost(false);
            power(node, true);
        } else if (withoutModule.contains(node)) {
            module(node, true);
        }
    }

    /** Loads or unloads DRBD's module. It can be unloaded only if no disk is in use. */
    public void module(String node, boolean loaded) {
        List<Replica> replicas =
                world.resources().values().stream()
                        .filter(r -> r.isOn(node))
                        .map(r -> r.on(node))
                        .toList();
        if (replicas.stream().anyMatch(Replica::isPrimary)) {
            return;
        }
        trace.log("power", () -> node + (loaded ? " loads" : " unloads") + " the DRBD module");
        if (loaded) {
            withoutModule.remove(node);
        } else {
            withoutModule.add(node);
        }
        replicas.forEach(r -> r.resource.power(r, loaded));
        agent(node).module(loaded);
        world.kubeVirt(world.layout().siteOf(node)).scheduler().exclude(node, !loaded);
    }

    /** Whether the node has just started and does not accept VMs yet. */
    public boolean isStartingUp(String node) {
        return Optional.ofNullable(startupTaints.get(node))
                .filter(StartupTaint::isWaiting)
                .isPresent();
    }

    /** Whether a node of the site is tainted while a guest there is still shutting down. */
    public boolean waitsForSlowGuest(String site) {
        return world.layout().nodes(site).stream().anyMatch(node -> isOn(node) && !isOpen(node))
                && world.kubeVirt(site).guests().anyMatch(guest -> guest.stubborn && !guest.off);
    }

    boolean isOpen(String node) {
        return isOn(node)
                && Optional.ofNullable(startupTaints.get(node))
                        .filter(StartupTaint::isClosed)
                        .isEmpty();
    }

    /** How often the node has been powered on again. */
    public int boots(String node) {
        return boots.getOrDefault(node, 0);
    }

    public boolean isOn(String node) {
        return !off.contains(node);
    }

    private Agent agent(String node) {
        Agent agent = world.agents().get(node);
        if (agent == null) {
            throw new IllegalArgumentException(node);
        }
        return agent;
    }

    public void power(String node, boolean on) {
        if (lost.contains(node)) {
            return;
        }
        trace.log("power", () -> node + (on ? " is back" : " is off"));
        KubeVirt kubeVirt = world.kubeVirt(world.layout().siteOf(node));
        Agent agent = world.agents().get(node);
        if (off.remove(node) && on) {
            boots.merge(node, 1, Integer::sum);
        }
        if (!on) {
            off.add(node);
            notePrimaries(world.layout().siteOf(node));
            kubeVirt.lost(node);
        }
        boolean up = on && !withoutModule.contains(node);
        world.resources().values().stream()
                .filter(r -> r.isOn(node))
                .forEach(r -> r.power(r.on(node), up));
        Optional.ofNullable(startupTaints.remove(node)).ifPresent(StartupTaint::stop);
        if (agent != null && on) {
            StartupTaint taint = new StartupTaint(world, node, events, longestWait);
            startupTaints.put(node, taint);
            taint.reconcile();
            agent.start();
            kubeVirt.back(node);
        } else if (agent != null) {
            agent.stop();
        }
    }
}
