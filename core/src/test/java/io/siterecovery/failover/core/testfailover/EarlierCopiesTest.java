package io.siterecovery.failover.core.testfailover;

import static io.siterecovery.failover.core.testfailover.LinstorObjects.diskful;
import static io.siterecovery.failover.core.testfailover.LinstorObjects.storagePool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.PointInTime;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.failover.core.testfailover.VmHistory.DiskHistory;
import io.siterecovery.failover.core.testfailover.VmHistory.Saved;
import io.siterecovery.failover.core.testfailover.VmHistory.Scope;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Snapshots are named by their seconds after 03:00 on 9 January. */
class EarlierCopiesTest {

  private static final Instant NIGHT = Instant.parse("2027-01-09T03:00:00Z");
  private static final int DAY = 86_400;
  private static final int LONG_AGO = -9 * DAY;

  private final Map<String, List<DiskHistory>> vms = new LinkedHashMap<>();
  private Set<String> savedOn = Set.of("east-1", "west-1");
  private Set<String> online = savedOn;
  private long freeKib = 1000;

  @ParameterizedTest
  @CsvSource({
    "2027-01-09T03:20Z, 4 1200",
    "2027-01-09 04:25:00+01:00, 4 1200",
    "2027-01-10T03:20:00Z, 86404 87600",
    "latest, 86404 87600"
  })
  void a_time_selects_the_whole_round_that_ends_near_it(String time, String snapshots) {
    nightlyRoundsOfTwentyMinutes();
    assertThat(point(time).refusal()).isEmpty();
    assertThat(copies(time).disks("tf"))
        .extracting(Disk::snapshot)
        .containsExactly(snapshots.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "2027-01-01T00:00Z, no snapshot at 2027-01-01T00:00Z, 2027-01-09T03:20:00Z",
    "2027-01-09T03:00Z, no snapshot of VM web at, 2027-01-09T03:20:00Z",
    "2027-01-09T12:00Z, no snapshot at, 2027-01-09T03:20:00Z or 2027-01-10T03:20:00Z",
    "2027-01-10T03:00Z, no snapshot of VM web at, 2027-01-09T03:20:00Z or 2027-01-10T03:20:00Z"
  })
  void any_other_time_is_refused_with_the_nearest_that_work(
      String time, String cause, String nearest) {
    nightlyRoundsOfTwentyMinutes();
    assertThat(point(time).refusal().orElseThrow()).contains(cause).endsWith(": " + nearest);
  }

  private void nightlyRoundsOfTwentyMinutes() {
    disk("db", "db-root", LONG_AGO, 4, DAY + 4);
    disk("web", "web-root", LONG_AGO, 1200, DAY + 1200);
  }

  @Test
  void a_time_in_the_middle_of_an_hourly_round_does_not_mix_two_rounds() {
    disk("db", "db-root", LONG_AGO, -3596, 4);
    disk("web", "web-root", LONG_AGO, -3530, 70);
    assertThat(point("2027-01-09T03:00Z").refusal().orElseThrow()).endsWith("03:01:10Z");
  }

  @Test
  void a_vm_that_has_missed_a_night_is_not_taken_from_the_night_before() {
    disk("db", "db-root", LONG_AGO, 4, DAY + 4);
    disk("web", "web-root", LONG_AGO, 20);
    assertThat(point("2027-01-10T03:00Z").refusal().orElseThrow())
        .contains("of VM web")
        .endsWith(": 2027-01-09T03:00:20Z");
  }

  @Test
  void without_snapshots_the_fix_is_a_schedule() {
    disk("db", "db-root", LONG_AGO);
    assertThat(point("latest").refusal().orElseThrow()).contains("set spec.snapshots");
    disk("web", "web-root", LONG_AGO, 4);
    assertThat(point("latest").refusal().orElseThrow()).contains("of VM db.", "SnapshotsCurrent");
  }

  @Test
  void a_disk_and_a_vm_that_came_later_are_left_out() {
    disk("db", "db-root", LONG_AGO, 4, DAY + 4);
    disk("db", "db-logs", DAY / 2, DAY + 8);
    disk("web", "web-root", DAY / 2, DAY + 20);
    EarlierCopies copies = copies("2027-01-09T03:00Z");

    assertThat(copies.point().refusal()).isEmpty();
    assertThat(copies.disks("tf"))
        .containsExactly(new Disk("db-root", "pvc-db-root", 0, "west-1", "tf-0", "4"));
    assertThat(machines(copies))
        .extracting(Machine::name, Machine::snapshotTime, Machine::restoreCommand)
        .containsExactly(
            tuple(
                "db",
                NIGHT.plusSeconds(4),
                "pgctl restore db -n shop --at 2027-01-09T03:00:04Z --disk db-root-volume"));
    assertThat(copies.description()).contains("from 2027-01-09T03:00:04Z,", "left out VM web");
    assertThat(machines(copies("latest")).getFirst().restoreCommand()).endsWith("10T03:00:04Z");
  }

  @Test
  void a_disk_that_existed_is_never_left_out() {
    disk("db", "db-root", LONG_AGO, 4, DAY + 4);
    disk("db", "db-logs", LONG_AGO, DAY + 8);
    assertThat(point("2027-01-09T03:00Z").refusal().orElseThrow())
        .contains("lacks disk db-logs")
        .endsWith(": 2027-01-10T03:00:04Z");
  }

