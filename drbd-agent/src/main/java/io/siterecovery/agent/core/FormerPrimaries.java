package io.siterecovery.agent.core;

import io.siterecovery.agent.core.NodeReadiness.Memory;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks resources that were last Primary at this site, and where their VMs run now.
 *
 * <p>If a node at the other site has become Primary, the VM has failed over. This site's API server
 * may still start the VM on any node, and DRBD accepts a second Primary for a volume that can be
 * attached twice. The node therefore stays tainted until the control plane or a user releases the
 * resource. Elapsed time never proves that the VM is stopped here.
 */
final class FormerPrimaries {

    /** Why a resource keeps the node tainted. */
    enum Hold {
        /** It has not connected to any peer since the agent started. */
        UNSEEN,
        /**
         * It has not connected to every replica of the other site, and no node of this site is
         * Primary.
         */
        CUT_OFF,
        /** The last Primary was a node of the other site. */
        MOVED,
        /** Nothing shows that its VM still belongs to this site: see {@link UnconfirmedVms}. */
        UNCONFIRMED
    }

    /** The observations of a resource since the agent started. */
    private static final class Observations {
        private final Set<String> met = new TreeSet<>();

        /**
         * Connected diskless peers. A tie-breaker knows nothing about the VMs at the other site.
         */
        private final Set<String> diskless = new TreeSet<>();

        private Set<String> peers = Set.of();

        /** Peers that are configured without a disk, which is known without a connection. */
        private Set<String> clients = Set.of();

        /** The nodes that were Primary when a Primary was last seen. */
        private Set<String> primaries = Set.of();
    }

    private final String node;
    private final PeerSites sites;
    private final Map<String, Observations> resources = new HashMap<>();
    private final Set<String> released = new TreeSet<>();
    private @Nullable Memory before;

    /**
     * @param node the name of this node
     */
    FormerPrimaries(String node, PeerSites sites) {
        this.node = node;
        this.sites = sites;
    }

    /** Restores the state that a previous run stored. Only the first call has an effect. */
    void remember(Memory memory) {
        if (before == null) {
            before = memory;
        }
    }

    /** Whether a resource was Primary on this node. */
    boolean wasHere(String name) {
        return before != null && before.own().contains(name);
    }

    boolean areKnown() {
        return before != null;
    }

    void release(Set<String> names) {
        released.addAll(names);
    }

    void observe(Collection<DrbdResourceState> states) {
        for (DrbdResourceState state : states) {
            Observations seen =
                    resources.computeIfAbsent(state.resource(), _ -> new Observations());
            Set<String> primaries = new TreeSet<>();
            if (state.role().is(Role.PRIMARY)) {
                primaries.add(node);
            }
            for (Peer peer : state.peers()) {
                if (peer.connection().is(ConnectionState.CONNECTED)) {
                    seen.met.add(peer.name());
                    if (isDiskless(peer)) {
                        seen.diskless.add(peer.name());
                    } else {
                        seen.diskless.remove(peer.name());
                    }
                    if (peer.role().is(Role.PRIMARY)) {
                        primaries.add(peer.name());
                    }
                }
            }
            if (!primaries.isEmpty()) {
                seen.primaries = primaries;
            }
            seen.peers = state.peers().stream().map(Peer::name).collect(Collectors.toSet());
            seen.clients =
                    state.peers().stream()
                            .filter(FormerPrimaries::isClient)
                            .map(Peer::name)
                            .collect(Collectors.toSet());
        }
    }

    private static boolean isClient(Peer peer) {
        return !peer.volumes().isEmpty()
                && peer.volumes().stream().allMatch(volume -> Boolean.TRUE.equals(volume.client()));
    }

    private static boolean isDiskless(Peer peer) {
        return !peer.volumes().isEmpty()
                && peer.volumes().stream()
                        .allMatch(volume -> volume.peerDisk().is(DiskState.DISKLESS));
    }

    /**
     * The resources that keep the node tainted.
     *
     * @param settled whether all connections that will come up soon have done so
     */
    Map<String, Hold> held(boolean settled) {
        Map<String, Hold> held = new TreeMap<>();
        for (String name : names()) {
            hold(name, settled).ifPresent(hold -> held.put(name, hold));
        }
        return held;
    }

    private Set<String> names() {
        return before == null || released.contains("*")
                ? Set.of()
                : Stream.of(before.own(), before.nearby(), before.demoted())
                        .flatMap(Set::stream)
                        .filter(name -> !released.contains(name))
                        .collect(Collectors.toSet());
    }

    private Optional<Hold> hold(String name, boolean settled) {
        Observations seen = resources.get(name);
        if (seen == null) {
            return wasHere(name) ? Optional.of(Hold.UNSEEN) : Optional.empty();
        }
        if (wasHere(name) && seen.met.isEmpty() && !seen.primaries.contains(node)) {
            boolean isAlone = settled && seen.peers.isEmpty();
            return isAlone ? Optional.empty() : Optional.of(Hold.UNSEEN);
        }
        if (!seen.primaries.isEmpty()) {
            // Another node of this site may be Primary. The same API server starts a VM only once.
            return seen.primaries.stream().allMatch(sites::isOurs)
                    ? Optional.empty()
                    : Optional.of(Hold.MOVED);
        }
        if (before != null && before.moved().contains(name)) {
            return Optional.of(Hold.MOVED);
        }
        if (before == null || before.demoted().contains(name)) {
            return Optional.empty();
        }
        List<String> others =
                seen.peers.stream()
                        .filter(peer -> !sites.isOurs(peer) && !seen.diskless.contains(peer))
                        .toList();
        boolean isCutOff =
                !others.isEmpty()
                        && others.stream()
                                .noneMatch(
                                        peer -> sites.isElsewhere(peer) && seen.met.contains(peer));
        // A replica there that missed the failover connects, while the new Primary is StandAlone.
        boolean lacksReplica =
                others.stream()
                        .anyMatch(peer -> !seen.met.contains(peer) && !seen.clients.contains(peer));
        return isCutOff || lacksReplica ? Optional.of(Hold.CUT_OFF) : Optional.empty();
    }

    /** Whether every other replica is at the other site, so no node of this site has newer data. */
    boolean isOnlyReplicaHere(String name) {
        Observations seen = resources.get(name);
        return seen != null
                && seen.peers.stream()
                        .allMatch(peer -> sites.isElsewhere(peer) || seen.clients.contains(peer));
    }

    /** Whether a recorded resource was taken over by the other site and has not appeared yet. */
    boolean anyMovedUnseen() {
        return names().stream()
                .anyMatch(
                        name -> before != null && before.moved().contains(name) && isUnseen(name));
    }

    private boolean isUnseen(String name) {
        return hold(name, false).filter(Hold.UNSEEN::equals).isPresent();
    }

    /** Describes where a resource is in use. */
    String describeLocation(String name) {
        Observations seen = resources.get(name);
        String others =
                seen == null
                        ? ""
                        : seen.primaries.stream()
                                .filter(peer -> !sites.isOurs(peer))
                                .collect(Collectors.joining(" and "));
        return others.isEmpty() ? "was Primary at the other site" : "is Primary on " + others;
    }
}
