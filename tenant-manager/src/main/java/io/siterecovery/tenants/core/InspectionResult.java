package io.siterecovery.tenants.core;

import io.siterecovery.events.drbd.ActionSupport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The result of inspecting one of a deployment's clusters. */
public sealed interface InspectionResult {

    /**
     * The cluster was not called, because its kubeconfig is invalid or its address is forbidden.
     *
     * @param why names keys and limits, never values
     */
    record NotTried(String why) implements InspectionResult {}

    /**
     * The cluster did not answer as expected.
     *
     * @param why the kind of failure, without the text of the remote server
     */
    record Silent(String why) implements InspectionResult {}

    /**
     * The answers of the cluster.
     *
     * @param uid of its namespace kube-system
     * @param version for example 1.34
     * @param groups API groups that it serves
     * @param resources {@code plural.group} of our API groups and of admission
     * @param denied rights that the control plane lacks
     * @param provisioners of its storage classes
     * @param clockAhead difference to our clock; empty if the cluster did not report its time
     * @param agents time of the last heartbeat and DRBD version of each node's agent
     * @param linstor how LINSTOR is installed there
     */
    record Answered(
            String uid,
            String version,
            Set<String> groups,
            Set<String> resources,
            List<NeededRight> denied,
            Set<String> provisioners,
            Optional<Duration> clockAhead,
            List<Agent> agents,
            Linstor linstor)
            implements InspectionResult {

        private static final int SITE_ID_LENGTH = 12;

        public String siteId() {
            return uid.substring(0, Math.min(SITE_ID_LENGTH, uid.length()));
        }

        public Answered with(List<Agent> agents) {
            return new Answered(
                    uid,
                    version,
                    groups,
                    resources,
                    denied,
                    provisioners,
                    clockAhead,
                    agents,
                    linstor);
        }
    }

    /**
     * The installation of LINSTOR, which decides whether the other site can attach volumes after
     * the loss of this one.
     *
     * @param controllers Pods of LINSTOR's controller, as {@code <namespace>/<name>}
     * @param localOnly storage classes whose volumes can be attached only to nodes with a replica
     * @param inPodNetwork Pods of its satellites that do not use the network of their node
     * @param lockedOut Pods of its satellites that cannot start on a node that the agent closes
     */
    record Linstor(
            List<String> controllers,
            List<String> localOnly,
            List<String> inPodNetwork,
            List<String> lockedOut) {

        public static final Linstor UNKNOWN = new Linstor(List.of(), List.of());

        public Linstor(List<String> controllers, List<String> localOnly) {
            this(controllers, localOnly, List.of(), List.of());
        }
    }

    /**
     * The agent of one node.
     *
     * @param drbd the version of DRBD there, or {@link #UNREADABLE}
     * @param actions absent for an agent that is too old to run DRBD actions
     */
    record Agent(
            String node,
            Instant lastBeat,
            String drbd,
            Optional<ActionSupport> actions,
            boolean startupTaint) {

        public Agent(String node, Instant lastBeat, String drbd) {
            this(node, lastBeat, drbd, Optional.empty(), true);
        }

        /** The agent runs, but cannot read DRBD's state. */
        public static final String UNREADABLE = "unreadable";
    }
}
