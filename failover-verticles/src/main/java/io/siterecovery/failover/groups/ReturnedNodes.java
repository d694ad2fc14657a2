package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases a group's DRBD resources on nodes that came back after a site loss. Until then, the node
 * agents keep these nodes tainted, because the VMs run at the other site.
 *
 * <p>The Node also names resources of other groups and deployments. These are never kept, shown or
 * logged.
 */
final class ReturnedNodes {

    private static final Logger LOG = LoggerFactory.getLogger(ReturnedNodes.class);

    /**
     * Recheck interval. A release is lost if the agent restarts or a user overwrites the
     * annotation.
     */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(5);

    /**
     * Polling interval for tainted nodes. An agent lists more resources as it discovers their
     * peers, and facts do not include Node annotations.
     */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(15);

    private final Ports ports;
    private final TenantRuntime runtime;
    private final GroupViews views;
    private final OwnershipStore ownerships;
    private final Decisions decisions;
    private final TenantView view;
    private final ReconcileQueue<GroupAt> releases;
    private final ReconcileQueue<ClusterId> taintedNodes;

    /** The deployment's resources that the nodes of a site wait for, as {@code node/resource}. */
    private final Map<ClusterId, Set<String>> awaited = new HashMap<>();

    ReturnedNodes(DeploymentServices services) {
        this.ports = services.ports();
        this.runtime = services.runtime();
        this.views = services.views();
        this.ownerships = services.ownerships();
        this.decisions = services.decisions();
        this.view = services.view();
        this.releases = runtime.queue(at -> views.urgency(at.group()), this::release);
        this.taintedNodes = runtime.queue(_ -> Urgency.NORMAL, this::pollNodes);
    }

    void enqueue(GroupId group) {
        for (ClusterId site : views.sites()) {
            if (!views.unreleasedNodes(site).isEmpty()) {
                releases.enqueue(new GroupAt(group, Optional.of(site)));
                taintedNodes.enqueue(site);
            }
        }
    }

    void close() {
        releases.close();
        taintedNodes.close();
    }

    private Optional<Instant> pollNodes(ClusterId site) {
        Set<String> nodes =
                view.drbdOf(site.name()).stream()
                        .map(report -> report.state().node())
                        .collect(Collectors.toCollection(TreeSet::new));
        nodes.retainAll(views.unreleasedNodes(site));
        if (nodes.isEmpty() || !views.known(site)) {
            awaited.remove(site);
            return Optional.empty();
        }
        Set<String> now = new TreeSet<>();
        for (String name : nodes) {
            await(ports.cluster(site.name()).get(ResourceKind.NODE, "", name))
                    .map(node -> names(node, ApiGroups.DRBD_UNRELEASED))
                    .orElse(Set.of())
                    .stream()
                    .filter(resource -> !view.drbd(resource).isEmpty())
                    .forEach(resource -> now.add(name + "/" + resource));
        }
        if (!now.equals(awaited.put(site, now))) {
            views.groups()
                    .forEach(group -> releases.enqueue(new GroupAt(group, Optional.of(site))));
        }
        return Optional.of(runtime.now().plus(POLL_INTERVAL));
    }

    private Optional<Instant> release(GroupAt at) {
        ClusterId site = at.site().orElseThrow();
        boolean isAwaited = false;
        for (String node : views.unreleasedNodes(site)) {
            isAwaited |= release(at.group(), site, node);
        }
        return isAwaited ? Optional.of(runtime.now().plus(RECHECK_INTERVAL)) : Optional.empty();
    }

    /**
     * Reads the node first and writes it last, only if it has not changed. So every other read is
     * newer than the last start of the node.
     *
     * @return whether the node waits for a resource of the group
     */
    private boolean release(GroupId group, ClusterId site, String name) {
        KubernetesApi cluster = ports.cluster(site.name());
        Optional<GenericKubernetesResource> node = await(cluster.get(ResourceKind.NODE, "", name));
        Set<String> awaited = node.map(n -> names(n, ApiGroups.DRBD_UNRELEASED)).orElse(Set.of());
        GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
        awaited.removeIf(resource -> observed.replication().vmsOf(resource).isEmpty());
        if (awaited.isEmpty() || !runtime.mayActFor(group, observed.ownership())) {
            return false;
        }
        Set<String> released = names(node.get(), ApiGroups.DRBD_RELEASE);
        awaited.removeAll(released);
        Map<String, Set<String>> possible = decisions.release(observed, site, awaited);
        if (possible.isEmpty() || !await(ownerships.read(group)).equals(observed.ownership())) {
            return true;
        }
        Set<String> alive = alive(cluster, group, possible);
        Set<String> now = new TreeSet<>();
        possible.forEach(
                (resource, off) -> {
                    if (off.stream().noneMatch(alive::contains)) {
                        now.add(resource);
                    }
                });
        if (!now.isEmpty()) {
            released.addAll(now);
            String path = "/metadata/annotations/" + JsonPatch.escape(ApiGroups.DRBD_RELEASE);
            JsonPatch patch =
                    JsonPatch.create()
                            .testVersion(node.get().getMetadata().getResourceVersion())
                            .add(path, String.join(",", released));
            await(cluster.patch(ResourceKind.NODE, "", name, patch));
            LOG.atInfo()
                    .addKeyValue("tenant", runtime.tenant())
                    .addKeyValue("group", group)
                    .addKeyValue("node", name)
                    .addKeyValue("resources", now)
                    .log("released DRBD resources on recovered node");
        }
        return true;
    }

    /**
     * The VMs that are running at the site, read from its API server because the view may predate
     * the site loss.
     */
    private static Set<String> alive(
            KubernetesApi cluster, GroupId group, Map<String, Set<String>> possible) {
        Set<String> vms =
                possible.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        Set<String> alive = new HashSet<>();
        for (String vm : vms) {
            await(cluster.get(ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm))
                    .filter(found -> !ResponseFacts.power(found).halted())
                    .ifPresent(_ -> alive.add(vm));
        }
        if (!vms.isEmpty()) {
            // Read last, because a halted VM gets no new instance.
            alive.addAll(
                    await(
                            cluster.find(
                                    ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                                    group.namespace(),
                                    null,
                                    instance ->
                                            vms.contains(instance.at("/metadata/name").asText())
                                                    && !isFinal(
                                                            instance.at("/status/phase")
                                                                    .asText()))));
        }
        return alive;
    }

    private static boolean isFinal(String phase) {
        return phase.equals("Succeeded") || phase.equals("Failed");
    }

    private static Set<String> names(GenericKubernetesResource node, String annotation) {
        Map<String, String> annotations = node.getMetadata().getAnnotations();
        String text = annotations == null ? "" : annotations.getOrDefault(annotation, "");
        return List.of(text.split(",", -1)).stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
