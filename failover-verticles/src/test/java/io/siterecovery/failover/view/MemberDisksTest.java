package io.siterecovery.failover.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemberDisksTest {

  private static final ObjectMeta META = new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());

  private final TenantView view = new TenantView(_ -> {});
  private final Map<String, GroupId> groups = new HashMap<>();
  private final MemberDisks disks =
      new MemberDisks(view, List.of(), (_, vm) -> Optional.ofNullable(groups.get(vm)));

  @BeforeEach
  void one_vm_with_one_disk() {
    machine("web", "web-disk");
    volume("web-disk", "pv-1", "cg-1/0");
  }

  @Test
  void a_disk_used_only_by_members_is_not_shared() {
    machine("twin", "web-disk");
    volume("other-disk", "pv-2", "another");
    assertThat(shared("web", "twin")).isEmpty();
  }

  @Test
  void a_vm_of_another_group_shares_the_disk_even_when_stopped() {
    machine("backup", "web-disk");
    groups.put("backup", new GroupId("shop", "archive"));
    assertThat(shared("web"))
        .contains("is also used by VM backup, which belongs to protection group" + " shop/archive");
  }

  @Test
  void a_stranger_counts_while_it_runs() {
    machine("clone", "web-disk");
    assertThat(shared("web")).isEmpty();
    put(
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "clone",
        new VirtualMachineInstanceFact(META, "Running", "n", true, null));
    assertThat(shared("web")).contains("is also used by VM clone, which is not in the group");
  }

  @Test
  void a_consistency_group_fails_over_as_a_whole() {
    machine("db", "db-disk");
    volume("db-disk", "pv-2", "cg-1/1");
    assertThat(shared("web"))
        .contains(
            "shares its DRBD resource with PVC shop/db-disk, so they can only fail over together");
    assertThat(shared("web", "db")).isEmpty();
  }

  @Test
  void a_pvc_of_another_namespace_in_the_same_resource_is_not_named() {
    view.apply(
        volumeKey("pv-2"),
        new PersistentVolumeFact(META, "d", "cg-1/1", "payroll", "salaries", "Bound", null));
    assertThat(shared("web").orElseThrow()).contains("with a PVC of another namespace,");
  }

  @Test
  void a_shared_disk_is_attached_for_those_that_run_and_for_the_last_of_them() {
    machine("twin", "web-disk");
    put(ResourceKind.VOLUME_ATTACHMENT, "a", new VolumeAttachmentFact(META, "pv-1", "n", true));
    assertThat(isAttachedFor("web")).isTrue();
    put(
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "twin",
        new VirtualMachineInstanceFact(META, "Running", "n", true, null));
    assertThat(isAttachedFor("web")).as("web is off, and twin has the disk").isFalse();
    assertThat(isAttachedFor("twin")).isTrue();
  }

  private boolean isAttachedFor(String vm) {
    return disks.of("cluster1", "shop", "web-disk", vm, List.of("web", "twin")).attached();
  }

  @Test
  void an_unbound_pvc_resolves_to_its_reserved_pv_only_if_there_is_one() {
    unbound("new-disk");
    reserved("new-disk", "pv-8");
    assertThat(volumeOf("new-disk")).contains("pv-8");
    reserved("new-disk", "pv-9");
    assertThat(volumeOf("new-disk")).isEmpty();
    view.apply(volumeKey("pv-9"), null);
    assertThat(volumeOf("new-disk")).as("the other is gone").contains("pv-8");
  }

  @Test
  void a_pvc_recreated_at_an_unreachable_site_is_identified_by_its_copy() {
    MemberDisks both =
        new MemberDisks(view, List.of("cluster1", "cluster2"), (_, _) -> Optional.empty());
    copy("u", Instant.EPOCH.plusSeconds(1), "pv-1");
    reachable(false);
    assertThat(volumeName(both)).contains("pv-1");
    copy("later", Instant.EPOCH.plusSeconds(2), "pv-2");
    assertThat(volumeName(both)).contains("pv-2");
    reachable(true);
    assertThat(volumeName(both)).as("it tells of its claims itself").contains("pv-1");
    reachable(false);
    copy("earlier", Instant.EPOCH.minusSeconds(2), "pv-0");
    assertThat(volumeName(both)).as("a copy of the claim before").contains("pv-1");
  }

  @Test
  void a_late_copy_of_a_replaced_pvc_does_not_hide_the_new_disk() {
    MemberDisks both =
        new MemberDisks(view, List.of("cluster1", "cluster2"), (_, _) -> Optional.empty());
    ObjectMeta again = new ObjectMeta("v", "2", 1, Instant.ofEpochSecond(10), null, Map.of());
    put(
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        "web-disk",
        new PersistentVolumeClaimFact(again, "s", "pv-2", "Bound", null, null));
    copy("u", Instant.ofEpochSecond(15), "pv-1");
    reachable(false);
    assertThat(volumeName(both)).contains("pv-2");
  }

  private static Optional<String> volumeName(MemberDisks disks) {
    return disks
        .of("cluster1", "shop", "web-disk", List.of())
        .pvc()
        .map(PersistentVolumeClaimFact::volumeName);
  }

  private void reachable(boolean reachable) {
    view.apply(
        FactKey.reachability("cluster1"),
        new ReachabilityFact(reachable, reachable, Instant.EPOCH, "", ""));
  }

  private void copy(String of, Instant at, String volume) {
    ObjectMeta meta = new ObjectMeta("c", "1", 1, at, null, Map.of(ApiGroups.COPY_OF, of));
    view.apply(
        new FactKey(
            "cluster2", ResourceKind.PERSISTENT_VOLUME_CLAIM.qualified(), "shop", "web-disk"),
        new PersistentVolumeClaimFact(meta, "s", volume, "Bound", null, null));
  }

  private Optional<String> volumeOf(String claim) {
    return disks
        .of("cluster1", "shop", claim, List.of())
        .pv()
        .map(PersistentVolumeFact::volumeHandle);
  }

  private void unbound(String claim) {
    put(
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        claim,
        new PersistentVolumeClaimFact(META, "s", null, "Pending", null, null));
  }

  private void reserved(String claim, String name) {
    view.apply(
        volumeKey(name),
        new PersistentVolumeFact(META, "d", name, "shop", claim, "Available", null));
  }

  private static FactKey volumeKey(String name) {
    return new FactKey("cluster1", ResourceKind.PERSISTENT_VOLUME.qualified(), "", name);
  }

  private Optional<String> shared(String... members) {
    return disks.of("cluster1", "shop", "web-disk", List.of(members)).sharedWith();
  }

  private void machine(String name, String claim) {
    put(
        ResourceKind.VIRTUAL_MACHINE,
        name,
        new VirtualMachineFact(META, true, null, List.of(claim), List.of(), null, null));
  }

  private void volume(String claim, String name, String handle) {
    put(
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        claim,
        new PersistentVolumeClaimFact(META, "s", name, "Bound", null, null));
    view.apply(
        new FactKey("cluster1", ResourceKind.PERSISTENT_VOLUME.qualified(), "", name),
        new PersistentVolumeFact(META, "d", handle, "shop", claim, "Bound", null));
  }

  private void put(ResourceKind kind, String name, ClusterFact fact) {
    view.apply(new FactKey("cluster1", kind.qualified(), "shop", name), fact);
  }
}
