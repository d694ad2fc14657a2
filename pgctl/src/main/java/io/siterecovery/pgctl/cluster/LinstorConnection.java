package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.Config;
import io.siterecovery.common.LinstorAddress;
import io.siterecovery.model.ResourceKind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The address of a LINSTOR controller, and the credentials for it.
 *
 * @param base the path of its API
 */
public record LinstorConnection(ApiServer api, String base) {

  public static final String SECRET = "linstor-credentials";

  /** LINSTOR responds to a change only after all satellites have applied it. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private LinstorConnection(Config access, String base) {
    this(new ApiServer("LINSTOR", access, TIMEOUT), base);
  }

  /**
   * Calls the controller's Service. The API server's proxy cannot present a client certificate, so
   * a Service that has the TLS port is called through a forwarded port.
   */
  public static LinstorConnection through(ApiServer cluster, LinstorAddress where) {
    String namespace = where.namespace();
    if (!where.isOfPiraeus() || !hasTlsPort(cluster, namespace)) {
      return new LinstorConnection(
          cluster.access(),
          ApiServer.path(ResourceKind.SERVICE, namespace, where.service()) + "/proxy/v1");
    }
    JsonNode secret =
        cluster
            .find(ApiServer.path(ResourceKind.SECRET, namespace, LinstorAddress.TLS_SECRET))
            .filter(found -> value(found, "tls.key") != null)
            .orElseThrow(() -> Failure.configuration(where.noCertificate()));
    Config access =
        PortForward.toService(cluster, namespace, LinstorAddress.NAME, LinstorAddress.TLS_PORT);
    useCertificates(access, secret);
    return new LinstorConnection(access, "/v1");
  }

  private static boolean hasTlsPort(ApiServer cluster, String namespace) {
    try {
      return cluster
          .get(ApiServer.path(ResourceKind.SERVICE, namespace, LinstorAddress.NAME))
          .at("/spec/ports")
          .valueStream()
          .anyMatch(port -> port.path("name").asText().equals(LinstorAddress.TLS_PORT));
    } catch (Failure e) {
      // Without TLS, a user needs no permission but services/proxy.
      if (e.kind() == Failure.Kind.FORBIDDEN || e.kind() == Failure.Kind.NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }

  private static void useCertificates(Config access, JsonNode secret) {
    access.setCaCertData(value(secret, "ca.crt"));
    access.setClientCertData(value(secret, "tls.crt"));
    access.setClientKeyData(value(secret, "tls.key"));
  }

  /**
   * As in the control plane, credentials go only to the https URL that their Secret names, because
   * users who cannot read the Secret may edit the ProtectionZone.
   */
  public static LinstorConnection at(String url, Optional<JsonNode> secret) {
    Config access = Config.empty();
    access.setMasterUrl(
        Addresses.server(url)
            .orElseThrow(() ->
                Failure.configuration("spec.linstor.url in the ProtectionZone " + Addresses.RULE))
            .toString());
    if (secret.isPresent()) {
      useCertificates(access, secret.get());
      access.setOauthToken(value(secret.get(), "token"));
      boolean isForUrl =
          String.valueOf(value(secret.get(), "url"))
              .replaceFirst("/$", "")
              .equals(url.replaceFirst("/$", ""));
      if (!isForUrl || (access.getOauthToken() != null && !url.startsWith("https://"))) {
        throw Failure.configuration(
            "the credentials in the Secret %s are not sent to %s. Set its url key and spec.linstor.url to the same https URL"
                .formatted(SECRET, url));
      }
    }
    return new LinstorConnection(access, "/v1");
  }

  private static @Nullable String value(JsonNode secret, String key) {
    String text =
        new String(
                Base64.getMimeDecoder().decode(secret.path("data").path(key).asText()),
                StandardCharsets.UTF_8)
            .strip();
    return text.isEmpty() ? null : text;
  }
}
