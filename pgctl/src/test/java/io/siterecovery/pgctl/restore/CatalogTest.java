package io.siterecovery.pgctl.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.common.linstor.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogTest {

  private static final Instant NIGHT = Instant.parse("2027-01-09T03:00:00Z");

  /** The same moment by the clock of the VM's site. */
  private static final Instant SITE_NIGHT = NIGHT.minusSeconds(90);

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final List<DiskHistory> disks = new ArrayList<>();
  private final List<VmDisk> others = new ArrayList<>();
  private final List<VmSnapshot> recorded = new ArrayList<>();
  private final Set<String> shared = new HashSet<>();
  private List<String> holders = List.of("east-1", "west-1");
  private Set<String> online = Set.of("east-1", "east-2", "west-1", "west-2");

  @ParameterizedTest
  @CsvSource({
    "GuestAgent Online, frozen, match each other.",
    "NoGuestAgent Online, not frozen, '4 s apart, so they may not match each other.'",
    "GuestAgent Online QuiesceFailed, not frozen, may not match each other.",
    "GuestAgent Online QuiesceTimeout, freeze timed out, may not match each other.",
    "Online Paused, VM paused, therefore match each other.",
    "'', VM stopped, therefore match each other.",
    "Online, unknown, may not match each other."
  })
  void a_point_says_whether_its_disks_match(String indications, String label, String sentence) {
    disk("root", "r", 1);
    disk("data", "d", 5);
    taken("db", 0, 6, indications, "root=r", "data=d");

    assertThat(rows()).containsExactly("2/2, 4 s apart|Ready|east,west|" + label);
    RestorePoint<Snapshot> point = catalog().points().getFirst();
    assertThat(catalog().consistency(point).sentence(point.apart())).endsWith(sentence);
  }

  @Test
  void nothing_is_claimed_for_disks_that_no_single_object_has_taken() {
    disk("root", "r", 1, 100);
    disk("data", "d", 20, 104);
    taken("db", 0, 6, "GuestAgent Online", "root=r", "data=d");

    assertThat(rows()).hasSize(2).allMatch(row -> row.endsWith("|unknown"));
  }

  @Test
  void the_disks_of_a_consistency_group_match_without_any_object() {
    disk("root", "cg", 1);
    disk("data", "cg/1", 1);

    assertThat(rows()).containsExactly("2/2|Ready|east,west|consistency group");
  }

  @Test
  void a_shared_disk_is_paired_with_the_snapshot_of_this_vm_although_another_is_nearer() {
    disk("root", "r", 8);
    disk("data", "d", 5, 14);
    shared.add("data");
    taken("other", 0, 5, "NoGuestAgent Online", "root=o", "data=d");
    taken("db", 7, 15, "GuestAgent Online", "root=r", "data=d");

    assertThat(rows()).containsExactly("2/2, 6 s apart|Ready|east,west|frozen");
    assertThat(list().options(2)).isEqualTo("--at TIME --disk root");
  }

  @Test
  void the_shared_disk_of_another_vm_is_no_point_even_without_any_object() {
    disk("root", "r", 0);
    disk("data", "d", 1, 30);
    shared.add("data");

    assertThat(rows()).containsExactly("2/2, 1 s apart|Ready|east,west|unknown");
  }

  @Test
  void a_shared_disk_alone_is_a_point_from_before_the_vm_got_its_other_disk() {
    disk("root", "r");
    disk("data", "d", 1);
    shared.add("data");
    taken("db", 0, 2, "GuestAgent Online", "data=d");

    assertThat(rows()).containsExactly("1/2|Lacks root|east,west|frozen");
  }

  @Test
  void what_another_vm_has_made_of_a_previous_disk_is_not_listed() {
    disk("root", "r", 1, 500);
    taken("forensics", 499, 501, "GuestAgent Online", "evidence=r");

    assertThat(catalog().points())
        .extracting(RestorePoint::time)
        .containsExactly(NIGHT.plusSeconds(1));
  }

  @ParameterizedTest
  @CsvSource({
    "true, listed",
    "true, left out",
    "true, removed",
    "false, listed",
    "false, left out"
  })
  void a_restored_disk_never_goes_back_to_the_damaged_one_that_was_attached_beside_it(
      boolean hasObjects, String damaged) {
    disk("root", "new", 1001);
    replaces(0, "old", 1, 1005);
    disk("damaged", "old", 1, 1005);
    if (!damaged.equals("listed")) {
      VmDisk last = disks.removeLast().disk();
      others.addAll(damaged.equals("removed") ? List.of() : List.of(last));
    }
    if (hasObjects) {
      taken("db", 0, 2, "GuestAgent Online", "root=old");
      taken("db", 1000, 1006, "GuestAgent Online", "root=new", "damaged=old");
    }

    assertThat(sources("root")).containsExactly("old", "new");
    assertThat(rows()).noneMatch(row -> row.endsWith("consistency group"));
  }

  @Test
  void a_copy_that_is_attached_beside_its_original_has_only_its_own_snapshots() {
    disk("root", "r", 1, 1001);
    disk("copy", "c", 1005);
    replaces(1, "r", 1, 1001);
    taken("db", 0, 2, "GuestAgent Online", "root=r");
    taken("db", 1000, 1006, "GuestAgent Online", "root=r", "copy=c");

    assertThat(sources("copy")).containsExactly("none", "c");
  }

  @Test
  void a_disk_that_was_renamed_keeps_the_snapshots_of_its_predecessor() {
    disk("system", "new");
    replaces(0, "old", 1);
    taken("db", 0, 2, "GuestAgent Online", "root=old");

    assertThat(sources("system")).containsExactly("old");
  }

  @ParameterizedTest
  @CsvSource({
    "west-1, east-2 west-1, Ready|west",
    "east-1, east-1 west-2, Ready|east",
    "west-2, east-1 west-1 west-2, Ready|west",
    "east-1 west-1, east-1, Ready|east",
    "west-1, east-1, Offline|<none>"
  })
  void a_point_names_the_sites_that_still_have_it(String nodes, String reachable, String listed) {
    holders = List.of(nodes.split(" ", -1));
    online = Set.of(reachable.split(" ", -1));
    disk("root", "r", 1);

    assertThat(rows()).containsExactly("1/1|" + listed + "|unknown");
  }

  @Test
  void the_listed_time_of_a_ready_point_selects_it_beside_a_partial_one_of_that_second() {
    Snapshot early = snapshot("r", NIGHT);
    RestorePoint<Snapshot> whole = new RestorePoint<>(Map.of("root", early, "data", early));
    RestorePoint<Snapshot> part =
        new RestorePoint<>(Map.of("root", snapshot("r", NIGHT.plusMillis(500))));

    assertThat(
            AtOption.select(
                new AtOption().convert(whole.time().toString()),
                List.of(whole, part),
                List.of("root", "data")))
        .isEqualTo(whole);
  }

  @ParameterizedTest
  @CsvSource({"1Gi, 1Gi", "2Gi, 1048576Ki", "512Mi, 1048576Ki"})
  void a_restored_disk_has_the_size_of_its_snapshot(String current, String restored) {
    ObjectNode pv = JSON.objectNode();
    pv.withObject("/spec/capacity").put("storage", current);

    assertThat(new NewDisk(new VmDisk("root", pv, pv), snapshot("r", NIGHT), "new").size())
        .isEqualTo(restored);
  }

  @Test
  void the_advice_for_git_names_the_template_that_has_to_go() {
    ObjectNode vm = JSON.objectNode();
    vm.withArray("/spec/dataVolumeTemplates").addObject().putObject("metadata").put("name", "dv");
    ObjectNode volume = vm.withArray("/spec/template/spec/volumes").addObject().put("name", "root");
    volume.putObject("dataVolume").put("name", "dv");

    assertThat(Restore.gitAdvice(vm, "root", "new"))
        .endsWith("{claimName: new}, and remove dv from dataVolumeTemplates");
  }

  private void disk(String name, String handle, int... seconds) {
    String resource = handle.split("/", 2)[0];
    ObjectNode pv = JSON.objectNode();
    pv.putObject("metadata").put("name", resource);
    pv.withObject("/spec/csi").put("volumeHandle", handle);
    disks.add(
        new DiskHistory(
            new VmDisk(name, JSON.objectNode(), pv),
            "group",
            Arrays.stream(seconds)
                .mapToObj(at -> snapshot(resource, NIGHT.plusSeconds(at)))
                .toList(),
            List.of(new Placement("east-1", "vms"), new Placement("west-1", "vms"))));
  }

  /** Lets a disk have the snapshots of a resource that it has replaced, or is a copy of. */
  private void replaces(int disk, String resource, int... seconds) {
    DiskHistory own = disks.get(disk);
    List<Snapshot> all = new ArrayList<>(own.snapshots());
    Arrays.stream(seconds).forEach(at -> all.add(snapshot(resource, NIGHT.plusSeconds(at))));
    disks.set(disk, new DiskHistory(own.disk(), own.resourceGroup(), all, own.replicas()));
  }

  /** The resource from which each point would restore a disk, oldest first. */
  private List<String> sources(String disk) {
    return catalog().points().stream()
        .map(point -> point.snapshots().get(disk))
        .map(snapshot -> snapshot == null ? "none" : snapshot.resource())
        .toList();
  }

  private Snapshot snapshot(String resource, Instant at) {
    return new Snapshot(
        resource,
        "s" + at,
        Snapshot.State.SUCCESSFUL,
        new TreeSet<>(holders),
        Optional.of(at),
        Map.of(0, new Volume(1 << 20, "")),
        Optional.empty());
  }

  private void taken(String vm, int from, int to, String indications, String... volumes) {
    ObjectNode content = JSON.objectNode();
    content.putObject("metadata").put("creationTimestamp", SITE_NIGHT.plusSeconds(from).toString());
    content.withObject("/spec/source/virtualMachine/metadata").put("name", vm);
    for (String volume : volumes) {
      content
          .withArray("/spec/volumeBackups")
          .addObject()
          .put("volumeName", volume.split("=", 2)[0])
          .withObject("/persistentVolumeClaim/spec")
          .put("volumeName", volume.split("=", 2)[1]);
    }
    ObjectNode snapshot = JSON.objectNode();
    ObjectNode status = snapshot.putObject("status").put("phase", "Succeeded");
    status.put("creationTime", SITE_NIGHT.plusSeconds(to).toString());
    Arrays.stream(indications.split(" ", -1))
        .filter(word -> !word.isEmpty())
        .forEach(status.putArray("indications")::add);
    recorded.add(VmSnapshot.of(content, snapshot, Duration.between(SITE_NIGHT, NIGHT)));
  }

  private Catalog catalog() {
    return new Catalog(
        "db",
        disks,
        others,
        shared,
        recorded,
        new Catalog.Nodes(Set.of("east-1", "east-2"), Set.of("west-1", "west-2"), online));
  }

  private PointList list() {
    return new PointList(catalog(), "east", "west");
  }

  /** Without the time and the age. */
  private List<String> rows() {
    return list().lines().stream()
        .skip(1)
        .map(line -> line.split(" {3,}", 3)[2].replaceAll(" {3,}", "|"))
        .toList();
  }
}
