package io.siterecovery.failover.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NamespaceLimitsTest {

  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final Direction DIRECTION =
      new Direction(new ClusterId("east"), new ClusterId("west"));
  private static final YAMLMapper YAML = new YAMLMapper();

  private final TenantView view = new TenantView(_ -> {});
  private final InMemoryCluster east = new InMemoryCluster("east");
  private final InMemoryCluster west = new InMemoryCluster("west");
  private final NamespaceLimits limits =
      new NamespaceLimits(
          new Ports(
              SampleTenant.between("east", "west"),
              "us",
              west,
              east,
              west,
              SampleServices.answering(EventWriter.class, (_, _) -> null),
              new ManualTime(Instant.EPOCH)));

  @BeforeEach
  void two_vms_of_four_gibibytes_each() throws JsonProcessingException {
    view.apply(
        new FactKey("east", ResourceKind.PROTECTION_GROUP.qualified(), "shop", "web"),
        new CustomResourceFact(
            meta(),
            List.of(),
            YAML.readTree("virtualMachines: [{name: web}, {name: cache}]"),
            YAML.readTree("{}")));
    view.apply(
        FactKey.reachability("west"), new ReachabilityFact(true, true, Instant.EPOCH, "west", ""));
    var needs = new HostNeeds(null, null, Map.of("memory", 4L << 30, "cpu", 1500L));
    for (String name : List.of("web", "cache")) {
      view.apply(
          new FactKey("west", ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", name),
          new VirtualMachineFact(
              meta(),
              true,
              null,
              List.of(),
              List.of(),
              null,
              new VirtualMachineDefinition(
                  "d", List.of(), List.of(), false, null, null, needs, null, null, null, null)));
    }
  }

  @Test
  void a_namespace_without_limits_has_room() {
    assertThat(exceeded(Duration.ZERO)).isEmpty();
  }

  @Test
  void an_exceeded_quota_is_reported_for_all_vms_together() throws Exception {
    quota("{requests.memory: 10Gi, requests.cpu: '3', pods: '2', limits.memory: 16Gi}", "");
    assertThat(exceeded(Duration.ZERO)).isEmpty();
    quota("{requests.memory: 10Gi, cpu: '3', pods: '5'}", "{requests.memory: 3Gi, pods: '4'}");
    assertThat(exceeded(Duration.ofMinutes(9))).as("not asked again yet").isEmpty();
    String of = "ResourceQuota compute in namespace shop has only ";
    assertThat(exceeded(Duration.ofMinutes(10)))
        .containsExactlyInAnyOrder(
            "the VMs need 8192 MiB of memory, but " + of + "7168 MiB of memory left",
            "the VMs need 2 pods, but " + of + "1 pod left");
    quota("{requests.memory: 20Gi}", "");
    assertThat(exceeded(Duration.ofMinutes(11))).as("asked again soon").isEmpty();
  }

  /** The quota was reduced after these objects had been created. */
  @Test
  void a_quota_on_resources_that_vms_do_not_use_is_not_reported() throws Exception {
    quota("{configmaps: '1', requests.memory: 20Gi}", "{configmaps: '3'}");
    assertThat(exceeded(Duration.ZERO)).isEmpty();
  }

  @Test
  void a_quota_for_other_pods_does_not_count() throws Exception {
    ObjectNode other =
        (ObjectNode)
            YAML.readTree(
                "{metadata: {name: jobs, namespace: shop}, spec: {scopes: [Terminating],"
                    + " hard: {pods: '0'}}}");
    west.create(ResourceKind.RESOURCE_QUOTA, KubernetesJson.object(other));
    assertThat(exceeded(Duration.ZERO)).isEmpty();
  }

  @Test
  void a_per_pod_limit_is_reported_for_each_vm() throws Exception {
    west.create(
        ResourceKind.LIMIT_RANGE,
        KubernetesJson.object(
            (ObjectNode)
                YAML.readTree(
                    "{metadata: {name: small, namespace: shop}, spec: {limits:"
                        + " [{type: Container, max: {memory: 2Gi, cpu: '2'}},"
                        + " {type: PersistentVolumeClaim, max: {storage: 1}}]}}")));
    assertThat(exceeded(Duration.ZERO))
        .contains(
            "needs 4096 MiB of memory, but LimitRange small in namespace shop"
                + " allows only 2048 MiB of memory")
        .hasSize(2);
  }

  @Test
  void nothing_is_reported_without_permission_to_read_limits() throws Exception {
    quota("{pods: '0'}", "");
    west.hide(ResourceKind.RESOURCE_QUOTA);
    assertThat(exceeded(Duration.ZERO)).isEmpty();
  }

  @Test
  void a_failover_ends_the_life_of_a_cached_quota() throws Exception {
    quota("{pods: '2'}", "{pods: '2'}");
    assertThat(exceeded(Duration.ZERO)).hasSize(2);
    quota("{pods: '2'}", "");
    limits.forget("shop");
    assertThat(exceeded(Duration.ZERO)).isEmpty();
  }

  private void quota(String hard, String used) throws JsonProcessingException {
    String quota =
        "{metadata: {name: compute, namespace: shop}, spec: {hard: %s}, status: {used: %s}}"
            .formatted(hard, used.isEmpty() ? "{}" : used);
    west.delete(ResourceKind.RESOURCE_QUOTA, "shop", "compute", null);
    west.create(
        ResourceKind.RESOURCE_QUOTA, KubernetesJson.object((ObjectNode) YAML.readTree(quota)));
  }

  private List<String> exceeded(Duration after) {
    GroupObservation observed =
        new GroupViews(
                view,
                SampleTenant.between("east", "west"),
                _ -> Optional.empty(),
                _ -> SyncResult.NONE)
            .observe(GROUP, "us", Instant.EPOCH.plus(after));
    Usage usage =
        Usage.UNREAD.withQuotas(Map.of("shop", limits.remaining(observed, DIRECTION.to())));
    return new GroupFit(observed)
        .check(DIRECTION.to(), usage).obstacles().stream().map(Obstacle::detail).toList();
  }

  private static ObjectMeta meta() {
    return new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());
  }
}
