package io.siterecovery.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class BackgroundExecutorTest {

  private final ManualTime foreground = new ManualTime(Instant.EPOCH);
  private final Semaphore permits = new Semaphore(1);
  private final BackgroundExecutor background = new BackgroundExecutor(foreground, permits);
  private final List<String> ran = new ArrayList<>();

  @Test
  void a_foreground_task_waits_for_at_most_one_background_task() {
    background.execute(() -> {
      ran.add("status 1");
      foreground.execute(() -> ran.add("heartbeat 2"));
      background.execute(() -> ran.add("status 3"));
    });
    background.execute(() -> ran.add("status 2"));
    foreground.execute(() -> ran.add("heartbeat 1"));

    foreground.pass(Duration.ZERO);

    assertThat(ran)
        .containsExactly("status 1", "heartbeat 1", "heartbeat 2", "status 2", "status 3");
  }

  @Test
  void only_the_foreground_runs_while_other_deployments_use_the_permits() {
    permits.acquireUninterruptibly();
    background.execute(() -> ran.add("status"));
    foreground.execute(() -> ran.add("heartbeat"));
    foreground.pass(Duration.ofSeconds(1));
    assertThat(ran).containsExactly("heartbeat");

    permits.release();
    foreground.pass(Duration.ofSeconds(1));
    assertThat(ran).containsExactly("heartbeat", "status");
    assertThat(permits.availablePermits()).isOne();
  }

  @Test
  void a_task_that_fails_does_not_stop_later_ones() {
    background.execute(() -> {
      throw new IllegalStateException();
    });
    background.execute(() -> ran.add("later"));

    assertThatIllegalStateException().isThrownBy(() -> foreground.pass(Duration.ZERO));
    foreground.pass(Duration.ZERO);

    assertThat(ran).containsExactly("later");
  }
}
