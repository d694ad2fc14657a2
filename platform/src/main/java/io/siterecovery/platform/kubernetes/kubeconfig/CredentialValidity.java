package io.siterecovery.platform.kubernetes.kubeconfig;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.Pem;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesJson;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/**
 * The period of validity that a token or a certificate states. It is not verified.
 *
 * @param issued empty: not stated
 * @param expires empty: unlimited, or not stated
 */
public record CredentialValidity(Optional<Instant> issued, Optional<Instant> expires) {

  private static final CredentialValidity UNKNOWN =
      new CredentialValidity(Optional.empty(), Optional.empty());
  private static final int JWT_PARTS = 3;

  public static CredentialValidity of(Kubeconfig.Credential credential) {
    return switch (credential) {
      case Kubeconfig.Credential.Token(SecretText token) -> ofToken(token.text());
      case Kubeconfig.Credential.TokenFile _ -> UNKNOWN;
      case Kubeconfig.Credential.ClientCertificate certificate ->
          ofCertificate(certificate.certificate());
    };
  }

  private static CredentialValidity ofToken(String token) {
    String[] parts = token.split("\\.", -1);
    if (parts.length != JWT_PARTS) {
      return UNKNOWN;
    }
    try {
      JsonNode claims = KubernetesJson.mapper().readTree(Base64.getUrlDecoder().decode(parts[1]));
      return new CredentialValidity(time(claims, "iat"), time(claims, "exp"));
    } catch (IllegalArgumentException | DateTimeException | IOException e) {
      return UNKNOWN;
    }
  }

  private static Optional<Instant> time(JsonNode claims, String claim) {
    JsonNode seconds = claims.path(claim);
    return seconds.isNumber()
        ? Optional.of(Instant.ofEpochSecond(seconds.asLong()))
        : Optional.empty();
  }

  private static CredentialValidity ofCertificate(String pem) {
    try {
      X509Certificate certificate = Pem.leaf(pem);
      return new CredentialValidity(
          Optional.of(certificate.getNotBefore().toInstant()),
          Optional.of(certificate.getNotAfter().toInstant()));
    } catch (CertificateException e) {
      return UNKNOWN;
    }
  }
}
