package io.siterecovery.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReconcilerTest {

  @Test
  void a_failure_is_logged_with_its_stack_trace_and_counted() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    Reconciler.Work failsOnce =
        _ -> {
          if (attempts.incrementAndGet() == 1) {
            throw new IllegalStateException("broken");
          }
          return false;
        };
    PrintStream original = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, UTF_8));
    try (Reconciler reconciler = new Reconciler("test", Duration.ZERO, failsOnce)) {
      reconciler.enqueue("shop/disk");
      await().until(() -> attempts.get() == 2);

      assertThat(log.toString(UTF_8))
          .contains("shop/disk", "IllegalStateException: broken", "(ReconcilerTest.java:");
      assertThat(scrape(reconciler.failures()))
          .endsWith("\nsite_recovery_operator_reconcile_failures_total 1\n");
    } finally {
      System.setErr(original);
    }
  }

  private static String scrape(ReconcileFailures failures) throws IOException {
    var server =
        MetricsServer.start(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), failures);
    URI page = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/metrics");
    try (InputStream body = page.toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    } finally {
      server.stop(0);
    }
  }
}
