package io.siterecovery.tests.failover;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client of the onboarding API.
 *
 * @param token empty: no credentials
 * @param heard called with every answer, for all users
 */
record OnboardingApi(String url, String token, List<String> heard) {

  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final ObjectMapper JSON = new ObjectMapper();

  record Answer(int code, String type, String text) {

    JsonNode json() {
      try {
        return JSON.readTree(text);
      } catch (JsonProcessingException e) {
        throw new AssertionError("not JSON: " + text, e);
      }
    }

    String at(String pointer) {
      return json().at(pointer).asText();
    }
  }

  static OnboardingApi of(String url, String token) {
    return new OnboardingApi(url, token, new CopyOnWriteArrayList<>());
  }

  OnboardingApi as(String other) {
    return new OnboardingApi(url, other, heard);
  }

  Answer get(String path) {
    return call("GET", path, null);
  }

  Answer post(String path, String body, String... headers) {
    return call("POST", path, body, headers);
  }

  /** The status code of an answer. A stream of events is not read. */
  int code(String method, String path, @Nullable String body) {
    try {
      HttpResponse<InputStream> response =
          HTTP.send(request(method, path, body).build(), BodyHandlers.ofInputStream());
      boolean endless =
          response
              .headers()
              .firstValue("Content-Type")
              .filter("text/event-stream"::equals)
              .isPresent();
      try (InputStream text = response.body()) {
        heard.add(
            response.headers().map()
                + (endless ? "" : new String(text.readAllBytes(), StandardCharsets.UTF_8)));
      }
      return response.statusCode();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  Answer call(String method, String path, @Nullable String body, String... headers) {
    HttpRequest.Builder request = request(method, path, body);
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return hear(HTTP.send(request.build(), BodyHandlers.ofString()));
    } catch (IOException e) {
      return new Answer(0, "", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Sends the requests at the same time, each on its own connection. */
  List<Answer> getAtOnce(String path, int times) {
    HttpRequest request = request("GET", path, null).version(HttpClient.Version.HTTP_1_1).build();
    return Stream.generate(() -> HTTP.sendAsync(request, BodyHandlers.ofString()))
        .limit(times)
        .toList()
        .stream()
        .map(response -> hear(response.join()))
        .toList();
  }

  private Answer hear(HttpResponse<String> response) {
    heard.add(response.headers().map() + response.body());
    return new Answer(
        response.statusCode(),
        response.headers().firstValue("Content-Type").orElse(""),
        response.body());
  }

  private HttpRequest.Builder request(String method, String path, @Nullable String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "/api/v1" + path))
            .timeout(DEADLINE)
            .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    if (body != null) {
      request.header("Content-Type", "application/json");
    }
    return request;
  }

  /** Lines of a stream of events, which the caller closes. */
  Stream<String> follow(String path, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "/api/v1" + path))
            .header("Authorization", "Bearer " + token);
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return HTTP.send(request.build(), BodyHandlers.ofLines()).body();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  void until(String path, int code) {
    await(path + " answers " + code)
        .atMost(FailoverWorld.TIMEOUT)
        .until(() -> get(path).code() == code);
  }

  void untilPhase(String deployment, String phase) {
    await(deployment + " is " + phase)
        .atMost(FailoverWorld.TIMEOUT)
        .until(() -> get("/deployments/" + deployment).at("/phase").equals(phase));
  }
}
