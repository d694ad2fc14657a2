package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.ResourceJson;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class HoldExtensionTest extends RunScene {
  @Test
  void a_planned_run_extends_the_hold_of_its_failovers() {
    stages =
        DATA
            + ",'after':[{'name':'dba','approval':{'users':['dba'],'expectedSeconds':7200}}]},"
            + FRONT;
    startPlanned();
    assertThat(Objects.requireNonNull(failovers.get(child(WEB))).meta().annotations())
        .containsEntry(FailoverTimeouts.HOLD_EXTENSION, "7440");
  }

  @Test
  void a_hold_is_extended_by_every_attempt_of_every_step() throws Exception {
    RecoveryPlanSpec plan =
        ResourceJson.read(
            "spec",
            ResourceJson.mapper()
                .readTree(
                    """
                    {"stages": [
                      {"name": "data", "after": [{"name": "check", "job": {"cronJob": "a/b"}, "timeoutSeconds": 86400, "retries": 1}]},
                      {"name": "web", "before": [{"name": "dba", "approval": {"users": ["dba"], "expectedSeconds": 7200}}]}]}
                    """),
            RecoveryPlanSpec.class);
    assertThat(ChildFailover.longestRun(plan)).isEqualTo(Duration.ofHours(50).plusMinutes(4));
  }
}
