package io.siterecovery.failover.core.snapshot;

import static io.siterecovery.failover.core.testfailover.LinstorObjects.diskful;
import static io.siterecovery.failover.core.testfailover.LinstorObjects.storagePool;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredDisksTest {

  @ParameterizedTest
  @CsvSource({
    "'e1/vms,w1/vms', e1 w1 w2, e1 w1 w2, w1/vms",
    "'e1/vms,w1/vms', e1 w1 w2, e1 w2, w1/vms",
    "'e1/vms,w1/vms', e1 w2 w3, e1 w2 w3, w3/vms",
    "'e1/vms,w1/vms', e1 w2 w3, e1 w2, w2/vms",
    "'e1/vms,w1/vms,w2/vms', e1 w2 w3, e1 w2 w3, w2/vms",
    "'e1/vms,w1/vms', e1 w2, e1, nowhere",
    "e1/vms, e1 w1, e1 w1, ''"
  })
  void a_replica_goes_where_the_predecessor_had_one_unless_that_node_was_replaced(
      String pending, String known, String online, String missing) {
    Map<String, Pool> pools = new HashMap<>();
    for (String node : known.split(" ", -1)) {
      pools.put(node + "/vms", storagePool(true, node.charAt(1), 100));
    }
    Linstor linstor =
        new Linstor(
            Set.of(online.split(" ", -1)),
            List.of(diskful("restored-1", "e1", "vms", true, false, 1)),
            pools,
            Set.of(),
            Map.of());

    assertThat(
            RestoredDisks.missing(
                    Placement.parse(pending),
                    linstor,
                    List.of(Set.of("e1", "e2"), Set.of("w1", "w2", "w3")))
                .map(Placement::format)
                .orElse("nowhere"))
        .isEqualTo(missing);
  }
}
