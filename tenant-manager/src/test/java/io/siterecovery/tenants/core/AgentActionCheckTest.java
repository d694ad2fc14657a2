package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentActionCheckTest {

  private static final Agent ABLE = agent("n1", ActionSupport.ENABLED);

  @Test
  void says_nothing_if_all_agents_can_act() {
    assertThat(AgentActionCheck.of(List.of(ABLE))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "DISABLED, n2 has them disabled",
    "NO_ACCESS, n2 cannot read",
    "OTHER_NETWORK, n2 cannot reconnect replicas",
    ", n2 is too old"
  })
  void warns_with_the_cause(@Nullable ActionSupport support, String cause) {
    Finding finding = AgentActionCheck.of(List.of(ABLE, agent("n2", support))).orElseThrow();
    assertThat(finding.outcome()).isEqualTo(OnboardingPreflight.Outcome.WARNING);
    assertThat(finding.message()).startsWith("1 of 2 node agents").contains(cause);
  }

  @Test
  void agents_without_a_start_up_taint_are_named() {
    Agent open = new Agent("n2", Instant.EPOCH, "9.3.3", Optional.empty(), false, false);
    assertThat(StartupTaintCheck.of(List.of(agent("n1", null)))).isEmpty();
    assertThat(StartupTaintCheck.of(List.of(agent("n1", null), open)).orElseThrow().toString())
        .contains("1 of 2 node agents do not set the startup taint", "n2", "STARTUP_TAINT=on");
  }

  @Test
  void a_node_name_at_both_sites_is_named() {
    assertThat(NodeNameCheck.of(List.of(ABLE), List.of(agent("n2", null)))).isEmpty();
    assertThat(
            NodeNameCheck.of(List.of(ABLE, agent("n2", null)), List.of(ABLE))
                .orElseThrow()
                .message())
        .startsWith("both sites have nodes named n1. ");
  }

  private static Agent agent(String node, @Nullable ActionSupport support) {
    return new Agent(node, Instant.EPOCH, "9.3.3", Optional.ofNullable(support), true, false);
  }
}
