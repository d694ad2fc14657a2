package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeFitTest {

    private static final String GPU = "nvidia.com/GA102GL_A10";
    private static final ObjectMeta META =
            new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "dedicated=db:NoSchedule | | false",
                "dedicated=db:NoSchedule | dedicated=db:NoSchedule | true",
                "dedicated=db:NoSchedule | dedicated=web:NoSchedule | false",
                "dedicated=db:NoExecute | dedicated=db:NoSchedule | false",
                "dedicated=db:NoExecute | dedicated=db | true",
                "dedicated=db:NoSchedule | dedicated:NoSchedule | true",
                "dedicated:NoSchedule | dedicated=:NoSchedule | true",
                "dedicated:NoSchedule | '' | true",
                "dedicated:PreferNoSchedule | | true",
                "node.kubernetes.io/not-ready:NoExecute | | true",
                "drbd.linbit.com/lost-quorum:NoSchedule | | true",
                "own/quorum:NoSchedule | | true"
            })
    void a_taint_keeps_out_what_does_not_tolerate_it(
            String taint, @Nullable String toleration, boolean fits) {
        var needs = new HostNeeds(null, toleration == null ? null : List.of(toleration), null);
        assertThat(
                        fit(needs, Map.of())
                                .lackingOn(Map.of("n", node(List.of(taint), null, Map.of()))))
                .isEqualTo(
                        fits
                                ? Optional.empty()
                                : Optional.of("no taint " + taint + " (or add a toleration)"));
    }

    @Test
    void sizes_devices_and_processors_are_compared_with_the_whole_node() {
        Map<String, ClusterFact> nodes =
                Map.of(
                        "a",
                        node(List.of(), "Haswell,avx", Map.of("memory", 64L << 30, "cpu", 16_000L)),
                        "b",
                        node(List.of(), "Haswell", Map.of("memory", 8L << 30, GPU, 1L)));
        assertThat(lacking(nodes, "memory", 64L << 30)).isEmpty();
        assertThat(lacking(nodes, "memory", 65L << 30)).isEqualTo("66560 MiB of memory");
        assertThat(lacking(nodes, "cpu", 16_500)).isEqualTo("17 CPUs");
        assertThat(lacking(nodes, "hugepages-2Mi", 1L << 30))
                .isEqualTo("1024 MiB of hugepages-2Mi");
        assertThat(lacking(nodes, GPU, 1)).isEmpty();
        assertThat(lacking(nodes, GPU, 2)).isEqualTo("2 of device " + GPU);
        var processor = new HostNeeds(List.of("Haswell", "avx512f"), null, null);
        assertThat(fit(processor, Map.of()).lackingOn(nodes))
                .contains("a CPU that supports avx512f");
        assertThat(fit(HostNeeds.NONE, Map.of("memory", 1L << 40)).lackingOn(nodes))
                .as("the size of an instance type, as the guest has it")
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "machine-type/pc-q35-9.2, machine-type/q35, machine type pc-q35-9.2",
        "hyperv/synic, hyperv/ipi, a CPU that supports Hyper-V synic"
    })
    void an_ability_counts_where_nodes_list_others_of_its_sort(
            String needed, String other, String lacking) {
        var needs = new HostNeeds(List.of(needed), null, null);
        for (String offered : List.of("Haswell", "Haswell," + needed)) {
            assertThat(
                            fit(needs, Map.of())
                                    .lackingOn(Map.of("n", node(List.of(), offered, Map.of()))))
                    .isEmpty();
        }
        assertThat(fit(needs, Map.of()).lackingOn(Map.of("n", node(List.of(), other, Map.of()))))
                .contains(lacking);
    }

    @Test
    void each_network_of_sr_iov_takes_a_device() {
        Map<String, ClusterFact> nodes =
                Map.of("n", node(List.of(), null, Map.of("memory", 8L << 30, "intel.com/vf", 1L)));
        var vm =
                new VirtualMachineDefinition(
                        "d", List.of(), List.of(), false, null, null, null, null);
        Map<String, Long> size = Map.of("memory", 1L << 30);
        assertThat(new NodeFit(vm, size, List.of("intel.com/vf"), Set.of()).lackingOn(nodes))
                .isEmpty();
        assertThat(
                        new NodeFit(vm, size, List.of("intel.com/vf", "intel.com/vf"), Set.of())
                                .lackingOn(nodes))
                .contains("2 of device intel.com/vf");
    }

    @Test
    void a_vm_may_name_its_node() {
        var vm =
                new VirtualMachineDefinition(
                        "d",
                        List.of(),
                        List.of(),
                        false,
                        null,
                        List.of("metadata.name in (a,b)"),
                        null,
                        null);
        NodeFit named = new NodeFit(vm, Map.of(), List.of(), Set.of());
        assertThat(named.lackingOn(Map.of("b", node(List.of(), null, Map.of())))).isEmpty();
        assertThat(named.lackingOn(Map.of("c", node(List.of(), null, Map.of()))))
                .contains("labels metadata.name in (a,b)");
    }

    @Test
    void a_node_without_known_features_fits_each_vm() {
        var needs = new HostNeeds(List.of("avx"), null, Map.of("memory", 1L << 40));
        assertThat(fit(needs, Map.of()).lackingOn(Map.of())).isEmpty();
        assertThat(
                        fit(needs, Map.of())
                                .lackingOn(Map.of("n", new NodeFact(META, true, false, List.of()))))
                .isEmpty();
    }

    private static String lacking(Map<String, ClusterFact> nodes, String what, long amount) {
        return fit(new HostNeeds(null, null, Map.of(what, amount)), Map.of())
                .lackingOn(nodes)
                .orElse("");
    }

    private static NodeFit fit(HostNeeds needs, Map<String, Long> bySize) {
        var vm =
                new VirtualMachineDefinition(
                        "d", List.of(), List.of(), false, null, null, needs, null);
        return new NodeFit(vm, bySize, List.of(), Set.of("own/quorum"));
    }

    private static NodeFact node(
            List<String> taints, @Nullable String processor, Map<String, Long> offered) {
        return new NodeFact(META, true, false, taints, Map.of(), processor, offered);
    }
}
