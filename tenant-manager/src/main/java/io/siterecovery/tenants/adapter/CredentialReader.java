package io.siterecovery.tenants.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.Pem;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.Kubeconfig.Credential;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.tenants.core.CredentialLifetime;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/** Extracts the validity period from a credential, without verifying the credential. */
public final class CredentialReader {

  private static final int JWT_PARTS = 3;

  /** The lifetime of the credential in a kubeconfig; unknown if it cannot be parsed. */
  public static CredentialLifetime lifetime(SecretText kubeconfig) {
    try {
      return lifetime(KubeconfigReader.read(kubeconfig.bytes()).credential());
    } catch (Kubeconfig.Refused e) {
      return CredentialLifetime.UNKNOWN;
    }
  }

  static CredentialLifetime lifetime(Credential credential) {
    return switch (credential) {
      case Credential.Token(SecretText token) -> ofToken(token.text());
      case Credential.TokenFile _ -> CredentialLifetime.UNKNOWN;
      case Credential.ClientCertificate certificate -> ofCertificate(certificate.certificate());
    };
  }

  private static CredentialLifetime ofToken(String token) {
    String[] parts = token.split("\\.", -1);
    if (parts.length != JWT_PARTS) {
      return CredentialLifetime.UNKNOWN;
    }
    try {
      JsonNode claims = KubernetesJson.mapper().readTree(Base64.getUrlDecoder().decode(parts[1]));
      return new CredentialLifetime(time(claims, "iat"), time(claims, "exp"));
    } catch (IllegalArgumentException | IOException e) {
      return CredentialLifetime.UNKNOWN;
    }
  }

  private static Optional<Instant> time(JsonNode claims, String claim) {
    JsonNode seconds = claims.path(claim);
    return seconds.isNumber()
        ? Optional.of(Instant.ofEpochSecond(seconds.asLong()))
        : Optional.empty();
  }

  private static CredentialLifetime ofCertificate(String pem) {
    try {
      X509Certificate certificate = Pem.leaf(pem);
      return new CredentialLifetime(
          Optional.of(certificate.getNotBefore().toInstant()),
          Optional.of(certificate.getNotAfter().toInstant()));
    } catch (CertificateException e) {
      return CredentialLifetime.UNKNOWN;
    }
  }

  private CredentialReader() {}
}
