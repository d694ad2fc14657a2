package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectUsersTest {

  private static final Used SECRET = new Used(ResourceKind.SECRET, "shop", "x");
  private static final Used NETWORK = new Used(ResourceKind.NETWORK_ATTACHMENT, "shop", "x");
  private static final Used SIZE = new Used(ResourceKind.CLUSTER_INSTANCETYPE, "", "x");
  private static final Used DISK = new Used(ResourceKind.PERSISTENT_VOLUME_CLAIM, "shop", "x");
  private static final Set<Used> ALL = Set.of(SECRET, NETWORK, SIZE, DISK);
  private static final String VM =
      """
      metadata: {name: web, namespace: %s}
      spec:
        instancetype: {name: x}
        template:
          spec:
            networks: [{multus: {networkName: shop/x}}]
            volumes: [{secret: {secretName: x}}, {dataVolume: {name: x}}]
      """;

  private final InMemoryCluster cluster = new InMemoryCluster("west");
  private final ObjectUsers users = new ObjectUsers(cluster, "shop", Set.of("web"));

  @Test
  void a_namesake_in_another_namespace_keeps_what_is_shared() throws Exception {
    create(ResourceKind.VIRTUAL_MACHINE, VM.formatted("shop"));
    assertThat(users.inUse(ALL).result()).as("the VM that leaves").isEmpty();

    create(ResourceKind.VIRTUAL_MACHINE, VM.formatted("staging"));
    assertThat(users.inUse(ALL).result()).containsExactlyInAnyOrder(NETWORK, SIZE);
  }

  @Test
  void a_stopped_vm_prevents_a_deletion_but_not_an_update() throws Exception {
    create(ResourceKind.VIRTUAL_MACHINE, VM.formatted("shop").replace("web", "off"));
    assertThat(users.inUse(ALL).result()).isEqualTo(ALL);
    assertThat(users.isInUseNow(SECRET).result()).isFalse();

    create(
        ResourceKind.VIRTUAL_MACHINE,
        VM.formatted("shop").replace("web", "on") + "status: {created: true}");
    assertThat(users.isInUseNow(SECRET).result()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "volumes: [{secret: {secretName: x}}]",
        "volumes: [{projected: {sources: [{secret: {name: x}}]}}]",
        "imagePullSecrets: [{name: x}]",
        "containers: [{envFrom: [{secretRef: {name: x}}]}]",
        "initContainers: [{env: [{name: A, valueFrom: {secretKeyRef: {name: x}}}]}]"
      })
  void a_pod_keeps_its_secret(String spec) throws Exception {
    create(ResourceKind.POD, "{metadata: {name: p, namespace: shop}, spec: {" + spec + "}}");

    assertThat(users.inUse(ALL).result()).containsExactly(SECRET);
  }

  @Test
  void everything_counts_as_in_use_if_listing_is_forbidden() {
    cluster.hide(ResourceKind.POD);

    assertThat(users.inUse(ALL).result()).isEqualTo(ALL);
  }

  private void create(ResourceKind kind, String yaml) throws Exception {
    cluster.create(kind, KubernetesJson.object((ObjectNode) new YAMLMapper().readTree(yaml)));
  }
}
