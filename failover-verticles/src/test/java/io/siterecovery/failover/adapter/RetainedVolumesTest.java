package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.model.ResourceKind;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetainedVolumesTest {

  private final InMemoryCluster cluster = new InMemoryCluster("west");

  @Test
  void only_the_pvc_of_a_retained_volume_may_be_deleted() {
    volume("kept", "Retain");
    volume("lost", "Delete");
    assertThat(RetainedVolumes.check(cluster, "kept").succeeded()).isTrue();
    assertThat(RetainedVolumes.check(cluster, "lost").cause())
        .hasMessageContaining("PersistentVolume lost has reclaim policy Delete");
    assertThat(RetainedVolumes.check(cluster, "gone").succeeded()).isTrue();
    assertThat(RetainedVolumes.check(cluster, "").succeeded()).as("not bound").isTrue();
  }

  private void volume(String name, String policy) {
    GenericKubernetesResource volume = new GenericKubernetesResource();
    volume.setMetadata(new ObjectMetaBuilder().withName(name).build());
    volume.setAdditionalProperty("spec", Map.of("persistentVolumeReclaimPolicy", policy));
    cluster.create(ResourceKind.PERSISTENT_VOLUME, volume);
  }
}
