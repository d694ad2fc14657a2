package io.siterecovery.failover.testfailovers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.platform.KubernetesJson;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestObjectsTest {

  private final InMemoryCluster site = new InMemoryCluster("west");

  @ParameterizedTest
  @CsvSource({"shop, Bound, xfs, csi.example", "bank, Pending, '', ''"})
  void a_test_takes_nothing_from_a_volume_of_another_namespace(
      String owner, String phase, String fileSystem, String driver) throws IOException {
    create(
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        "{metadata: {namespace: shop, name: disk}, spec: {volumeName: pv, accessModes: []}, status: {phase: %s}}"
            .formatted(phase));
    create(
        ResourceKind.PERSISTENT_VOLUME,
        "{metadata: {name: pv}, spec: {claimRef: {namespace: %s}, csi: {driver: csi.example, fsType: xfs}}}"
            .formatted(owner));
    new TestObjects(site, "test", "uid-1")
        .createDisk(new Disk("disk", "resource", 0, "node", "copy"), "shop", 1);
    var copy = site.kept(ResourceKind.PERSISTENT_VOLUME, "/copy").orElseThrow();
    assertThat(InMemoryCluster.text(copy, "/spec/csi/fsType")).isEqualTo(fileSystem);
    var claims = new ReplicaPvcs(new TenantView(_ -> {}), site, "shop");
    assertThat(claims.backing("disk").driver()).isEqualTo(driver);
  }

  private void create(ResourceKind kind, String yaml) throws IOException {
    site.create(kind, KubernetesJson.object((ObjectNode) new YAMLMapper().readTree(yaml)));
  }
}
