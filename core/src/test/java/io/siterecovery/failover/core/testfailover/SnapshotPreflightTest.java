package io.siterecovery.failover.core.testfailover;

import static io.siterecovery.failover.core.testfailover.LinstorObjects.diskful;
import static io.siterecovery.failover.core.testfailover.LinstorObjects.storagePool;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Verdict;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Wanted;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotPreflightTest {

  private static final long GIB = 1L << 20;

  private final Set<String> online = new HashSet<>(Set.of("prod-1", "dr-1", "dr-2"));
  private final List<Replica> replicas =
      new ArrayList<>(
          List.of(
              replica("data", "prod-1", true),
              replica("data", "dr-1", true),
              replica("data", "dr-2", true),
              replica("root", "prod-1", true),
              replica("root", "dr-2", true)));
  private final Map<String, Pool> pools =
      new HashMap<>(
          Map.of(
              "prod-1/thin", storagePool(true, 10 * GIB, 20 * GIB),
              "dr-1/thin", storagePool(true, 10 * GIB, 20 * GIB),
              "dr-2/thin", storagePool(true, 10 * GIB, 20 * GIB)));
  private final Set<String> unfinished = new HashSet<>();
  private final Map<String, VolumeOrigin> owners = new HashMap<>();
  private List<PersistentVolumeFact> active = List.of();
  private CloneSpace space = CloneSpace.of(null);

  @Test
  void all_disks_of_a_vm_are_copied_on_one_node() {
    assertThat(evaluate().refusals()).isEmpty();
    assertThat(evaluate().nodes()).isEqualTo(Map.of("data", "dr-2", "root", "dr-2"));
  }

  @Test
  void a_replica_that_is_copied_to_or_offline_is_left_out() {
    replicas.set(2, replica("data", "dr-2", false));
    assertThat(evaluate().nodes()).containsEntry("data", "dr-1");
    online.remove("dr-1");
    assertThat(evaluate().refusals())
        .containsExactly(
            "disk data-claim (data) has no usable replica on the test cluster:"
                + " dr-1 is offline, dr-2 is not UpToDate");
  }

  /** LINSTOR takes snapshots on all nodes, even if the request names only some. */
  @Test
  void one_pool_without_snapshots_anywhere_is_enough_to_refuse() {
    pools.put("prod-1/thin", storagePool(false, 10 * GIB, 20 * GIB));
    assertThat(evaluate().refusals()).hasSize(2).allMatch(r -> r.contains("node prod-1"));
  }

  @Test
  void a_disk_is_left_alone_while_it_is_resized_or_in_another_snapshot() {
    unfinished.add("root");
    replicas.set(0, diskful("data", "prod-1", "thin", true, true, GIB));
    assertThat(evaluate().refusals())
        .containsExactly(
            "disk data-claim (data) is being resized",
            "disk root-claim (root): another snapshot is in progress");
  }

  @Test
  void a_disk_of_others_is_not_copied() {
    owners.put("data", origin("default/data-claim"));
    assertThat(evaluate().refusals()).isEmpty();
    owners.put("data", origin("payroll/salaries"));
    assertThat(evaluate().refusals())
        .singleElement()
        .asString()
        .startsWith("disk data-claim (data) was created for PVC payroll/salaries");
  }

  @ParameterizedTest
  @CsvSource({
    "default/prime-0b0e4f0c-5f0b-4a55-9d5c-3f6d1c2a7e11, true",
    "default/tmp-pvc-0b0e4f0c-5f0b-4a55-9d5c-3f6d1c2a7e11, true",
    "os-images/tmp-pvc-0b0e4f0c-5f0b-4a55-9d5c-3f6d1c2a7e11, true",
    "default/its-name-before-a-rename, true",
    "payroll/prime-0b0e4f0c-5f0b-4a55-9d5c-3f6d1c2a7e11, false",
    "payroll/tmp-pvc-salaries, false",
    "default-2/data-claim, false"
  })
  void a_volume_that_was_created_for_another_pvc_needs_the_binding(String owner, boolean copied) {
    owners.put("data", origin(owner));
    assertThat(evaluate().refusals()).as("without a binding").hasSize(1);

    active = List.of(volume("data", "default", "data-claim", "Bound"));
    assertThat(evaluate().refusals().isEmpty()).isEqualTo(copied);
  }

  @ParameterizedTest
  @CsvSource({
    "other, default, data-claim, Bound",
    "data/1, default, data-claim, Bound",
    "data, payroll, data-claim, Bound",
    "data, default, other-claim, Bound",
    "data, default, data-claim, Released"
  })
  void another_binding_at_the_active_site_does_not_count(
      String handle, String namespace, String claim, String phase) {
    owners.put("data", origin("default/prime-0b0e4f0c-5f0b-4a55-9d5c-3f6d1c2a7e11"));
    active = List.of(volume(handle, namespace, claim, phase));

    assertThat(evaluate().refusals()).hasSize(1);
  }

  private static PersistentVolumeFact volume(
      String handle, String namespace, String claim, String phase) {
    return new PersistentVolumeFact(
        new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of()),
        "linstor.csi.linbit.com",
        handle,
        namespace,
        claim,
        phase,
        null);
  }

  @Test
  void copies_need_room_to_be_written_to() {
    pools.put("dr-2/thin", storagePool(true, GIB / 10, 20 * GIB));
    assertThat(evaluate().refusals())
        .containsExactly("storage pool dr-2/thin has 102 MiB free, but the test needs 204 MiB");
  }

  @Test
  void how_much_room_copies_need_is_the_deployments_choice() {
    pools.put("dr-2/thin", storagePool(true, GIB, 20 * GIB));
    space = CloneSpace.of(51);
    assertThat(evaluate().refusals())
        .containsExactly("storage pool dr-2/thin has 1024 MiB free, but the test needs 1044 MiB");
    space = CloneSpace.of(0);
    pools.put("dr-2/thin", storagePool(true, 0, 20 * GIB));
    assertThat(evaluate().refusals()).isEmpty();
  }

  @Test
  void copies_need_metadata_space_too() {
    List<Replica> copies = List.of(replica("copy", "dr-2", true));
    pools.put("dr-2/thin", withMetadataFree(9));
    assertThat(evaluate().refusals())
        .containsExactly("storage pool dr-2/thin has less than 10% of its metadata space free");
    assertThat(space.shortage(copies, pools)).isEmpty();
    pools.put("dr-2/thin", withMetadataFree(4));
    assertThat(space.shortage(copies, pools)).isPresent();
  }

  private static Pool withMetadataFree(int percent) {
    PoolSpace.Thin thin = new PoolSpace.Thin("vg/thin", OptionalDouble.of(percent));
    return storagePool(true, 10 * GIB, 20 * GIB, Optional.of(thin));
  }

  /** A full pool would also stop production's replicas. */
  @Test
  void copies_go_when_half_of_their_room_is_used_up() {
    List<Replica> copies = List.of(replica("copy", "dr-2", true));
    pools.put("dr-2/thin", storagePool(true, GIB / 20, 20 * GIB));
    assertThat(space.shortage(copies, pools)).isEmpty();
    pools.put("dr-2/thin", storagePool(true, GIB / 20 - 1, 20 * GIB));
    assertThat(space.shortage(copies, pools))
        .contains(
            "storage pool dr-2/thin has only 51 MiB free, which is needed for the production replicas");
  }

  private Verdict evaluate() {
    return SnapshotPreflight.of(
        List.of(
            new Wanted("vm", "data-claim", "data", 0, false).boundBy(active, "default"),
            new Wanted("vm", "root-claim", "root", 0, false)),
        Set.of("dr-1", "dr-2"),
        "default",
        new Linstor(online, replicas, pools, unfinished, owners),
        space);
  }

  private static Replica replica(String resource, String node, boolean upToDate) {
    return diskful(resource, node, "thin", upToDate, false, GIB);
  }

  private static VolumeOrigin origin(String pvc) {
    return new VolumeOrigin(
        pvc.substring(0, pvc.indexOf('/')), pvc.substring(pvc.indexOf('/') + 1));
  }
}
