package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.output.ProgressPrinter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches one object. It keeps retrying through an API server outage, because the operation behind
 * the object continues in the meantime.
 */
public final class ObjectWatch {

  /** The server ends a watch after this time, so a dead connection is noticed soon after it. */
  private static final Duration ROUND = Duration.ofSeconds(20);

  private static final Duration READ_TIMEOUT = ROUND.plusSeconds(10);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final ApiServer api;
  private final ResourceKind kind;
  private final @Nullable String namespace;
  private final String name;
  private final Supplier<Optional<JsonNode>> fallback;

  public ObjectWatch(ApiServer api, ResourceKind kind, @Nullable String namespace, String name) {
    this(api, kind, namespace, name, Optional::empty);
  }

  /**
   * @param fallback reads an object with the same status elsewhere, during an outage
   */
  public ObjectWatch(
      ApiServer api,
      ResourceKind kind,
      @Nullable String namespace,
      String name,
      Supplier<Optional<JsonNode>> fallback) {
    this.fallback = fallback;
    this.api = api;
    this.kind = kind;
    this.namespace = namespace;
    this.name = name;
  }

  /**
   * Waits until the object matches a predicate.
   *
   * @param onError receives the error while the object cannot be read
   * @param timeout null to wait without a limit
   * @return the matching object; empty on timeout
   * @throws Failure if the object does not exist, or is deleted
   */
  public Optional<JsonNode> until(
      Predicate<JsonNode> wanted, Consumer<String> onError, @Nullable Duration timeout) {
    long began = System.nanoTime();
    while (true) {
      Duration left = timeout == null ? ROUND : timeout.minusNanos(System.nanoTime() - began);
      if (left.isNegative() || left.isZero()) {
        return Optional.empty();
      }
      try {
        Optional<JsonNode> found = round(wanted, left.compareTo(ROUND) < 0 ? left : ROUND);
        if (found.isPresent()) {
          return found;
        }
      } catch (Failure e) {
        if (e.kind() != Failure.Kind.UNREACHABLE && e.kind() != Failure.Kind.REFUSED) {
          throw e;
        }
        onError.accept(e.sentence());
        Optional<JsonNode> elsewhere = fallback.get().filter(wanted);
        if (elsewhere.isPresent()) {
          return elsewhere;
        }
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  /** Shows errors in the status line, and waits without a limit if {@code seconds} is null. */
  public Optional<JsonNode> follow(
      ProgressPrinter printer, @Nullable Integer seconds, Predicate<JsonNode> wanted) {
    return until(wanted, printer::update, seconds == null ? null : Duration.ofSeconds(seconds));
  }

  private Optional<JsonNode> round(Predicate<JsonNode> wanted, Duration length) {
    JsonNode now = api.get(ApiServer.path(kind, namespace, name));
    if (wanted.test(now)) {
      return Optional.of(now);
    }
    String changes =
        ApiServer.path(kind, namespace)
            + "?watch=true&fieldSelector=metadata.name%3D"
            + name
            + "&timeoutSeconds="
            + Math.max(1, length.toSeconds())
            + "&resourceVersion="
            + now.path("metadata").path("resourceVersion").asText();
    try (var lines =
        new BufferedReader(
            new InputStreamReader(api.stream(changes, READ_TIMEOUT), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode event = ResourceJson.mapper().readTree(line);
        JsonNode object = event.path("object");
        switch (event.path("type").asText()) {
          case "DELETED" ->
              throw new Failure(Failure.Kind.NOT_FOUND, kind.kind() + " " + name + " was deleted");
          // The object's resourceVersion has expired, and every watch will fail until the
          // object is written again. Poll until then.
          case "ERROR" -> {
            LockSupport.parkNanos(RETRY.toNanos());
            return Optional.empty();
          }
          default -> {
            if (wanted.test(object)) {
              return Optional.of(object);
            }
          }
        }
      }
    } catch (IOException e) {
      // The connection was lost or timed out, so read the object again.
      return Optional.empty();
    }
    return Optional.empty();
  }
}
