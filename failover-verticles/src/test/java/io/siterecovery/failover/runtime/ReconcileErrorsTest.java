package io.siterecovery.failover.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.siterecovery.failover.runtime.ReconcileErrors.Streak;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ReconcileErrorsTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final Exception conflict = new KubernetesFailure(Reason.CONFLICT, 409, "changed");
  private final Logger logger = (Logger) LoggerFactory.getLogger(ReconcileErrors.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final List<String> counted = new ArrayList<>();
  private final ReconcileErrors errors =
      new ReconcileErrors("prod", (_, labels) -> counted.addAll(labels.values()));

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @Test
  void a_bug_is_counted_each_time_and_logged_with_its_stack_trace_once_a_minute() {
    Exception bug = new NoSuchElementException("No value present");
    Streak streak = errors.report("shop/web", bug, null, NOW);
    streak = errors.report("shop/web", bug, streak, NOW.plusSeconds(59));
    assertThat(log.list).hasSize(1);
    streak = errors.report("shop/web", bug, streak, NOW.plusSeconds(60));
    assertThat(streak.failures()).isEqualTo(3);
    assertThat(log.list).hasSize(2).allMatch(line -> line.getThrowableProxy() != null);
    assertThat(counted).containsExactly("internal", "internal", "internal");
  }

  @Test
  void a_failed_call_is_reported_at_once_without_a_stack_trace_even_after_a_conflict() {
    Streak streak = errors.report("shop/web", conflict, null, NOW);
    errors.report("shop/web", new KubernetesFailure(Reason.OTHER, 500, "webhook"), streak, NOW);
    assertThat(warnings()).hasSize(1).allMatch(line -> line.getThrowableProxy() == null);
    assertThat(counted).containsExactly("api");
  }

  @Test
  void a_lost_race_is_retried_quietly() {
    Exception exists = new KubernetesFailure(Reason.ALREADY_EXISTS, 409, "exists");
    Streak streak = errors.report("shop/web", conflict, null, NOW);
    streak = errors.report("shop/web", exists, streak, NOW.plusSeconds(9));
    assertThat(streak.failures()).isEqualTo(2);
    assertThat(warnings()).isEmpty();
    assertThat(counted).isEmpty();
  }

  @Test
  void a_conflict_that_persists_is_logged_once_a_minute_and_not_counted() {
    Streak streak = errors.report("shop/web", conflict, null, NOW);
    streak = errors.report("shop/web", conflict, streak, NOW.plusSeconds(5));
    streak = errors.report("shop/web", conflict, streak, NOW.plusSeconds(10));
    assertThat(warnings()).hasSize(1);
    streak = errors.report("shop/web", conflict, streak, NOW.plusSeconds(69));
    assertThat(warnings()).hasSize(1);
    errors.report("shop/web", conflict, streak, NOW.plusSeconds(70));
    assertThat(warnings()).hasSize(2);
    assertThat(counted).isEmpty();
  }

  private List<ILoggingEvent> warnings() {
    return log.list.stream().filter(line -> line.getLevel().equals(Level.WARN)).toList();
  }
}
