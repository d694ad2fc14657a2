package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.status.HealthChecks.Api;
import io.siterecovery.failover.core.status.HealthChecks.Links;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiagnosisTest {

  private static final Instant LONG_AGO = NOW.minusSeconds(60);
  private static final HealthChecks ALIVE =
      new HealthChecks(
          TARGET, new Api(true, LONG_AGO), Optional.of(NOW), new Links.Connected(true));
  private static final HealthChecks DEAD =
      new HealthChecks(
          TARGET, new Api(false, LONG_AGO), Optional.of(LONG_AGO), new Links.Cut(LONG_AGO));

  @ParameterizedTest
  @CsvSource({
    // API, agents, links, verdict
    "true,  true,  PRIMARY,   HEALTHY",
    "true,  true,  SECONDARY, HEALTHY",
    "true,  true,  UNKNOWN,   HEALTHY",
    "true,  true,  CUT,       LINK_DOWN",
    "true,  false, PRIMARY,   AGENTS_DOWN",
    "true,  false, CUT,       AGENTS_DOWN",
    "false, true,  PRIMARY,   API_ONLY_DOWN",
    "false, false, PRIMARY,   API_ONLY_DOWN",
    "false, true,  SECONDARY, UNKNOWN",
    "false, false, SECONDARY, UNKNOWN",
    "false, true,  CUT,       UNKNOWN",
    "false, false, CUT,       SITE_DOWN",
    "false, false, UNKNOWN,   UNKNOWN",
  })
  void three_health_checks_determine_the_site_status(
      boolean api, boolean agents, String links, SiteHealth expected) {
    HealthChecks signs = signs(api, agents ? NOW : LONG_AGO, links);
    Diagnosis diagnosis = Diagnosis.of(signs, ALIVE, NOW);
    assertThat(diagnosis.health()).isEqualTo(expected);
    assertThat(diagnosis.confirmed()).isTrue();
    assertThat(diagnosis.healthChecks()).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({
    // outage, API, agents, links, verdict, whether the outage is named
    "credential, false, false, CUT,     UNKNOWN,       true",
    "credential, false, true,  PRIMARY, UNKNOWN,       true",
    "kafka,      true,  false, UNKNOWN, UNKNOWN,       true",
    "kafka,      false, false, UNKNOWN, UNKNOWN,       true",
    "kafka,      true,  true,  PRIMARY, HEALTHY,       false",
    "kafka,      false, false, CUT,     SITE_DOWN,     false",
    "kafka,      false, false, PRIMARY, API_ONLY_DOWN, false",
  })
  void an_outage_is_not_blamed_on_the_site(
      String kind, boolean api, boolean agents, String links, SiteHealth expected, boolean named) {
    Outage outage =
        kind.equals("kafka")
            ? new Outage.Kafka("no broker responds", false)
            : new Outage.Credential(SOURCE, "HTTP 401");
    HealthChecks observed = signs(api, agents ? NOW : LONG_AGO, links);

    Diagnosis diagnosis =
        Diagnosis.of(
            new HealthChecks(
                SOURCE,
                observed.api(),
                observed.agents(),
                observed.links(),
                observed.modules(),
                Optional.of(outage)),
            ALIVE,
            NOW);

    assertThat(diagnosis.health()).isEqualTo(expected);
    assertThat(diagnosis.outage().isPresent()).isEqualTo(named);
    assertThat(diagnosis.healthChecks().contains(outage.description())).isEqualTo(named);
    assertThat(diagnosis.healthChecks().getFirst().startsWith("API ")).isNotEqualTo(named);
  }

  @Test
  void without_any_reports_the_site_status_is_unknown() {
    HealthChecks signs = signs(false, LONG_AGO, "CUT");
    assertThat(Diagnosis.of(signs, DEAD, NOW).health()).isEqualTo(SiteHealth.UNKNOWN);
    assertThat(Diagnosis.of(DEAD, signs, NOW).health()).isEqualTo(SiteHealth.UNKNOWN);
  }

  @Test
  void a_site_is_only_suspect_until_the_last_health_check_has_failed_for_a_while() {
    Instant lately = NOW.minusMillis(2_900);
    for (HealthChecks signs :
        new HealthChecks[] {
          new HealthChecks(
              SOURCE, new Api(false, lately), Optional.of(LONG_AGO), new Links.Cut(LONG_AGO)),
          new HealthChecks(
              SOURCE, new Api(false, LONG_AGO), Optional.of(LONG_AGO), new Links.Cut(lately)),
        }) {
      Diagnosis early = Diagnosis.of(signs, ALIVE, NOW);
      assertThat(early.health()).isEqualTo(SiteHealth.SITE_DOWN);
      assertThat(early.confirmed()).isFalse();
      assertThat(early.described()).startsWith("cluster1 is down (suspected): ");
      Instant then = Diagnosis.requeueAt(signs, NOW).orElseThrow();
      assertThat(then).isEqualTo(lately.plusSeconds(3));
      assertThat(Diagnosis.of(signs, ALIVE, then).confirmed()).isTrue();
    }
  }

  @Test
  void a_reporting_agent_is_checked_again_when_its_heartbeat_would_expire() {
    HealthChecks signs = signs(true, NOW.minusSeconds(1), "PRIMARY");
    assertThat(Diagnosis.requeueAt(signs, NOW)).contains(NOW.plusSeconds(2));
    assertThat(Diagnosis.of(signs, ALIVE, NOW.plusSeconds(2)).health())
        .isEqualTo(SiteHealth.HEALTHY);
    assertThat(Diagnosis.of(signs, ALIVE, NOW.plusMillis(2001)).health())
        .isEqualTo(SiteHealth.AGENTS_DOWN);
  }

  @Test
  void agents_that_may_only_be_late_are_reported_if_that_persists() {
    Instant reportedAt = NOW.minusSeconds(4);
    Diagnosis late = Diagnosis.of(signs(true, reportedAt, "PRIMARY"), ALIVE, NOW);
    assertThat(late.health()).isEqualTo(SiteHealth.AGENTS_DOWN);
    assertThat(late.reportedFrom()).isEqualTo(reportedAt.plusSeconds(6));
    Diagnosis lost = Diagnosis.of(signs(false, reportedAt, "CUT"), ALIVE, NOW);
    assertThat(lost.health()).isEqualTo(SiteHealth.SITE_DOWN);
    assertThat(lost.reportedFrom()).isBefore(NOW);
  }

  @Test
  void a_site_status_with_unknown_connections_is_reported_if_it_persists() {
    Diagnosis late = Diagnosis.of(signs(true, NOW, "UNKNOWN"), ALIVE, NOW);
    assertThat(late.health()).isEqualTo(SiteHealth.HEALTHY);
    assertThat(late.reportedFrom()).isEqualTo(NOW.plusSeconds(2));
    Diagnosis lost = Diagnosis.of(signs(false, NOW, "UNKNOWN"), ALIVE, NOW);
    assertThat(lost.reportedFrom()).isBefore(NOW);
  }

  private static HealthChecks signs(boolean api, Instant agents, String links) {
    return new HealthChecks(
        SOURCE,
        new Api(api, LONG_AGO),
        Optional.of(agents),
        switch (links) {
          case "PRIMARY" -> new Links.Connected(true);
          case "SECONDARY" -> new Links.Connected(false);
          case "CUT" -> new Links.Cut(LONG_AGO);
          default -> new Links.Unknown(Optional.of(NOW.minusSeconds(4)));
        });
  }

  @Test
  void a_site_that_just_became_unreachable_is_not_reported_as_running_its_vms() {
    HealthChecks unreachable = signs(false, LONG_AGO, "PRIMARY");
    Instant cut = unreachable.api().since();
    assertThat(Diagnosis.of(unreachable, ALIVE, cut.plusSeconds(14)).checking()).isTrue();
    assertThat(Diagnosis.of(unreachable, ALIVE, cut.plusSeconds(21)).checking()).isFalse();
    assertThat(
            Diagnosis.of(signs(false, cut.plusSeconds(4), "PRIMARY"), ALIVE, cut.plusSeconds(5))
                .checking())
        .as("its agents still report")
        .isFalse();
  }
}
