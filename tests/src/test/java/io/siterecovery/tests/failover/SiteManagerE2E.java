package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assumptions.assumeThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The web page and its server with a stand-in for the onboarding API, which can cause rare states.
 * {@link OnboardedPageE2E} uses the real one.
 */
@Tag("console")
class SiteManagerE2E {

  @Test
  void the_console_shows_the_true_state_and_accepts_requests() throws Exception {
    run("urls", "viewer", "cancel", "silence", "clock", "text");
  }

  @Test
  void seven_tabs_a_proxy_and_an_expired_token() throws Exception {
    run("tabs", "proxy", "expiry");
  }

  @Test
  void a_partial_recovery_is_never_green() throws Exception {
    run("partial");
  }

  private static void run(String... scenarios) throws Exception {
    assumeThat(SiteManagerPage.missing()).isEmpty();
    assumeThat(SiteManagerPage.program("openssl")).as("openssl").isNotEmpty();
    SiteManagerPage.alone(scenarios);
  }
}
