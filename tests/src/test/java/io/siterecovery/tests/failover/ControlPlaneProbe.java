package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** What an instance of the control plane reports at {@code /readyz}. */
final class ControlPlaneProbe {

  private static final String DEPLOYMENT = "prod";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  static JsonNode share(ServiceProcess instance, String field) {
    return readiness(instance).path("share").path(field);
  }

  static boolean isReady(ServiceProcess instance) {
    return readiness(instance).path("ready").asBoolean();
  }

  static boolean runs(ServiceProcess instance) {
    return readiness(instance)
        .path("tenants")
        .valueStream()
        .anyMatch(tenant -> tenant.asText().equals(DEPLOYMENT));
  }

  /** Empty while it is unreachable. */
  private static JsonNode readiness(ServiceProcess instance) {
    URI uri = URI.create("http://127.0.0.1:" + instance.port() + "/readyz");
    try {
      return JSON.readTree(
          HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
              .body());
    } catch (IOException e) {
      return JSON.createObjectNode();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private ControlPlaneProbe() {}
}
