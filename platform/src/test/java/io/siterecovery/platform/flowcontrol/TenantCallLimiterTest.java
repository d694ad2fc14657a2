package io.siterecovery.platform.flowcontrol;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TenantCallLimiterTest {

  private final TenantCallLimiter limiter =
      new TenantCallLimiter(new ClusterCallLimiters(), "prod");

  /** Calls to LINSTOR take minutes. The call that resumes production's writes is short. */
  @Test
  void a_service_that_hangs_holds_up_neither_the_api_server_nor_short_requests() {
    limiter.setSite("site");
    for (int i = 0; i < 100; i++) {
      assertThat(
              limiter.submitToService(
                  Urgency.NORMAL, Duration.ofMinutes(2), CompletableFuture<String>::new))
          .isNotDone();
    }
    assertThat(limiter.submit(Urgency.NORMAL, TenantCallLimiterTest::answered)).isDone();
    assertThat(
            limiter.submitToService(
                Urgency.NORMAL, Duration.ofSeconds(2), TenantCallLimiterTest::answered))
        .isDone();
  }

  private static CompletableFuture<String> answered() {
    return CompletableFuture.completedFuture("yes");
  }
}