  @Test
  void a_boot_disk_is_never_left_out_even_if_it_is_new() {
    disk("db", "db-root", DAY / 2, DAY + 4);
    disk("db", "db-logs", LONG_AGO, 8, DAY + 8);
    assertThat(point("2027-01-09T03:00Z").refusal().orElseThrow()).contains("lacks disk db-root");
  }

  @Test
  void a_shared_disk_is_copied_once_and_is_not_in_the_restore_commands() {
    disk("db", "db-root", LONG_AGO, 4);
    disk("db", "shared", LONG_AGO, 2, 12);
    disk("web", "web-root", LONG_AGO, 14);
    disk("web", "shared", LONG_AGO, 2, 12);
    EarlierCopies copies = copies("2027-01-09T03:00Z");

    assertThat(copies.disks("tf")).extracting(Disk::snapshot).containsExactly("4", "2", "14");
    assertThat(machines(copies))
        .extracting(Machine::restoreCommand)
        .containsExactly(
            "pgctl restore db -n shop --at 2027-01-09T03:00:04Z --disk db-root-volume",
            "pgctl restore web -n shop --at 2027-01-09T03:00:14Z --disk web-root-volume");
  }

  @Test
  void the_state_of_a_tpm_is_not_borrowed_from_a_later_snapshot() {
    disk("db", "db-root", LONG_AGO, 4, 64);
    disk("db", "persistent-state", 30, 62);
    assertThat(copies("2027-01-09T03:00Z").disks("tf")).hasSize(1);
    assertThat(copies("latest").disks("tf")).extracting(Disk::snapshot).containsExactly("64", "62");
  }

  @Test
  void the_disks_of_a_consistency_group_share_one_copy() {
    List<Saved> saved = List.of(new Saved("cg-1", "s", NIGHT, savedOn));
    vms.put(
        "db",
        List.of(
            new DiskHistory("data", "cg-1", 0, Instant.EPOCH, saved),
            new DiskHistory("logs", "cg-1", 1, Instant.EPOCH, saved)));
    assertThat(copies("latest").disks("tf"))
        .extracting(Disk::copy, Disk::volume)
        .containsExactly(tuple("tf-0", 0), tuple("tf-0", 1));
  }

  @Test
  void the_snapshot_must_be_on_an_online_node_of_the_site_that_has_room() {
    disk("db", "db-root", LONG_AGO, 4);
    assertThat(copies("latest").refusal(CloneSpace.of(null))).isEmpty();
    freeKib = 99;
    assertThat(refusal()).contains("storage pool west-1/thin");
    online = Set.of("east-1");
    assertThat(refusal()).contains("west-1, which is offline");
    vms.clear();
    savedOn = Set.of("east-1");
    disk("db", "db-root", LONG_AGO, 4);
    assertThat(refusal()).contains("on no node of west", "pgctl restore db -n shop --list");
  }

  private String refusal() {
    return copies("latest").refusal(CloneSpace.of(null)).orElseThrow();
  }

  private void disk(String vm, String claim, int since, int... snapshots) {
    String resource = "pvc-" + claim;
    vms.computeIfAbsent(vm, _ -> new ArrayList<>())
        .add(
            new DiskHistory(
                claim,
                resource,
                0,
                NIGHT.plusSeconds(since),
                IntStream.of(snapshots)
                    .mapToObj(at -> new Saved(resource, "" + at, NIGHT.plusSeconds(at), savedOn))
                    .toList()));
  }

  private JsonNode object(String name) {
    ObjectNode vm = JsonNodeFactory.instance.objectNode();
    vm.putObject("metadata").put("name", name);
    for (DiskHistory disk : vms.getOrDefault(name, List.of())) {
      if (!disk.claim().equals("persistent-state")) {
        String volume = disk.claim() + "-volume";
        vm.withArray("/spec/template/spec/domain/devices/disks").addObject().put("name", volume);
        vm.withArray("/spec/template/spec/volumes")
            .addObject()
            .put("name", volume)
            .putObject("persistentVolumeClaim")
            .put("claimName", disk.claim());
      }
    }
    return vm;
  }

  private GroupPoint point(String time) {
    List<JsonNode> all = vms.keySet().stream().map(this::object).toList();
    return new GroupPoint(
        PointInTime.parse(time).orElseThrow(),
        vms.entrySet().stream()
            .map(vm ->
                VmHistory.of(vm.getKey(), Scope.of(object(vm.getKey()), all, true), vm.getValue()))
            .toList());
  }

  private EarlierCopies copies(String time) {
    Linstor linstor =
        new Linstor(
            online,
            List.of(diskful("pvc-db-root", "west-1", "thin", true, false, 1000)),
            Map.of("west-1/thin", storagePool(true, freeKib, 2000)),
            Set.of(),
            Map.of());
    return new EarlierCopies(point(time), "shop", "west", Set.of("west-1"), linstor);
  }

  private static List<Machine> machines(EarlierCopies copies) {
    return copies.machines(
        Stream.of("db", "web")
            .map(name ->
                TestFailoverStatusMachineBuilder.builder().name(name).state("Waiting").build())
            .toList());
  }
}
