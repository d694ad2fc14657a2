package io.siterecovery.platform.kubernetes.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.siterecovery.common.RetryAfter;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.vertx.core.VertxException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;

/** Parses API server responses and classifies failures. */
public final class ApiResponses {

  /**
   * Start of the message for a JSON Patch that could not be applied, for example after a failed
   * test.
   */
  private static final String PATCH_NOT_APPLIED = "the server rejected our request due to an error";

  private static final int MAX_MESSAGE = 1_000;

  public static JsonNode json(String body) {
    try {
      JsonNode tree = KubernetesJson.mapper().readTree(body);
      if (tree == null || !tree.isObject()) {
        throw new KubernetesFailure(Reason.OTHER, 0, "the response is not a JSON object");
      }
      return tree;
    } catch (JsonProcessingException e) {
      throw new KubernetesFailure(Reason.OTHER, 0, "the response is not JSON");
    }
  }

  static <T> T read(InputStream body, TypeReference<T> type) {
    try {
      T value = KubernetesJson.mapper().readValue(body, type);
      if (value != null) {
        return value;
      }
    } catch (IOException e) {
      // Reported below, without the parser's message: it quotes the answer.
    }
    throw new KubernetesFailure(Reason.OTHER, 0, "the response is not a Kubernetes object");
  }

  /** A server that sheds load is up, and is probed again no sooner than any other. */
  static void requireAlive(RawResponse response) {
    if (response.code() / 100 != 2 && response.code() != RetryAfter.TOO_MANY_REQUESTS) {
      throw failure(response.code(), response.body());
    }
  }

  /**
   * The answer of a service behind the API server.
   *
   * @throws KubernetesFailure if the API server answered itself, because it may not or could not
   *     reach the service
   */
  public static ServiceAnswer ofService(RawResponse response) {
    JsonNode body = MissingNode.getInstance();
    try {
      JsonNode read = KubernetesJson.mapper().readTree(response.body());
      body = read == null ? body : read;
    } catch (JsonProcessingException e) {
      // Only the code says anything.
    }
    if (response.code() / 100 != 2 && body.path("kind").asText().equals("Status")) {
      throw failure(response.code(), response.body());
    }
    return new ServiceAnswer(response.code(), body);
  }

  public static KubernetesFailure failure(HttpResponse<?> response, String body) {
    KubernetesFailure failure = failure(response.code(), body);
    // fabric8 compares the names of headers by case, and HTTP/2 has them in lower case.
    Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(response.headers());
    String seconds = String.join(",", headers.getOrDefault("Retry-After", List.of()));
    Duration pause = RetryAfter.of(response.code(), seconds);
    return new KubernetesFailure(failure.reason(), failure.code(), failure.message(), pause);
  }

  public static KubernetesFailure failure(int code, String body) {
    String message = "HTTP " + code;
    String status = "";
    try {
      JsonNode response = KubernetesJson.mapper().readTree(body);
      if (response != null && response.path("kind").asText().equals("Status")) {
        message = response.path("message").asText(message);
        status = response.path("reason").asText("");
      }
    } catch (JsonProcessingException e) {
      // This is not the answer of an API server. Only the code is known.
    }
    if (message.length() > MAX_MESSAGE) {
      message = message.substring(0, MAX_MESSAGE) + "…";
    }
    return new KubernetesFailure(reason(code, status), code, message);
  }

  /**
   * Reports a guarded patch that could not be applied as a conflict, because the object differs
   * from the expected one.
   */
  public static RuntimeException ofGuardedPatch(RuntimeException failure) {
    return failure instanceof KubernetesFailure refused
            && refused.reason() == Reason.INVALID
            && refused.message().startsWith(PATCH_NOT_APPLIED)
        ? new KubernetesFailure(Reason.CONFLICT, refused.code(), refused.message())
        : failure;
  }

  public static KubernetesFailure ofThrown(Throwable thrown) {
    Throwable cause = cause(thrown);
    return switch (cause) {
      case KubernetesFailure failure -> failure;
      case TimeoutException timeout ->
          new KubernetesFailure(Reason.UNREACHABLE, 0, "timed out waiting for a response");
      case CancellationException cancelled ->
          new KubernetesFailure(Reason.UNREACHABLE, 0, "cancelled");
      case AddressRules.Forbidden elsewhere ->
          new KubernetesFailure(Reason.UNREACHABLE, 0, "not sent: " + elsewhere.getMessage());
      case IOException broken ->
          new KubernetesFailure(
              Reason.UNREACHABLE,
              0,
              broken.getClass().getSimpleName() + ": " + broken.getMessage());
      case VertxException broken ->
          new KubernetesFailure(Reason.UNREACHABLE, 0, String.valueOf(broken.getMessage()));
      case IllegalStateException closed ->
          new KubernetesFailure(Reason.UNREACHABLE, 0, String.valueOf(closed.getMessage()));
      default -> new KubernetesFailure(Reason.OTHER, 0, cause.toString());
    };
  }

  /** Whether no connection was established. Another one would fail as well. */
  static boolean isNotConnected(Throwable thrown) {
    return switch (cause(thrown)) {
      case ConnectException _,
          UnknownHostException _,
          SSLHandshakeException _,
          AddressRules.Forbidden _ ->
          true;
      default -> false;
    };
  }

  private static Throwable cause(Throwable thrown) {
    Throwable cause = thrown;
    while ((cause instanceof CompletionException
            || cause instanceof ExecutionException
            || cause instanceof KubernetesClientException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static Reason reason(int code, String status) {
    return switch (code) {
      case 404 -> Reason.NOT_FOUND;
      case 409 -> status.equals("AlreadyExists") ? Reason.ALREADY_EXISTS : Reason.CONFLICT;
      case 401, 403 -> Reason.FORBIDDEN;
      case 400, 422 -> Reason.INVALID;
      case 410 -> Reason.EXPIRED;
      default -> Reason.OTHER;
    };
  }

  private ApiResponses() {}
}
