package io.siterecovery.tenants.adapter;

import io.siterecovery.common.OnboardingTls;
import io.siterecovery.common.PemCertificate;
import io.siterecovery.model.SecretText;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.Manifests.Manifest;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The installation's CA, and the certificates that it issues for the onboarding API and the
 * console.
 *
 * <p>The chart does not generate them, because Argo CD would get new ones each time that it renders
 * the chart. Blocks, so call it on a virtual-thread context.
 */
public record IssuedCertificates(Quorum quorum, String namespace) {

  private static final String AUTHORITY = "siterecovery-ca-key";

  /** The console has no permissions, so it cannot store a certificate itself. */
  private static final String CONSOLE = "siterecovery-console-tls";

  private static final String CERTIFICATE = "tls.crt";
  private static final String KEY = "tls.key";

  /**
   * Creates the Secrets that are missing or belong to an earlier CA.
   *
   * @return a new certificate for the API, whose key is never stored
   */
  public PemCertificate ensure() throws IOException, GeneralSecurityException {
    PemCertificate authority = authority();
    SecretText trusted = SecretText.of(authority.certificate());
    quorum.ensure(
        Manifests.secret(
            namespace, OnboardingTls.CA_SECRET, Map.of(OnboardingTls.CA_ENTRY, trusted)));
    if (!entry(CONSOLE, OnboardingTls.CA_ENTRY).equals(authority.certificate())) {
      PemCertificate issued =
          authority.issue(Stream.of("site-manager", "console").flatMap(this::namesOf).toList());
      // OpenShift's router looks for the CA in tls.crt.
      quorum.ensure(
          secret(CONSOLE, issued.certificate() + authority.certificate(), issued.key(), authority));
    }
    // The loopback names are for kubectl port-forward.
    List<String> others = List.of(OnboardingTls.SERVER_NAME, "localhost", "127.0.0.1", "::1");
    return authority.issue(Stream.concat(namesOf("tenant-manager"), others.stream()).toList());
  }

  private PemCertificate authority() throws IOException, GeneralSecurityException {
    if (quorum.secret(namespace, AUTHORITY).isEmpty()) {
      PemCertificate fresh = PemCertificate.newAuthority("Site Recovery CA");
      quorum.create(secret(AUTHORITY, fresh.certificate(), fresh.key(), fresh));
    }
    // Another process may have created the Secret first, so use whatever is stored.
    PemCertificate stored =
        new PemCertificate(entry(AUTHORITY, CERTIFICATE), entry(AUTHORITY, KEY));
    if (stored.certificate().isBlank() || stored.key().isBlank()) {
      throw new IOException(
          "Secret %s/%s lacks %s or %s; delete the Secret to have it generated again"
              .formatted(namespace, AUTHORITY, CERTIFICATE, KEY));
    }
    return stored;
  }

  private String entry(String secret, String key) {
    return quorum
        .secret(namespace, secret)
        .map(all -> all.get(key))
        .map(SecretText::text)
        .orElse("");
  }

  private Stream<String> namesOf(String service) {
    String full = service + "." + namespace;
    return Stream.of(service, full, full + ".svc", full + ".svc.cluster.local");
  }

  private Manifest secret(String name, String chain, String key, PemCertificate authority) {
    Manifest secret =
        Manifests.secret(
            namespace,
            name,
            Map.of(
                CERTIFICATE,
                SecretText.of(chain),
                KEY,
                SecretText.of(key),
                OnboardingTls.CA_ENTRY,
                SecretText.of(authority.certificate())));
    secret.object().put("type", "kubernetes.io/tls");
    return secret;
  }
}
