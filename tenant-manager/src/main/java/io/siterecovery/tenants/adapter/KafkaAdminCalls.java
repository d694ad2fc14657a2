package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import io.siterecovery.events.KafkaLogin;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Awaits Kafka admin results and remembers which admin features the brokers do not support. */
final class KafkaAdminCalls {

  private static final Logger LOG = LoggerFactory.getLogger(KafkaAdminCalls.class);

  /** Admin features that a managed Kafka service may reserve for its provider. */
  enum Feature {
    USERS("users; create them manually as described in docs/install/kafka.md"),
    RIGHTS("ACLs; grant access manually"),
    QUOTAS("quotas; event consumers are not rate limited");

    private final String consequence;

    Feature(String consequence) {
      this.consequence = consequence;
    }
  }

  private final Vertx vertx;
  private final Map<Feature, Class<?>> refused = new ConcurrentHashMap<>();

  KafkaAdminCalls(Vertx vertx) {
    this.vertx = vertx;
  }

  <T> T of(KafkaFuture<T> result) {
    try {
      return await(
          Future.fromCompletionStage(result.toCompletionStage(), vertx.getOrCreateContext()));
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Whether the last request for this feature succeeded. */
  boolean supports(Feature part) {
    return !refused.containsKey(part);
  }

  /**
   * Runs a request, or returns the fallback if the brokers reject it. Providers reject unsupported
   * features with a variety of errors, and one unsupported feature must not block the others.
   */
  <T> T ifSupported(Feature part, T otherwise, Supplier<T> request) {
    try {
      T result = request.get();
      refused.remove(part);
      return result;
    } catch (RetriableException | AuthenticationException e) {
      throw e;
    } catch (ApiException e) {
      // Compare by class: some brokers return a different message every time.
      if (!e.getClass().equals(refused.put(part, e.getClass()))) {
        LOG.atWarn()
            .addKeyValue("reason", KafkaLogin.reason(e))
            .log("Kafka does not allow Site Recovery to manage " + part.consequence);
      }
      return otherwise;
    }
  }

  void ifSupported(Feature part, Runnable request) {
    ifSupported(
        part,
        false,
        () -> {
          request.run();
          return true;
        });
  }
}
