package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.Pem;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Comparator;

/** Compares the certificates in TLS Secrets. */
final class Certificates {
  /**
   * Whether a Secret has a later certificate than the other. One that was restored from a backup
   * has an earlier one, which must not replace the one in use.
   */
  static boolean renews(JsonNode secret, JsonNode other) {
    try {
      return Comparator.comparing(X509Certificate::getNotBefore)
              .thenComparing(X509Certificate::getNotAfter)
              .compare(read(secret), read(other))
          > 0;
    } catch (CertificateException | IllegalArgumentException noCertificate) {
      return false;
    }
  }

  private static X509Certificate read(JsonNode secret) throws CertificateException {
    byte[] pem = Base64.getDecoder().decode(secret.at("/data/tls.crt").asText());
    return Pem.leaf(new String(pem, StandardCharsets.UTF_8));
  }

  private Certificates() {}
}
