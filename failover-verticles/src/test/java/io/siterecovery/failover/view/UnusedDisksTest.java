package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.core.status.UnusedDisk;
import io.siterecovery.failover.core.status.UnusedDisk.Claim;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UnusedDisksTest {

  private final TenantView view = new TenantView(_ -> {});

  @Test
  void the_volumes_of_both_sites_are_one_disk() {
    volume("east", "pv", "r", "root", "Released", ApiGroups.RECLAIM_POLICY);
    volume("west", "pv", "r/0", "root", "Bound", ApiGroups.COPY_OF);
    pvc("west", "root", "pv", null);

    assertThat(claims()).containsExactly(List.of(Claim.DELETED, Claim.EXISTS));
  }

  @Test
  void a_pvc_of_the_same_name_with_another_volume_is_not_to_be_deleted() {
    volume("east", "pv", "r", "root", "Available", Restores.RESTORED_FROM);
    pvc("east", "root", "other", null);

    assertThat(claims()).containsExactly(List.of(Claim.NEVER_BOUND));
  }

  @Test
  void data_that_a_vm_has_at_either_site_is_in_use_under_any_name() {
    volume("east", "pv", "r", "root", "Released", ApiGroups.RECLAIM_POLICY);
    volume("west", "renamed", "r", "state", "Bound", "");
    pvc("west", "state", "renamed", "vm");

    assertThat(claims()).isEmpty();
  }

  @Test
  void a_volume_that_we_have_never_touched_is_not_listed() {
    volume("east", "pv", "r", "root", "Released", "");

    assertThat(claims()).isEmpty();
  }

  private List<List<Claim>> claims() {
    return new UnusedDisks(view, List.of("east", "west"))
        .all().stream()
            .map(disk -> disk.volumes().stream().map(UnusedDisk.Volume::claim).toList())
            .toList();
  }

  private void volume(
      String site, String name, String handle, String pvc, String phase, String mark) {
    put(
        site,
        ResourceKind.PERSISTENT_VOLUME,
        "",
        name,
        new PersistentVolumeFact(meta(mark), CsiDriver.NAME, handle, "shop", pvc, phase, null));
  }

  private void pvc(String site, String name, String volume, @Nullable String vm) {
    put(
        site,
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        "shop",
        name,
        new PersistentVolumeClaimFact(meta(""), "linstor", volume, "Bound", null, vm));
  }

  private void put(String site, ResourceKind kind, String in, String name, ClusterFact fact) {
    view.apply(new FactKey(site, kind.qualified(), in, name), fact);
  }

  private static ObjectMeta meta(String annotation) {
    return new ObjectMeta("u", "1", 1, NOW, null, Map.of(annotation, "x"));
  }
}
