package io.siterecovery.tenants.api;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * An RFC 9457 problem that explains why a request failed. It may name request fields and limits,
 * but never quotes credentials or a remote server's response.
 */
final class Problem extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The kind of problem. Its {@link #type} is stable, so clients can match on it. */
  enum Kind {
    UNAUTHENTICATED(401, "Not authenticated"),
    FORBIDDEN(403, "Forbidden"),
    NOT_FOUND(404, "Not found"),
    METHOD_NOT_ALLOWED(405, "Method not allowed"),
    EXISTS(409, "Already exists"),
    IN_USE(409, "Still in use"),
    CHANGED_MEANWHILE(409, "Conflict with another request"),
    TOO_SOON(409, "Not possible yet"),
    TOO_LARGE(413, "Request body too large"),
    UNSUPPORTED_MEDIA_TYPE(415, "Unsupported media type"),
    INVALID(400, "Invalid request"),
    REFUSED(422, "Request rejected"),
    KEY_REUSED(422, "The Idempotency-Key was used for another request"),
    TOO_MANY(429, "Too many concurrent requests"),
    TOO_OFTEN(429, "Rate limit exceeded"),
    INTERNAL(500, "Internal error"),
    UNAVAILABLE(503, "Service unavailable");

    private final int status;
    private final String title;

    Kind(int status, String title) {
      this.status = status;
      this.title = title;
    }

    int status() {
      return status;
    }

    String type() {
      return "/problems/" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Kind kind;
  private final @Nullable String pointer;
  private final List<String> faults;
  private final @Nullable Duration wait;

  Problem(Kind kind, String detail) {
    this(kind, detail, null, List.of(), null);
  }

  /**
   * A problem that a later retry may solve.
   *
   * @param wait time until the next attempt
   */
  Problem(Kind kind, String detail, Duration wait) {
    this(kind, detail, null, List.of(), wait);
  }

  /**
   * A problem with the request's body.
   *
   * @param pointer JSON pointer to the invalid field; null if there is none
   * @param faults individual errors; empty if the detail covers them
   */
  Problem(Kind kind, String detail, @Nullable String pointer, List<String> faults) {
    this(kind, detail, pointer, faults, null);
  }

  private Problem(
      Kind kind,
      String detail,
      @Nullable String pointer,
      List<String> faults,
      @Nullable Duration wait) {
    super(detail, null, false, false);
    this.kind = kind;
    this.pointer = pointer;
    this.faults = List.copyOf(faults);
    this.wait = wait;
  }

  Kind kind() {
    return kind;
  }

  /** Seconds for the header Retry-After, rounded up. */
  OptionalLong retryAfter() {
    return wait == null
        ? OptionalLong.empty()
        : OptionalLong.of(wait.plusSeconds(1).minusNanos(1).toSeconds());
  }

  JsonObject toJson() {
    JsonObject body =
        new JsonObject()
            .put("type", kind.type())
            .put("title", kind.title)
            .put("status", kind.status())
            .put("detail", getMessage());
    if (pointer != null) {
      body.put("pointer", pointer);
    }
    if (!faults.isEmpty()) {
      body.put("faults", new JsonArray(faults));
    }
    return body;
  }
}
