package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.membership.Provisioning;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The status of a group while CDI populates disks, from the facts that the watchers publish. */
class ProvisioningTest {

  private static final GroupId WEB = new GroupId("shop", "web");
  private static final Ownership HELD = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);
  private static final Map<String, String> TOKEN =
      Map.of(ApiGroups.CLAIM, HELD.fencingToken("prod", WEB).toString());
  private static final String IMPORTING = "Pod is running";

  private final TenantView view = new TenantView(_ -> {});
  private final GroupViews views =
      new GroupViews(view, tenant(), _ -> Optional.empty(), _ -> SyncResult.NONE);
  private int version;

  ProvisioningTest() {
    for (String cluster : List.of(SOURCE.name(), TARGET.name(), FactKey.QUORUM)) {
      view.apply(FactKey.reachability(cluster), new ReachabilityFact(true, true, NOW, "", ""));
    }
    storageClass("2");
  }

  @Test
  void a_vm_stays_protected_while_a_hot_plugged_disk_is_populated() {
    protectedVm();
    vm(SOURCE, "db", TOKEN, "Running", "root", "logs");
    guest("db", "Running", "root", List.of("logs"));
    assertProtected("PVC logs does not exist yet");

    pending("logs", IMPORTING);
    assertProtected("PVC logs is not bound yet");
    assertThat(status().findings()).extracting(Finding::reason).doesNotContain("UnprotectedDisk");
  }

  @Test
  void a_failed_import_of_an_added_disk_is_a_finding_that_says_where_to_look() {
    protectedVm();
    vm(SOURCE, "db", TOKEN, "Running", "root", "logs");
    guest("db", "Running", "root", List.of("logs"));
    pending("logs", "Error");

    assertProtected("CDI cannot populate PVC logs");
    assertThat(status().findings())
        .filteredOn(finding -> finding.reason().equals("UnprotectedDisk"))
        .singleElement()
        .satisfies(finding ->
            assertThat(finding.details())
                .singleElement()
                .asString()
                .endsWith("kubectl describe datavolume logs -n shop"));
  }

  @Test
  void a_running_vm_is_protected_even_if_its_group_is_created_during_a_hot_plug() {
    group(Ownership.unclaimed(), "db");
    vm(SOURCE, "db", Map.of(), "Running", "root", "logs");
    guest("db", "Running", "root", List.of("logs"));
    bound(SOURCE, "root");
    pending("logs", IMPORTING);

    assertProtected("PVC logs is not bound yet");
  }

  @Test
  void a_group_that_is_created_during_an_import_waits_until_its_vm_runs() {
    group(Ownership.unclaimed(), "new");
    vm(SOURCE, "new", Map.of(), "Stopped", "image");
    assertWaits("PVC image is still being provisioned");
    pending("image", IMPORTING);
    assertWaits("PVC image is still being provisioned");
    assertThat(status().findings())
        .singleElement()
        .satisfies(finding ->
            assertThat(finding.details()).singleElement().asString().contains("PVC image"));
    bound(SOURCE, "image");
    assertWaits("it is still starting");
    guest("new", "Scheduling", "image", null);
    assertWaits("it is still starting");

    guest("new", "Running", "image", null);
    assertThat(status().unprotected()).isNull();
    assertThat(status().vmCount()).isOne();
  }

  @Test
  void a_vm_that_is_still_imported_is_no_outage_of_the_group_that_lists_it() {
    protectedVm();
    group(HELD, "db", "new");
    vm(SOURCE, "new", Map.of(), "Provisioning", "image");
    pending("image", IMPORTING);
    assertWaits("PVC image is still being provisioned");
    assertThat(status().vmCount()).isOne();

    pending("image", "ImagePullFailed");
    assertThat(status().state()).isEqualTo("Failed");
    assertThat(status().unprotected())
        .singleElement()
        .asString()
        .contains("kubectl describe datavolume image -n shop");
    assertThat(report().failure()).as("what refuses a failover of the other VM").isEmpty();
  }

  @Test
  void an_import_to_storage_that_is_not_replicated_fails_at_once() {
    storageClass("1");
    group(Ownership.unclaimed(), "new");
    vm(SOURCE, "new", Map.of(), "Provisioning", "image");
    pending("image", IMPORTING);

    assertThat(report().failure()).get().asString().contains("placementCount=1");
  }

  @Test
  void a_pvc_that_kubevirt_cannot_find_fails() {
    group(Ownership.unclaimed(), "new");
    vm(SOURCE, "new", Map.of(), "ErrorPvcNotFound", "mistyped");
    guest("new", "Pending", "mistyped", null);

    assertThat(report().failure()).get().asString().contains("does not exist");
  }

  @Test
  void a_vm_with_a_token_or_a_namesake_remains_a_member() {
    group(HELD, "db");
    pending("root", IMPORTING);
    vm(SOURCE, "db", TOKEN, "Provisioning", "root");
    assertThat(status().virtualMachines()).hasSize(1);

    vm(SOURCE, "db", Map.of(), "Provisioning", "root");
    vm(TARGET, "db", Map.of(), "Stopped", "root");
    assertThat(status().virtualMachines()).hasSize(1);
  }

  @Test
  void a_disk_that_was_finished_after_the_failover_is_not_one_that_a_user_has_removed() {
    protectedVm();
    vm(SOURCE, "db", TOKEN, "Stopped", "root", "logs");
    bound(SOURCE, "logs");
    assertThat(finishedAfterFailover()).containsExactly("logs");

    bound(TARGET, "logs");
    assertThat(finishedAfterFailover()).isEmpty();
  }

  private List<String> finishedAfterFailover() {
    var sites = views.observe(WEB, "us", NOW).sites();
    return Provisioning.finishedAfterFailover(
            sites.getFirst().members().getFirst(), sites.getLast().members().getFirst())
        .toList();
  }

  private void assertProtected(String warning) {
    ProtectionGroupStatus status = status();
    assertThat(status.state()).isEqualTo("Active");
    assertThat(status.vmCount()).isOne();
    assertThat(status.unprotected()).isNull();
    assertThat(status.warnings()).anyMatch(text -> text.contains(warning));
  }

  private void assertWaits(String why) {
    ProtectionGroupStatus status = status();
    assertThat(status.state()).isEqualTo("Active");
    assertThat(status.unprotected()).singleElement().asString().contains(why);
    assertThat(status.warnings()).anyMatch(text -> text.contains(why));
    assertThat(status.findings()).extracting(Finding::severity).doesNotContain(Finding.CRITICAL);
  }

  private ProtectionGroupStatus status() {
    return report().statuses(_ -> true).getFirst().status();
  }

  private GroupReport report() {
    return new GroupReport(views.observe(WEB, "us", NOW));
  }

  private void protectedVm() {
    group(HELD, "db");
    for (ClusterId site : List.of(SOURCE, TARGET)) {
      vm(site, "db", TOKEN, "Running", "root");
      bound(site, "root");
    }
    guest("db", "Running", "root", null);
  }

  private void group(Ownership ownership, String... vms) {
    put(
        FactKey.QUORUM,
        ResourceKind.GROUP_OWNERSHIP,
        "dr-prod",
        WEB.ownershipName(),
        custom(Ownerships.write(WEB, ownership)));
    var members =
        Stream.of(vms).map(vm -> new ProtectionGroupSpec.Member(vm, null, null, null)).toList();
    put(
        SOURCE.name(),
        ResourceKind.PROTECTION_GROUP,
        "shop",
        "web",
        custom(new ProtectionGroupSpec(members, "running", null, null, null, null)));
  }

  private CustomResourceFact custom(Record spec) {
    return new CustomResourceFact(
        meta(Map.of()),
        List.of(),
        ResourceJson.write(spec),
        ResourceJson.mapper().createObjectNode());
  }

  private void vm(
      ClusterId site,
      String name,
      Map<String, String> annotations,
      String printable,
      String... claims) {
    put(
        site.name(),
        ResourceKind.VIRTUAL_MACHINE,
        "shop",
        name,
        new VirtualMachineFact(
            meta(annotations),
            site.equals(SOURCE),
            null,
            List.of(claims),
            List.of(),
            printable,
            null));
  }

  private void guest(String name, String phase, String disk, @Nullable List<String> hotPlugged) {
    put(
        SOURCE.name(),
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "shop",
        name,
        new VirtualMachineInstanceFact(
            meta(Map.of()),
            phase,
            "n1",
            true,
            null,
            null,
            hotPlugged,
            null,
            null,
            null,
            List.of(disk),
            null));
  }

  private void pending(String claim, String reason) {
    put(
        SOURCE.name(),
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        "shop",
        claim,
        new PersistentVolumeClaimFact(ofCdi(reason), "geo", null, "Pending", null, null));
  }

  private void bound(ClusterId site, String claim) {
    put(
        site.name(),
        ResourceKind.PERSISTENT_VOLUME_CLAIM,
        "shop",
        claim,
        new PersistentVolumeClaimFact(
            ofCdi("Completed"), "geo", "pv-" + claim, "Bound", null, null));
    put(
        site.name(),
        ResourceKind.PERSISTENT_VOLUME,
        "",
        "pv-" + claim,
        new PersistentVolumeFact(
            meta(Map.of()), "linstor.csi.linbit.com", "pv-" + claim, "shop", claim, "Bound", null));
  }

  private ObjectMeta ofCdi(String reason) {
    return meta(
        Map.of(
            "cdi.kubevirt.io/storage.contentType",
            "kubevirt",
            "cdi.kubevirt.io/storage.condition.running.reason",
            reason));
  }

  private void storageClass(String replicas) {
    for (ClusterId site : List.of(SOURCE, TARGET)) {
      put(
          site.name(),
          ResourceKind.STORAGE_CLASS,
          "",
          "geo",
          new StorageClassFact(
              meta(Map.of()), "linstor.csi.linbit.com", Map.of("placementCount", replicas)));
    }
  }

  private ObjectMeta meta(Map<String, String> annotations) {
    return new ObjectMeta("u", String.valueOf(++version), 1, Instant.EPOCH, null, annotations);
  }

  private void put(
      String cluster, ResourceKind kind, String namespace, String name, ClusterFact fact) {
    view.apply(new FactKey(cluster, kind.qualified(), namespace, name), fact);
  }

  private static Tenant tenant() {
    ObjectNode zone = ResourceJson.mapper().createObjectNode();
    zone.putObject("primary").put("name", SOURCE.name());
    zone.putObject("dr").put("name", TARGET.name());
    OptionalInt none = OptionalInt.empty();
    return new Tenant(
        "prod",
        "dr-prod",
        ResourceJson.read("spec", zone, ProtectionZoneSpec.class),
        new Granted(List.of(), none, none, none, none));
  }
}
