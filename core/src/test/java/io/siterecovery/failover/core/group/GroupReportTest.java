package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionZoneStatus.RiskStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupReportTest extends GroupScene {

  @Test
  void status_writes_wait_for_pending_work() {
    settled();
    assertThat(decision().isInProgress()).as("definitions were not compared yet").isTrue();
    definitions = new SyncResult(Optional.of(TARGET), true, 1, List.of());
    assertThat(decision().isInProgress()).as("all is done").isFalse();
    source.fencingToken = Optional.empty();
    assertThat(decision().isInProgress()).as("a VM is to be marked").isTrue();
  }

  @Test
  void a_group_remembers_how_much_data_was_at_risk() throws Exception {
    settled();
    replication = new Layout("a1 b1").replication();
    target.status = stored("{\"dataAtRisk\": {\"bytes\": 8192}}");
    assertThat(statuses().getLast().status().pastDataAtRisk())
        .as("format 6 has no past, and nothing is at risk now")
        .isNull();
    Instant before = NOW.minusSeconds(90);
    target.status =
        stored("{\"pastDataAtRisk\": [{\"at\": \"%s\", \"bytes\": 8192}]}".formatted(before));
    assertThat(statuses().getLast().status().pastDataAtRisk())
        .containsExactly(new RiskStatus(before, 8192, null), new RiskStatus(NOW, 0, null));
  }

  private static ProtectionGroupStatus stored(String status) throws Exception {
    return ResourceJson.read(
        "status", new ObjectMapper().readTree(status), ProtectionGroupStatus.class);
  }

  @Test
  void on_the_standby_a_pvc_may_be_unbound_but_not_lost() {
    settled();
    target.claimPhase = "Pending";
    assertThat(statuses().getLast().status().state()).isEqualTo("Active");
    target.claimPhase = "Lost";
    WriteStatus there = statuses().getLast();
    assertThat(there.status().state()).isEqualTo("Failed");
    assertThat(condition(there, "ValidationFailed").message())
        .isEqualTo("PVC vm-disk for VM vm is Lost on " + TARGET + ": its PV no longer exists");
  }

  @Test
  void a_group_has_not_failed_while_the_copies_of_its_vms_former_group_are_terminating() {
    settled();
    target.exists = false;
    ObjectRef vm = new ObjectRef(ResourceKind.VIRTUAL_MACHINE, GROUP.namespace(), "vm");
    definitions = found(new SyncProblem.Missing(vm, "is being deleted", true, true));
    assertThat(statuses().getLast().status().state()).isEqualTo("Active");
    assertThat(ready().status()).isEqualTo("False");

    definitions = found(new SyncProblem.Missing(vm, "belongs to another group", true));
    assertThat(statuses().getLast().status().state()).isEqualTo("Failed");
  }

  @Test
  void a_new_group_has_not_failed_because_its_vms_run_at_the_other_site() {
    ownership = Optional.of(Ownership.unclaimed());
    source.exists = false;
    target.up().copied = true;
    assertThat(statuses()).hasSize(2).noneMatch(write -> "Failed".equals(write.status().state()));

    target.claimPhase = "Lost";
    assertThat(statuses()).allMatch(write -> "Failed".equals(write.status().state()));
  }

  @Test
  void a_group_that_is_being_started_where_it_was_granted_is_no_failed_one() {
    source.down().marked(AT_TARGET).fenced(AT_TARGET);
    target.marked(AT_TARGET).copied = true;
    target.claimPhase = "Pending";
    target.volumePhase = "Available";
    ownership = Optional.of(AT_TARGET);
    operation = Optional.of(new Operation("uid-1", FailoverStep.STARTING_VMS));
    assertThat(statuses())
        .hasSize(2)
        .allSatisfy(there -> {
          assertThat(there.status().state()).isEqualTo("Active");
          assertThat(there.status().vmCount()).isEqualTo(1);
        });
    target.volumePhase = "Released";
    assertThat(statuses().getLast().status().state()).isEqualTo("Failed");
  }

  @Test
  void a_class_with_which_linstor_can_lose_data_is_reported_with_its_fix() {
    settled();
    assertThat(statuses().getFirst().status().findings())
        .filteredOn(finding -> finding.reason().equals("UnsafeStorageClass"))
        .singleElement()
        .satisfies(finding ->
            assertThat(String.join(" ", finding.details()))
                .contains(
                    "set-property BalanceResourcesEnabled false",
                    "set-property DrbdOptions/ForceInitialSync true"));
  }

  @Test
  void files_that_one_site_serves_by_nfs_cannot_be_protected() {
    settled();
    source.sharedFiles = true;
    assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
        .startsWith("PVC vm-disk for VM vm: is a ReadWriteMany file system")
        .contains("volumeMode: Block");
    source.stateOf = "vm";
    assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
        .as("KubeVirt has this state in file systems only")
        .contains("TPM, EFI or changed block tracking state", "accessModes: [ReadWriteOnce]")
        .doesNotContain("Block");
  }

  @Test
  void an_obstacle_at_the_standby_site_blocks_a_failover() {
    settled();
    assertThat(ready().message()).doesNotContain("Lost", "Released", "placementCount");
    target.claimPhase = "Lost";
    assertThat(ready().message()).contains("a usable PVC vm-disk (it is Lost)");
    target.claimPhase = "Pending";
    target.volumePhase = "Released";
    assertThat(ready().message()).contains("kubectl patch pv pvc-1 --type merge -p");
    target.volumePhase = "Available";
    target.claimGoes = true;
    assertThat(ready().message()).contains("a usable PVC vm-disk (it is being deleted)");
    target.claimGoes = false;
    target.placementCount = "1";
    assertThat(ready().message()).contains("ready for a planned failover");
    replication = replication(sourceReport());
    assertThat(ready().message())
        .contains("on cluster2, PVC vm-disk for VM vm: Storage class linstor");
    target.provisioner = "topolvm.io";
    assertThat(ready().message())
        .contains("provisioner topolvm.io")
        .doesNotContain("move the disk");
  }

  @Test
  void a_disk_that_disappears_when_its_vm_stops_keeps_the_group_where_it_is() {
    settled();
    source.claimGoes = true;
    assertThat(ready())
        .satisfies(ready -> {
          assertThat(ready.status()).isEqualTo("False");
          assertThat(ready.message())
              .contains("PVC vm-disk for VM vm: is being deleted")
              .contains("recreate the PVC with spec.volumeName pvc-1");
        });
  }

  @Test
  void once_converged_there_is_nothing_to_write() {
    settled();
    assertThat(actions()).isEmpty();
    List<WriteStatus> first = statuses();
    assertThat(first).hasSize(2);
    source.status = first.get(0).status();
    target.status = first.get(1).status();
    assertThat(statuses()).isEmpty();
    target.fenceHolds = Optional.empty();
    assertThat(statuses()).as("whoever starts asks again").isEmpty();
    target.fenceHolds = Optional.of(false);
    assertThat(condition(statuses().getFirst(), "Fenced").reason()).isEqualTo("NotEnforced");
  }

  @Test
  void taints_that_must_go_first_are_no_readiness() {
    settled();
    assertThat(ready()).extracting(Condition::status).isEqualTo("True");
    Map<ClusterId, List<NodeTaint>> there = Map.of(TARGET, List.of(new NodeTaint("n2", "t")));
    taints = new DrbdTaints(true, there);
    assertThat(ready()).extracting(Condition::status).isEqualTo("True");
    taints = new DrbdTaints(false, there);
    assertThat(ready())
        .extracting(Condition::status, Condition::reason)
        .containsExactly("Unknown", "TaintsNotChecked");
    AffectedGroups others = new AffectedGroups(Set.of(new GroupId(GROUP.namespace(), "db")), 0);
    taints = new DrbdTaints(false, there, Map.of(TARGET, others), Set.of());
    assertThat(ready())
        .extracting(Condition::status, Condition::reason)
        .containsExactly("False", "UnsafeToRemoveTaints");
    assertThat(ready().message()).contains("t on n2", "running VMs there: db");
  }

  @Test
  void a_paused_group_reports_that_its_resources_are_not_synced() {
    settled();
    paused = true;
    assertThat(condition(statuses().getFirst(), "Synced").reason()).isEqualTo("Paused");
    assertThat(ready().message()).contains("paused", "may be out of date");
  }

  @Test
  void definitions_that_differ_there_are_part_of_the_readiness() {
    settled();
    ObjectRef vm = new ObjectRef(ResourceKind.VIRTUAL_MACHINE, GROUP.namespace(), "vm");
    definitions = found(new SyncProblem.Drifted(vm, List.of("memory")));
    assertThat(ready().status()).isEqualTo("True");
    assertThat(ready().message()).contains("some resources are out of sync", "Synced");
    definitions = found(new SyncProblem.Conflict(vm, List.of("volumes"), true));
    assertThat(ready().status()).isEqualTo("False");
    assertThat(ready().message())
        .contains("VirtualMachine vm differs and is not managed by Site Recovery")
        .contains(
            "kubectl annotate vm vm -n %s siterecovery.trilio.io/adopt=true"
                .formatted(GROUP.namespace()))
        .doesNotContain("lacks");
    definitions =
        new SyncResult(Optional.of(TARGET), true, 1, List.of())
            .with(List.of("VM vm would wait"), RemainingQuota.UNLIMITED);
    assertThat(ready().status()).isEqualTo("True");
    assertThat(ready().message()).contains("VM vm would wait");
  }

  @Test
  void a_vm_that_should_run_but_is_down_reports_its_kubevirt_status() {
    settled();
    source.instanceRuns = false;
    source.printableStatus = "CrashLoopBackOff";
    assertThat(member()).isEqualTo("Stopped CrashLoopBackOff");
    source.vmRuns = false;
    assertThat(member()).isEqualTo("Stopped null");
  }

  @Test
  void a_vm_that_a_pool_manages_at_either_site_gets_a_warning() {
    settled();
    target.vmDefinition =
        new VirtualMachineDefinition(
            "d",
            List.of(),
            List.of(),
            false,
            null,
            null,
            null,
            null,
            null,
            null,
            "VirtualMachinePool web");

    assertThat(statuses().getFirst().status().warnings())
        .anyMatch(warning -> warning.startsWith("VM vm is managed by VirtualMachinePool web"));
  }

  @Test
  void a_disk_that_only_the_running_guest_has_is_named_as_not_protected() {
    settled();
    source.addedClaims = List.of("vm-disk", "extra");
    assertThat(statuses().getFirst().status().warnings())
        .singleElement()
        .asString()
        .startsWith("VM vm: PVC extra is hot-plugged into the running instance only");
    assertThat(ready().status()).isEqualTo("True");
    assertThat(ready().message())
        .contains("PVC extra is hot-plugged into the running instance only");
    target.claimPhase = "Lost";
    assertThat(ready().status()).isEqualTo("Unknown");
    assertThat(ready().message()).contains("Lost", "PVC extra");
  }

  @Test
  void an_unreachable_site_is_left_alone_and_does_not_fail_validation() {
    settled();
    source.known = false;
    source.vmRuns = false;
    assertThat(actions()).isEmpty();
    assertThat(statuses()).hasSize(1).allMatch(s -> s.cluster().get().equals(TARGET));
  }

  @Test
  void a_frozen_group_reports_how_to_unfreeze_it() {
    settled();
    source.marked(AT_TARGET);
    assertThat(condition(statuses().getFirst(), "Owned").message())
        .contains(
            "kubectl patch groupownership " + GROUP.ownershipName() + " -n dr-prod",
            "\"at\":\"cluster1\"");
    target.up();
    assertThat(condition(statuses().getFirst(), "SplitBrainSuspected").status())
        .as("nothing tells the good side")
        .isEqualTo("Unknown");
  }

  @Test
  void the_advice_keeps_vms_that_were_started_past_the_fence() {
    settled();
    target.up().marked(AT_TARGET).fenced(AT_SOURCE);
    assertThat(condition(statuses().getFirst(), "Owned").message()).contains("\"at\":\"cluster2\"");
  }

  @Test
  void while_a_site_is_down_a_user_can_set_the_active_site() {
    settled();
    source.known = false;
    target.copied = true;
    target.marked(AT_TARGET).fencedBy = Optional.empty();
    String patch =
        "kubectl patch groupownership %s -n dr-prod --type merge -p '{\"spec\":{\"holder\":{\"at\":\"%s\""
            .formatted(GROUP.ownershipName(), TARGET);
    assertThat(condition(statuses().getFirst(), "Owned").message())
        .contains(
            "If you are sure that " + SOURCE + " is down, run on the quorum cluster: " + patch)
        .doesNotContain("delete");
    source.known = true;
    source.complete = false;
    assertThat(condition(statuses().getFirst(), "Owned").message())
        .as("the source answers, and its objects are being listed")
        .doesNotContain(patch);
    source.known = false;
    ownership = Optional.of(Ownership.unclaimed());
    assertThat(condition(statuses().getFirst(), "Owned").message())
        .contains(patch, "\"epoch\":" + (AT_TARGET.epoch() + 1))
        .as("an outdated command changes nothing")
        .contains("\"metadata\":{\"resourceVersion\":\"1\"}}'")
        .doesNotContain("no active site yet");
    source.up().marked(AT_TARGET);
    target.vmRuns = false;
    assertThat(condition(statuses().getFirst(), "Owned").message())
        .as("both have the same claim, and the lost site ran the VM")
        .contains("Before you request an emergency failover, run on the quorum cluster")
        .contains("{\"at\":\"" + SOURCE + "\"", "\"meant\":\"running\"");
  }

  @Test
  void vms_that_ran_at_the_other_site_stay_listed_while_they_stop_one_by_one() {
    ownership = Optional.of(AT_TARGET);
    source.up();
    writesAt(SOURCE);
    target.copied = true;
    WriteStatus first = statuses().getLast();
    assertThat(condition(first, "SplitBrainSuspected").message()).startsWith("vm on " + SOURCE);
    ObjectNode stored = ResourceJson.write(first.status());
    // Format 9 has the names only in the message.
    stored.remove(List.of("findings", "virtualMachines"));
    stored
        .withArray("conditions")
        .forEach(c ->
            ((ObjectNode) c)
                .put("message", c.path("message").asText().replace("vm on", "gone-vm on")));
    target.status = ResourceJson.read("status", stored, ProtectionGroupStatus.class);
    for (WriteStatus status : statuses()) {
      assertThat(condition(status, "SplitBrainSuspected").message())
          .startsWith("gone-vm on " + SOURCE + ", vm on " + SOURCE + " ran although");
    }
  }

  @Test
  void an_interrupted_failover_is_reported_with_the_command_to_run() {
    ownership = Optional.of(CLOSED);
    assertThat(condition(statuses().getFirst(), "Owned").reason()).isEqualTo("Moving");
    ownership = Optional.of(CLOSED.release());
    Condition owned = condition(statuses().getFirst(), "Owned");
    assertThat(owned.reason()).isEqualTo("LeftBetween");
    assertThat(owned.message())
        .contains(
            "not running at either site",
            "once cluster1 is reachable",
            "--to cluster2 --emergency");
  }

  private static SyncResult found(SyncProblem finding) {
    return new SyncResult(Optional.of(TARGET), true, 1, List.of(finding));
  }

  private String member() {
    MemberStatus vm =
        Objects.requireNonNull(statuses().getFirst().status().virtualMachines()).getFirst();
    return vm.state() + " " + vm.reason();
  }

  private Condition ready() {
    return condition(statuses().getFirst(), "ReadyForFailover");
  }
}
