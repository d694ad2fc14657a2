package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.fit.Sites.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.fit.Sites;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a group reports when its VM could not start at the standby site. */
class GroupFitTest extends GroupScene {

  @BeforeEach
  void a_vm_of_four_gibibytes() {
    settled();
    definitions = new SyncResult(Optional.of(TARGET), true, 1, List.of());
    resize(4);
    targetHas(Sites.node(8));
  }

  @Test
  void a_cordon_shows_in_both_conditions_and_refuses_no_emergency() {
    assertThat(is("ReadyForFailover")).startsWith("True");
    targetHas(Sites.cordoned());
    assertThat(is("ReadyForFailover"))
        .startsWith("False NoFitNode")
        .contains("vm: node n2 is cordoned", "Next: uncordon");
    assertThat(is("ReadyForEmergency"))
        .startsWith("False NotRecoverable")
        .contains("node n2 is cordoned");

    ObservedGroup inEmergency =
        new GroupReport(observe()).preflightInput(Optional.of(TARGET), true);
    assertThat(inEmergency.obstacles()).isEmpty();
    assertThat(inEmergency.missingAtTarget()).isEmpty();
    assertThat(inEmergency.remarks())
        .first()
        .isEqualTo("would wait to start on cluster2: vm: node n2 is cordoned");
  }

  @Test
  void a_pod_on_a_pvc_at_the_source_is_an_obstacle_for_its_vm() {
    String claim =
        observe().site(SOURCE).orElseThrow().members().getFirst().disks().getFirst().claim();
    Usage read = Usage.UNREAD.withPodsAtSource(Map.of("backup", claim, "other", "unprotected"));

    assertThat(new GroupFit(observe()).check(TARGET, read).obstacles())
        .extracting(one -> one.vm() + ": " + one.detail())
        .containsExactly("vm: pod backup uses PVC " + claim + " on cluster1");
  }

  @Test
  void a_temporary_obstacle_leaves_the_readiness_unknown() {
    targetHas(Sites.notReady());
    assertThat(is("ReadyForFailover")).startsWith("Unknown NoFitNode");
    replication = new Layout("a1 b1").replication();
    assertThat(is("ReadyForEmergency")).startsWith("Unknown").contains("n2 is not ready");
  }

  @ParameterizedTest
  @CsvSource({
    "Running, false, Unknown VmiTerminating",
    "Running, true, Unknown VmiTerminating",
    "Failed, true, Unknown VmiTerminating",
    "Succeeded, false, True"
  })
  void a_group_is_not_ready_while_a_previous_vmi_blocks_the_start(
      String phase, boolean deleted, String readiness) {
    target.instanceRuns = true;
    target.instancePhase = phase;
    target.instanceDeleted = deleted ? NOW : null;
    assertThat(is("ReadyForFailover")).startsWith(readiness);

    target.groupAnnotations.put(ApiGroups.IGNORE_OBSTACLES, "all");
    assertThat(is("ReadyForFailover")).startsWith("True");
  }

  @Test
  void an_emergency_failover_names_a_terminating_vmi_and_proceeds() {
    target.instanceRuns = true;
    target.instanceDeleted = NOW;
    ObservedGroup before = new GroupReport(observe()).preflightInput(Optional.of(TARGET), true);
    assertThat(before.obstacles()).isEmpty();
    assertThat(before.remarks())
        .contains("would wait to start on cluster2: vm: the previous VMI is still terminating");

    target.up();
    assertThat(observe().site(TARGET).orElseThrow().members().getFirst().problem())
        .isEqualTo("its previous VMI is still terminating");
  }

  @Test
  void a_vm_that_was_not_recovered_may_wait_for_its_previous_vmi() {
    target.instanceRuns = true;
    ownership = Optional.of(AT_SOURCE.withMoreNotRecovered(Set.of("vm")));
    assertThat(new GroupFit(observe()).check(TARGET).obstacles()).isEmpty();
  }

