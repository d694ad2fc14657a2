package io.siterecovery.failover.view.facts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PastTestsTest {

  private static final GroupId GROUP = new GroupId("default", "web");
  private static final String ENDED =
      "'group': 'default/web', 'result': 'Succeeded', 'finishedAt': '2026-05-01T03:00:00Z'";

  private final PastTests tests = new PastTests();

  @Test
  void a_test_counts_for_its_group_while_it_is_there() throws IOException {
    report("a", ENDED);
    report("b", "'group': 'default/web', 'phase': 'CreatingVMs'");
    Instant at = Instant.parse("2026-05-01T03:00:00Z");
    assertThat(tests.of(GROUP))
        .containsExactly(new LastTest("dr/default/a", "Succeeded", at, at, null, null));
    assertThat(tests.of(new GroupId("default", "db"))).isEmpty();
    tests.update(key("a"), null);
    assertThat(tests.of(GROUP)).isEmpty();
  }

  /** Format 4 did not store the group of a test. */
  @Test
  void a_test_without_a_group_or_result_is_no_evidence() throws IOException {
    report("old", ENDED.replace("'group': 'default/web', ", ""));
    report("gave-way", ENDED + ", 'report': {'inconclusive': true}");
    assertThat(tests.of(GROUP)).isEmpty();
  }

  @Test
  void a_test_in_another_namespace_does_not_count_for_a_group() throws IOException {
    report("a", ENDED.replace("default/web", "bank/web"));
    assertThat(tests.of(new GroupId("bank", "web"))).isEmpty();
  }

  @Test
  void a_test_of_an_earlier_time_counts_neither_for_nor_against_its_group() throws IOException {
    ObjectNode spec = JsonNodeFactory.instance.objectNode().put("at", "latest");
    report("clean", spec, ENDED);
    report("damaged", spec, ENDED.replace("Succeeded", "Failed"));
    assertThat(tests.of(GROUP)).isEmpty();
  }

  private void report(String name, String status) throws IOException {
    report(name, JsonNodeFactory.instance.objectNode(), status);
  }

  private void report(String name, ObjectNode spec, String status) throws IOException {
    tests.update(
        key(name),
        new CustomResourceFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            spec,
            new ObjectMapper().readTree("{" + status.replace('\'', '"') + "}")));
  }

  private static FactKey key(String name) {
    return new FactKey("dr", ResourceKind.TEST_FAILOVER.qualified(), "default", name);
  }
}
