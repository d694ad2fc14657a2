package io.siterecovery.failover.guard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The site west has a group, and the site east is down. */
class StartGuardsTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final Set<String> DB = Set.of("db");

  private final TenantView view = new TenantView(_ -> {});
  private final ManualTime time = new ManualTime(START);
  private final List<String> calls = new ArrayList<>();
  private ObjectNode namespace = ResourceJson.mapper().createObjectNode();
  private BootRelease decision = new BootRelease(Set.of(), Set.of());
  private List<String> instances = List.of();
  private String booted = "";
  private KubernetesFailure.@Nullable Reason refusal;
  private final DeploymentServices services =
      SampleServices.of(
          view,
          SampleServices.answering(KubernetesApi.class, this::answer),
          SampleServices.answering(Decisions.class, (_, _) -> decision),
          time);
  private final StartGuards guards = new StartGuards(services);

  @BeforeEach
  void createGroup() {
    namespace.putObject("metadata").put("name", "shop").put("resourceVersion", "1");
    reach(FactKey.QUORUM, true, Instant.EPOCH);
    reach("west", true, Instant.EPOCH);
    reach("east", false, Instant.EPOCH);
    boot("boot-1");
    services.policies().install(new InMemoryCluster("west"), null);
    apply(
        ResourceKind.PROTECTION_GROUP,
        "shop",
        "web",
        new CustomResourceFact(
            meta(),
            List.of(),
            ResourceJson.mapper()
                .valueToTree(Map.of("virtualMachines", List.of(Map.of("name", "db")))),
            ResourceJson.mapper().createObjectNode()));
  }

  @Test
  void a_group_is_covered_only_once_its_guard_is_written() {
    refusal = KubernetesFailure.Reason.UNREACHABLE;
    Future<?> first = guards.covering(GROUP);
    time.pass(Duration.ZERO);
    assertThat(first.failed()).isTrue();
    refusal = null;
    Future<Boolean> second = guards.covering(GROUP);
    time.pass(Duration.ZERO);
    assertThat(second.result()).isTrue();
    assertThat(reconcile()).contains(guard("boot-1", Set.of()));
    assertThat(calls).as("nothing has changed").isEmpty();
  }

  @Test
  void a_group_is_not_covered_before_the_policy_is_installed_at_each_reachable_site() {
    reach("east", true, Instant.EPOCH);
    assertThat(guards.covering(GROUP).result()).isFalse();
  }

  @Test
  void a_refused_guard_covers_no_group_and_is_reported() {
    refusal = KubernetesFailure.Reason.FORBIDDEN;
    Future<Boolean> covered = guards.covering(GROUP);
    time.pass(Duration.ZERO);
    assertThat(covered.result()).isFalse();
    assertThat(view.siteWarnings(new ClusterId("west")))
        .singleElement()
        .asString()
        .contains("start guard");
    assertThat(reconcile()).isEmpty();
    assertThat(calls).as("it is not asked again at once").isEmpty();
  }

  @Test
  void a_boot_is_released_after_the_ownerships_were_read_again() {
    reconcile();
    boot("boot-2");
    assertThat(reconcile()).contains(guard("boot-2", Set.of()));
    assertThat(calls).containsExactly("list Node", "list GroupOwnership", "mergePatch Namespace");
  }

  @Test
  void a_boot_that_was_released_without_kafka_stays_released_while_the_view_is_behind() {
    reconcile();
    booted = "boot-2";
    namespace
        .withObject("/metadata/annotations")
        .properties()
        .forEach(one ->
            one.setValue(TextNode.valueOf(one.getValue().asText().replace("boot-1", "boot-2"))));
    time.pass(Duration.ofMinutes(5));
    assertThat(reconcile()).contains(guard("boot-2", Set.of()));
  }

  @Test
  void a_vm_stays_held_while_the_api_server_has_an_instance_that_the_view_lacks() {
    reconcile();
    boot("boot-2");
    decision = new BootRelease(Set.of(), DB);
    instances = List.of("db");
    assertThat(reconcile()).contains(guard("boot-2", DB));
    assertThat(view.heldVms("west", "shop")).isEqualTo(DB);
    instances = List.of("another");
    assertThat(reconcile()).contains(guard("boot-2", Set.of()));
    decision = new BootRelease(DB, Set.of());
    assertThat(reconcile()).as("only a boot holds it again").contains(guard("boot-2", Set.of()));
  }

  @Test
  void a_boot_waits_until_the_other_site_is_listed_or_known_to_be_down() {
    reconcile();
    boot("boot-2");
    reach("east", false, START);
    assertThat(reconcile()).contains(guard("boot-1", Set.of()));
    time.pass(Duration.ofSeconds(5));
    assertThat(StartGuard.of("prod", namespace)).contains(guard("boot-2", Set.of()));
  }

  @Test
  void a_node_record_of_the_last_release_writes_no_guard_that_would_hold_every_vm() {
    apply(ResourceKind.NODE, "", "n2", new NodeFact(meta(), true, false, List.of()));
    assertThat(reconcile()).isEmpty();
  }

  @Test
  void a_guard_that_was_lifted_during_an_outage_of_the_quorum_cluster_is_restored_afterwards() {
    reconcile();
    view.apply(
        FactKey.reachability(FactKey.QUORUM), new ReachabilityFact(false, true, START, "", ""));
    namespace.withObject("/metadata").remove(List.of("labels", "annotations"));
    assertThat(reconcile()).isEmpty();
    reach(FactKey.QUORUM, true, START);
    assertThat(reconcile()).contains(guard("boot-1", Set.of()));
  }

  @Test
  void a_vm_that_could_join_a_group_while_this_site_is_down_is_listed_but_not_held() {
    for (String vm : List.of("left", "dns", "alone")) {
      apply(ResourceKind.VIRTUAL_MACHINE, "shop", vm, vm(true));
    }
    String vms = ResourceKind.VIRTUAL_MACHINE.qualified();
    view.apply(new FactKey("east", vms, "shop", "left"), vm(false));
    view.apply(new FactKey("east", vms, "shop", "dns"), vm(true));
    view.apply(
        new FactKey("east", ResourceKind.CONFIG_MAP.qualified(), "shop", ApiGroups.FENCE),
        new FenceFact(
            meta(),
            Map.of(
                "left",
                "prod/shop.other/1/1",
                "pvc_left",
                "prod/shop.other/1/1",
                "pvc_gone",
                "prod/shop.other/1/1")));
    apply(
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        "shop",
        "left",
        new PersistentVolumeClaimFact(meta(), null, "pv", "Bound", null, null));

    assertThat(reconcile())
        .contains(new StartGuard(Set.of("db", "left", "pvc_left"), Set.of("boot-1"), Set.of()));
  }

  private static VirtualMachineFact vm(boolean running) {
    return new VirtualMachineFact(
        meta(), running, null, List.of(), List.of(), null, null, null, null, null, null);
  }

  @Test
  void the_guard_goes_with_the_last_group() {
    reconcile();
    apply(ResourceKind.PROTECTION_GROUP, "shop", "web", null);
    assertThat(reconcile()).isEmpty();
  }

  private static StartGuard guard(String boot, Set<String> held) {
    return new StartGuard(DB, Set.of(boot), held);
  }

  private Optional<StartGuard> reconcile() {
    calls.clear();
    guards.changed(ChangeBatch.EVERYTHING);
    time.pass(Duration.ZERO);
    return StartGuard.of("prod", namespace);
  }

  private Object answer(String method, Object[] arguments) {
    if (method.equals("name")) {
      return "west";
    }
    ResourceKind kind = (ResourceKind) arguments[0];
    calls.add(method + " " + kind.kind());
    if (method.equals("mergePatch")) {
      if (refusal != null) {
        return Future.failedFuture(new KubernetesFailure(refusal, 0, "refused"));
      }
      namespace = ((ObjectNode) arguments[3]).deepCopy();
      namespace.withObject("/metadata").put("name", "shop");
      namespace.withObject("/metadata/labels").removeNulls();
      namespace.withObject("/metadata/annotations").removeNulls();
    }
    return Future.succeededFuture(
        switch (method) {
          case "get" -> Optional.of(KubernetesJson.object(namespace));
          case "mergePatch" -> KubernetesJson.object(namespace);
          case "find" -> kind.equals(ResourceKind.VIRTUAL_MACHINE) ? List.of() : instances;
          case "list" -> list(kind);
          default -> List.of();
        });
  }

  private List<GenericKubernetesResource> list(ResourceKind kind) {
    if (kind.equals(ResourceKind.NAMESPACE) && StartGuard.of("prod", namespace).isPresent()) {
      return List.of(KubernetesJson.object(namespace));
    }
    return kind.equals(ResourceKind.NODE) ? List.of(node()) : List.of();
  }

  private void reach(String site, boolean reachable, Instant since) {
    view.apply(
        FactKey.reachability(site), new ReachabilityFact(reachable, reachable, since, site, ""));
  }

  private GenericKubernetesResource node() {
    ObjectNode node = ResourceJson.mapper().createObjectNode();
    node.withObject("/status/nodeInfo").put("bootID", booted);
    return KubernetesJson.object(node);
  }

  private void boot(String id) {
    booted = id;
    apply(
        ResourceKind.NODE,
        "",
        "n1",
        new NodeFact(meta(), true, false, List.of(), null, null, null, id));
  }

  private void apply(ResourceKind kind, String in, String name, @Nullable ClusterFact fact) {
    view.apply(new FactKey("west", kind.qualified(), in, name), fact);
  }

  private static ObjectMeta meta() {
    return new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of());
  }
}