  @Test
  void the_quota_that_the_sync_has_read_counts() {
    var none = new RemainingQuota.Bound("ResourceQuota q", RemainingQuota.VMS, 0, false);
    definitions = definitions.with(List.of(), new RemainingQuota(List.of(none), Optional.empty()));
    assertThat(is("ReadyForFailover"))
        .startsWith("False InsufficientCapacity")
        .contains("ResourceQuota q has only 0 pods left", "ignore-obstacles=capacity");
  }

  @Test
  void an_override_on_either_object_turns_the_obstacle_into_a_remark() {
    targetHas(Sites.node(2));
    source.groupAnnotations.put(ApiGroups.IGNORE_OBSTACLES, "true");
    assertThat(is("ReadyForFailover"))
        .startsWith("False InsufficientCapacity")
        .contains("has no effect; set it to capacity or all");
    source.groupAnnotations.clear();
    target.groupAnnotations.put(ApiGroups.IGNORE_OBSTACLES, "capacity");
    assertThat(is("ReadyForFailover"))
        .startsWith("True")
        .contains("ignored on cluster2: production/vm: no node has room");
  }

  @Test
  void a_vm_that_its_owner_keeps_off_needs_no_node() {
    targetHas(Sites.cordoned());
    target.instanceRuns = true;
    vmPower = "Owner";
    source.down();
    assertThat(new GroupFit(observe()).check(TARGET).obstacles()).isEmpty();
  }

  @Test
  void the_size_of_the_running_pod_survives_the_loss_of_its_site() {
    assertThat(expectedGibibytes()).as("a status without a size, as in format 9").isEqualTo(4);
    runsWith(3);
    assertThat(expectedGibibytes()).isEqualTo(3);

    target.status = status();
    source.launchers = List.of();
    source.known = false;
    source.copied = false;
    source.exists = false;
    assertThat(expectedGibibytes()).isEqualTo(3);
  }

  @Test
  void the_pod_of_a_vm_that_was_resized_counts_only_after_its_restart() {
    runsWith(3);
    source.status = status();
    resize(16);
    assertThat(expectedGibibytes()).isEqualTo(16);
    source.status = status();
    assertThat(expectedGibibytes()).isEqualTo(16);
    runsWith(12);
    assertThat(expectedGibibytes()).isEqualTo(12);
  }

  @Test
  void a_planned_failover_waits_until_an_edit_that_may_not_fit_has_been_compared() {
    definitions = SyncResult.NONE;
    runsWith(3);
    source.status = status();
    source.vmDefinition = Sites.definition(Sites.sized(new PodSize(6 * GIB, 100, null, null)));
    assertThat(is("ReadyForFailover")).startsWith("True");

    source.vmDefinition = Sites.definition(Sites.sized(new PodSize(9 * GIB, 100, null, null)));
    assertThat(is("ReadyForFailover"))
        .startsWith("Unknown")
        .contains("the latest definition of VM vm");
  }

  private void resize(long gibibytes) {
    source.vmDefinition =
        Sites.definition(Sites.sized(new PodSize(gibibytes * GIB, 100, null, null)));
    target.vmDefinition = source.vmDefinition;
  }

  private void runsWith(long gibibytes) {
    var meta = new ObjectMeta("pod", "", 0, NOW, null, Map.of());
    source.launchers =
        List.of(
            new LauncherPodFact(
                meta, "vm", "Running", "n1", new PodSize(gibibytes * GIB, 100, null, null)));
  }

  private void targetHas(NodeFact node) {
    target.nodes = Sites.nodes(Map.of("n2", node));
  }

  private long expectedGibibytes() {
    return new GroupFit(observe()).starting(TARGET).getFirst().size().orElseThrow().memory() / GIB;
  }

  private ProtectionGroupStatus status() {
    return new GroupReport(observe()).statuses(_ -> true).getLast().status();
  }

  private String is(String type) {
    Condition found =
        Objects.requireNonNull(status().conditions()).stream()
            .filter(one -> one.type().equals(type))
            .findFirst()
            .orElseThrow();
    return "%s %s %s".formatted(found.status(), found.reason(), found.message());
  }
}
