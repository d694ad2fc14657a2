package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.failovers.store.FailoverRecords;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.KubernetesApi;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpTest {

  private static final Instant TAKEOVER = Instant.parse("2026-01-01T00:00:00Z");

  private final DeploymentServices services =
      SampleServices.of(
          new TenantView(_ -> {}),
          SampleServices.answering(KubernetesApi.class, (_, _) -> null),
          new Decisions.Core(),
          new ManualTime(TAKEOVER));

  /** A new instance has not read the sites yet, so it must not refuse the request for that. */
  @ParameterizedTest
  @CsvSource({"-120, 30", "-10, 30", "20, 50"})
  void a_request_has_30_seconds_for_its_checks_with_a_running_instance(int created, int deadline) {
    Instant createdAt = TAKEOVER.plusSeconds(created);
    JsonNodeFactory json = JsonNodeFactory.instance;
    Stored stored =
        new FailoverRecords(services.tenant())
            .read(
                "move",
                new CustomResourceFact(
                    new ObjectMeta("uid", "1", 1, createdAt, null, Map.of()),
                    List.of(),
                    json.objectNode().put("protectionGroup", "web").put("targetCluster", "dr"),
                    json.objectNode()));

    Pending extended =
        new CatchUp(services)
            .lag(stored, new FailoverMemory(), TAKEOVER.plusSeconds(25))
            .extend((Pending) stored.state());

    assertThat(extended.deadline()).isEqualTo(TAKEOVER.plusSeconds(deadline));
  }
}
