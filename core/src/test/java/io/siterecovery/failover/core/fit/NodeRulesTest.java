package io.siterecovery.failover.core.fit;

import static io.siterecovery.failover.core.fit.Sites.GIB;
import static io.siterecovery.failover.core.fit.Sites.META;
import static io.siterecovery.failover.core.fit.Sites.RUNS_VMS;
import static io.siterecovery.failover.core.fit.Sites.cordoned;
import static io.siterecovery.failover.core.fit.Sites.nodes;
import static io.siterecovery.failover.core.fit.Sites.notReady;
import static io.siterecovery.failover.core.fit.Sites.vm;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeRulesTest {

  private static final String GPU = "nvidia.com/GA102GL_A10";
  private static final Demand ANY = vm("db", HostNeeds.NONE);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "dedicated=db:NoSchedule | | REQUIREMENTS",
        "dedicated=db:NoSchedule | dedicated=db:NoSchedule |",
        "dedicated=db:NoSchedule | dedicated=web:NoSchedule | REQUIREMENTS",
        "dedicated=db:NoExecute | dedicated=db:NoSchedule | REQUIREMENTS",
        "dedicated=db:NoExecute | dedicated=db |",
        "dedicated=db:NoSchedule | dedicated:NoSchedule |",
        "dedicated:NoSchedule | dedicated=:NoSchedule |",
        "dedicated:NoSchedule | '' |",
        "dedicated:PreferNoSchedule | |",
        "node.kubernetes.io/not-ready:NoSchedule | | NOT_READY",
        "node.kubernetes.io/disk-pressure:NoSchedule | | NOT_READY",
        "node.kubernetes.io/memory-pressure:NoSchedule | |",
        "node.kubernetes.io/unschedulable:NoSchedule | | CORDONED",
        "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute | | REQUIREMENTS",
        "siterecovery.trilio.io/not-ready:NoSchedule | | NOT_READY",
        "drbd.linbit.com/lost-quorum:NoSchedule | |",
        "own/quorum:NoSchedule | |"
      })
  void a_taint_keeps_out_what_does_not_tolerate_it(
      String taint, @Nullable String toleration, Obstacle.@Nullable Cause cause) {
    var needs = new HostNeeds(null, toleration == null ? null : List.of(toleration), null);
    var node = new NodeFact(META, true, false, List.of(taint), RUNS_VMS, null, null, null);
    assertThat(
            StartCheck.alone(nodes(Map.of("n", node)), vm("db", needs))
                .map(Obstacle::cause)
                .orElse(null))
        .isEqualTo(cause);
  }

  @Test
  void a_cordon_needs_a_user_and_a_node_that_is_not_ready_may_recover() {
    assertThat(why(ANY, Map.of("a", cordoned(), "b", cordoned())))
        .isEqualTo("CORDONED db: nodes a, b are cordoned");
    assertThat(why(ANY, Map.of("a", cordoned(), "b", notReady())))
        .isEqualTo("NOT_READY db: node a is cordoned and node b is not ready");
    assertThat(why(ANY, Map.of("a", cordoned(), "b", Sites.node(1)))).isEmpty();
    var tolerant = new HostNeeds(null, List.of("node.kubernetes.io/unschedulable"), null);
    assertThat(why(vm("db", tolerant), Map.of("a", cordoned()))).isEmpty();
  }

  @Test
  void only_nodes_with_a_working_virt_handler_count() {
    var storage = new NodeFact(META, true, false, List.of(), Map.of("zone", "a"), null, null, null);
    var stalled =
        new NodeFact(
            META,
            true,
            false,
            List.of(),
            Map.of("kubevirt.io/schedulable", "false"),
            null,
            null,
            null);
    assertThat(why(ANY, Map.of("a", storage)))
        .isEqualTo(
            "REQUIREMENTS db: requires a node with virt-handler (label kubevirt.io/schedulable)");
    assertThat(why(ANY, Map.of("a", storage, "b", stalled)))
        .startsWith("NOT_READY db: node b is not schedulable for KubeVirt");
    assertThat(why(vm("db", HostNeeds.NONE, "zone=a"), Map.of("a", storage, "b", Sites.node(1))))
        .as("the node that runs VMs is the one to fix")
        .endsWith("requires a node with labels zone=a");
  }

  @Test
  void a_vm_can_use_only_the_node_of_its_replicas() {
    Map<String, NodeFact> site = Map.of("a", cordoned(), "b", Sites.node(8), "c", Sites.node(1));
    assertThat(why(tiedTo("b"), site)).isEmpty();
    assertThat(why(tiedTo("a"), site)).isEqualTo("CORDONED db: the replica's node a is cordoned");
    assertThat(why(tiedTo("c"), site))
        .isEqualTo("CAPACITY db: the replica's node c has no room for 2048 MiB of memory");
    assertThat(why(tiedTo("d"), site)).isEqualTo("REPLICA_NODE db: the replica's node d is gone");
    assertThat(why(tiedTo("b", "c"), site)).startsWith("REPLICA_NODE").endsWith("on b and c");
  }

  @Test
  void sizes_devices_and_processors_are_compared_with_the_whole_node() {
    Map<String, NodeFact> site =
        Map.of(
            "a", node("Haswell,avx", Map.of("memory", 64 * GIB, "cpu", 16_000L)),
            "b", node("Haswell", Map.of("memory", 8 * GIB, "cpu", 4000L, GPU, 1L)));
    assertThat(why(needing("memory", 64 * GIB), site)).isEmpty();
    assertThat(why(needing("memory", 65 * GIB), site)).endsWith("room for 66560 MiB of memory");
    assertThat(why(needing("cpu", 16_500), site)).endsWith("room for 16500m of CPU");
    assertThat(why(needing("hugepages-2Mi", GIB), site)).endsWith("with 1024 MiB of hugepages-2Mi");
    assertThat(why(needing(GPU, 1), site)).isEmpty();
    assertThat(why(needing(GPU, 2), site)).endsWith("with 2 of device " + GPU);
    assertThat(why(vm("db", new HostNeeds(List.of("Haswell", "avx512f"), null, null)), site))
        .endsWith("with a CPU that supports avx512f");
    var byType =
        Demand.of(
            "shop", "db", Sites.definition(HostNeeds.NONE), Map.of("memory", 1L << 40), List.of());
    assertThat(why(byType, site)).startsWith("CAPACITY");
  }

  @ParameterizedTest
  @CsvSource({
    "machine-type/pc-q35-9.2, machine-type/q35, machine type pc-q35-9.2",
    "hyperv/synic, hyperv/ipi, a CPU that supports Hyper-V synic"
  })
  void an_ability_counts_where_nodes_list_others_of_its_sort(
      String needed, String other, String lacking) {
    Demand vm = vm("db", new HostNeeds(List.of(needed), null, null));
    for (String offered : List.of("Haswell", "Haswell," + needed)) {
      assertThat(why(vm, Map.of("n", node(offered, Map.of())))).isEmpty();
    }
    assertThat(why(vm, Map.of("n", node(other, Map.of())))).endsWith(lacking);
  }

  @Test
  void each_network_of_sr_iov_takes_a_device() {
    Map<String, NodeFact> site = Map.of("n", node(null, Map.of("intel.com/vf", 1L)));
    var vm = Sites.definition(HostNeeds.NONE);
    assertThat(why(Demand.of("shop", "db", vm, Map.of(), List.of("intel.com/vf")), site)).isEmpty();
    assertThat(
            why(
                Demand.of("shop", "db", vm, Map.of(), List.of("intel.com/vf", "intel.com/vf")),
                site))
        .endsWith("2 of device intel.com/vf");
  }

  @Test
  void a_vm_may_name_its_node() {
    Demand named = vm("db", HostNeeds.NONE, "metadata.name in (a,b)");
    assertThat(why(named, Map.of("b", Sites.node(1)))).isEmpty();
    assertThat(why(named, Map.of("c", Sites.node(1)))).endsWith("labels metadata.name in (a,b)");
  }

  @Test
  void unknown_node_properties_are_not_an_obstacle() {
    Demand vm = vm("db", new HostNeeds(List.of("avx"), null, Map.of("memory", 1L << 40)), "zone=a");
    assertThat(why(vm, Map.of())).isEmpty();
    assertThat(why(vm, Map.of("n", new NodeFact(META, true, false, List.of())))).isEmpty();
  }

  private static Demand tiedTo(String... replicas) {
    return vm("db", 2).among(Set.of(replicas), Map.of());
  }

  private static Demand needing(String what, long amount) {
    return vm("db", new HostNeeds(null, null, Map.of(what, amount)));
  }

  private static String why(Demand vm, Map<String, NodeFact> site) {
    return String.join("\n", Sites.obstacles(nodes(site), Usage.UNREAD, vm));
  }

  private static NodeFact node(@Nullable String processor, Map<String, Long> offered) {
    return new NodeFact(META, true, false, List.of(), RUNS_VMS, processor, offered);
  }
}
