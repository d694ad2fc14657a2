package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.SiteDrill.NAMESPACE;
import static io.siterecovery.tests.failover.SiteDrill.condition;
import static io.siterecovery.tests.failover.SiteDrill.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A protected group keeps its last valid definition while an edit makes its object invalid. */
@Tag("groups")
class InvalidEditE2E {
  private static final String GROUP = "tiebreaker-primary";
  private static final String VALID = group(CANONICAL, NAMESPACE, GROUP, GROUP);
  private static final String INVALID = VALID + "    - {name: stray, namespace: staging}\n";
  private static final String STOPPED = "{\"spec\":{\"desiredState\":\"stopped\"}}";
  private static final String FAULT = "spec.virtualMachines[1].namespace: is staging";

  @Test
  void the_error_is_shown_and_one_command_recovers_the_group_at_the_site_of_that_object() {
    try (SiteDrill drill = new SiteDrill(List.of(GROUP))) {
      FailoverWorld in = drill.in;
      drill.protect();
      theStatusLastsAsLongAsTheLastValidDefinition(in);
      drill.protect();
      drill.run("failover --all --from cluster1");
      healthy(in.dr, NAMESPACE, GROUP);

      in.primary.apply(INVALID);
      in.primary.ok("patch", "pg", GROUP, "-n", NAMESPACE, "--type=merge", "-p", STOPPED);
      eventually(() -> assertThat(fault(in.primary)).contains(FAULT));
      eventually(() -> assertThat(fault(in.dr)).contains("on cluster1, " + FAULT));

      in.world.powerOff("cluster2");
      assertThat(drill.followAdviceUntilAllRunOn(in.primary)).hasSize(1);
      eventually(() ->
          assertThat(object(in.primary).at("/spec/desiredState").asText())
              .as("or the group stops its VM again")
              .isEqualTo("running"));
      in.primary.apply(VALID);
      eventually(() -> assertThat(fault(in.primary)).isEmpty());
      assertThat(drill.drbd.doubleUses()).isEmpty();
    }
  }

  private static void theStatusLastsAsLongAsTheLastValidDefinition(FailoverWorld in) {
    in.primary.apply(INVALID);
    eventually(() -> assertThat(fault(in.primary)).contains(FAULT));
    assertThat(activeSite(in.primary)).as("read by the start-up taint").isEqualTo("cluster1");
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    eventually(() -> assertThat(pgctl.type("status").text()).contains(FAULT));

    in.dr.ok("delete", "pg", GROUP, "-n", NAMESPACE);
    eventually(() -> assertThat(activeSite(in.primary)).isEmpty());
  }

  private static String activeSite(Kubectl site) {
    return object(site).at("/status/activeCluster").asText();
  }

  private static String fault(Kubectl site) {
    return condition(object(site), "ValidationFailed").path("message").asText();
  }

  private static JsonNode object(Kubectl site) {
    return Objects.requireNonNull(SiteDrill.groups(site).get(GROUP));
  }
}
