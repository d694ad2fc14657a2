package io.siterecovery.failover.core.protection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.core.protection.Eligibility.Planned;
import io.siterecovery.failover.core.protection.Eligibility.Policy;
import io.siterecovery.failover.core.protection.Eligibility.Pvc;
import io.siterecovery.failover.core.protection.Eligibility.Subject;
import io.siterecovery.model.DrbdReplicationPolicySpec;
import io.siterecovery.model.DrbdReplicationPolicySpec.ClassMapping;
import io.siterecovery.model.DrbdReplicationPolicySpec.Site;
import io.siterecovery.model.ProtectionRequestSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each message names the VM, PVC or class, and the remedy. */
class EligibilityTest {

  private static final String VM =
      """
      spec:
        template:
          spec:
            domain:
              devices:
                disks:
                  - {name: root, disk: {bus: virtio}}
            volumes:
              - {name: root, persistentVolumeClaim: {claimName: web-disk}}
              - {name: init, cloudInitNoCloud: {userData: x}}
      """;

  private @Nullable String endpoint = "10.0.0.1:7000";
  private String vm = VM;
  private Optional<String> source = Optional.of("cluster1");
  private boolean namespaceIsOurs = true;
  private Optional<String> taken = Optional.empty();
  private final Map<String, Pvc> claims =
      new HashMap<>(Map.of("web-disk", claim("Bound", "rbd", Optional.empty())));
  private Set<String> targetClasses = Set.of("rbd-dr");
  private boolean hasPolicy = true;

  @Test
  void plans_each_disk_for_both_clusters() {
    Eligibility.Result result = answer();
    assertThat(result.faults()).isEmpty();
    Planned disk = Objects.requireNonNull(result.volumes().get("web-disk"));
    assertThat(disk.here().sourcePVC()).isEqualTo("web-disk");
    assertThat(disk.here().role()).isEqualTo("Primary");
    assertThat(Objects.requireNonNull(disk.here().peer()).endpoint()).isEqualTo("10.0.0.2:7000");
    assertThat(disk.there().storageClassName()).isEqualTo("rbd-dr");
    assertThat(disk.there().sourcePVC()).isNull();
    assertThat(disk.there().sizeBytes()).isEqualTo(5);
  }

  @Test
  void the_cluster_namespace_and_vm_of_a_request_must_exist() {
    source = Optional.empty();
    assertThat(fault()).contains("sourceCluster cluster1 is not a cluster of this deployment");
    source = Optional.of("cluster1");
    namespaceIsOurs = false;
    assertThat(fault()).contains("namespace production").contains("spec.namespaces");
    namespaceIsOurs = true;
    vm = "";
    assertThat(fault())
        .contains("VM web does not exist in namespace production on cluster1")
        .contains("check vmName");
  }

  @Test
  void a_policy_must_map_the_class_of_each_pvc() {
    hasPolicy = false;
    assertThat(fault()).contains("there is no DRBDReplicationPolicy").contains("create one");
    hasPolicy = true;
    claims.put("web-disk", claim("Bound", "other", Optional.empty()));
    assertThat(fault())
        .contains("PVC web-disk for VM web: storage class other is not in")
        .contains("storageClassMappings of DRBDReplicationPolicy policy; add it");
    claims.put("web-disk", claim("Bound", "rbd", Optional.empty()));
    targetClasses = Set.of("else");
    assertThat(fault()).contains("storage class rbd-dr").contains("does not exist on cluster2");
  }

  @Test
  void a_policy_may_leave_the_address_to_the_operator() {
    endpoint = null;
    Planned disk = Objects.requireNonNull(answer().volumes().get("web-disk"));
    assertThat(disk.there().peer()).isNull();
  }

  @Test
  void drbd_listens_on_ports_that_firewalls_are_opened_for() {
    endpoint = "10.0.0.1:8000";
    assertThat(fault()).contains("replicationEndpoint 10.0.0.1:8000").contains("7000 to 7999");
    endpoint = "[fd00::1]:7999";
    assertThat(answer().faults()).isEmpty();
  }

  @Test
  void disks_that_cannot_be_taken_over_are_refused() {
    vm = VM.replace("disk: {bus: virtio}", "lun: {bus: scsi}");
    assertThat(fault()).contains("PVC web-disk for VM web: is a LUN").contains("attach it");
    vm = VM.replace("disk: {bus: virtio}", "disk: {}, shareable: true");
    assertThat(fault()).contains("is shareable").contains("a dedicated disk");
    vm = VM.replace("claimName: web-disk", "claimName: web-disk, hotpluggable: true");
    assertThat(fault()).contains("is hot-plugged").contains("virtctl removevolume");
    vm = VM;
    claims.put("web-disk", claim("Bound", "rbd", Optional.of("db")));
    assertThat(fault()).contains("is also used by VM db");
    claims.put("web-disk", claim("Pending", "rbd", Optional.empty()));
    assertThat(fault()).contains("is Pending, not Bound; start the VM once");
    claims.clear();
    assertThat(fault()).contains("PVC web-disk for VM web: does not exist");
  }

  @Test
  void a_vm_without_disks_has_nothing_to_protect() {
    vm = "spec: {template: {spec: {volumes: []}}}";
    claims.clear();
    assertThat(fault()).contains("has no disk");
  }

  @Test
  void all_errors_are_reported_at_once() {
    taken = Optional.of("VM web belongs to protection group a");
    endpoint = "10.0.0.1:80";
    claims.put("web-disk", claim("Bound", "other", Optional.empty()));
    assertThat(answer().faults()).hasSize(3);
  }

  private String fault() {
    assertThat(answer().faults()).hasSize(1);
    return answer().faults().getFirst();
  }

  private Eligibility.Result answer() {
    DrbdReplicationPolicySpec policy =
        new DrbdReplicationPolicySpec(
            "C",
            List.of(new ClassMapping("rbd", "rbd-dr")),
            new Site("cluster1", endpoint),
            new Site("cluster2", "10.0.0.2:7000"));
    return Eligibility.of(
        new Subject(
            new ProtectionRequestSpec("web", "production", "cluster1"),
            source,
            "cluster2",
            namespaceIsOurs,
            taken,
            vm.isEmpty() ? Optional.empty() : Optional.of(yaml(vm)),
            claims,
            targetClasses),
        hasPolicy ? List.of(new Policy("policy", policy)) : List.of());
  }

  @Test
  void a_vm_at_the_dr_site_is_protected_with_the_policy_in_reverse() {
    source = Optional.of("cluster2");
    targetClasses = Set.of("rbd");
    claims.put("web-disk", claim("Bound", "rbd-dr", Optional.empty()));
    assertThat(answer().faults()).isEmpty();
    Planned disk = Objects.requireNonNull(answer().volumes().get("web-disk"));
    assertThat(disk.here().storageClassName()).isEqualTo("rbd-dr");
    assertThat(disk.there().storageClassName()).isEqualTo("rbd");
    assertThat(Objects.requireNonNull(disk.here().peer()).endpoint()).isEqualTo("10.0.0.1:7000");
  }

  @Test
  void a_pvc_that_is_being_deleted_is_refused() {
    claims.put("web-disk", claim(Pvc.TERMINATING, "rbd", Optional.empty()));
    assertThat(fault()).contains("PVC web-disk for VM web: is being deleted");
  }

  private static Pvc claim(String phase, String storageClass, Optional<String> user) {
    return new Pvc(phase, storageClass, "Block", 5, false, user);
  }

  private static JsonNode yaml(String text) {
    try {
      return new YAMLMapper().readTree(text);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
