package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.group.membership.MemberRemoval.ManagedObject;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ExclusiveCopiesTest {

  private static final Map<String, String> COPY = Map.of(ApiGroups.COPY_OF, "original");

  /** On real clusters, finalizers keep a deleted PersistentVolume for a moment. */
  @Test
  void the_reclaim_policy_is_restored_while_the_copy_of_the_volume_is_terminating() {
    assertThat(restored(volume(COPY, Instant.EPOCH)))
        .extracting(ManagedObject::name)
        .containsExactly("pv");
  }

  @Test
  void it_stays_retained_while_the_other_site_may_use_the_volume() {
    assertThat(restored(volume(COPY, null))).isEmpty();
    assertThat(restored(volume(Map.of(), Instant.EPOCH))).isEmpty();
  }

  private static List<ManagedObject> restored(PersistentVolumeFact atStandby) {
    TenantView view = new TenantView(_ -> {});
    view.apply(new FactKey("two", ResourceKind.PERSISTENT_VOLUME.qualified(), "", "pv"), atStandby);
    var pvc =
        new PersistentVolumeClaimFact(
            meta(Map.of(), null), "geo", "pv", "Bound", null, null, null, null);
    var original = volume(Map.of(ApiGroups.RECLAIM_POLICY, "Delete"), null);
    Disk disk =
        new Disk(
            "disk",
            Optional.of(pvc),
            Optional.of(original),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            false);
    return new ExclusiveCopies(view, new GroupId("shop", "group"))
        .of(
            member(List.of(disk)),
            member(List.of()),
            new Direction(new ClusterId("one"), new ClusterId("two")))
        .retained();
  }

  private static Member member(List<Disk> disks) {
    return new Member("vm", Optional.empty(), Optional.empty(), List.of(), disks, Optional.empty());
  }

  private static PersistentVolumeFact volume(
      Map<String, String> annotations, @Nullable Instant deletedAt) {
    return new PersistentVolumeFact(
        meta(annotations, deletedAt),
        "linstor.csi.linbit.com",
        "pv",
        "shop",
        "disk",
        "Bound",
        null);
  }

  private static ObjectMeta meta(Map<String, String> annotations, @Nullable Instant deletedAt) {
    return new ObjectMeta("uid", "1", 0, Instant.EPOCH, deletedAt, annotations);
  }
}
