package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.proof.PlannedProofRows.Fault;
import io.siterecovery.failover.core.proof.PlannedProofRows.Row;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlannedProofTest {

  private static final Optional<SourceInspection> ALL_GONE =
      Optional.of(new SourceInspection(List.of(), List.of(), List.of()));

  static Stream<Row> rows() {
    return PlannedProofRows.all();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rows")
  void only_a_quiet_source_and_a_complete_target_are_proof(Row row) {
    List<ProofGap> missing = missing(row.replication(), ALL_GONE);
    assertThat(missing.isEmpty()).as("%s", missing).isEqualTo(row.fault() == Fault.NONE);
  }

  @Test
  void a_disk_without_a_resource_is_missing_by_name() {
    Replication r =
        new Replication(
            List.of(new GroupVolume("vm", "data", Optional.empty(), 0, "no PV")), List.of());
    assertThat(missing(r, ALL_GONE))
        .containsExactly(
            new ProofGap(
                Set.of("vm"),
                new ReplicaIssue.UnresolvedDisk("disk data of VM vm", "no PV"),
                false));
  }

  @Test
  void the_source_has_to_be_asked_directly_and_to_have_nothing_left() {
    Replication r = replication(sourceReport(), targetReport());
    assertThat(missing(r, Optional.empty())).hasSize(1);
    assertThat(
            missing(
                r,
                Optional.of(
                    new SourceInspection(
                        List.of("vm"), List.of("virt-launcher-vm"), List.of("csi-1")))))
        .hasSize(3);
  }

  private static List<ProofGap> missing(Replication r, Optional<SourceInspection> inspection) {
    return PlannedProof.gaps(r, SOURCE, TARGET, CLOSED_AT, inspection, NOW);
  }
}
