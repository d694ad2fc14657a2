package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OwnershipsTest {

  @Test
  void an_ownership_from_an_earlier_release_has_no_unrecovered_vms() {
    Ownership read =
        Ownerships.read(
            stored(
                """
                {"namespace": "production", "group": "web-tier",
                 "holder": {"at": "cluster2"}, "epoch": 3,
                 "operation": "uid-1", "operationName": "fo",
                 "instance": {"id": "us", "term": 2},
                 "history": [{"origin": "c/n", "name": "fo", "uid": "uid-1"}],
                 "meant": "running"}
                """));
    assertThat(read.owner()).isEqualTo(new Owner.At(TARGET));
    assertThat(read.notRecovered()).isEmpty();
    assertThat(ResourceJson.write(Ownerships.write(GROUP, read)).has("leftBehind")).isFalse();
  }

  @Test
  void a_written_ownership_reads_as_the_same() {
    Ownership left =
        Ownership.unclaimed()
            .takenBy("us")
            .ownedBy(SOURCE)
            .close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry())
            .grant(TARGET, Set.of("a", "b"));
    assertThat(Ownerships.read(Ownerships.write(GROUP, left))).isEqualTo(left);
  }

  private static GroupOwnershipSpec stored(String text) {
    try {
      return ResourceJson.read("spec", new ObjectMapper().readTree(text), GroupOwnershipSpec.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(text, e);
    }
  }
}
