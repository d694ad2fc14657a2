package io.siterecovery.platform.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.KafkaOutage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;

class BrokerProbeTest {
  private Future<Void> brokers = Future.succeededFuture();
  private long nanos;
  private final BrokerProbe probe = new BrokerProbe(() -> brokers, () -> nanos);

  @Test
  void a_probe_that_fails_while_records_arrive_shows_no_outage() {
    Promise<Void> late = Promise.promise();
    brokers = late.future();
    probe.outage();
    probe.delivered();
    late.fail(new TimeoutException());
    assertThat(probe.outage()).isEmpty();

    nanos += Duration.ofSeconds(1).toNanos();
    assertThat(probe.outage()).contains(new KafkaOutage("no broker responds", false));
  }

  @Test
  void an_outage_is_remembered_while_the_agents_reconnect() {
    assertThat(probe.outage()).isEmpty();

    brokers = Future.failedFuture(new SaslAuthenticationException("no"));
    assertThat(probe.outage()).as("the next probe is not due").isEmpty();
    nanos += Duration.ofSeconds(1).toNanos();
    String reason = "the brokers rejected the control plane's credentials";
    assertThat(probe.outage()).contains(new KafkaOutage(reason, false));

    brokers = Future.succeededFuture();
    nanos += Duration.ofSeconds(1).toNanos();
    assertThat(probe.outage()).contains(new KafkaOutage(reason, true));

    nanos += BrokerProbe.RECONNECT_TIME.toNanos();
    assertThat(probe.outage()).isEmpty();
  }
}
