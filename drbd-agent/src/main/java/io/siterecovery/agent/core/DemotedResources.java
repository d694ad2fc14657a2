package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks this node's resources that were last Primary at this site and are now Secondary. A
 * graceful site shutdown demotes all resources, while the site's API server still has their VMs set
 * to run.
 */
final class DemotedResources {

    private final PeerSites sites;
    private Set<String> names = Set.of();

    DemotedResources(PeerSites sites) {
        this.sites = sites;
    }

    /** Restores the state that a previous run stored. */
    void remember(Set<String> before) {
        Set<String> all = new TreeSet<>(names);
        all.addAll(before);
        names = all;
    }

    /**
     * Removes released resources. Either no VM of this site starts with them, or they become
     * Primary here again.
     */
    void forget(Set<String> released) {
        Set<String> rest = new TreeSet<>(names);
        rest.removeAll(released);
        names = rest;
    }

    /**
     * Updates the resources.
     *
     * @param states of all resources of this node
     * @param open whether the node is untainted; a resource that the other site takes over in that
     *     state was failed over cleanly
     */
    void observe(Collection<DrbdResourceState> states, boolean open) {
        Set<String> now = new TreeSet<>();
        for (DrbdResourceState state : states) {
            boolean here = state.role().is(Role.PRIMARY);
            boolean elsewhere = false;
            for (Peer peer : state.peers()) {
                if (peer.connection().is(ConnectionState.CONNECTED)
                        && peer.role().is(Role.PRIMARY)) {
                    here |= sites.isOurs(peer.name());
                    elsewhere |= sites.isElsewhere(peer.name());
                }
            }
            if (here || (names.contains(state.resource()) && !(open && elsewhere))) {
                now.add(state.resource());
            }
        }
        names = now;
    }

    Set<String> names() {
        return names;
    }
}
