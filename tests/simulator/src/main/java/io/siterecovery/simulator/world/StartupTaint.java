package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.core.NodeReadiness;
import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import io.siterecovery.agent.core.SiteSurvey;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a returning node tainted, using the real node agent's decisions. */
final class StartupTaint {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final World world;
    private final String node;
    private final EventQueue events;
    private final Optional<Duration> longestWait;
    private final Instant started;
    private final NodeReadiness readiness;
    private boolean stopped;
    private boolean closed = true;

    /**
     * @param longestWait when a planted bug untaints the node without a release
     */
    StartupTaint(World world, String node, EventQueue events, Optional<Duration> longestWait) {
        this.world = world;
        this.node = node;
        this.events = events;
        this.longestWait = longestWait;
        this.started = events.now();
        this.readiness = new NodeReadiness(started, LIMIT);
        Map<Boolean, Set<String>> here =
                replicas()
                        .map(replica -> replica.resource.name())
                        .filter(world.hosts().formerPrimaries(site(node))::containsKey)
                        .collect(
                                Collectors.partitioningBy(
                                        name ->
                                                node.equals(
                                                        world.hosts()
                                                                .formerPrimaries(site(node))
                                                                .get(name)),
                                        Collectors.toSet()));
        readiness.nodeRead(here.getOrDefault(true, Set.of()), true);
        // As the agent's first write does, because a release from before the start is of unknown
        // age.
        world.at(site(node))
                .update(
                        Author.SYSTEM,
                        new ObjectKey(ResourceKind.NODE, "", node),
                        tree ->
                                tree.withObject("/metadata/annotations")
                                        .remove(ApiGroups.DRBD_RELEASE));
        readiness.expect(replicas().map(r -> r.resource.name()).collect(Collectors.toSet()));
    }

    /** Whether the node is tainted and its agent may still be waiting for DRBD. */
    boolean isWaiting() {
        return closed && events.now().isBefore(started.plus(LIMIT));
    }

    /** The node has lost power. */
    void stop() {
        stopped = true;
    }

    /** Reconciles once a second until the taint is removed. */
    void reconcile() {
        if (stopped) {
            return;
        }
        List<Replica> up = replicas().filter(replica -> replica.up).toList();
        readiness.observe(
                !up.isEmpty(),
                up.stream().map(r -> ReplicaReport.of(r, "startup", events.now(), null)).toList(),
                events.now());
        readiness.located(
                readiness.unknownPeers().stream()
                        .collect(
                                Collectors.toMap(
                                        Function.identity(),
                                        peer ->
                                                Optional.of(
                                                        world.layout()
                                                                .nodes(site(node))
                                                                .contains(peer)))));
        if (readiness.needsSurvey(events.now())) {
            readiness.surveyed(SiteSurvey.RELEASED, events.now());
        }
        readiness.release(released());
        DesiredState wish = readiness.decide(events.now());
        world.at(site(node))
                .update(
                        Author.SYSTEM,
                        new ObjectKey(ResourceKind.NODE, "", node),
                        tree -> write(tree, wish));
        wish.warning()
                .filter(warning -> warning.kind() == NodeReadiness.WarningReason.PEERS_UNSEEN)
                .ifPresent(warning -> releaseByHand(warning.reasons().keySet()));
        closed = wish.tainted();
        if (closed) {
            events.after(EventQueue.SECOND, this::reconcile);
        }
    }

    /** An administrator follows the warning for disks that no other node can have newer data of. */
    private void releaseByHand(Set<String> named) {
        Set<String> disks =
                replicas()
                        .filter(
                                own ->
                                        named.contains(own.resource.name())
                                                && own.upToDate()
                                                && own.complete())
                        .filter(
                                own ->
                                        own.resource.replicas().stream()
                                                .filter(other -> other.up && !other.equals(own))
                                                .allMatch(
                                                        other -> other.disk == DiskState.OUTDATED))
                        .map(own -> own.resource.name())
                        .filter(name -> world.groupOf(name).filter(this::isActiveHere).isPresent())
                        .collect(Collectors.toSet());
        readiness.release(disks);
    }

    private boolean isActiveHere(Group group) {
        return world.at(World.QUORUM)
                .get(
                        ResourceKind.GROUP_OWNERSHIP,
                        "dr-" + group.deployment(),
                        group.ownershipName())
                .filter(own -> own.text("spec", "holder", "at").equals(site(node)))
                .isPresent();
    }

    boolean isClosed() {
        return closed;
    }

    private Stream<Replica> replicas() {
        return world.resources().values().stream()
                .filter(resource -> resource.isOn(node))
                .map(resource -> resource.on(node));
    }

    private String site(String host) {
        return world.layout().siteOf(host);
    }

    private Set<String> released() {
        if (longestWait.filter(wait -> !events.now().isBefore(started.plus(wait))).isPresent()) {
            return Set.of("*");
        }
        return world.at(site(node))
                .get(ResourceKind.NODE, "", node)
                .map(found -> found.annotation(ApiGroups.DRBD_RELEASE))
                .map(names -> Set.of(names.split(",", -1)))
                .orElse(Set.of());
    }

    private static void write(ObjectNode node, DesiredState wish) {
        ArrayNode taints = ((ObjectNode) node.get("spec")).withArray("taints");
        for (int i = taints.size() - 1; i >= 0; i--) {
            if (taints.get(i).path("key").asText().equals(ApiGroups.NODE_NOT_READY)) {
                taints.remove(i);
            }
        }
        Set<String> unreleased = Set.of();
        if (wish.tainted()) {
            taints.addObject()
                    .put("key", ApiGroups.NODE_NOT_READY)
                    .put("value", unreleased.isEmpty() ? "" : ApiGroups.UNRELEASED)
                    .put("effect", "NoSchedule");
        }
        ObjectNode annotations = node.withObject("/metadata/annotations");
        if (unreleased.isEmpty()) {
            annotations.remove(ApiGroups.DRBD_UNRELEASED);
        } else {
            annotations.put(ApiGroups.DRBD_UNRELEASED, String.join(",", unreleased));
        }
        if (!wish.tainted()) {
            annotations.remove(ApiGroups.DRBD_RELEASE);
        }
    }
}
