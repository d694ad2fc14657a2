package io.siterecovery.agent.core;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Tracks which peers are nodes of this cluster, according to its API server. */
final class PeerSites {

    private final Map<String, Optional<Boolean>> ours = new HashMap<>();

    PeerSites(String node) {
        ours.put(node, Optional.of(true));
    }

    /**
     * @param answers whether each peer is a node of this cluster; empty if that cannot be known
     */
    void located(Map<String, Optional<Boolean>> answers) {
        ours.putAll(answers);
    }

    /** Whether a peer is certainly a node of this cluster. */
    boolean isOurs(String peer) {
        return ours.getOrDefault(peer, Optional.empty()).orElse(false);
    }

    /** Whether a peer is certainly not a node of this cluster. */
    boolean isElsewhere(String peer) {
        return !ours.getOrDefault(peer, Optional.empty()).orElse(true);
    }

    /** Peers about which the API server must be asked. */
    Set<String> unknown(Collection<String> peers) {
        Set<String> unknown = new TreeSet<>(peers);
        unknown.removeAll(ours.keySet());
        return unknown;
    }
}
