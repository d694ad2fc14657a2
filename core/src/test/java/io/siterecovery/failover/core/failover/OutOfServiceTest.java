package io.siterecovery.failover.core.failover;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The VM ran on n1 at the source, which is not Ready and has the out-of-service taint. */
class OutOfServiceTest extends FailoverScene {

  private static final String TAINTED = "n1 has the taint node.kubernetes.io/out-of-service";
  private static final SourceInspection NOTHING_LEFT =
      new SourceInspection(List.of(), List.of(), List.of(), Map.of(), Map.of());

  private final SampleReplica n1 = dead();
  private final SampleReplica n2 = survivor();

  @Test
  void its_vms_count_as_stopped_in_an_emergency_and_the_taint_is_recorded() {
    world.replication = tainted(n1, n2);
    assertThat(stops(Kind.EMERGENCY)).isTrue();
    world.inspection =
        Optional.of(
            new SourceInspection(
                List.of("vm"), List.of(), List.of(), Map.of(), Map.of("vm", "n1")));
    assertThat(decide(new Proving(of(Kind.EMERGENCY), CLOSED_AT, LATER)).next())
        .isInstanceOfSatisfying(
            Granting.class,
            granting -> {
              assertThat(granting.by()).isEqualTo(Rule.F);
              assertThat(granting.overridden()).containsExactly(TAINTED);
            });
    assertThat(stops(Kind.PLANNED)).isFalse();
    assertThat(stops(Kind.PARTIAL)).isFalse();
  }

  @Test
  void a_heartbeat_or_a_connection_overrides_the_taint() {
    SampleReplica justReported = dead();
    justReported.heardAt = NOW.minusSeconds(9);
    SampleReplica connected = new SampleReplica(TARGET, "n2", "n1");
    SampleReplica neighbour = new SampleReplica(SOURCE, "n3", "n1");
    for (Replication alive :
        List.of(tainted(justReported, n2), tainted(n1, connected), tainted(n1, n2, neighbour))) {
      world.replication = alive;
      assertThat(stops(Kind.EMERGENCY)).isFalse();
      assertThat(proof(alive, true, false).missing())
          .as("also after Kubernetes has deleted its pods")
          .anyMatch(gap -> gap.contains(TAINTED + ", but may still be running"));
    }
  }

  @Test
  void it_stays_confirmed_after_linstor_has_removed_it_from_the_resource() {
    SampleReplica alone = new SampleReplica(TARGET, "n2");
    assertThat(proof(tainted(n1, alone), true, false))
        .isEqualTo(new Evidence(Rule.F, List.of(), List.of(), List.of(TAINTED)));
  }

  @Test
  void missing_reports_prove_nothing_while_no_agent_of_the_target_is_reporting() {
    n2.heardAt = n1.heardAt;
    world.replication = tainted(n1, n2);
    assertThat(stops(Kind.EMERGENCY)).isFalse();
  }

  /** Only the kubelet has failed, and the link between the sites is cut. */
  @Test
  void a_vm_that_outlives_its_deleted_pod_blocks_the_transfer_even_with_force() {
    n1.heardAt = NOW;
    assertThat(proof(tainted(n1, n2), true, false).holds()).isFalse();
    assertThat(proof(tainted(n1, n2), true, true).holds()).isFalse();

    n1.role = Role.SECONDARY;
    assertThat(proof(tainted(n1, n2), true, false))
        .isEqualTo(new Evidence(Rule.R, List.of(), List.of()));
  }

  @Test
  void a_replica_that_the_source_still_has_is_verified_without_the_tainted_node() {
    SampleReplica n3 = new SampleReplica(SOURCE, "n3", "n2");
    n3.to("n1").down(CONNECTING);
    n2.to("n3");
    assertThat(proof(tainted(n1, n2, n3), true, false))
        .isEqualTo(new Evidence(Rule.F, List.of(), List.of(), List.of(TAINTED)));

    SampleReplica untainted = new SampleReplica(SOURCE, "n4");
    untainted.heardAt = n1.heardAt;
    n2.to("n4").down(CONNECTING);
    assertThat(proof(tainted(n1, n2, n3, untainted), true, false).missing())
        .anyMatch(gap -> gap.contains("the node agent on n4 is not reporting"));
  }

  @Test
  void it_does_not_confirm_that_an_unreachable_site_is_off() {
    n2.quorum = false;
    Evidence evidence = proof(tainted(n1, n2), false, false);
    assertThat(evidence.rule()).isEqualTo(Rule.Q);
    assertThat(evidence.gaps()).isNotEmpty();
    assertThat(evidence.overridden()).isEmpty();
  }

  @Test
  void it_neither_skips_a_target_node_nor_accepts_a_disk_that_may_be_old() {
    SampleReplica notReporting = new SampleReplica(TARGET, "n5");
    notReporting.heardAt = n1.heardAt;
    assertThat(proof(tainted(n1, n2, notReporting), true, false).gaps()).isNotEmpty();
    assertThat(proof(tainted(n1, n2, notReporting), true, true).gaps()).isEmpty();

    n2.disk = DiskState.CONSISTENT;
    n2.quorum = false;
    assertThat(proof(tainted(n1, n2), true, false).gaps()).isNotEmpty();
    assertThat(proof(tainted(n1, n2), true, true).gaps()).isEmpty();
  }

  static SampleReplica dead() {
    SampleReplica node = new SampleReplica(SOURCE, "n1", "n2");
    node.role = Role.PRIMARY;
    node.heardAt = NOW.minusSeconds(11);
    return node;
  }

  static SampleReplica survivor() {
    SampleReplica node = new SampleReplica(TARGET, "n2");
    node.to("n1").down(CONNECTING);
    return node;
  }

  static Replication tainted(SampleReplica... nodes) {
    return replication(Stream.of(nodes).map(SampleReplica::report).toArray(NodeReport[]::new))
        .withNodes(Map.of("n1", NodeState.OUT_OF_SERVICE));
  }

  /** Whether a failover gets past its VM, which the API server still shows on n1. */
  private boolean stops(Kind kind) {
    Remains left = new Remains(Set.of("n1"), true);
    world.source =
        new Side(
            true,
            List.of(
                new Vm(
                    "vm",
                    true,
                    Power.BETWEEN,
                    Optional.of(CLAIM),
                    Optional.of(CLAIM),
                    "",
                    Optional.empty(),
                    left)));
    return decide(new StoppingVms(of(kind), LATER)).next() instanceof Proving;
  }

  private static Evidence proof(Replication replication, boolean sourceReachable, boolean force) {
    return EmergencyProof.evaluate(
        new Situation(
            replication,
            SOURCE,
            TARGET,
            Optional.of(CLOSED_AT),
            sourceReachable,
            Optional.of(NOTHING_LEFT),
            force,
            NOW));
  }

  private static AcceptedFailover of(Kind kind) {
    AcceptedFailover accepted = accepted();
    return new AcceptedFailover(
        accepted.uid(),
        accepted.name(),
        accepted.origin(),
        accepted.originName(),
        GROUP,
        SOURCE,
        TARGET,
        kind,
        false,
        NOW,
        accepted.limits());
  }
}
