package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The fence does not stop a pod that was created before it. */
class OlderPodsTest {

  private final InMemoryCluster site = new InMemoryCluster("west");

  @Test
  void a_pvc_is_not_copied_while_a_pod_waits_for_it() throws Exception {
    pod("shop", "done", "root", "Succeeded");
    pod("shop", "unrelated", "logs", "Pending");
    pod("staging", "namesake", "root", "Pending");
    assertThat(obstacle(true)).isEmpty();
    assertThat(obstacle(false)).contains("west enforces the fence");

    pod("shop", "backup", "root", "Pending");
    assertThat(obstacle(true))
        .contains("you delete the pod shop/backup on west, which would open the disk there");
  }

  @Test
  void a_pod_without_a_node_holds_back_only_the_vm_whose_pvc_it_names() throws Exception {
    pod("shop", "done", "root", "Failed");
    pod("shop", "unrelated", "logs", "Running");
    pod("shop", "backup", "root", "Pending");

    SourceInspection found =
        RunningVms.inspect(
                site, "shop", Set.of("db", "web"), Map.of("root", "db", "html", "web"), Map.of())
            .result();

    assertThat(found.pods()).containsExactly("backup");
    assertThat(found.withoutHosts(Set.of("west-1")).leftovers()).hasSize(1);
    assertThat(found.without(Set.of("db")).leftovers()).isEmpty();
  }

  @Test
  void a_holder_pod_is_exempt_only_underneath_drbd() throws Exception {
    pod("shop", "holder", "below", "Running", "drbd.io/resource: r0");
    assertThat(obstacle(true)).isEmpty();

    pod("shop", "labelled", "root", "Pending", "drbd.io/resource: r0");
    assertThat(obstacle(true)).get().asString().contains("shop/labelled");

    pod("shop", "backup", "below", "Pending");
    assertThat(obstacle(true)).get().asString().contains("shop/backup");
  }

  private Optional<String> obstacle(boolean isFenced) {
    Set<String> entries = Set.of(FenceEntries.ofClaim("root"), FenceEntries.ofBacking("below"));
    return NewCopies.obstacle(Future.succeededFuture(isFenced), site, "shop", entries).result();
  }

  private void pod(String namespace, String name, String claim, String phase, String... labels)
      throws Exception {
    String yaml =
        """
        apiVersion: v1
        kind: Pod
        metadata: {namespace: %s, name: %s, labels: {%s}}
        spec: {volumes: [{persistentVolumeClaim: {claimName: %s}}]}
        status: {phase: %s}
        """
            .formatted(namespace, name, String.join(", ", labels), claim, phase);
    site.create(
        ResourceKind.POD, KubernetesJson.object((ObjectNode) new YAMLMapper().readTree(yaml)));
  }
}
