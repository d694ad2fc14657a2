package io.siterecovery.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;

/** Ends a {@code ./quickstart} that a test has started. */
public final class Quickstarts {

  /**
   * The quickstart stops its services one after the other. In a build that has no class archives
   * yet, it gives each of them a minute to write one.
   */
  private static final Duration STOP_WITHIN = Duration.ofMinutes(6);

  private Quickstarts() {}

  /** Sends SIGTERM, and fails the test if the quickstart does not exit. */
  public static void stop(Process quickstart) throws InterruptedException {
    quickstart.destroy();
    boolean ended = quickstart.waitFor(STOP_WITHIN);
    if (!ended) {
      quickstart.descendants().forEach(ProcessHandle::destroyForcibly);
      quickstart.destroyForcibly();
    }
    assertThat(ended).as("the quickstart exits after SIGTERM").isTrue();
  }
}
