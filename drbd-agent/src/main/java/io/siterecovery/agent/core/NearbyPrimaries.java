package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks resources of this node that are Primary on other nodes of its cluster. A node that
 * disappears stays in the list, because the nodes of a site do not all lose power at the same
 * moment.
 */
final class NearbyPrimaries {

    private final PeerSites sites;
    private Map<String, Set<String>> nodes = Map.of();

    NearbyPrimaries(PeerSites sites) {
        this.sites = sites;
    }

    /**
     * @param states of all resources of this node
     */
    void observe(Collection<DrbdResourceState> states) {
        Map<String, Set<String>> now = new HashMap<>();
        for (DrbdResourceState state : states) {
            Set<String> before = nodes.getOrDefault(state.resource(), Set.of());
            Set<String> primaries = new TreeSet<>();
            for (Peer peer : state.peers()) {
                boolean isPrimary =
                        peer.connection().is(ConnectionState.CONNECTED)
                                ? peer.role().is(Role.PRIMARY)
                                : before.contains(peer.name());
                if (isPrimary && sites.isOurs(peer.name())) {
                    primaries.add(peer.name());
                }
            }
            if (!primaries.isEmpty()) {
                now.put(state.resource(), primaries);
            }
        }
        nodes = now;
    }

    Set<String> names() {
        return nodes.keySet();
    }
}
