package io.siterecovery.failover.groups;

import static io.siterecovery.failover.core.Fixtures.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReturnedNodesTest {

    private static final GroupId GROUP = new GroupId("shop", "web");
    private static final DrbdResourceState STATE = state("n1", "n2");

    private final TenantView view = new TenantView(_ -> {});
    private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
    private final List<Object> asked = new ArrayList<>();
    private String unreleased = "of-another-deployment";

    /** The agent sees the peer of a resource later than that of another one. */
    @Test
    void a_resource_that_a_closed_node_names_later_is_released_too() {
        for (String site : List.of("east", "west", FactKey.QUORUM)) {
            view.apply(
                    FactKey.reachability(site),
                    new ReachabilityFact(true, true, Instant.EPOCH, site, ""));
        }
        apply(
                ResourceKind.NODE,
                "",
                "n1",
                new NodeFact(
                        meta(),
                        true,
                        false,
                        List.of(
                                ApiGroups.NODE_NOT_READY
                                        + "="
                                        + ApiGroups.UNRELEASED
                                        + ":NoSchedule"),
                        null,
                        null,
                        null));
        apply(
                ResourceKind.VIRTUAL_MACHINE,
                "shop",
                "db",
                new VirtualMachineFact(
                        meta(), null, "Halted", List.of("data"), List.of(), "Stopped", null));
        apply(
                ResourceKind.PERSISTENT_VOLUME_CLAIM,
                "shop",
                "data",
                new PersistentVolumeClaimFact(meta(), null, "pv", "Bound", null, null));
        apply(
                ResourceKind.PERSISTENT_VOLUME,
                "",
                "pv",
                new PersistentVolumeFact(
                        meta(),
                        "linstor.csi.linbit.com",
                        STATE.resource(),
                        "shop",
                        "data",
                        "Bound",
                        null));
        apply(
                ResourceKind.PROTECTION_GROUP,
                "shop",
                "web",
                new CustomResourceFact(
                        meta(),
                        List.of(),
                        ResourceJson.mapper()
                                .valueToTree(
                                        Map.of("virtualMachines", List.of(Map.of("name", "db")))),
                        ResourceJson.mapper().createObjectNode()));
        view.applyDrbd(
                "west",
                "n1",
                STATE.resource(),
                new RoutedDrbdState("west", "west", 1, Instant.EPOCH, STATE));
        ReturnedNodes nodes =
                new ReturnedNodes(
                        SampleServices.of(
                                view,
                                SampleServices.answering(KubernetesApi.class, this::answer),
                                SampleServices.answering(Decisions.class, this::decide),
                                time));
        nodes.enqueue(GROUP);
        time.pass(Duration.ofMinutes(1));
        assertThat(asked).isEmpty();
        unreleased += "," + STATE.resource();
        time.pass(Duration.ofSeconds(20));
        assertThat(asked).isNotEmpty().allMatch(List.of(STATE.resource())::equals);
    }

    private Object decide(String method, Object[] arguments) {
        asked.add(List.copyOf((Set<?>) arguments[2]));
        return Map.of();
    }

    private Object answer(String method, Object[] arguments) {
        GenericKubernetesResource node = new GenericKubernetesResource();
        node.setMetadata(
                new ObjectMetaBuilder()
                        .withName("n1")
                        .withAnnotations(Map.of(ApiGroups.DRBD_UNRELEASED, unreleased))
                        .build());
        return method.equals("name") ? "west" : Future.succeededFuture(Optional.of(node));
    }

    private void apply(ResourceKind kind, String namespace, String name, ClusterFact fact) {
        view.apply(new FactKey("west", kind.qualified(), namespace, name), fact);
    }

    private static ObjectMeta meta() {
        return new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of());
    }
}
