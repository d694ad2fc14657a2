package io.siterecovery.failover.definitions;

import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DefinitionOrderTest {

  private static final ObjectMeta META = new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());
  private static final ClusterId HERE = new ClusterId("cluster1");
  private static final ClusterId THERE = new ClusterId("cluster2");

  private final TenantView view = new TenantView(_ -> {});

  @Test
  void definitions_are_ordered_by_dependency() {
    claim("web-disk", "pv-1");
    claim("base", "pv-2");
    assertThat(named(member("web", "web-disk", Optional.empty(), null)))
        .containsExactly(
            List.of("Secret keys", "VirtualMachineClusterInstancetype u1"),
            List.of("PersistentVolume pv-2", "PersistentVolume pv-1"),
            List.of("PersistentVolumeClaim base", "PersistentVolumeClaim web-disk"),
            List.of("VirtualMachine web"));
  }

  @Test
  void shared_definitions_appear_once_and_vms_of_other_groups_do_not() {
    List<List<String>> pairs =
        named(
            member("a", "disk-a", Optional.empty(), null),
            member("b", "disk-b", Optional.empty(), null),
            member("c", "disk-c", Optional.of("shop/other"), null));
    assertThat(pairs.getFirst())
        .containsExactly("Secret keys", "VirtualMachineClusterInstancetype u1");
    assertThat(pairs.get(1)).as("nothing is bound yet").isEmpty();
    assertThat(pairs.getLast()).containsExactly("VirtualMachine a", "VirtualMachine b");
  }

  @Test
  void a_vm_is_compared_again_when_its_guest_identity_changes() {
    Member first = member("web", "web-disk", Optional.empty(), "uuid-1");
    view.apply(
        new FactKey("cluster1", ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "web"),
        first.vm().orElseThrow());
    DefinitionPair before = pairs(first).getLast().getFirst();
    Member second = member("web", "web-disk", Optional.empty(), "uuid-2");
    assertThat(pairs(first).getLast().getFirst()).isEqualTo(before);
    assertThat(pairs(second).getLast().getFirst().here()).isNotEqualTo(before.here());
    assertThat(DefinitionPairs.firmware(second)).contains("uuid-2");
  }

  /** The other cluster holds the group, and the VM "web" was left behind. */
  @Test
  void missing_resources_of_an_unrecovered_vm_are_synced_to_the_active_site() {
    claim("web-disk", "pv-1");
    Ownership there =
        Ownership.unclaimed()
            .takenBy("us")
            .ownedBy(HERE)
            .close(HERE, THERE, accepted().lock(), accepted().historyEntry())
            .grant(THERE, Set.of("web"));
    GroupObservation observed =
        observed(
            Optional.of(new ObservedOwnership("o", "1", there)),
            member("web", "web-disk", Optional.empty(), null),
            member("db", "db-disk", Optional.empty(), null));
    view.apply(
        new FactKey("cluster2", ResourceKind.SECRET.qualified(), "shop", "keys"),
        new ConfigurationFact(META));
    assertThat(named(DefinitionPairs.ofNotRecovered(view, observed, new Direction(HERE, THERE))))
        .containsExactly(
            List.of("VirtualMachineClusterInstancetype u1"),
            List.of("PersistentVolume pv-1"),
            List.of("PersistentVolumeClaim base", "PersistentVolumeClaim web-disk"),
            List.of("VirtualMachine web"));
  }

  private List<List<String>> named(Member... members) {
    return named(pairs(members));
  }

  private static List<List<String>> named(List<List<DefinitionPair>> pairs) {
    return pairs.stream()
        .map(phase -> phase.stream().map(pair -> pair.id().toString()).toList())
        .toList();
  }

  private List<List<DefinitionPair>> pairs(Member... members) {
    return DefinitionPairs.of(
        view, observed(Optional.empty(), members), new Direction(HERE, THERE), List.of());
  }

  private static GroupObservation observed(
      Optional<ObservedOwnership> ownership, Member... members) {
    Site site =
        new Site(
            HERE,
            true,
            true,
            Optional.empty(),
            List.of(members),
            Optional.empty(),
            Optional.empty());
    return new GroupObservation(
        Instant.EPOCH,
        "prod",
        "us",
        new GroupId("shop", "web"),
        true,
        Optional.empty(),
        ownership,
        Optional.empty(),
        List.of(site),
        new Replication(List.of(), List.of()),
        DrbdTaints.NONE,
        SyncResult.NONE,
        FailoverDurations.NONE,
        DeploymentRestrictions.NONE,
        List.of());
  }

  private Member member(
      String name, String disk, Optional<String> takenBy, @Nullable String firmware) {
    VirtualMachineDefinition definition =
        new VirtualMachineDefinition(
            "digest",
            List.of(
                need(ResourceKind.SECRET, "keys"),
                need(ResourceKind.CLUSTER_INSTANCETYPE, "u1"),
                need(ResourceKind.PERSISTENT_VOLUME_CLAIM, "base")),
            List.of(),
            false,
            true,
            null,
            null,
            null,
            null,
            null,
            null);
    return new Member(
        name,
        Optional.of(
            new VirtualMachineFact(META, true, null, List.of(disk), List.of(), null, definition)),
        Optional.of(
            new VirtualMachineInstanceFact(
                META, "Running", "n", true, null, firmware, null, null, null, null, null, null)),
        List.of(),
        List.of(
            new Disk(
                disk,
                view.get(
                    PersistentVolumeClaimFact.class,
                    "cluster1",
                    ResourceKind.PERSISTENT_VOLUME_CLAIM,
                    "shop",
                    disk),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                false)),
        takenBy);
  }

  private static Need need(ResourceKind kind, String name) {
    return new Need(kind.qualified(), kind.namespaced() ? "shop" : "", name, null);
  }

  private void claim(String name, String volume) {
    view.apply(
        new FactKey("cluster1", ResourceKind.PERSISTENT_VOLUME_CLAIM.qualified(), "shop", name),
        new PersistentVolumeClaimFact(META, "s", volume, "Bound", null, null));
  }
}
