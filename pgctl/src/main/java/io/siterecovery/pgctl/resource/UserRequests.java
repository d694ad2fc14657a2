package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ServerClock;
import io.siterecovery.pgctl.connection.Settings;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Creates and edits the resources that request an operation in the user's name. */
public final class UserRequests {

  /** The control plane may update a request concurrently, so conflicts are retried. */
  private static final int MAX_ATTEMPTS = 10;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The user's timeouts, as annotations. */
  public static Map<String, String> timeouts(Settings settings) {
    Map<String, String> annotations = new HashMap<>();
    for (var timeout : Settings.TIMEOUTS) {
      Integer seconds = settings.seconds(timeout.getKey());
      if (seconds != null) {
        annotations.put(ApiGroups.PREFIX + timeout.getKey(), seconds.toString());
      }
    }
    return annotations;
  }

  public static ObjectNode manifest(
      ResourceKind kind,
      String namespace,
      String name,
      Map<String, String> annotations,
      JsonNode spec) {
    ObjectNode manifest = ResourceJson.mapper().createObjectNode();
    manifest.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    ObjectNode metadata =
        manifest.putObject("metadata").put("name", name).put("namespace", namespace);
    annotations.forEach(metadata.putObject("annotations")::put);
    return manifest.set("spec", spec);
  }

  /**
   * Retries once if the response is lost or the server fails. The fixed name makes the retry
   * idempotent.
   *
   * @throws Failure an {@linkplain Failure#isInconclusive inconclusive} one if the object may still
   *     appear
   */
  public static void create(ApiServer api, ResourceKind kind, ObjectNode manifest) {
    api.user()
        .ifPresent(
            user -> manifest.withObject("/metadata/annotations").put(ApiGroups.ORDERED_BY, user));
    String namespace = manifest.at("/metadata/namespace").asText();
    String path = ApiServer.path(kind, namespace);
    try {
      api.create(path, manifest);
    } catch (Failure e) {
      if (!e.isInconclusive()) {
        throw e;
      }
      try {
        api.create(path, manifest);
      } catch (Failure again) {
        if (again.kind() != Failure.Kind.ALREADY_EXISTS
            && !isStored(
                api, ApiServer.path(kind, namespace, manifest.at("/metadata/name").asText()))) {
          // Not even a refusal of the second attempt says what has become of the first.
          throw e;
        }
      }
    }
  }

  private static boolean isStored(ApiServer api, String path) {
    try {
      return api.find(path).isPresent();
    } catch (Failure e) {
      return false;
    }
  }

  /** Sets a field of the spec to true. */
  public static void set(ApiServer api, String path, String field) {
    for (int attempt = 1; ; attempt++) {
      ObjectNode latest = (ObjectNode) api.get(path);
      latest.withObject("/spec").put(field, true);
      try {
        api.replace(path, latest);
        return;
      } catch (Failure e) {
        if (e.kind() != Failure.Kind.CONFLICT || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Generates a resource name from the group, the operation and the current time. */
  public static String generateName(String group, String what) {
    return group + "-" + what + "-" + TIME.format(ServerClock.LATEST.now());
  }

  private UserRequests() {}
}
