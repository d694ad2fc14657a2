package io.siterecovery.agent.core;

import io.siterecovery.agent.core.FormerPrimaries.Hold;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a node stays tainted against new pods after it starts.
 *
 * <p>The taint is removed when every resource is Connected, or with a warning after a timeout. It
 * stays indefinitely while a resource that was Primary at this site may be in use at the other one:
 * see {@link FormerPrimaries} and, after a reboot, {@link UnconfirmedVms}.
 */
public final class NodeReadiness {

    /** If no new resource appears for this long, the list of resources is considered complete. */
    static final Duration SETTLED = Duration.ofSeconds(10);

    /**
     * The state that a previous run of the agent stored on the Node.
     *
     * @param own resources that were Primary on this node
     * @param nearby resources that were Primary on other nodes of this cluster
     * @param demoted resources that were last Primary at this site, and are Secondary
     * @param moved resources among these that the other site had taken over
     */
    public record Memory(
            Set<String> own, Set<String> nearby, Set<String> demoted, Set<String> moved) {
        public Memory {
            own = Set.copyOf(own);
            nearby = Set.copyOf(nearby);
            demoted = Set.copyOf(demoted);
            moved = Set.copyOf(moved);
        }
    }

    /**
     * The desired state of the node. An absent set of names is unknown, and leaves its annotation
     * unchanged.
     *
     * @param tainted whether the taint is set
     * @param primaries resources that are Primary on this node, or were and keep it tainted
     * @param nearby the same for the other nodes of this cluster
     * @param demoted other resources that were last Primary at this site
     * @param unreleased resources among these that the control plane can release
     * @param warning to publish now
     */
    public record DesiredState(
            boolean tainted,
            Optional<Set<String>> primaries,
            Optional<Set<String>> nearby,
            Optional<Set<String>> demoted,
            Optional<Set<String>> unreleased,
            Optional<Warning> warning) {}

    /** The subject of a warning. */
    public enum WarningReason {
        /** The taint is removed although some resources are not connected. */
        OPENED,
        /**
         * The taint stays because former Primaries may be in use on peers that have not connected.
         */
        PEERS_UNSEEN,
        /** The taint stays because former Primaries are in use at the other site. */
        IN_USE_ELSEWHERE,
        /** The taint stays because VMs that are set to run here may have failed over. */
        UNCONFIRMED
    }

    /**
     * A warning about the taint.
     *
     * @param reasons by resource
     */
    public record Warning(WarningReason kind, Map<String, String> reasons) {
        public Warning {
            reasons = new TreeMap<>(reasons);
        }
    }

    private final Instant started;
    private final Duration limit;
    private final PeerSites sites;
    private final FormerPrimaries former;
    private final NearbyPrimaries nearby;
    private final DemotedResources lastHere;
    private final UnconfirmedVms unconfirmed = new UnconfirmedVms();
    private final Set<String> warnedOf = new TreeSet<>();
    private @Nullable Set<String> expected;
    private Set<String> primaries = Set.of();
    private Map<String, String> unconnected = Map.of();
    private Set<String> present = Set.of();
    private Set<String> peers = Set.of();
    private List<DrbdResourceState> latest = List.of();
    private Instant appeared;
    private boolean complete;
    private boolean moduleIsMissing;
    private boolean open;

    public NodeReadiness(String node, Instant started, Duration limit) {
        this.started = started;
        this.limit = limit;
        this.sites = new PeerSites(node);
        this.former = new FormerPrimaries(node, sites);
        this.nearby = new NearbyPrimaries(sites);
        this.lastHere = new DemotedResources(sites);
        this.appeared = started;
    }

    /**
     * Takes in the Node's annotations.
     *
     * @param before the state from a previous run; only the first call has an effect
     * @param released resources that the control plane or a user has released since the agent
     *     started
     */
    public void nodeRead(Memory before, Set<String> released) {
        if (!former.areKnown()) {
            former.remember(before);
            lastHere.remember(before.own());
            lastHere.remember(before.nearby());
            lastHere.remember(before.demoted());
        }
        Set<String> forgotten = new TreeSet<>(held());
        former.release(released);
        unconfirmed.confirm(released);
        forgotten.removeAll(held());
        lastHere.forget(forgotten);
    }

