package io.siterecovery.failover.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PodAffinityCheckTest {

  private static final GroupId GROUP = new GroupId("shop", "web");
  private static final Direction DIRECTION =
      new Direction(new ClusterId("east"), new ClusterId("west"));

  private final TenantView view = new TenantView(_ -> {});
  private final InMemoryCluster east = new InMemoryCluster("east");
  private final InMemoryCluster west = new InMemoryCluster("west");
  private final PodAffinityCheck companions =
      new PodAffinityCheck(
          new Ports(
              SampleTenant.between("east", "west"),
              "us",
              west,
              east,
              west,
              SampleServices.answering(EventWriter.class, (_, _) -> null),
              new ManualTime(Instant.EPOCH)));

  @Test
  void a_vm_waits_where_the_pods_beside_which_it_runs_are_missing() throws Exception {
    group();
    assertThat(waiting(0)).isEmpty();
    member("web", "shop app=cache");
    member("cache", null);
    pod(east, "virt-launcher-other", "other");
    assertThat(waiting(0))
        .containsExactly(
            "VM web cannot be scheduled on west until a pod matching app=cache runs in namespace shop (required podAffinity)");
    assertThat(companions.requeueAt(GROUP))
        .contains(Instant.EPOCH.plus(PodAffinityCheck.CACHE_TTL));
    pod(east, "virt-launcher-cache", "cache");
    assertThat(waiting(59)).as("not asked again yet").isNotEmpty();
    assertThat(waiting(60)).as("it moves along").isEmpty();
  }

  @Test
  void a_pod_at_the_other_site_is_enough() throws Exception {
    group();
    member("web", "shop app=cache");
    pod(west, "cache-0", "");
    assertThat(waiting(0)).isEmpty();
  }

  @Test
  void pods_of_other_namespaces_are_not_searched() throws Exception {
    group();
    member("web", "bank app=cache");
    assertThat(waiting(0)).isEmpty();
    assertThat(companions.requeueAt(GROUP)).isEmpty();
  }

  private List<String> waiting(int second) {
    return companions.waiting(
        GROUP,
        new GroupViews(
                view,
                SampleTenant.between("east", "west"),
                _ -> Optional.empty(),
                _ -> SyncResult.NONE)
            .observe(GROUP, "us", Instant.EPOCH.plus(Duration.ofSeconds(second))),
        DIRECTION);
  }

  private void group() throws Exception {
    var json = new ObjectMapper();
    view.apply(
        new FactKey("east", ResourceKind.PROTECTION_GROUP.qualified(), "shop", "web"),
        new CustomResourceFact(
            meta(),
            List.of(),
            json.readTree("{\"virtualMachines\": [{\"name\": \"web\"}, {\"name\": \"cache\"}]}"),
            json.readTree("{}")));
  }

  private void member(String name, @Nullable String beside) {
    var needs = new HostNeeds(null, null, null, null, beside == null ? null : List.of(beside));
    view.apply(
        new FactKey("east", ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", name),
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

  private static void pod(InMemoryCluster cluster, String name, String vm) {
    GenericKubernetesResource pod = new GenericKubernetesResource();
    pod.setMetadata(
        new ObjectMetaBuilder()
            .withName(name)
            .withNamespace("shop")
            .withLabels(Map.of("app", "cache"))
            .withAnnotations(Map.of("kubevirt.io/domain", vm))
            .build());
    cluster.create(ResourceKind.POD, pod);
  }

  private static ObjectMeta meta() {
    return new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());
  }
}
