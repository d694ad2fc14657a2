package io.siterecovery.failover.view.facts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PastFailoversTest {

  private final ObjectNode status = JsonNodeFactory.instance.objectNode().put("state", "Completed");

  PastFailoversTest() {
    status.putObject("operation").put("group", "shop/db");
    status
        .putObject("durations")
        .put("CheckingSafety", 20)
        .put("StoppingVMs", 6)
        .put("Proving", 65)
        .put("AwaitingOperator", 300)
        .put("StartingVMs", 7);
  }

  @Test
  void waits_for_users_and_holds_do_not_count() {
    status.put("heldSeconds", 64);
    assertThat(took(Map.of(ApiGroups.RUN_UID, "run"))).hasSeconds(14);
  }

  @Test
  void a_hold_that_an_earlier_release_did_not_record_does_not_count_either() {
    assertThat(took(Map.of(ApiGroups.RUN_UID, "run"))).hasSeconds(13);
    assertThat(took(Map.of())).hasSeconds(78);
  }

  private Duration took(Map<String, String> annotations) {
    PastFailovers past = new PastFailovers();
    past.update(
        new FactKey(FactKey.QUORUM, ResourceKind.FAILOVER.qualified(), "dr-prod", "fo"),
        new CustomResourceFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, annotations),
            List.of(),
            JsonNodeFactory.instance.objectNode(),
            status));
    return past.of(GroupId.parse("shop/db")).median().orElseThrow();
  }
}
