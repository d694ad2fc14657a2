package io.siterecovery.failover.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefinitionPairsTest {

  private static final Direction DIRECTION =
      new Direction(new ClusterId("east"), new ClusterId("west"));
  private static final ObjectMeta META = new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of());

  private final TenantView view = new TenantView(_ -> {});
  private int version = 1;

  @BeforeEach
  void a_group_of_one_vm_whose_preference_makes_it_keep_its_state() throws Exception {
    put(
        "east",
        ResourceKind.PROTECTION_GROUP,
        "web",
        new CustomResourceFact(
            META,
            List.of(),
            new ObjectMapper().readTree("{\"virtualMachines\": [{\"name\": \"vm\"}]}"),
            new ObjectMapper().readTree("{}")));
    put(
        "east",
        ResourceKind.VIRTUAL_MACHINE,
        "vm",
        new VirtualMachineFact(
            META,
            true,
            null,
            List.of("disk"),
            List.of(),
            null,
            new VirtualMachineDefinition(
                "d", List.of(), List.of(), false, null, null, null, null, null, null, null)));
    claim("east", "disk", "pv-1", "Bound", null);
    claim("east", "persistent-state-for-vm-x7k2p", "pv-2", "Bound", "vm");
  }

  @Test
  void the_tpm_state_of_a_vm_is_one_of_its_disks() {
    assertThat(pairs())
        .extracting(pair -> pair.id().toString())
        .containsExactly(
            "PersistentVolume pv-1",
            "PersistentVolume pv-2",
            "PersistentVolumeClaim disk",
            "PersistentVolumeClaim persistent-state-for-vm-x7k2p",
            "VirtualMachine vm");
  }

  @Test
  void a_pvc_is_created_once_its_pv_is_available() {
    assertThat(awaitsVolume()).isTrue();
    for (String phase : List.of("Pending", "Released")) {
      volume("west", phase, "disk");
      assertThat(awaitsVolume()).as(phase).isTrue();
    }
    volume("west", "Available", "other");
    assertThat(awaitsVolume()).as("kept for another").isTrue();
    volume("west", "Available", "disk");
    assertThat(awaitsVolume()).isFalse();
  }

  @Test
  void unusable_volumes_are_compared_although_their_specs_are_equal() {
    volume("east", "Bound", "disk");
    volume("west", "Available", "disk");
    claim("west", "disk", null, "Pending", null);
    assertThat(pair("PersistentVolume pv-1").hasEqualDigests()).isTrue();
    assertThat(pair("PersistentVolumeClaim disk").hasEqualDigests()).isTrue();
    volume("west", "Released", "disk");
    claim("west", "disk", "pv-1", "Lost", null);
    assertThat(pair("PersistentVolume pv-1").hasEqualDigests()).isFalse();
    assertThat(pair("PersistentVolumeClaim disk").hasEqualDigests()).isFalse();
  }

  @Test
  void a_standby_pvc_bound_to_an_older_volume_is_a_different_disk() {
    volume("east", "pv-1", "Bound", "disk");
    volume("west", "pv-0", "Bound", "disk");
    claim("west", "disk", "pv-0", "Bound", null);
    assertThat(pair("PersistentVolumeClaim disk").backing()).isEqualTo(new Backing.Other(""));
    assertThat(awaitsVolume()).isTrue();
    volume("west", "pv-1", "Available", "disk");
    assertThat(awaitsVolume()).isFalse();
    DefinitionPair free = pair("PersistentVolumeClaim disk");
    put(
        "west",
        ResourceKind.VIRTUAL_MACHINE,
        "reader",
        new VirtualMachineFact(META, true, null, List.of("disk"), List.of(), null, null));
    assertThat(pair("PersistentVolumeClaim disk").backing()).isEqualTo(new Backing.Other(""));
    put(
        "west",
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "reader",
        new VirtualMachineInstanceFact(META, "Running", "n", true, null));
    assertThat(pair("PersistentVolumeClaim disk").backing())
        .isEqualTo(new Backing.Other("it will be replaced once no VM uses it there"));
    assertThat(pair("PersistentVolumeClaim disk").there())
        .as("so that it is looked at again")
        .isNotEqualTo(free.there());
  }

  @Test
  void a_vm_is_compared_again_when_a_user_lets_it_be_overwritten() {
    List<DefinitionPair.Stamp> stamps = new ArrayList<>();
    for (String adopt : List.of("false", "true")) {
      var meta =
          new ObjectMeta(
              "u", "1", 1, Instant.EPOCH, null, Map.of("siterecovery.trilio.io/adopt", adopt));
      var other =
          new VirtualMachineDefinition(
              "other", List.of(), List.of(), false, null, null, null, null, null, null, null);
      put(
          "west",
          ResourceKind.VIRTUAL_MACHINE,
          "vm",
          new VirtualMachineFact(meta, true, null, List.of("disk"), List.of(), null, other));
      stamps.add(pair("VirtualMachine vm").there());
    }
    assertThat(stamps).doesNotHaveDuplicates();
  }

  @Test
  void one_volume_may_have_another_name_there() {
    volume("east", "pv-1", "Bound", "disk");
    volume("west", "mine", "Bound", "disk", "pv-1");
    claim("west", "disk", "mine", "Bound", null);
    assertThat(pair("PersistentVolumeClaim disk").backing()).isEqualTo(new Backing.Alias("mine"));
    assertThat(outdated()).isEmpty();
  }

  @Test
  void volumes_that_are_kept_there_for_an_older_disk_are_outdated() {
    volume("west", "pv-1", "Available", "disk");
    for (String old : List.of("pv-0", "pv-00", "pv-000")) {
      volume("west", old, "Released", "disk");
    }
    volume("east", "pv-0", "Released", "disk");
    volume("east", "pv-00", "Bound", "second");
    assertThat(outdated())
        .as("one is another disk by now, and one is the last copy")
        .containsExactly("pv-0");
    claim("east", "disk", null, "Pending", null);
    assertThat(outdated()).as("nobody knows yet which it will be").isEmpty();
  }

  @Test
  void a_terminating_pvc_is_compared_although_its_digest_is_unchanged() {
    claim("west", "disk", "pv-1", "Bound", null);
    assertThat(pair("PersistentVolumeClaim disk").hasEqualDigests()).isTrue();
    ObjectMeta going = new ObjectMeta("u", "999", 1, Instant.EPOCH, Instant.EPOCH, Map.of());
    put(
        "east",
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        "disk",
        new PersistentVolumeClaimFact(going, "linstor", "pv-1", "Bound", "c", null));
    assertThat(pair("PersistentVolumeClaim disk").hasEqualDigests()).isFalse();
  }

  @Test
  void former_tpm_state_goes_when_the_source_gave_its_volume_up() {
    String before = "persistent-state-for-vm-aaaaa";
    String now = "persistent-state-for-vm-x7k2p";
    claim("west", before, "pv-0", "Bound", "vm");
    volume("west", "pv-0", "Bound", before);
    volume("east", "pv-0", "Bound", before);
    assertThat(formerState()).as("the only state there").isEmpty();
    claim("west", now, "pv-2", "Pending", "vm");
    assertThat(formerState()).containsExactly(new Backing.FormerState(false));
    DefinitionPair doubtful = pair("PersistentVolumeClaim " + before);
    volume("east", "pv-0", "Released", before);
    assertThat(formerState()).containsExactly(new Backing.FormerState(true));
    assertThat(pair("PersistentVolumeClaim " + before).there())
        .as("so that it is looked at again")
        .isNotEqualTo(doubtful.there());
    volume("east", "pv-0", "Released", before, "another-volume");
    assertThat(formerState()).containsExactly(new Backing.FormerState(false));
  }

  @ParameterizedTest
  @CsvSource({
    "disk new, Pending, 2,             , true,  false, false, false",
    "disk new, Pending, 1,             , false, false, false, false",
    "disk new, Bound,   2, UP_TO_DATE,   false, true,  true,  true",
    "disk new, Bound,   2, INCONSISTENT, false, false, true,  false",
    "disk new, Bound,   2,             , false, false, true,  false",
    "disk new, Bound,   1,             , false, false, true,  false",
    "new,      Pending, 2,             , false, false, false, false",
    "new,      Bound,   2, INCONSISTENT, false, true,  false, true",
    "new,      Bound,   1,             , false, true,  false, true"
  })
  void a_new_disk_is_needed_for_a_recovery_only_if_it_is_replicated_or_replaces_another(
      String disks,
      String phase,
      String replicas,
      @Nullable DiskState atStandby,
      boolean local,
      boolean needed,
      boolean omitted,
      boolean synced) {
    view.apply(
        new FactKey("east", ResourceKind.STORAGE_CLASS.qualified(), "", "linstor"),
        new StorageClassFact(meta(), "linstor.csi.linbit.com", Map.of("placementCount", replicas)));
    vm("west", "disk");
    view.apply(
        FactKey.reachability("west"), new ReachabilityFact(true, true, Instant.EPOCH, "west", ""));
    if (atStandby != null) {
      replica("east", DiskState.UP_TO_DATE);
      replica("west", atStandby);
    }
    vm("east", disks.split(" ", -1));
    if (phase.equals("Bound")) {
      claim("east", "new", "pv-3", phase, null);
      claim("west", "new", "pv-3", phase, null);
      volume("east", "pv-3", phase, "new");
    } else {
      claim("east", "new", null, phase, null);
    }

    GroupObservation observed = observed();

    assertThat(observed.sites().getFirst().members().getFirst().localDiscs().contains("new"))
        .isEqualTo(local);
    assertThat(observed.replication().volumes().stream().anyMatch(v -> v.pvc().equals("new")))
        .isEqualTo(needed);
    assertThat(observed.replication().omitted()).hasSize(omitted ? 1 : 0);
    var standby =
        new StandbyObjects(view, views(), observed, new SyncCache(DIRECTION, true, 1), "vm");
    var pvc = new ObjectRef(ResourceKind.PERSISTENT_VOLUME_CLAIM, "shop", "new");
    assertThat(standby.isAvailable(pvc)).as("before its PV is copied").isFalse();
    volume("west", "pv-3", "Bound", "new");
    assertThat(standby.replacesDisk() || standby.isAvailable(pvc)).isEqualTo(synced);
  }

  private void vm(String cluster, String... claims) {
    put(
        cluster,
        ResourceKind.VIRTUAL_MACHINE,
        "vm",
        new VirtualMachineFact(meta(), true, null, List.of(claims), List.of(), null, null));
  }

  private List<Backing> formerState() {
    return pairs().stream()
        .map(DefinitionPair::backing)
        .filter(Backing.FormerState.class::isInstance)
        .toList();
  }

  private List<String> outdated() {
    return pairs().stream()
        .filter(pair -> pair.backing() instanceof Backing.Outdated)
        .map(pair -> pair.id().name())
        .sorted()
        .toList();
  }

  private boolean awaitsVolume() {
    return DefinitionPairs.awaitsVolume(view, DIRECTION, pair("PersistentVolumeClaim disk"));
  }

  private DefinitionPair pair(String id) {
    return pairs().stream().filter(p -> p.id().toString().equals(id)).findAny().orElseThrow();
  }

  private List<DefinitionPair> pairs() {
    return DefinitionPairs.of(view, observed(), DIRECTION, List.of()).stream()
        .flatMap(List::stream)
        .toList();
  }

  private GroupObservation observed() {
    return views().observe(new GroupId("shop", "web"), "us", Instant.EPOCH);
  }

  private GroupViews views() {
    return new GroupViews(
        view, SampleTenant.between("east", "west"), _ -> Optional.empty(), _ -> SyncResult.NONE);
  }

  private void replica(String cluster, DiskState disk) {
    var volume = new DrbdResourceState.Volume(0, Word.of(disk), true, false, null, null);
    var state =
        new DrbdResourceState(
            cluster,
            "pv-3",
            "i",
            1,
            Instant.EPOCH,
            Word.of(Role.SECONDARY),
            List.of(),
            null,
            null,
            null,
            List.of(volume),
            List.of());
    view.applyDrbd(
        cluster, cluster, "pv-3", new RoutedDrbdState(cluster, cluster, 1, Instant.EPOCH, state));
  }

  private void claim(
      String cluster,
      String name,
      @Nullable String volume,
      String phase,
      @Nullable String stateOf) {
    put(
        cluster,
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        name,
        new PersistentVolumeClaimFact(meta(), "linstor", volume, phase, "c", stateOf));
  }

  private void volume(String cluster, String phase, String claim) {
    volume(cluster, "pv-1", phase, claim);
  }

  private void volume(String cluster, String name, String phase, String claim) {
    volume(cluster, name, phase, claim, name);
  }

  private void volume(String cluster, String name, String phase, String claim, String handle) {
    view.apply(
        new FactKey(cluster, ResourceKind.PERSISTENT_VOLUME.qualified(), "", name),
        new PersistentVolumeFact(
            meta(), "linstor.csi.linbit.com", handle, "shop", claim, phase, "v"));
  }

  private ObjectMeta meta() {
    return new ObjectMeta("u", String.valueOf(++version), 1, Instant.EPOCH, null, Map.of());
  }

  private void put(String cluster, ResourceKind kind, String name, ClusterFact fact) {
    view.apply(new FactKey(cluster, kind.qualified(), "shop", name), fact);
  }
}
