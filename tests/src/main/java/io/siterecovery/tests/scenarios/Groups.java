package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The groups and their Failovers, as a user sees and creates them through the API servers. */
final class Groups implements AutoCloseable {

    static final String NAMESPACE = "production";
    static final String QUORUM = "cluster3";

    private static final String DEPLOYMENT = "dr-prod";

    /** Shorter than the default, because a failover in a fault often waits for all of it. */
    private static final String DRBD_WAIT_SECONDS = "10";

    private final Vertx vertx = Vertx.vertx();
    private final Map<String, KubernetesCluster> clusters = new HashMap<>();
    private int orders;

    Groups(EmbeddedWorld world) {
        for (String name : List.of(Site.PRIMARY.cluster(), Site.DR.cluster(), QUORUM)) {
            try {
                Kubeconfig read = KubeconfigReader.read(Files.readAllBytes(world.kubeconfig(name)));
                clusters.put(name, KubernetesCluster.of(vertx, name, read, Testbed.LIMIT, null));
            } catch (IOException | Kubeconfig.Refused e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Creates the groups, and returns the DRBD resource of each. */
    Map<Layout, String> protect() {
        Map<Layout, String> resources = new EnumMap<>(Layout.class);
        KubernetesCluster primary = cluster(Site.PRIMARY.cluster());
        for (Layout layout : Layout.ALL) {
            ObjectNode group = object(ResourceKind.PROTECTION_GROUP, NAMESPACE, layout.group());
            group.putObject("spec")
                    .putArray("virtualMachines")
                    .addObject()
                    .put("name", layout.group());
            join(primary.create(ResourceKind.PROTECTION_GROUP, KubernetesJson.object(group)));
            String claim = layout.group() + "-disk";
            resources.put(
                    layout,
                    join(primary.get(ResourceKind.PERSISTENT_VOLUME_CLAIM, NAMESPACE, claim))
                            .map(
                                    found ->
                                            KubernetesJson.tree(found)
                                                    .at("/spec/volumeName")
                                                    .asText())
                            .orElseThrow());
        }
        return resources;
    }

    /** The ProtectionGroups at a site; a missing node for one that is not there. */
    Map<Layout, JsonNode> at(Site site) {
        List<JsonNode> found = list(site.cluster(), ResourceKind.PROTECTION_GROUP, NAMESPACE);
        Map<Layout, JsonNode> groups = new EnumMap<>(Layout.class);
        for (Layout layout : Layout.ALL) {
            groups.put(
                    layout,
                    found.stream()
                            .filter(group -> name(group).equals(layout.group()))
                            .findFirst()
                            .orElse(MissingNode.getInstance()));
        }
        return groups;
    }

    void cordon(Site site, String node, boolean unschedulable) {
        ObjectNode patch = KubernetesJson.mapper().createObjectNode();
        patch.putObject("spec").put("unschedulable", unschedulable);
        join(cluster(site.cluster()).mergePatch(ResourceKind.NODE, "", node, patch));
    }

    /** For each node without the start-up taint, the boot in which its agent removed it. */
    Set<String> untaintedBoots(Site site, List<String> nodes) {
        return list(site.cluster(), ResourceKind.NODE, null).stream()
                .filter(node -> nodes.contains(name(node)))
                .filter(
                        node ->
                                !node.at("/spec/taints")
                                        .findValuesAsText("key")
                                        .contains(ApiGroups.NODE_NOT_READY))
                .map(
                        node ->
                                node.at("/metadata/annotations")
                                        .path(ApiGroups.PREFIX + "drbd-opened-boot")
                                        .asText())
                .collect(Collectors.toSet());
    }

    /** All Failovers except dry runs. */
    List<JsonNode> failovers() {
        return list(QUORUM, ResourceKind.FAILOVER, DEPLOYMENT).stream()
                .filter(failover -> !failover.at("/spec/dryRun").asBoolean())
                .toList();
    }

    /** Creates a Failover on the quorum cluster, and returns its name. */
    String order(Layout layout, Site target, Consumer<ObjectNode> spec) {
        String name = layout.group() + "-" + ++orders;
        ObjectNode failover = object(ResourceKind.FAILOVER, DEPLOYMENT, name);
        failover.withObject("/metadata/annotations")
                .put(ApiGroups.PREFIX + "DRBD_WAIT_TIME", DRBD_WAIT_SECONDS);
        spec.accept(
                failover.putObject("spec")
                        .put("protectionGroup", layout.group())
                        .put("protectionGroupNamespace", NAMESPACE)
                        .put("targetCluster", target.cluster()));
        join(cluster(QUORUM).create(ResourceKind.FAILOVER, KubernetesJson.object(failover)));
        return name;
    }

    static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    static boolean isOf(JsonNode failover, Layout layout) {
        return failover.at("/spec/protectionGroup").asText().equals(layout.group());
    }

    static boolean hasEnded(JsonNode failover) {
        return !failover.at("/status/state").isMissingNode();
    }

    static boolean isCompleted(JsonNode failover) {
        return failover.at("/status/state").asText().equals("Completed");
    }

    /** A missing node if the object has no such condition. */
    static JsonNode condition(JsonNode object, String type) {
        return object.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asText().equals(type))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    static boolean isTrue(JsonNode object, String type) {
        return condition(object, type).path("status").asText().equals("True");
    }

    private List<JsonNode> list(String cluster, ResourceKind kind, @Nullable String namespace) {
        return join(cluster(cluster).list(kind, namespace, Selector.ALL)).stream()
                .map(KubernetesJson::tree)
                .toList();
    }

    private KubernetesCluster cluster(String name) {
        return requireNonNull(clusters.get(name));
    }

    private static ObjectNode object(ResourceKind kind, String namespace, String name) {
        ObjectNode object = KubernetesJson.mapper().createObjectNode();
        object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
        object.putObject("metadata").put("namespace", namespace).put("name", name);
        return object;
    }

    private static <T> T join(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    @Override
    public void close() {
        clusters.values().forEach(KubernetesCluster::close);
        vertx.close().await();
    }
}