    /** The node has rebooted since the taint was last removed, so its cluster must be surveyed. */
    public void nodeRebooted() {
        unconfirmed.nodeRebooted();
    }

    public boolean needsSurvey(Instant now) {
        return !open && unconfirmed.needSurvey(now);
    }

    public void surveyed(SiteSurvey survey, Instant now) {
        unconfirmed.surveyed(survey, now);
    }

    /** Peers whose cluster is not known yet. */
    public Set<String> unknownPeers() {
        return sites.unknown(peers);
    }

    /**
     * @param answers whether each peer is a node of this cluster; empty if that cannot be known
     */
    public void located(Map<String, Optional<Boolean>> answers) {
        sites.located(answers);
        observeNearby();
    }

    /** Sets the resources that an earlier run of the agent has published. */
    public void expect(Set<String> resources) {
        expected = new TreeSet<>(resources);
    }

    /** Sets whether the kernel has no DRBD module now. It may be loaded later. */
    public void moduleIsMissing(boolean missing) {
        moduleIsMissing = missing;
    }

    /**
     * Updates the state of the resources.
     *
     * @param told whether the stream has reported everything that exists
     */
    public void observe(boolean told, Collection<DrbdResourceState> states, Instant now) {
        complete = told;
        Set<String> primary = new TreeSet<>();
        Map<String, String> missing = new TreeMap<>();
        Set<String> names = new TreeSet<>();
        Set<String> hosts = new TreeSet<>();
        for (DrbdResourceState state : states) {
            String name = state.resource();
            names.add(name);
            if (state.role().is(Role.PRIMARY)
                    || (!reportsRole(state.role()) && primaries.contains(name))) {
                primary.add(name);
            }
            for (Peer peer : state.peers()) {
                hosts.add(peer.name());
                obstacle(peer)
                        .ifPresent(
                                why ->
                                        missing.merge(
                                                name,
                                                peer.name() + " is " + why,
                                                (one, other) -> one + ", " + other));
            }
        }
        if (!present.containsAll(names)) {
            appeared = now;
        }
        present = names;
        primaries = primary;
        peers = hosts;
        latest = List.copyOf(states);
        unconnected = missing;
        if (!open) {
            former.observe(states);
            unconfirmed.replicated(names);
        }
        observeNearby();
    }

    /**
     * DRBD 9.3.3 drops the connection if a VM opens the disk just as its resync begins, which can
     * leave every replica Outdated.
     */
    private static Optional<String> obstacle(Peer peer) {
        if (!peer.connection().is(ConnectionState.CONNECTED)) {
            return Optional.of(peer.connection().text());
        }
        return peer.volumes().stream()
                        .anyMatch(v -> v.replication().is(ReplicationState.WFBIT_MAP_T))
                ? Optional.of("starting a resync")
                : Optional.empty();
    }

    private void observeNearby() {
        if (complete) {
            nearby.observe(latest);
            lastHere.observe(latest, open);
        }
    }

    /** Decides about the taint. Must be called after each change and after some time. */
    public DesiredState decide(Instant now) {
        boolean overdue = !now.isBefore(started.plus(limit));
        Map<String, Hold> held = holds(overdue && complete);
        Optional<Warning> warning = Optional.empty();
        if (!open && held.isEmpty() && former.areKnown() && unconfirmed.areKnown()) {
            Map<String, String> waiting = waiting();
            boolean ready = waiting.isEmpty() && (hasNoDrbd() || everythingIsThere(now));
            open = ready || overdue;
            if (open && !waiting.isEmpty()) {
                warning = Optional.of(new Warning(WarningReason.OPENED, waiting));
            }
        }
        if (overdue && !warnedOf.containsAll(held.keySet())) {
            warnedOf.addAll(held.keySet());
            warning = Optional.of(new Warning(warningReason(held), reasons(held)));
        }
        Optional<Set<String>> own = memory(primaries, held, true);
        Optional<Set<String>> others = memory(nearby.names(), held, false);
        return new DesiredState(
                !open,
                own,
                others,
                own.map(names -> demoted(names, others.orElse(Set.of()))),
                unreleased(held, overdue),
                warning);
    }

