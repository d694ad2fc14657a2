package io.siterecovery.watchers.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FrontendVolumesTest {

  private static final ObjectMeta META = new ObjectMeta("u", "1", 0, Instant.EPOCH, null, Map.of());
  private static final PersistentVolumeFact VOLUME =
      new PersistentVolumeFact(META, "x", "any/handle", "ns", "data-drbd", "Bound", null);

  private final FrontendVolumes frontends = new FrontendVolumes();
  private final ResourceOwners owners = new ResourceOwners();

  @Test
  void a_volume_leads_to_the_resource_that_its_drbd_volume_names() {
    assertThat(frontends.changed("ns", "data", named("data-drbd", "drbdvol-1"))).isEmpty();
    PersistentVolumeFact observed = frontends.observe("pv", VOLUME);
    assertThat(observed.volumeHandle()).isEqualTo("drbdvol-1");
    assertThat(owners.put("c1/PersistentVolume//pv", observed)).containsExactly("drbdvol-1");
  }

  @Test
  void a_volume_that_was_observed_first_is_published_again() {
    assertThat(frontends.observe("pv", VOLUME)).isEqualTo(VOLUME);
    assertThat(frontends.changed("ns", "data", named("data-drbd", "drbdvol-1")).get("pv"))
        .matches(PersistentVolumeFact::replicatedByOperator);
    assertThat(frontends.changed("ns", "data", named("data-drbd", "drbdvol-1"))).isEmpty();
    assertThat(frontends.changed("ns", "data", null)).containsEntry("pv", VOLUME);
  }

  /** An account with rights in one namespace must not get disks of another one. */
  @Test
  void a_drbd_volume_applies_only_to_pvcs_in_its_namespace() {
    frontends.observe("pv", VOLUME);
    assertThat(frontends.changed("other", "data", named("data-drbd", "drbdvol-1"))).isEmpty();
    assertThat(frontends.changed("ns", "data", named("data-drbd", "drbdvol-1")))
        .containsOnlyKeys("pv");
  }

  private static CustomResourceFact named(String claim, String resource) {
    return new CustomResourceFact(
        META,
        List.of(),
        JsonNodeFactory.instance.objectNode(),
        JsonNodeFactory.instance
            .objectNode()
            .put("frontendPVC", claim)
            .put("drbdResource", resource));
  }
}
