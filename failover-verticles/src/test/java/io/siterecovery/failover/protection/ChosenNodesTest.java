package io.siterecovery.failover.protection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where the replicas of VMs that run at east go at west, and what follows from that. */
class ChosenNodesTest {

  private static final KubernetesSerialization YAML = new KubernetesSerialization();
  private static final ClusterId WEST = new ClusterId("west");
  private static final String GPU = "nvidia.com/A10";
  private static final String RULE =
      "%s: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: host, labelSelector: {matchLabels: {app: %s}}}]}";

  private final TenantView view = new TenantView(_ -> {});
  private final List<GenericKubernetesResource> vms = new ArrayList<>();
  private final Map<String, VirtualMachineDefinition> definitions = new HashMap<>();
  private final DeploymentServices services =
      SampleServices.of(
          view,
          SampleServices.answering(KubernetesApi.class, (_, _) -> Future.succeededFuture(vms)),
          new Decisions.Core(),
          new ManualTime(Instant.EPOCH));
  private final ChosenNodes nodes =
      new ChosenNodes(
          services.ports(),
          view,
          services.views(),
          new ProtectionObserver(services.ports(), view, services.views()));

  @Test
  void replicas_are_spread_by_the_memory_of_their_vms() {
    node("a", memory(64));
    node("b", memory(40));
    assertThat(protect(vm("big", 48))).containsExactly("a");
    assertThat(protect(vm("one", 16))).containsExactly("b", "a");
    assertThat(protect(vm("two", 20))).containsExactly("b");
    assertThat(protect(vm("three", 32))).as("the site is full").containsExactly("a", "b");
  }

  @Test
  void vms_that_run_at_the_site_take_room_too() {
    node("a", memory(64));
    node("b", memory(40));
    vm("local", 48);
    put(
        "west",
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "shop",
        "local",
        new VirtualMachineInstanceFact(meta("u"), "Running", "a", true, null));
    assertThat(protect(vm("db", 32))).containsExactly("b");
  }

  @Test
  void a_choice_counts_before_its_volumes_exist() {
    node("a", memory(64));
    node("b", memory(40));
    ObservedRequest second = vm("second", 32);
    nodes.choose(
        vm("first", 48),
        _ -> {
          assertThat(protect(second)).containsExactly("b");
          return Optional.empty();
        });
  }

  @Test
  void selectors_taints_and_devices_decide_as_for_the_vm() {
    node("a", memory(64));
    node("b", Map.of("memory", 8L << 30, GPU, 1L), "gpu:NoSchedule");
    node("c", Map.of("memory", 4L << 30, GPU, 1L), "gpu:NoSchedule");
    var gpu = new HostNeeds(null, List.of("gpu"), Map.of("memory", 1L << 30, GPU, 1L));
    assertThat(protect(vm("plain", 1))).containsExactly("a");
    assertThat(protect(vm("first", gpu, ""))).containsExactly("b", "c");
    assertThat(protect(vm("second", gpu, ""))).containsExactly("c");
    assertThat(protect(vm("chosen", gpu, "", "host=c"))).containsExactly("c");
    assertThat(refusal(vm("lost", gpu, "", "host=d")))
        .startsWith("no node of west can run VM lost: requires a node with labels host=d");
  }

  @Test
  void the_anti_affinity_of_either_vm_keeps_their_replicas_apart() {
    node("a", memory(64));
    node("b", memory(8));
    assertThat(protect(vm("web", HostNeeds.NONE, RULE.formatted("podAntiAffinity", "db"))))
        .startsWith("a");
    assertThat(protect(vm("db-1", HostNeeds.NONE, RULE.formatted("podAntiAffinity", "db"))))
        .containsExactly("b");
    assertThat(refusal(vm("db-2", 1))).contains("podAntiAffinity");
  }

  @Test
  void a_vm_with_affinity_follows_the_other_one() {
    node("a", memory(64));
    node("b", memory(40));
    assertThat(protect(vm("db", 48))).containsExactly("a");
    assertThat(protect(vm("cache", HostNeeds.NONE, RULE.formatted("podAffinity", "db"))))
        .containsExactly("a");
  }

  @Test
  void a_further_disk_joins_the_first() {
    node("a", memory(64));
    node("b", memory(40));
    ObservedRequest db = vm("db", 8);
    replica("db", "{}", "{nodeName: b}");
    assertThat(protect(db)).containsExactly("b");
  }

  @Test
  void the_capacity_checks_count_only_the_node_of_the_replica() {
    node("a", memory(64));
    node("b", memory(40));
    vm("db", 8);
    vm("big", 48);
    Stream.of("db", "big")
        .forEach(vm -> replica(vm, "{}", "{nodeName: b, frontendPVC: %s-drbd}".formatted(vm)));
    assertThat(StartCheck.nodesFor(services.views().nodes(WEST), demand("db")))
        .containsExactly("b");
    assertThat(obstacle("db")).isEmpty();
    assertThat(obstacle("big"))
        .contains("the replica's node b has no room for 49152 MiB of memory");

    replica("log", "{}", "{nodeName: a, frontendPVC: db-drbd}");
    assertThat(obstacle("db"))
        .contains("requires a node with the replicas of all its disks, which are on a and b");
  }