    public boolean isOpen() {
        return open;
    }

    /** Resources for which a release has an effect. */
    public Set<String> held() {
        return holds(true).keySet();
    }

    private Map<String, Hold> holds(boolean settled) {
        if (open) {
            return Map.of();
        }
        Map<String, Hold> held = new TreeMap<>(former.held(settled));
        unconfirmed.disks().forEach(name -> held.putIfAbsent(name, Hold.UNCONFIRMED));
        return held;
    }

    private static WarningReason warningReason(Map<String, Hold> held) {
        if (held.containsValue(Hold.MOVED)) {
            return WarningReason.IN_USE_ELSEWHERE;
        }
        return held.values().stream().allMatch(Hold.UNCONFIRMED::equals)
                ? WarningReason.UNCONFIRMED
                : WarningReason.PEERS_UNSEEN;
    }

    /**
     * Whether all resources have appeared. This follows from the topic's history, or from the time
     * since the last one appeared.
     */
    private boolean everythingIsThere(Instant now) {
        return expected != null || !now.isBefore(appeared.plus(SETTLED));
    }

    /** Whether the node takes no part in replication, as control-plane nodes usually do. */
    private boolean hasNoDrbd() {
        return moduleIsMissing && expected != null && expected.isEmpty();
    }

    private Map<String, String> waiting() {
        Map<String, String> waiting = new TreeMap<>(unconnected);
        if (hasNoDrbd()) {
            return waiting;
        }
        if (!complete) {
            waiting.put("", "DRBD has not listed its resources yet");
        } else if (expected != null) {
            for (String name : expected) {
                if (!present.contains(name)) {
                    waiting.put(name, "is not configured");
                }
            }
        }
        return waiting;
    }

    private Map<String, String> reasons(Map<String, Hold> held) {
        Map<String, String> reasons = new TreeMap<>();
        held.forEach(
                (name, hold) ->
                        reasons.put(
                                name,
                                switch (hold) {
                                    case MOVED -> former.describeLocation(name);
                                    case UNCONFIRMED ->
                                            "its VM is set to run, but is not running at this site";
                                    case UNSEEN, CUT_OFF ->
                                            unconnected.getOrDefault(name, "is not configured");
                                }));
        return reasons;
    }

    private Optional<Set<String>> memory(Set<String> now, Map<String, Hold> held, boolean here) {
        if (!former.areKnown() || !complete) {
            return Optional.empty();
        }
        Set<String> memory = new TreeSet<>(now);
        held.keySet().stream()
                .filter(name -> held.get(name) != Hold.UNCONFIRMED && former.wasHere(name) == here)
                .forEach(memory::add);
        return Optional.of(memory);
    }

    private Set<String> demoted(Set<String> own, Set<String> others) {
        Set<String> demoted = new TreeSet<>(lastHere.names());
        demoted.removeAll(own);
        demoted.removeAll(others);
        return demoted;
    }

    /**
     * Resources that the control plane may release. If a resource has never connected to a peer,
     * another node at this site may have newer data, so only a user may release it. The control
     * plane knows whether the other site has newer data. A resource that is merely disconnected
     * from the other site may reconnect at any moment.
     */
    private Optional<Set<String>> unreleased(Map<String, Hold> held, boolean overdue) {
        if (!former.areKnown()
                || (!complete && !hasNoDrbd())
                || (!open && former.anyMovedUnseen())) {
            return Optional.empty();
        }
        return Optional.of(
                held.entrySet().stream()
                        .filter(
                                entry ->
                                        entry.getValue() == Hold.MOVED
                                                || entry.getValue() == Hold.UNCONFIRMED
                                                || (overdue
                                                        && (entry.getValue() == Hold.CUT_OFF
                                                                || former.isOnlyReplicaHere(
                                                                        entry.getKey()))))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    private static boolean reportsRole(Word<Role> role) {
        return role.known().isPresent();
    }
}
