package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.output.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Streams changes to one object, or to all objects of a kind, until standard output is closed. */
public final class ChangeFeed {

  private static final int ROUND_SECONDS = 60;

  private final ApiServer api;
  private final String path;
  private final String selected;
  private final Terminal terminal;
  private boolean existing;

  /**
   * @param namespace null for all namespaces
   * @param name null for all objects
   */
  public ChangeFeed(
      Terminal terminal,
      ApiServer api,
      ResourceKind kind,
      @Nullable String namespace,
      @Nullable String name) {
    this.selected = name == null ? "" : "&fieldSelector=metadata.name%3D" + name;
    this.terminal = terminal;
    this.api = api;
    this.path = ApiServer.path(kind, namespace);
  }

  /** Also reports the objects that exist when the feed starts. */
  public ChangeFeed withExisting() {
    existing = true;
    return this;
  }

  public void forEach(Consumer<JsonNode> changed) {
    String version = "";
    while (!terminal.isClosed()) {
      try {
        if (version.isEmpty()) {
          JsonNode list = api.get(existing ? path : path + "?limit=1");
          version = list.at("/metadata/resourceVersion").asText();
          if (existing) {
            list.path("items").forEach(changed);
          }
        }
        version = round(version, changed);
      } catch (Failure e) {
        if (e.kind() == Failure.Kind.EXPIRED) {
          version = "";
        } else if (e.kind() != Failure.Kind.UNREACHABLE) {
          throw e;
        }
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      }
    }
  }

  /** Runs one watch request, and returns the resourceVersion to resume from. */
  private String round(String version, Consumer<JsonNode> changed) {
    String last = version;
    String watch =
        path
            + "?watch=true&timeoutSeconds="
            + ROUND_SECONDS
            + selected
            + "&resourceVersion="
            + version;
    try (var lines =
        new BufferedReader(
            new InputStreamReader(
                api.stream(watch, Duration.ofSeconds(ROUND_SECONDS + 10)),
                StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode event = ResourceJson.mapper().readTree(line);
        if (event.path("type").asText().equals("ERROR")) {
          return "";
        }
        last = event.path("object").path("metadata").path("resourceVersion").asText();
        changed.accept(event.path("object"));
        if (terminal.isClosed()) {
          return last;
        }
      }
    } catch (IOException e) {
      // The connection was lost. The next round starts from the last version.
      return last;
    }
    return last;
  }
}
