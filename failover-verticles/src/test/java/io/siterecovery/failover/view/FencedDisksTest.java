package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FencedDisksTest {

  private static final ObjectMeta ORIGINAL = meta(Map.of());
  private static final ObjectMeta COPY = meta(Map.of(ApiGroups.COPY_OF, "east"));

  private final TenantView view = new TenantView(_ -> {});
  private final FencedDisks west = new FencedDisks(view, "west", "east", "shop");

  @BeforeEach
  void the_active_site_has_a_disk() {
    disk("east", "root", ORIGINAL, "resource-1");
  }

  @Test
  void a_name_is_fenced_before_its_copy_exists() {
    assertThat(west.of("root")).containsExactly("pvc_root");
    assertThat(west.opensAtBothSites("pvc_root")).isFalse();
  }

  @Test
  void an_unrelated_pvc_of_the_same_name_stays_usable() {
    disk("west", "root", ORIGINAL, "resource-2");

    assertThat(west.of("root")).isEmpty();
    assertThat(west.opensAtBothSites("pvc_root")).isFalse();
  }

  @Test
  void a_pvc_of_another_name_for_the_same_resource_is_fenced_too() {
    disk("west", "root", COPY, "resource-1");
    disk("west", "alias", ORIGINAL, "resource-1");

    assertThat(west.of("root").distinct()).containsExactlyInAnyOrder("pvc_root", "pvc_alias");
    assertThat(west.opensAtBothSites("pvc_alias")).isTrue();
  }

  @Test
  void a_copy_stays_fenced_while_its_volume_is_missing_or_replaced() {
    disk("west", "root", COPY, "resource-2");
    assertThat(west.opensAtBothSites("pvc_root")).isTrue();

    view.apply(volumeKey("west", "root"), null);
    assertThat(west.opensAtBothSites("pvc_root")).isTrue();
  }

  @Test
  void the_last_pvc_of_a_disk_is_released() {
    disk("west", "root", COPY, "resource-1");
    view.apply(claimKey("east", "root"), null);

    assertThat(west.opensAtBothSites("pvc_root")).isFalse();
  }

  private void disk(String site, String claim, ObjectMeta meta, String resource) {
    view.apply(
        claimKey(site, claim),
        new PersistentVolumeClaimFact(meta, "s", "pv-" + claim, "Bound", null, null));
    view.apply(
        volumeKey(site, claim),
        new PersistentVolumeFact(meta, CsiDriver.NAME, resource, "shop", claim, "Bound", null));
  }

  private static FactKey claimKey(String site, String claim) {
    return new FactKey(site, ResourceKind.PERSISTENT_VOLUME_CLAIM.qualified(), "shop", claim);
  }

  private static FactKey volumeKey(String site, String claim) {
    return new FactKey(site, ResourceKind.PERSISTENT_VOLUME.qualified(), "", "pv-" + claim);
  }

  private static ObjectMeta meta(Map<String, String> annotations) {
    return new ObjectMeta("u", "1", 1, Instant.EPOCH, null, annotations);
  }
}
