package io.siterecovery.failover.core.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QuorumEvidenceTest {

  private final Replication all = new Layout("a1 a2:client b1 t1:tb").replication();
  private final NodeReport client =
      all.reports().stream().filter(r -> r.node().equals("a2")).findFirst().orElseThrow();
  private final ClusterId source = client.cluster();

  @Test
  void a_diskless_node_counts_even_if_only_its_peers_have_reported_it() {
    List<NodeReport> others = all.reports().stream().filter(r -> !r.equals(client)).toList();
    Host unreachable = new Host(source, "a2", client.heartbeat());
    assertThat(writers(new Replication(all.volumes(), others, Set.of(), List.of(unreachable))))
        .containsExactly("a2");
  }

  @Test
  void a_diskless_node_that_was_removed_from_the_cluster_does_not_count() {
    assertThat(writers(new Replication(all.volumes(), all.reports(), Set.of("a2")))).isEmpty();
  }

  private List<String> writers(Replication replication) {
    return QuorumEvidence.disklessWriters(replication, "pvc-1", source);
  }
}
