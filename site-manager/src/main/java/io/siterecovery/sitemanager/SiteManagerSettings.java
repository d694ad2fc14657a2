package io.siterecovery.sitemanager;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration.Certificate;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.Setting;
import io.siterecovery.platform.kubernetes.kubeconfig.QuorumAccess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the process. It has no credential of its own, and uses only the address and the
 * certificate authority of the quorum cluster.
 *
 * @param api address of the onboarding API, without a path
 * @param apiAuthority PEM file; absent: the authorities that the JDK trusts
 * @param loopbackHost where plain HTTP is served too, for {@code kubectl port-forward}
 * @param certificate absent: plain HTTP, for a sandbox or behind a TLS proxy
 * @param issuer absent if users log in with a token only
 * @param sites workload clusters that users can log in to, by cluster ID
 */
record SiteManagerSettings(
    URI api,
    @Nullable Path apiAuthority,
    Kubeconfig quorum,
    String httpHost,
    int httpPort,
    @Nullable String loopbackHost,
    @Nullable Certificate certificate,
    OidcLogin.@Nullable Issuer issuer,
    Map<String, SiteAddress> sites) {

  static final String API_URL = "SITE_RECOVERY_API_URL";
  static final String API_CA_FILE = "SITE_RECOVERY_API_CA_FILE";
  private static final String LOOPBACK_HOST = "SITE_RECOVERY_HTTP_LOOPBACK_HOST";
  private static final String POD_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

  /**
   * Reads the environment.
   *
   * @throws IllegalArgumentException if a setting is missing or wrong; the message names it
   */
  static SiteManagerSettings load(Map<String, String> environment)
      throws IOException, Kubeconfig.Refused {
    String kubeconfig = text(environment, Setting.QUORUM_KUBECONFIG);
    if (kubeconfig.isEmpty() && !environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      throw new IllegalArgumentException(
          Setting.QUORUM_KUBECONFIG.environmentVariable() + " is required");
    }
    Path quorum = Path.of(kubeconfig.isEmpty() ? POD_ACCOUNT : kubeconfig);
    Certificate certificate =
        certificate(
            file(text(environment, Setting.HTTP_CERTIFICATE_FILE)),
            file(text(environment, Setting.HTTP_KEY_FILE)));
    String host = text(environment, Setting.HTTP_HOST);
    return new SiteManagerSettings(
        api(environment.getOrDefault(API_URL, "")),
        file(environment.getOrDefault(API_CA_FILE, "")),
        QuorumAccess.read(quorum, environment),
        host.isEmpty() ? (certificate == null ? "127.0.0.1" : "0.0.0.0") : host,
        port(text(environment, Setting.HTTP_PORT)),
        loopback(environment.getOrDefault(LOOPBACK_HOST, "")),
        certificate,
        issuer(environment),
        SiteAddress.parse(environment.getOrDefault(SiteAddress.SETTING, "")));
  }

  private static OidcLogin.@Nullable Issuer issuer(Map<String, String> environment) {
    String address = environment.getOrDefault("SITE_RECOVERY_OIDC_ISSUER", "").strip();
    if (address.isEmpty()) {
      return null;
    }
    String client = environment.getOrDefault("SITE_RECOVERY_OIDC_CLIENT_ID", "").strip();
    if (!address.matches("https?://[^?#@\\s]+") || client.isEmpty()) {
      throw new IllegalArgumentException(
          "SITE_RECOVERY_OIDC_ISSUER must be the issuer's URL, and"
              + " SITE_RECOVERY_OIDC_CLIENT_ID must be set with it");
    }
    String secret = environment.getOrDefault("SITE_RECOVERY_OIDC_CLIENT_SECRET", "").strip();
    return new OidcLogin.Issuer(
        URI.create(address),
        client,
        secret.isEmpty() ? null : SecretText.of(secret),
        environment.getOrDefault("SITE_RECOVERY_OIDC_SCOPES", "openid profile email"),
        file(environment.getOrDefault("SITE_RECOVERY_OIDC_CA_FILE", "")),
        proxy(environment.getOrDefault("SITE_RECOVERY_OIDC_PROXY", "").strip()));
  }

  static @Nullable URI proxy(String text) {
    if (text.isEmpty()) {
      return null;
    }
    URI proxy =
        text.matches("http://([-.\\w]+|\\[[\\p{XDigit}:]+]):\\d{1,5}/?") ? URI.create(text) : null;
    if (proxy == null || proxy.getPort() < 1 || proxy.getPort() > 65_535) {
      // The value is not repeated, because it may contain a password.
      throw new IllegalArgumentException(
          "SITE_RECOVERY_OIDC_PROXY must have the form http://HOST:PORT, without a user or password");
    }
    return proxy;
  }

  private static URI api(String text) {
    if (!text.matches("https?://[^/?#@\\s]+/?")) {
      throw new IllegalArgumentException(
          API_URL
              + " is required: set it to the onboarding API's URL, for example https://tenant-manager:8080");
    }
    return URI.create(text.replaceFirst("/$", ""));
  }

  private static @Nullable String loopback(String text) {
    if (!text.matches("|127(\\.\\d{1,3}){3}|::1")) {
      throw new IllegalArgumentException(
          LOOPBACK_HOST + " must be a loopback address, for example 127.0.0.1");
    }
    return text.isEmpty() ? null : text;
  }

  private static int port(String text) {
    if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > 65_535) {
      throw new IllegalArgumentException(
          Setting.HTTP_PORT.environmentVariable() + " must be a number from 0 to 65535");
    }
    return Integer.parseInt(text);
  }

  private static @Nullable Certificate certificate(@Nullable Path chain, @Nullable Path key) {
    if (chain != null && key != null) {
      return new Certificate(chain, key);
    }
    if (chain != null || key != null) {
      throw new IllegalArgumentException(
          Setting.HTTP_CERTIFICATE_FILE.environmentVariable()
              + " and "
              + Setting.HTTP_KEY_FILE.environmentVariable()
              + " must be set together");
    }
    return null;
  }

  private static @Nullable Path file(String text) {
    return text.isEmpty() ? null : Path.of(text);
  }

  private static String text(Map<String, String> environment, Setting setting) {
    String otherwise = setting.defaultValue();
    return environment
        .getOrDefault(setting.environmentVariable(), otherwise == null ? "" : otherwise)
        .strip();
  }
}
