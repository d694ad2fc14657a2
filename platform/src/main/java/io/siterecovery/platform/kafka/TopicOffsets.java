package io.siterecovery.platform.kafka;

import io.siterecovery.platform.Configuration;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.kafka.admin.KafkaAdminClient;
import io.vertx.kafka.admin.OffsetSpec;
import io.vertx.kafka.client.common.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/**
 * Reads the first and last offsets of topics. It uses an admin client, because a consumer could
 * only answer after its poll.
 */
final class TopicOffsets {

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Vertx vertx;
  private final Context context;
  private final KafkaAdminClient admin;

  /** Offsets of the first record and of the next one to be appended. */
  record Range(long first, long end) {}

  TopicOffsets(Vertx vertx, Configuration.Kafka kafka) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.admin = KafkaAdminClient.create(vertx, KafkaSettings.admin(kafka));
  }

  /** The end of a topic now. */
  Future<Long> end(String topic) {
    return offset(topic, OffsetSpec.LATEST);
  }

  /** Retries until a broker responds and the topic exists, or until the timeout. */
  Future<Range> range(String topic, Duration timeLeft) {
    return Future.all(offset(topic, OffsetSpec.EARLIEST), end(topic))
        .map(both -> new Range(both.resultAt(0), both.resultAt(1)))
        .recover(failure ->
            timeLeft.isPositive()
                ? onOwnContext(() -> vertx.timer(RETRY.toMillis()))
                    .compose(_ -> range(topic, timeLeft.minus(RETRY)))
                : Future.failedFuture(failure));
  }

  /** Succeeds if the brokers are reachable. */
  Future<Void> reachable() {
    return ask(admin::describeCluster).mapEmpty();
  }

  Future<Void> close() {
    return admin.close();
  }

  private Future<Long> offset(String topic, OffsetSpec where) {
    TopicPartition partition = new TopicPartition(topic, 0);
    return ask(() -> admin.listOffsets(Map.of(partition, where)))
        .map(found -> Objects.requireNonNull(found.get(partition)).getOffset());
  }

  /**
   * Kafka ends a connection that logs in again as another user, as each does once after a rotation.
   * Only a refusal of the next connection shows that the credential is wrong.
   */
  private <T> Future<T> ask(Supplier<Future<T>> call) {
    return onOwnContext(call)
        .recover(failure ->
            failure instanceof SaslAuthenticationException
                ? onOwnContext(call)
                : Future.failedFuture(failure));
  }

  /** A future of the caller's context would never complete if its deployment stops meanwhile. */
  private <T> Future<T> onOwnContext(Supplier<Future<T>> call) {
    Promise<T> result = Promise.promise();
    context.runOnContext(_ -> call.get().onComplete(result));
    return result.future();
  }
}
