package io.siterecovery.platform.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig.Credential;
import io.siterecovery.platform.ServiceClient.Endpoint;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Reads the credentials for {@code spec.linstor.url}. The Secret has a fixed name in the
 * deployment's namespace, so a ProtectionZone cannot refer to any other. It names the URL that it
 * is for, because users who may edit the zone but not read Secrets could otherwise have the token
 * sent to a server of their own.
 */
public final class LinstorSecret {

  public static final String NAME = "linstor-credentials";

  private static final int MAX_PORT = 65_535;

  /**
   * The endpoint of the controller.
   *
   * @param secret a missing node if there is none
   * @throws LinstorRefusal naming the key that is wrong, never its value
   */
  public static Endpoint endpoint(String url, JsonNode secret) {
    URI address = address(url);
    if (secret.isMissingNode()) {
      return new Endpoint(address, "", null);
    }
    if (!withoutSlash(value(secret, "url")).equals(address.toString())) {
      throw invalid(
          "is not for %s. If its credentials belong to that controller, set its url key to that address"
              .formatted(address));
    }
    Credential credential = credential(secret);
    if (credential != null && !address.getScheme().equals("https")) {
      throw invalid("contains credentials, which are only sent over TLS. Use an https URL");
    }
    return new Endpoint(address, value(secret, "ca.crt"), credential);
  }

  private static URI address(String url) {
    try {
      URI address = new URI(withoutSlash(url));
      if (address.getHost() != null && address.getPort() <= MAX_PORT) {
        return address;
      }
    } catch (URISyntaxException e) {
      // Reported below.
    }
    throw new LinstorRefusal(
        "spec.linstor.url in the ProtectionZone has an invalid host or port: " + url);
  }

  private static @Nullable Credential credential(JsonNode secret) {
    String text = value(secret, "token");
    if (!text.matches("\\p{Graph}*")) {
      throw invalid("has a token with spaces or control characters. Store only the token itself");
    }
    SecretText token = text.isEmpty() ? null : SecretText.of(text);
    String certificate = value(secret, "tls.crt");
    String key = value(secret, "tls.key");
    if (certificate.isEmpty() != key.isEmpty()) {
      throw invalid("has only one of tls.crt and tls.key. Add the other");
    }
    if (!key.isEmpty()) {
      return new Credential.ClientCertificate(certificate, SecretText.of(key), token);
    }
    return token == null ? null : new Credential.Token(token);
  }

  /** Files that become Secrets usually end with a line break. */
  static String value(JsonNode secret, String key) {
    byte[] bytes = Base64.getMimeDecoder().decode(secret.path("data").path(key).asText());
    return new String(bytes, StandardCharsets.UTF_8).strip();
  }

  private static String withoutSlash(String url) {
    return url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
  }

  private static LinstorRefusal invalid(String what) {
    return new LinstorRefusal("the Secret " + NAME + " " + what);
  }

  private LinstorSecret() {}
}
