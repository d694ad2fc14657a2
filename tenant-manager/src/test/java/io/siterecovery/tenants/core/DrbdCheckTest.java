package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrbdCheckTest {

  private static final Agent FIXED = agent("n1", "9.3.5");

  @ParameterizedTest
  @CsvSource({
    "9.3.5,      9.3.3, false, OK",
    "9.2.21,     9.3.3, false, OK",
    "10.0.0,     9.3.3, false, OK",
    "9.3.4,      9.3.3, false, FAILED",
    "9.3.5-rc.1, 9.3.5, false, FAILED",
    "9.3.3,      9.3.3, false, WARNING",
    "9.3.3,      9.3.4, true,  WARNING",
    "unknown,    9.3.3, false, FAILED",
    "unreadable, 9.3.3, false, FAILED",
    "not loaded, 9.3.3, false, FAILED",
    "8.4,        9.3.3, false, FAILED",
    "unknown,    9.3.3, true,  WARNING",
    "not loaded, 9.3.3, true,  WARNING"
  })
  void a_new_deployment_needs_a_fixed_version_or_one_that_it_names(
      String drbd, String accepted, boolean active, Outcome outcome) {
    assertThat(DrbdCheck.of(List.of(agent("n1", drbd)), Set.of("n1"), List.of(accepted), active))
        .map(Finding::outcome)
        .contains(outcome);
  }

  @Test
  void one_node_with_a_faulty_version_is_enough_and_the_refusal_names_both_ways_out() {
    Finding finding = check(FIXED, agent("n2", "9.3.4"));
    assertThat(finding.outcome()).isEqualTo(Outcome.FAILED);
    assertThat(finding.message())
        .startsWith("DRBD 9.3.4 can lose acknowledged writes")
        .contains("9.3.5 or later", "acceptedDrbdVersions", "--accept-drbd-version");
  }

  @Test
  void the_first_agent_to_report_does_not_pass_for_the_others() {
    Finding finding =
        DrbdCheck.of(List.of(FIXED), Set.of("n1", "n2"), List.of(), false).orElseThrow();
    assertThat(finding.outcome()).isEqualTo(Outcome.FAILED);
    assertThat(finding.message()).startsWith("the DRBD version on n2 is not known yet");
  }

  @Test
  void a_site_needs_drbd_9_on_some_nodes_only() {
    Agent missing = agent("n2", Agent.NOT_LOADED);
    Agent old = agent("n3", Agent.OLD);
    assertThat(check(missing, old).message())
        .startsWith(
            "no node of this site can hold a replica; no DRBD kernel module on n2; DRBD 8.4 instead of DRBD 9 on n3. Load DRBD 9");
    assertThat(check(FIXED, missing))
        .isEqualTo(new Finding(Check.DRBD, Outcome.OK, "DRBD 9.3.5; no DRBD kernel module on n2"));
    assertThat(check(FIXED, old).outcome()).isEqualTo(Outcome.WARNING);
  }

  @Test
  void secure_boot_is_named_where_drbd_is_not_loaded() {
    String cause = "Secure Boot or kernel lockdown refuses unsigned modules on n2";
    assertThat(check(secureBoot(Agent.NOT_LOADED)).message()).contains(cause, "sign its module");
    assertThat(check(FIXED, secureBoot(Agent.NOT_LOADED)).message()).startsWith(cause);
    assertThat(check(FIXED, secureBoot("9.3.5")).outcome()).isEqualTo(Outcome.OK);
  }

  private static Finding check(Agent... agents) {
    return DrbdCheck.of(List.of(agents), Set.of(), List.of(), false).orElseThrow();
  }

  private static Agent agent(String node, String drbd) {
    return new Agent(node, Instant.EPOCH, drbd);
  }

  private static Agent secureBoot(String drbd) {
    return new Agent("n2", Instant.EPOCH, drbd, Optional.empty(), true, true);
  }
}
