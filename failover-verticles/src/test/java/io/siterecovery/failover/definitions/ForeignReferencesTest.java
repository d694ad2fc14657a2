package io.siterecovery.failover.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A user of the namespace {@code shop} names volumes and networks that are not its own. */
class ForeignReferencesTest {

  private static final Direction DIRECTION =
      new Direction(new ClusterId("east"), new ClusterId("west"));
  private static final ObjectMeta META = new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());
  private static final ResourceKind NETWORK = ResourceKind.NETWORK_ATTACHMENT;

  private final TenantView view = new TenantView(_ -> {});
  private final InMemoryCluster east = new InMemoryCluster("east");
  private final InMemoryCluster west = new InMemoryCluster("west");
  private final SharedNetworks networks =
      new SharedNetworks(
          new Ports(
              SampleTenant.between("east", "west"),
              "us",
              west,
              east,
              west,
              SampleServices.answering(EventWriter.class, (_, _) -> null),
              new ManualTime(Instant.EPOCH)));

  @BeforeEach
  void a_group_of_one_vm() throws Exception {
    var json = new ObjectMapper();
    put(
        "east",
        ResourceKind.PROTECTION_GROUP,
        "shop",
        "web",
        new CustomResourceFact(
            META,
            List.of(),
            json.readTree("{\"virtualMachines\": [{\"name\": \"vm\"}]}"),
            json.readTree("{}")));
    vm(List.of("disk"));
  }

  /** Without a {@code claimRef} the volume is not in the view, as one of another deployment. */
  @ParameterizedTest
  @CsvSource({
    "Bound,   shop/disk,  Bound,     true",
    "Bound,   ,           ,          true",
    "Pending, shop/disk,  Available, true",
    "Pending, bank/disk,  Bound,     false",
    "Pending, bank/disk,  Released,  false",
    "Pending, shop/other, Bound,     false",
    "Pending, shop/disk,  Released,  false",
    "Pending, ,           ,          false",
    "Lost,    bank/disk,  Bound,     false",
    "Lost,    ,           ,          false"
  })
  void a_volume_is_copied_only_for_the_pvc_that_may_bind_it(
      String phase, @Nullable String claimRef, String volumePhase, boolean copied) {
    claim("shop", "disk", "pv-1", phase);
    if (claimRef != null) {
      volume("east", "pv-1", "r", claimRef, volumePhase);
    }
    assertThat(copied().contains("PersistentVolume pv-1")).as("as a disk").isEqualTo(copied);
    vm(List.of(), need(ResourceKind.PERSISTENT_VOLUME_CLAIM, "shop", "disk"));
    assertThat(copied().contains("PersistentVolume pv-1")).as("as a base").isEqualTo(copied);
  }

  @Test
  void a_foreign_volume_is_not_a_disk_of_the_group() {
    claim("shop", "disk", "pv-1", "Pending");
    volume("east", "pv-1", "accounts", "bank/disk", "Bound");
    put(
        "east",
        ResourceKind.VOLUME_ATTACHMENT,
        "",
        "a",
        new VolumeAttachmentFact(META, "pv-1", "node-1", true));
    assertThat(disk().pv()).isEmpty();
    assertThat(disk().attachments()).isEmpty();
    assertThat(disk().pvc().map(PersistentVolumeClaimFact::volumeName)).isEmpty();
    assertThat(observed().replication().volumes().getFirst().resource()).isEmpty();
  }

  @Test
  void a_volume_that_only_the_other_site_has_reported_is_still_a_disk() {
    claim("shop", "disk", "pv-1", "Pending");
    volume("west", "pv-1", "r", "bank/disk", "Available");
    assertThat(disk().pvc().map(PersistentVolumeClaimFact::volumeName)).isEmpty();
    volume("west", "pv-1", "r", "shop/disk", "Available");
    assertThat(disk().pvc().map(PersistentVolumeClaimFact::volumeName)).contains("pv-1");
  }

  @Test
  void a_pvc_of_another_namespace_cannot_make_a_group_invalid() {
    vm(List.of("disk", "log"));
    claim("shop", "disk", "pv-1", "Bound");
    claim("shop", "log", "pv-2", "Bound");
    volume("east", "pv-1", "cg/0", "shop/disk", "Bound");
    volume("east", "pv-2", "cg/1", "shop/log", "Bound");
    claim("bank", "pasted", "pv-2", "Pending");
    assertThat(disk().sharedWith()).isEmpty();
  }

  @Test
  void a_network_of_another_namespace_is_not_copied() {
    vm(List.of(), need(NETWORK, "shop", "own"), need(NETWORK, "infra", "lan"));
    assertThat(copied()).containsExactly("NetworkAttachmentDefinition own", "VirtualMachine vm");
  }

  @Test
  void a_network_of_another_namespace_must_exist_at_the_standby_site() {
    east.create(NETWORK, lan());
    assertThat(networks.check(observed(), DIRECTION, List.of()).recheckAt()).isEmpty();
    vm(List.of(), need(NETWORK, "shop", "own"), need(NETWORK, "infra", "lan"));
    List<SyncProblem> missing = networks.check(observed(), DIRECTION, List.of()).missing();
    assertThat(missing).allMatch(SyncProblem::prevents);
    assertThat(missing.stream().map(SyncResult::described))
        .containsExactly(
            "NetworkAttachmentDefinition lan does not exist in namespace infra on west,"
                + " and networks in other namespaces are not synced. Ask an"
                + " administrator to create it there");

    west.create(NETWORK, lan());
    SharedNetworks.Result found = networks.check(observed(), DIRECTION, missing);
    assertThat(found.missing()).isEmpty();
    assertThat(found.recheckAt()).contains(Instant.EPOCH.plus(SharedNetworks.RECHECK));

    west.hide(NETWORK);
    assertThat(networks.check(observed(), DIRECTION, missing).missing()).isEqualTo(missing);
    assertThat(networks.check(observed(), DIRECTION, List.of()).missing()).isEmpty();
  }

  @Test
  void a_shared_network_that_the_active_site_has_lost_is_reported() {
    vm(List.of(), need(NETWORK, "infra", "lan"));
    west.create(NETWORK, lan());

    assertThat(networks.check(observed(), DIRECTION, List.of()).missing())
        .singleElement()
        .matches(problem -> !problem.prevents())
        .extracting(SyncResult::described)
        .asString()
        .contains("lan does not exist in namespace infra on the active site east");
  }

  private static GenericKubernetesResource lan() {
    GenericKubernetesResource lan = new GenericKubernetesResource();
    lan.setMetadata(new ObjectMetaBuilder().withNamespace("infra").withName("lan").build());
    return lan;
  }

  private List<String> copied() {
    return DefinitionPairs.of(view, observed(), DIRECTION, List.of()).stream()
        .flatMap(List::stream)
        .map(pair -> pair.id().toString())
        .toList();
  }

  private Disk disk() {
    return observed().site(DIRECTION.from()).orElseThrow().members().getFirst().disks().getFirst();
  }

  private GroupObservation observed() {
    return new GroupViews(
            view, SampleTenant.between("east", "west"), _ -> Optional.empty(), _ -> SyncResult.NONE)
        .observe(new GroupId("shop", "web"), "us", Instant.EPOCH);
  }

  private static Need need(ResourceKind kind, String namespace, String name) {
    return new Need(kind.qualified(), namespace, name, null);
  }

  private void vm(List<String> disks, Need... needs) {
    var definition =
        new VirtualMachineDefinition(
            "d", List.of(needs), List.of(), false, null, null, null, null, null, null, null);
    put(
        "east",
        ResourceKind.VIRTUAL_MACHINE,
        "shop",
        "vm",
        new VirtualMachineFact(META, true, null, disks, List.of(), null, definition));
  }

  private void claim(String namespace, String name, String volume, String phase) {
    put(
        "east",
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        namespace,
        name,
        new PersistentVolumeClaimFact(META, "linstor", volume, phase, "c", null));
  }

  private void volume(String site, String name, String handle, String claimRef, String phase) {
    String[] ref = claimRef.split("/", 2);
    put(
        site,
        ResourceKind.PERSISTENT_VOLUME,
        "",
        name,
        new PersistentVolumeFact(
            META, "linstor.csi.linbit.com", handle, ref[0], ref[1], phase, "v"));
  }

  private void put(
      String site, ResourceKind kind, String namespace, String name, ClusterFact fact) {
    view.apply(new FactKey(site, kind.qualified(), namespace, name), fact);
  }
}
