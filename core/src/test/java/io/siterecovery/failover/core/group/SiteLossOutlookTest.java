package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.proof.Layout.NOTICED_AT;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.group.status.SiteLossConditions;
import io.siterecovery.failover.core.group.status.SiteLossOutlook;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus.LastContact;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteLossOutlookTest extends GroupScene {

  private static final Instant POWER_OFF = NOW.minusSeconds(20);

  @BeforeEach
  void runs() {
    settled();
  }

  @ParameterizedTest
  @CsvSource({
    "a1 b1,                 off,      a1, ConfirmationNeeded, false, ProductionContinues",
    "a1 b1,                 majority, a1, ConfirmationNeeded, true,  ProductionFreezes",
    "a1 b1 b2:tb,           majority, a1, Unattended,         false, ProductionFreezes",
    "a1 b1 b2,              majority, a1, Unattended,         false, ProductionFreezes",
    "a1 a2:tb b1,           majority, a1, ConfirmationNeeded, true,  ProductionContinues",
    "a1 a2 b1,              majority, a1, ConfirmationNeeded, true,  ProductionContinues",
    "a1 b1 t1:tb,           majority, a1, Unattended,         false, ProductionContinues",
    "a1 b1 t1,              majority, a1, Unattended,         false, ProductionContinues",
    "a1 a2 b1 b2 t1:tb,     majority, a1, Unattended,         false, ProductionContinues",
    "a1 a2:tb b1 t1:tb,     majority, a2, ConfirmationNeeded, true,  ProductionContinues",
    "a1 a2:client b1 t1:tb, majority, a2, ConfirmationNeeded, false, ProductionContinues",
    "a1 a2:client b1 t1:tb, majority, a1, ConfirmationNeeded, false, ProductionContinues",
    "a1 a2:client b1 b2,    majority, a2, ConfirmationNeeded, false, ProductionFreezes",
    "a1 b1 b2:client t1:tb, majority, a1, Unattended,         false, ProductionContinues",
    "a1 b1 b2:tb t1:tb,     majority, a1, Unattended,         false, ProductionFreezes",
    "a1 b1 x1:tb,           majority, a1, ConfirmationNeeded, true,  ProductionFreezes",
    "a1 b1 b2,              all,      a1, ConfirmationNeeded, true,  ProductionFreezes",
    "a1 b1 b2,              2,        a1, Unattended,         false, ProductionFreezes",
    "a1 b1 b2,              1,        a1, ConfirmationNeeded, false, ProductionContinues",
    "a1:tb b1,              off,      a1, ConfirmationNeeded, false, ProductionFreezes",
    "a1,                    off,      a1, NotRecoverable,     false, ProductionContinues",
    "a1 b1:tb,              off,      a1, NotRecoverable,     false, ProductionContinues"
  })
  void each_layout_has_its_forecast(
      String nodes, String quorum, String primary, String ready, boolean forced, String standby) {
    Layout layout = new Layout(nodes);
    layout.quorum = quorum;
    layout.primary = primary;
    assertThat(ready(layout).reason()).isEqualTo(ready);
    assertThat(ready(layout).message().contains("promoted by force")).isEqualTo(forced);
    assertThat(tolerates(layout).reason()).isEqualTo(standby);
  }

  @Test
  void only_an_object_that_the_standby_vm_lacks_prevents_its_recovery() {
    ObjectRef vm = new ObjectRef(ResourceKind.VIRTUAL_MACHINE, "default", "vm");
    ObjectRef unused = new ObjectRef(ResourceKind.SECRET, "default", "added-later");
    assertThat(reasonWith(new SyncProblem.Refused(vm, "denied", true))).isEqualTo("NotRecoverable");
    assertThat(reasonWith(new SyncProblem.Refused(unused, "denied", true))).isEqualTo("Unattended");
    assertThat(reasonWith(new SyncProblem.Contested(vm, List.of("memory"))))
        .isEqualTo("Unattended");
  }

  private String reasonWith(SyncProblem problem) {
    definitions = new SyncResult(Optional.of(TARGET), true, 1, List.of(problem));
    return ready(new Layout("a1 b1 t1:tb")).reason();
  }

  @Test
  void the_forecast_is_for_the_site_where_the_group_runs() {
    Layout layout = new Layout("a1 b1 b2:tb");
    layout.primary = "b1";
    ownership = Optional.of(AT_TARGET);
    replication = layout.replication();
    SiteLossOutlook outlook = SiteLossOutlook.of(observe()).orElseThrow();
    assertThat(outlook.ready().reason()).isEqualTo("ConfirmationNeeded");
    assertThat(outlook.ready().message()).startsWith("If cluster2 is lost");
    assertThat(outlook.tolerates().status()).isEqualTo("True");
  }

  @ParameterizedTest
  @CsvSource({
    "a1 a2:tb b1,       linstor resource create --drbd-diskless <node> pvc-1",
    "a1 a2 b1,          linstor resource create <node> pvc-1 --storage-pool <pool>",
    "a1 a2:tb b1 t1:tb, linstor resource delete a2 pvc-1",
    "a1 a2:client b1 t1:tb, linstor resource delete a2 pvc-1",
    "a1 b1 x1:tb,       linstor resource-definition set-property pvc-1 DrbdOptions/Resource/quorum off && linstor resource delete x1 pvc-1"
  })
  void the_message_ends_with_the_command_that_improves_the_layout(String nodes, String command) {
    assertThat(ready(new Layout(nodes)).message()).endsWith(": " + command);
  }

  @ParameterizedTest
  @CsvSource({
    "a1 b1,       linstor resource create --drbd-diskless <node> pvc-1 && linstor resource-definition set-property pvc-1 DrbdOptions/Resource/quorum majority",
    "a1 b1 t1:tb, linstor resource-definition set-property pvc-1 DrbdOptions/Resource/quorum majority",
    "a1 a2:tb b1, linstor resource delete a2 pvc-1",
    "a1 b1 b2:tb, linstor resource delete b2 pvc-1",
    "a1 b1 x1:tb, linstor resource delete x1 pvc-1"
  })
  void a_class_that_turns_quorum_off_gets_the_right_votes_and_then_quorum(
      String nodes, String command) {
    Layout layout = new Layout(nodes);
    layout.quorum = "off";
    assertThat(ready(layout).message()).endsWith(": " + command);
  }

  @Test
  void a_disk_of_the_drbd_operator_gets_no_linstor_command() {
    driver = PersistentVolumeFact.DRBD_OPERATOR;
    Layout layout = new Layout("a1 b1");
    layout.quorum = "off";
    assertThat(ready(layout).message()).endsWith("(quorum is off)");
    assertThat(ready(new Layout("a1")).message())
        .endsWith(": kubectl describe drbdvolumes -n production");
  }

  @Test
  void a_diskless_node_is_named_as_the_reason_for_a_confirmation() {
    assertThat(ready(new Layout("a1 a2:client b1 t1:tb")).message())
        .contains("quorum does not stop a VM on a diskless node of cluster1");
  }

  @Test
  void a_vote_at_the_standby_site_that_would_freeze_production_is_removed() {
    assertThat(tolerates(new Layout("a1 b1 b2:tb t1:tb")).message())
        .endsWith("linstor resource delete b2 pvc-1");
  }

  @Test
  void a_vm_without_a_replica_is_named_and_its_loss_is_not_zero() {
    Layout layout = new Layout("a1");
    assertThat(ready(layout).message())
        .isEqualTo(
            """
            If cluster1 is lost, 1 of 1 VM cannot be recovered: vm (no replica at \
            cluster2). Data loss: unknown
            Next: add a replica on a node of cluster2: linstor resource create <node> \
            pvc-1 --storage-pool <pool>\
            """);
    assertThat(risk(layout, new DataAtRisk(0, null, null, null)))
        .isEqualTo(new DataAtRisk(0, null, true));
  }

  @Test
  void a_replica_that_is_being_synced_cannot_be_recovered() {
    Layout layout = new Layout("a1 b1 b2:tb");
    layout.disks.put("b1", DiskState.INCONSISTENT);
    assertThat(ready(layout).reason()).isEqualTo("NotRecoverable");
    assertThat(ready(layout).message()).contains("the replica on b1 is Inconsistent");
  }

  @Test
  void a_source_that_writes_alone_has_data_at_risk_without_a_bound() {
    Layout layout = new Layout("a1 b1").cut();
    layout.quorum = "off";
    layout.outOfSync = 5000L;
    DataAtRisk expected = new DataAtRisk(8192, NOTICED_AT.minusSeconds(30), true);
    assertThat(ready(layout).reason()).isEqualTo("DataAtRisk");
    assertThat(risk(layout, null)).isEqualTo(expected);
    layout.lastInSync = null;
    assertThat(risk(layout, expected)).as("the agent was restarted").isEqualTo(expected);
  }

  @Test
  void a_frozen_source_has_no_data_at_risk_and_is_reported_as_frozen() {
    Layout layout = new Layout("a1 b1 b2:tb").cut();
    layout.withoutQuorum.add("a1");
    assertThat(ready(layout).reason()).isEqualTo("Unattended");
    assertThat(risk(layout, null)).isEqualTo(new DataAtRisk(0, null, null, null));
    assertThat(tolerates(layout).message()).contains("cluster1 has already lost quorum");
  }

  @Test
  void asynchronous_replication_is_ready_but_its_loss_is_unknown() {
    Layout layout = new Layout("a1 b1 b2:tb");
    assertThat(risk(layout, null)).isEqualTo(new DataAtRisk(0, null, null, null));
    layout.protocol = "A";
    assertThat(ready(layout).reason()).isEqualTo("Unattended");
    assertThat(ready(layout).message()).endsWith("Data loss: unknown");
    assertThat(risk(layout, null)).isEqualTo(new DataAtRisk(0, null, true));
  }

  @Test
  void after_the_loss_of_the_active_site_the_last_figure_does_not_stay() {
    source.known = false;
    Layout layout = new Layout("a1 a2:tb b1").powerOff(POWER_OFF);
    layout.withoutQuorum.add("b1");
    assertThat(risk(layout, new DataAtRisk(0, null, null, null)))
        .isEqualTo(
            new DataAtRisk(
                0, POWER_OFF.minusSeconds(30), true, new LastContact("cluster1", POWER_OFF, true)));
    assertThat(ready(layout).reason()).isEqualTo("ConfirmationNeeded");
    assertThat(ready(layout).message())
        .startsWith("cluster1 is unreachable")
        .endsWith(
            "Data loss: none if cluster1 lost power at 2026-11-21 09:59:40 UTC; if it kept running, its writes since 2026-11-21 09:59:10 UTC");
    assertThat(tolerates(layout).status()).isEqualTo("Unknown");

    Condition proven = ready(new Layout("a1 b1 b2:tb").powerOff(POWER_OFF));
    assertThat(proven.reason()).isEqualTo("Unattended");
    assertThat(proven.message()).endsWith("Data loss: none");
  }

  @Test
  void late_heartbeats_change_nothing_until_the_agents_count_as_unreachable() {
    Layout layout = new Layout("a1 b1 b2:tb");
    Condition fresh = ready(layout);
    layout.heartbeats.put("a1", new Heartbeat.Received("run-1", NOW.minusSeconds(8), true));
    layout.heartbeats.put("b1", new Heartbeat.Received("run-1", NOW.minusSeconds(8), true));
    assertThat(ready(layout)).isEqualTo(fresh);
    assertThat(risk(layout, null)).isEqualTo(new DataAtRisk(0, null, null, null));
    layout.heartbeats.put("b1", new Heartbeat.Received("run-1", NOW.minusSeconds(11), true));
    assertThat(ready(layout).status()).isEqualTo("Unknown");
  }

  @Test
  void a_dry_run_with_both_sites_up_reports_what_a_lost_source_would_need() {
    replication = new Layout("a1 a2:tb b1").replication();
    assertThat(new GroupReport(observe()).preflightInput(Optional.of(TARGET), true).remarks())
        .anyMatch(remark -> remark.contains("can be recovered after confirmation: vm"));
  }

  @Test
  void a_disk_that_the_standby_vm_lacks_is_data_at_risk_and_blocks_a_planned_failover() {
    replication =
        new Layout("a1 b1 t1:tb")
            .replication()
            .withOmitted(List.of(new GroupVolume("vm", "logs", Optional.empty(), 0, "not there")));

    Condition emergency = condition(statuses().getLast(), "ReadyForEmergency");
    assertThat(emergency.reason()).isEqualTo("DataAtRisk");
    assertThat(emergency.message()).contains("PVC logs");
    assertThat(condition(statuses().getLast(), "ReadyForFailover").message())
        .contains("disk logs of VM vm");
  }

  private Condition ready(Layout layout) {
    replication = layout.replication();
    return condition(statuses().getLast(), "ReadyForEmergency");
  }

  private Condition tolerates(Layout layout) {
    replication = layout.replication();
    return condition(statuses().getLast(), "ToleratesStandbyLoss");
  }

  private @Nullable DataAtRisk risk(Layout layout, @Nullable DataAtRisk before) {
    replication = layout.replication();
    return new SiteLossConditions(observe()).dataAtRisk(before);
  }
}
