package io.siterecovery.tenants.reconciler;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class DeploymentQueueTest {

  private static final Duration FIRST_RETRY = Duration.ofMillis(500);

  @Test
  void a_write_conflict_is_a_warning_only_if_it_persists() {
    Exception conflict = new KubernetesFailure(Reason.CONFLICT, 409, "changed");
    assertThat(DeploymentQueue.logLevel(conflict, FIRST_RETRY)).isEqualTo(Level.DEBUG);
    assertThat(DeploymentQueue.logLevel(conflict, Duration.ofSeconds(8))).isEqualTo(Level.WARN);
  }

  @Test
  void any_other_failure_is_a_warning_at_once() {
    Exception failure = new KubernetesFailure(Reason.OTHER, 500, "webhook");
    assertThat(DeploymentQueue.logLevel(failure, FIRST_RETRY)).isEqualTo(Level.WARN);
  }
}
