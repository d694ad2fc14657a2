package io.siterecovery.failover.core.fit;

import static io.siterecovery.failover.core.fit.Sites.GIB;
import static io.siterecovery.failover.core.fit.Sites.META;
import static io.siterecovery.failover.core.fit.Sites.cordoned;
import static io.siterecovery.failover.core.fit.Sites.node;
import static io.siterecovery.failover.core.fit.Sites.nodes;
import static io.siterecovery.failover.core.fit.Sites.obstacles;
import static io.siterecovery.failover.core.fit.Sites.sized;
import static io.siterecovery.failover.core.fit.Sites.vm;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.failover.core.fit.Demand.Ignored;
import io.siterecovery.failover.core.fit.RemainingQuota.Bound;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StartCheckTest {

  private static final String RULE = "host app=db";
  private static final Demand DB = vm("db", 4);
  private static final Demand WEB = vm("web", 2);
  private static final Nodes LARGE = nodes(Map.of("a", node(64)));

  @Test
  void free_memory_on_different_nodes_does_not_add_up() {
    assertThat(obstacles(two(4, 2), Usage.UNREAD, WEB, DB)).isEmpty();
    assertThat(obstacles(two(3, 3), Usage.UNREAD, WEB, DB))
        .containsExactly("CAPACITY db: no node has room for 4096 MiB of memory");
    assertThat(obstacles(two(5, 1), Usage.UNREAD, WEB, DB))
        .containsExactly("CAPACITY web: no node has room for 2048 MiB of memory");
  }

  @Test
  void other_pods_take_memory_and_cpu_and_a_vm_that_has_a_node_is_counted_once() {
    var busy =
        new Usage(Map.of("a", Map.of("cpu", 3850L)), Map.of(), List.of(), Map.of(), List.of());
    assertThat(obstacles(LARGE, busy, DB, WEB))
        .containsExactly("CAPACITY web: no node has room for 100m of CPU");
    assertThat(obstacles(two(4, 2), running(Map.of("shop/db", pod("a", 4))), DB, WEB)).isEmpty();
  }

  @Test
  void a_shortfall_names_the_nodes_that_are_out_of_use() {
    assertThat(obstacles(nodes(Map.of("a", node(1), "b", cordoned())), Usage.UNREAD, DB))
        .containsExactly(
            "CAPACITY db: no node has room for 4096 MiB of memory while node b is cordoned");
  }

  @Test
  void a_vm_that_is_tied_to_a_node_is_placed_before_those_that_can_go_anywhere() {
    assertThat(obstacles(two(5, 4), Usage.UNREAD, DB, WEB.among(Set.of("a"), Map.of()))).isEmpty();
  }

  @Test
  void only_as_many_vms_are_suspended_as_needed() {
    Usage offered =
        running(Map.of("ci/small", pod("a", 1), "ci/large", pod("a", 4), "ci/other", pod("b", 1)));
    List<List<Demand>> stages = List.of(List.of(DB), List.of(WEB));
    assertThat(StartCheck.of(two(9, 3), offered, stages).suspend()).isEmpty();
    assertThat(StartCheck.of(two(5, 3), offered, stages).suspend()).containsExactly("ci/large");
    assertThat(
            StartCheck.of(two(1, 0), running(Map.of("ci/useless", pod("a", 1))), stages).suspend())
        .isEmpty();
  }

  @Test
  void a_quota_applies_to_the_sum_of_all_stages() {
    assertThat(
            StartCheck.of(LARGE, quota("pods", 1, false), List.of(List.of(WEB), List.of(DB)))
                .obstacles())
        .containsExactly(
            new Obstacle(
                "shop",
                "db",
                Obstacle.Cause.QUOTA,
                "the VMs need 2 pods, but q has only 1 pod left"));
    assertThat(obstacles(LARGE, quota("memory", 6 * GIB, false), DB, WEB)).isEmpty();
    assertThat(obstacles(LARGE, quota("configmaps", 0, false), DB, WEB)).isEmpty();
  }

  @Test
  void a_quota_on_limits_counts_those_that_kubevirt_would_add() {
    Demand limited = vm("db", sized(new PodSize(4 * GIB, 100, 5 * GIB, 500L)));
    assertThat(obstacles(LARGE, quota("limits.memory", 5 * GIB, false), limited)).isEmpty();
    assertThat(obstacles(LARGE, quota("limits.memory", 5 * GIB, false), DB))
        .containsExactly(
            "QUOTA db: the VMs need limits of 8192 MiB of memory, but q has only 5120 MiB of memory left");
    assertThat(obstacles(LARGE, quota("limits.cpu", 1000, false), limited)).isEmpty();
    assertThat(obstacles(LARGE, quota("limits.cpu", 1000, false), DB))
        .singleElement()
        .asString()
        .contains("limits of 2000m of CPU");
    assertThat(obstacles(LARGE, quota("memory", 4 * GIB, true), WEB, limited))
        .containsExactly(
            "QUOTA db: needs 5120 MiB of memory, but q allows only 4096 MiB of memory");
  }

  @Test
  void an_override_of_capacity_leaves_the_other_obstacles() {
    Demand estimated = DB.with(Optional.empty(), Ignored.CAPACITY);
    StartCheck small =
        StartCheck.of(two(1, 1), quota("pods", 0, false), List.of(List.of(estimated)));
    assertThat(small.obstacles()).isEmpty();
    assertThat(small.remarks("west"))
        .hasSize(2)
        .allMatch(line -> line.startsWith("ignored on west: shop/db: "));

    Nodes closed = nodes(Map.of("a", cordoned()));
    assertThat(obstacles(closed, Usage.UNREAD, estimated)).hasSize(1);
    assertThat(obstacles(closed, Usage.UNREAD, DB.with(Optional.empty(), Ignored.ALL))).isEmpty();
  }

  @Test
  void unreadable_inputs_are_reported_and_refuse_nothing() {
    Usage unread =
        Usage.UNREAD
            .withoutPods("no pods")
            .withQuotas(Map.of("shop", new RemainingQuota(List.of(), Optional.of("no quota"))));
    StartCheck check = StartCheck.of(LARGE, unread, List.of(List.of(DB)));
    assertThat(check.obstacles()).isEmpty();
    assertThat(check.unknown()).containsExactly("no pods", "no quota");
  }

  @Test
  void vms_that_keep_apart_need_a_node_each() {
    Demand[] vms = {apart("db-1"), apart("db-2"), apart("db-3"), WEB};
    assertThat(obstacles(hosts("a", "b", "c"), Usage.UNREAD, vms)).isEmpty();
    assertThat(obstacles(hosts("a", "b"), Usage.UNREAD, vms))
        .containsExactly(
            "ANTI_AFFINITY db-3: requires a node with no other VM matching app=db in the same host (required podAntiAffinity)");
    assertThat(obstacles(hosts("a", "b", ""), Usage.UNREAD, vms))
        .as("a node in no domain")
        .isEmpty();
  }

  @Test
  void vms_that_accept_other_nodes_take_none_from_this_one() {
    Demand onA = apart("db-1", "host=a");
    Demand onB = apart("db-2", "host=b");
    assertThat(obstacles(hosts("a", "b"), Usage.UNREAD, onA, onB)).isEmpty();
    assertThat(obstacles(hosts("a", "b"), Usage.UNREAD, apart("db-0"), onA, onB))
        .singleElement()
        .asString()
        .contains("db-0");
    assertThat(
            obstacles(
                hosts("a", "b"), Usage.UNREAD, onB.among(Set.of(), Map.of(RULE, Set.of("node-a")))))
        .isEmpty();
    assertThat(
            obstacles(
                hosts("a", "b"), Usage.UNREAD, onB.among(Set.of(), Map.of(RULE, Set.of("node-b")))))
        .hasSize(1);
  }

  private static Demand apart(String name, String... selectors) {
    return vm(name, new HostNeeds(null, null, null, List.of(RULE), null), selectors);
  }

  /** An empty name stands for a node without the label. */
  private static Nodes hosts(String... names) {
    Map<String, NodeFact> all = new HashMap<>();
    for (String name : names) {
      Map<String, String> labels = new HashMap<>(Sites.RUNS_VMS);
      if (!name.isEmpty()) {
        labels.put("host", name);
      }
      all.put("node-" + name, new NodeFact(META, true, false, List.of(), labels, null, null, null));
    }
    return nodes(all);
  }

  private static Nodes two(long a, long b) {
    return nodes(Map.of("a", node(a), "b", node(b)));
  }

  private static Usage.Pod pod(String node, long gibibytes) {
    return new Usage.Pod(node, Map.of("memory", gibibytes * GIB));
  }

  private static Usage running(Map<String, Usage.Pod> vms) {
    Map<String, Map<String, Long>> requested = new HashMap<>();
    for (Usage.Pod pod : vms.values()) {
      pod.requests()
          .forEach((name, amount) ->
              requested
                  .computeIfAbsent(pod.node(), _ -> new HashMap<>())
                  .merge(name, amount, Long::sum));
    }
    return new Usage(requested, vms, List.copyOf(vms.keySet()), Map.of(), List.of());
  }

  private static Usage quota(String resource, long left, boolean each) {
    return Usage.UNREAD.withQuotas(
        Map.of(
            "shop",
            new RemainingQuota(List.of(new Bound("q", resource, left, each)), Optional.empty())));
  }
}
