package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Observed;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.failover.StopObstacles;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.PlannedProofRows;
import io.siterecovery.failover.core.proof.PlannedProofRows.Fault;
import io.siterecovery.failover.core.proof.PlannedProofRows.Row;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.FailoverSpecBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A dry run reports every fault that would end a planned failover after Close. */
class DryRunWarningsTest {

  static Stream<Row> rows() {
    return PlannedProofRows.all();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rows")
  void a_dry_run_finds_what_replication_verification_would(Row row) {
    FailoverState end = dryRun(row.replication(), "planned", false);
    assertThat(end instanceof DryRunPassed).as("%s", end).isEqualTo(row.fault() != Fault.LASTING);
  }

  /** The source answers, so an emergency stops its VMs like a planned failover. */
  @ParameterizedTest(name = "{0}, force {1}")
  @MethodSource("emergencies")
  void the_dry_run_of_an_emergency_failover_finds_what_verification_would(Row row, boolean force) {
    SourceInspection gone = new SourceInspection(List.of(), List.of(), List.of());
    Evidence evidence =
        EmergencyProof.evaluate(
            new Situation(
                row.replication(),
                SOURCE,
                TARGET,
                Optional.of(CLOSED_AT),
                true,
                Optional.of(gone),
                force,
                NOW));
    FailoverState end = dryRun(row.replication(), "emergency", force);
    boolean fails = !evidence.holds() && row.fault() == Fault.LASTING;
    // A dry run waits for a late heartbeat.
    boolean waits = row.fault() == Fault.TOO_EARLY && end instanceof Pending;
    assertThat(end instanceof DryRunPassed || waits).as("%s, %s", end, evidence).isEqualTo(!fails);
  }

  static Stream<Arguments> emergencies() {
    return rows().flatMap(row -> Stream.of(false, true).map(f -> Arguments.of(row, f)));
  }

  private static FailoverState dryRun(Replication replication, String type, boolean force) {
    Health health =
        new ReplicationHealth(replication, List.of(SOURCE, TARGET), Optional.of(SOURCE), NOW)
            .verdict();
    ObservedGroup group =
        new ObservedGroup(
            Optional.of(Ownership.unclaimed().takenBy("us").ownedBy(SOURCE)),
            Optional.empty(),
            health,
            List.of(),
            Map.of(SOURCE, side(Power.UP), TARGET, side(Power.DOWN)),
            replication,
            false,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            StopObstacles.NOTHING);
    Observed observed =
        new Observed(
            NOW,
            true,
            new Subject.Known(GROUP, group),
            Optional.of(TARGET),
            Map.of(SOURCE, Optional.empty(), TARGET, Optional.empty()),
            Taints.NONE,
            FailoverTimeouts.DEFAULT);
    return Preflight.evaluate(new Pending(NOW.plusSeconds(30)), request(type, force), observed);
  }

  private static FailoverRequest request(String type, boolean force) {
    return new FailoverRequest(
        accepted().uid(),
        accepted().name(),
        accepted().origin(),
        accepted().originName(),
        NOW,
        FailoverSpecBuilder.builder()
            .protectionGroup(GROUP.name())
            .targetCluster(TARGET.name())
            .failoverType(type)
            .force(force)
            .dryRun(true)
            .cancel(false)
            .build());
  }

  private static Side side(Power power) {
    return new Side(true, List.of(new Vm("vm", true, power, Optional.empty(), Optional.empty())));
  }
}
