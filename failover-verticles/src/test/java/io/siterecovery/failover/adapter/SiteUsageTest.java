package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SiteUsageTest {

  private final InMemoryCluster west = new InMemoryCluster("west");
  private final SiteUsage usage =
      new SiteUsage(
          new Ports(
              SampleTenant.between("east", "west"),
              "us",
              west,
              new InMemoryCluster("east"),
              west,
              SampleServices.answering(EventWriter.class, (_, _) -> null),
              new ManualTime(Instant.EPOCH)),
          new ClusterId("west"));

  @Test
  void only_pods_that_hold_room_on_a_node_count() throws Exception {
    pod("name: vm, ownerReferences: [{kind: VirtualMachineInstance, name: db}]", "a", "Running");
    pod("name: other", "a", "Pending");
    pod("name: finished", "a", "Succeeded");
    pod("name: unscheduled", "", "Pending");

    Usage read = usage.pods().result();

    assertThat(read.requested()).isEqualTo(Map.of("a", Map.of("memory", 2048L)));
    assertThat(read.vms())
        .isEqualTo(Map.of("shop/db", new Usage.Pod("a", Map.of("memory", 1024L))));
    assertThat(read.unknown()).isEmpty();
  }

  @Test
  void without_permission_the_usage_is_unknown_and_the_read_succeeds() throws Exception {
    pod("name: other", "a", "Running");
    west.hide(ResourceKind.POD);
    west.hide(ResourceKind.RESOURCE_QUOTA);

    assertThat(usage.pods().result().requested()).isEmpty();
    assertThat(usage.pods().result().unknown())
        .singleElement()
        .asString()
        .startsWith("its pods cannot be read");
    assertThat(usage.quotas(List.of("shop")).result().values())
        .singleElement()
        .satisfies(quota ->
            assertThat(quota.unknown().orElseThrow())
                .startsWith("the limits of namespace shop cannot be read"));
  }

  private void pod(String metadata, String node, String phase) throws Exception {
    String pod =
        """
        metadata: {namespace: shop, %s}
        spec: {nodeName: '%s', containers: [{resources: {requests: {memory: 1Ki}}}]}
        status: {phase: %s}
        """
            .formatted(metadata, node, phase);
    west.create(
        ResourceKind.POD, KubernetesJson.object((ObjectNode) new YAMLMapper().readTree(pod)));
  }
}
