package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SeparateNodesTest {

    private static final ObjectMeta META =
            new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());
    private static final List<String> GROUP = List.of("db-1", "db-2", "db-3", "web");

    private final TenantView view = new TenantView(_ -> {});
    private final Map<String, VirtualMachineDefinition> definitions = new HashMap<>();

    SeparateNodesTest() {
        for (String vm : List.of("db-1", "db-2", "db-3")) {
            vm(vm, "host app=db");
            runs("east", vm, "east");
        }
        vm("web", "host app=web");
        runs("east", "web", "east");
    }

    @Test
    void vms_that_keep_apart_need_a_node_each() {
        assertThat(lacking("db-3", "a", "b", "c")).isEmpty();
        assertThat(lacking("db-2", "a", "b")).isEmpty();
        assertThat(lacking("db-3", "a", "b"))
                .contains(
                        "no other VM matching app=db in the same host (required podAntiAffinity)");
        assertThat(lacking("db-3", "a", "b", "")).as("a node in no group").isEmpty();
        assertThat(lacking("web", "a")).as("of another kind").isEmpty();
        assertThat(lacking("db-1")).as("no node is known").isEmpty();
    }

    @Test
    void vms_that_are_off_take_no_node_and_others_that_run_there_do() {
        view.apply(key("east", ResourceKind.VIRTUAL_MACHINE_INSTANCE, "db-1"), null);
        assertThat(lacking("db-3", "a", "b")).isEmpty();
        assertThat(lacking("db-1", "a")).as("it will not be started").isEmpty();
        vm("standby", "host app=db");
        assertThat(lacking("db-3", "a", "b")).isEmpty();
        runs("west", "standby", "b");
        assertThat(lacking("db-3", "a", "b")).isPresent();
    }

    @Test
    void vms_that_accept_other_nodes_take_none_from_this_one() {
        vm("db-1", "host app=db", "host=a");
        vm("db-2", "host app=db", "host=b");
        assertThat(lacking("db-2", "a", "b")).as("one in each zone").isEmpty();
        assertThat(lacking("db-3", "a", "b")).isPresent();
        assertThat(lacking("db-3", "a", "b", "c")).isEmpty();
        vm("standby", "host app=db");
        runs("west", "standby", "a");
        assertThat(lacking("db-2", "a", "b")).as("the other one runs on a").isEmpty();
        runs("west", "standby", "b");
        assertThat(lacking("db-2", "a", "b")).isPresent();
    }

    /**
     * @param hosts label of each node; empty: a node without it
     */
    private Optional<String> lacking(String vm, String... hosts) {
        view.list("west", ResourceKind.NODE, "").keySet().stream()
                .toList()
                .forEach(node -> view.apply(node(node), null));
        for (String host : hosts) {
            Map<String, String> labels = host.isEmpty() ? Map.of() : Map.of("host", host);
            view.apply(node("node-" + host), new NodeFact(META, true, false, List.of(), labels));
        }
        ClusterId west = new ClusterId("west");
        return new SeparateNodes(
                        view,
                        List.of(new ClusterId("east"), west),
                        west,
                        "shop",
                        GROUP,
                        (_, needs) -> new NodeFit(needs, Map.of(), List.of(), Set.of()))
                .lackingFor(vm, Objects.requireNonNull(definitions.get(vm)));
    }

    private static FactKey node(String name) {
        return new FactKey("west", ResourceKind.NODE.qualified(), "", name);
    }

    /**
     * @param nodes labels of the nodes that the VM accepts; none: all nodes
     */
    private void vm(String name, String rule, String... nodes) {
        var needs = new HostNeeds(null, null, null, List.of(rule), null);
        var definition =
                new VirtualMachineDefinition(
                        "d", List.of(), List.of(), false, null, List.of(nodes), needs, null);
        definitions.put(name, definition);
        put(
                "west",
                ResourceKind.VIRTUAL_MACHINE,
                name,
                new VirtualMachineFact(META, false, null, List.of(), List.of(), null, definition));
    }

    private void runs(String cluster, String vm, String host) {
        put(
                cluster,
                ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                vm,
                new VirtualMachineInstanceFact(META, "Running", "node-" + host, true, null));
    }

    private void put(String cluster, ResourceKind kind, String name, ClusterFact fact) {
        view.apply(key(cluster, kind, name), fact);
    }

    private static FactKey key(String cluster, ResourceKind kind, String name) {
        return new FactKey(cluster, kind.qualified(), "shop", name);
    }
}