  @Test
  void a_running_vm_is_not_restarted_while_the_node_of_its_replica_is_tainted() {
    ObservedRequest db = vm("db", 8);
    nodeAt("east", "a", memory(64), "drbd.linbit.com/lost-quorum:NoSchedule");
    nodeAt("east", "b", memory(64));
    put(
        "east",
        ResourceKind.DRBD_VOLUME,
        "shop",
        "db",
        new CustomResourceFact(meta("db"), List.of(), tree("{}"), tree("{nodeName: a}")));
    assertThat(nodes.restartWaits(db)).as("a stopped VM loses nothing").isEmpty();

    put(
        "east",
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "shop",
        "db",
        new VirtualMachineInstanceFact(meta("u"), "Running", "a", true, null));
    assertThat(nodes.restartWaits(db).orElseThrow())
        .contains("could not start again on east", "drbd.linbit.com/lost-quorum");

    nodeAt("east", "a", memory(64));
    assertThat(nodes.restartWaits(db)).isEmpty();
  }

  private Demand demand(String vm) {
    return services.views().demand(WEST, new SiteObjectName("shop", vm), definition(vm));
  }

  private Optional<String> obstacle(String vm) {
    return StartCheck.alone(services.views().nodes(WEST), demand(vm)).map(Obstacle::detail);
  }

  private List<String> protect(ObservedRequest request) {
    List<String> chosen = new ArrayList<>();
    Optional<String> refusal =
        nodes.choose(
            request,
            choice -> {
              chosen.addAll(choice.there());
              return Optional.empty();
            });
    assertThat(refusal).isEmpty();
    replica(request.name(), "{role: 'Secondary', sizeBytes: 1, nodes: %s}".formatted(chosen), "{}");
    return chosen;
  }

  private String refusal(ObservedRequest request) {
    return nodes.choose(request, _ -> Optional.of("created")).orElseThrow();
  }

  private void replica(String vm, String spec, String status) {
    put(
        "west",
        ResourceKind.DRBD_VOLUME,
        "shop",
        vm,
        new CustomResourceFact(meta(vm), List.of(), tree(spec), tree(status)));
  }

  private ObservedRequest vm(String name, long gibibytes) {
    return vm(name, new HostNeeds(null, null, memory(gibibytes)), "");
  }

  /** A VM whose label app is its name up to the dash, and its request. */
  private ObservedRequest vm(String name, HostNeeds needs, String affinity, String... selectors) {
    var definition =
        new VirtualMachineDefinition(
            "d",
            List.of(),
            List.of(),
            false,
            null,
            List.of(selectors),
            needs,
            null,
            null,
            null,
            null);
    definitions.put(name, definition);
    put(
        "east",
        ResourceKind.VIRTUAL_MACHINE,
        "shop",
        name,
        new VirtualMachineFact(
            meta(name), true, null, List.of(name + "-drbd"), List.of(), null, definition));
    vms.add(
        YAML.unmarshal(
            """
            metadata: {name: %s, namespace: shop}
            spec: {template: {metadata: {labels: {app: %s}}, spec: {affinity: {%s}}}}
            """
                .formatted(name, name.replaceFirst("-.*", ""), affinity),
            GenericKubernetesResource.class));
    var request =
        new CustomResourceFact(
            meta(name),
            List.of(),
            tree("{vmName: %s, vmNamespace: shop, sourceCluster: east}".formatted(name)),
            tree("{cluster: east, disks: [{claim: %s, volume: %1$s}]}".formatted(name)));
    put(
        FactKey.QUORUM,
        ResourceKind.PROTECTION_REQUEST,
        services.ports().tenant().namespace(),
        name,
        request);
    return ObservedRequest.of(services.store(TypedKind.PROTECTION_REQUEST).typed(name, request));
  }

  private VirtualMachineDefinition definition(String vm) {
    return Objects.requireNonNull(definitions.get(vm));
  }

  private void node(String name, Map<String, Long> allocatable, String... taints) {
    nodeAt("west", name, allocatable, taints);
  }

  private void nodeAt(
      String cluster, String name, Map<String, Long> allocatable, String... taints) {
    put(
        cluster,
        ResourceKind.NODE,
        "",
        name,
        new NodeFact(
            meta(name),
            true,
            false,
            List.of(taints),
            Map.of("host", name, "kubevirt.io/schedulable", "true"),
            null,
            allocatable));
  }

  private void put(
      String cluster, ResourceKind kind, String namespace, String name, ClusterFact fact) {
    var key = new FactKey(cluster, kind.qualified(), namespace, name);
    view.apply(key, null);
    view.apply(key, fact);
  }

  private static Map<String, Long> memory(long gibibytes) {
    return Map.of("memory", gibibytes << 30);
  }

  private static JsonNode tree(String yaml) {
    return YAML.unmarshal("---\n" + yaml, JsonNode.class);
  }

  private static ObjectMeta meta(String uid) {
    return new ObjectMeta(uid, "1", 1, Instant.EPOCH, null, Map.of(ApiGroups.ORIGIN_UID, uid));
  }
}
