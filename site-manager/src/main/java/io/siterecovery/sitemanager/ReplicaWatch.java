package io.siterecovery.sitemanager;

import io.siterecovery.model.SecretText;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import java.time.Clock;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the DRBD replicas and node agents of a deployment for as long as browsers ask for them.
 * It is used once: after it has closed, the next request opens another. Confined to one context.
 */
final class ReplicaWatch {

  private static final long CHECK_MS = 5_000;
  private static final long UNUSED_MS = 60_000;

  /** The API writes at least once a second. */
  private static final long SILENT_MS = 15_000;

  private static final long MAX_WAIT_SECONDS = 10;

  private final Vertx vertx;
  private final Clock clock;
  private final ResourceDetails details = new ResourceDetails(Set.of("Replica", "Agents"));
  private final Promise<ResourceDetails> listed = Promise.promise();
  private final long timer;
  private @Nullable HttpClientRequest upstream;
  private long usedAt;
  private long reportedAt;
  private boolean closed;

  ReplicaWatch(Vertx vertx, UserClient calls, SecretText token, String deployment, Clock clock) {
    this.vertx = vertx;
    this.clock = clock;
    this.usedAt = clock.millis();
    this.reportedAt = usedAt;
    this.timer = vertx.setPeriodic(CHECK_MS, _ -> closeIfIdle());
    calls.stream(token, "/deployments/" + deployment + "/replicas")
        .compose(request -> {
          upstream = request;
          return closed ? Future.failedFuture("closed") : request.send();
        })
        .onComplete(this::read, _ -> close());
  }

  boolean isClosed() {
    return closed;
  }

  /** Completes once the stream has listed everything. */
  Future<ResourceDetails> details() {
    usedAt = clock.millis();
    return listed
        .future()
        .timeout(MAX_WAIT_SECONDS, TimeUnit.SECONDS)
        .recover(_ ->
            Future.failedFuture(
                new RequestRefused(
                    503, "the onboarding API has not sent the state of the replicas yet")));
  }

  private void read(HttpClientResponse response) {
    if (response.statusCode() != 200) {
      close();
      return;
    }
    RecordParser events = RecordParser.newDelimited("\n\n", this::onEvent);
    events.maxRecordSize(ServerEvent.MAX_BYTES).exceptionHandler(_ -> close());
    response.handler(events).exceptionHandler(_ -> close()).endHandler(_ -> close());
  }

  private void onEvent(Buffer text) {
    reportedAt = clock.millis();
    ServerEvent event = ServerEvent.parse(text);
    if (event.type().equals("resource")) {
      details.apply(new JsonObject(event.data()));
    } else if (event.type().equals("listed")) {
      listed.tryComplete(details);
    }
  }

  private void closeIfIdle() {
    if (clock.millis() - usedAt > UNUSED_MS || clock.millis() - reportedAt > SILENT_MS) {
      close();
    }
  }

  private void close() {
    closed = true;
    vertx.cancelTimer(timer);
    listed.tryFail("closed");
    HttpClientRequest last = upstream;
    upstream = null;
    if (last != null) {
      last.reset();
    }
  }
}
