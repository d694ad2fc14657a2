package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.loss.LossEstimate;
import io.siterecovery.failover.core.loss.LossEstimate.Outcome;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The source is reachable and connected, and n1 has marked blocks that n2 may lack. */
class AcceptedMarksTest {

  private final SampleReplica source = new SampleReplica(SOURCE, "n1", "n2");
  private final SampleReplica target = new SampleReplica(TARGET, "n2", "n1");
  private Optional<Map<String, Long>> fenced = Optional.of(CLOSED_AT);
  private boolean confirmed = true;
  private boolean waited;

  AcceptedMarksTest() {
    source.to("n2").outOfSync = 8192;
    source.actions = AgentActions.MANUAL;
    target.actions = AgentActions.MANUAL;
  }

  @Test
  void force_accepts_the_marks_and_records_them() {
    assertThat(evidence().holds()).isTrue();
    assertThat(evidence().overridden())
        .singleElement()
        .asString()
        .endsWith("data is out of sync from n1 to n2 (DRBD pvc-1)");
    fenced = Optional.empty();
    assertThat(evidence().holds()).isTrue();
    confirmed = false;
    assertThat(evidence().missing()).singleElement().asString().contains("out of sync");
  }

  @Test
  void the_marks_are_reported_as_a_loss_whichever_end_has_them() {
    assertThat(loss().outcome()).isEqualTo(Outcome.UNKNOWN);
    assertThat(loss().countedBytes()).isEqualTo(8192);
    source.to("n2").outOfSync = 0;
    target.to("n1").outOfSync = 4096;
    assertThat(loss().outcome()).isEqualTo(Outcome.UNKNOWN);
    assertThat(loss().countedBytes()).isEqualTo(4096);
  }

  @Test
  void a_source_that_can_still_write_is_never_accepted() {
    waited = true;
    source.open = true;
    assertThat(evidence().holds()).isFalse();
    source.open = false;
    source.role = Role.PRIMARY;
    assertThat(evidence().holds()).isFalse();
  }

  @Test
  void a_repair_by_the_agent_is_awaited_for_a_limited_time() {
    source.actions = AgentActions.ENABLED;
    source.to("n2").verifyNeeded = true;
    assertThat(evidence().holds()).isFalse();
    waited = true;
    assertThat(evidence().holds()).isTrue();
  }

  @Test
  void a_repair_that_the_agent_has_refused_is_not_awaited() {
    source.actions = AgentActions.ENABLED;
    source.to("n2").verifyNeeded = true;
    source.answered("id", DrbdAction.VERIFY, ActionOutcome.FAILED, "no verify-alg");
    assertThat(evidence().holds()).isTrue();
  }

  private Replication replication() {
    return Fixtures.replication(source.report(), target.report());
  }

  private LossEstimate loss() {
    return LossEstimate.of(Rule.R, replication(), SOURCE, TARGET, NOW);
  }

  private Evidence evidence() {
    return EmergencyProof.evaluate(
        new Situation(
            replication(),
            SOURCE,
            TARGET,
            fenced,
            true,
            Optional.of(EmergencyScene.GONE),
            confirmed,
            waited,
            NOW));
  }
}
