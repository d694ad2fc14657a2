package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EvidenceTest {

  private static final GroupVolume SOUND = volume("sound", Optional.of(RESOURCE), "");

  @Test
  void one_vm_without_a_replica_is_nothing_against_the_others() {
    Evidence evidence = planned(List.of(), Map.of());
    assertThat(evidence.gapsOf("sound")).isEmpty();
    assertThat(evidence.gapsOf("lost"))
        .containsExactly(
            new ProofGap(
                Set.of("lost"),
                new ReplicaIssue.UnresolvedDisk("disk lost-disk of VM lost", "no PV"),
                false));
  }

  @Test
  void a_pod_left_at_the_source_blocks_only_its_vm_if_that_is_known() {
    List<String> pods = List.of("virt-launcher-lost-1");
    assertThat(planned(pods, Map.of("virt-launcher-lost-1", "lost")).gapsOf("sound")).isEmpty();
    assertThat(planned(pods, Map.of()).gapsOf("sound")).hasSize(1);
  }

  @Test
  void equal_gaps_of_two_vms_are_merged() {
    ReplicaIssue noQuorum = new ReplicaIssue.OnNode("n1", NodeProblem.NO_QUORUM);
    ProofGaps lacks = new ProofGaps();
    lacks.add(Set.of("a"), noQuorum, true);
    lacks.add(Set.of("b"), noQuorum, false);
    assertThat(lacks.toList()).containsExactly(new ProofGap(Set.of("a", "b"), noQuorum, false));
    lacks.add(ProofGap.transientForGroup(noQuorum));
    assertThat(lacks.toList().getFirst().concerns("c")).isTrue();
  }

  private static Evidence planned(List<String> pods, Map<String, String> owners) {
    Replication replication =
        new Replication(
            List.of(SOUND, volume("lost", Optional.empty(), "no PV")),
            List.of(sourceReport(), targetReport()));
    SourceInspection left = new SourceInspection(List.of(), pods, List.of(), owners, Map.of());
    return new Evidence(
        Rule.P,
        PlannedProof.gaps(replication, SOURCE, TARGET, CLOSED_AT, Optional.of(left), NOW),
        List.of());
  }

  private static GroupVolume volume(String vm, Optional<String> resource, String fault) {
    return new GroupVolume(vm, vm + "-disk", resource, 0, fault);
  }
}
