package io.siterecovery.sandbox.kubernetes.auth;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * Issues the server's certificate and one per user, all from a key that never leaves the process.
 */
public final class CertificateAuthority {
  private static final Duration VALIDITY = Duration.ofDays(365);
  private static final Duration SKEW = Duration.ofHours(1);
  private static final String SUBJECT_KEY_ID = "2.5.29.14";
  private static final String AUTHORITY_KEY_ID = "2.5.29.35";

  /** A certificate with its private key, both as PEM text. */
  public record Credential(String certificatePem, String keyPem) {
    @Override
    public String toString() {
      return "Credential[redacted]";
    }
  }

  /** Real clusters' certificates name their issuer's key, and Python 3.13 insists on it. */
  private final String keyId = UUID.randomUUID().toString().replace("-", "");

  private final boolean rsa;
  private final X509Bundle authority;

  /** Creates the authority with a new key. */
  public CertificateAuthority(String clusterName, boolean rsa) {
    this.rsa = rsa;
    authority =
        built(() ->
            template("CN=" + Rdn.escapeValue(clusterName + "-ca"))
                .setIsCertificateAuthority(true)
                .addExtensionOctetString(SUBJECT_KEY_ID, false, der("0410" + keyId))
                .setKeyUsage(
                    true,
                    CertificateBuilder.KeyUsage.keyCertSign,
                    CertificateBuilder.KeyUsage.digitalSignature)
                .buildSelfSigned());
  }

  public String certificatePem() {
    return authority.getCertificatePEM();
  }

  public Credential server() {
    return credential(
        built(() ->
            template("CN=kube-apiserver")
                .addSanIpAddress("127.0.0.1")
                .addSanDnsName("localhost")
                .addSanDnsName("kubernetes.default.svc")
                .setKeyUsage(true, CertificateBuilder.KeyUsage.digitalSignature)
                .addExtendedKeyUsageServerAuth()
                .buildIssuedBy(authority)));
  }

  /** A certificate for one DNS name, such as that of a Service. */
  public Credential server(String dnsName) {
    return credential(
        built(() ->
            template("CN=server")
                .addSanDnsName(dnsName)
                .setKeyUsage(true, CertificateBuilder.KeyUsage.digitalSignature)
                .addExtendedKeyUsageServerAuth()
                .buildIssuedBy(authority)));
  }

  public Credential client(User user) {
    StringBuilder subject = new StringBuilder("CN=" + Rdn.escapeValue(user.name()));
    user.groups().forEach(group -> subject.append(",O=").append(Rdn.escapeValue(group)));
    return credential(
        built(() ->
            template(subject.toString())
                .setKeyUsage(true, CertificateBuilder.KeyUsage.digitalSignature)
                .addExtendedKeyUsageClientAuth()
                .buildIssuedBy(authority)));
  }

  /** A kubeconfig with a new certificate, for a server of this authority on loopback. */
  public String kubeconfig(String cluster, int port, User user) {
    Credential client = client(user);
    return """
    apiVersion: v1
    kind: Config
    clusters:
    - name: %1$s
      cluster:
        server: https://127.0.0.1:%2$d
        certificate-authority-data: %3$s
    users:
    - name: "%4$s"
      user:
        client-certificate-data: %5$s
        client-key-data: %6$s
    contexts:
    - name: %1$s
      context:
        cluster: %1$s
        user: "%4$s"
    current-context: %1$s
    """
        .formatted(
            cluster,
            port,
            base64(certificatePem()),
            user.name(),
            base64(client.certificatePem()),
            base64(client.keyPem()));
  }

  private static String base64(String pem) {
    return Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads the user back from the subject of a verified client certificate. */
  public static User userOf(Principal subject) {
    String name = "";
    List<String> groups = new ArrayList<>();
    try {
      String text =
          subject instanceof X500Principal x500
              ? x500.getName(X500Principal.RFC2253)
              : subject.getName();
      for (Rdn rdn : new LdapName(text).getRdns()) {
        if (rdn.getType().equalsIgnoreCase("CN")) {
          name = rdn.getValue().toString();
        } else if (rdn.getType().equalsIgnoreCase("O")) {
          groups.add(rdn.getValue().toString());
        }
      }
    } catch (InvalidNameException e) {
      throw new IllegalArgumentException("subject " + subject, e);
    }
    groups.add("system:authenticated");
    return new User(name, groups);
  }

  private CertificateBuilder template(String subject) {
    Instant now = Instant.now();
    CertificateBuilder builder = new CertificateBuilder();
    return (rsa ? builder.rsa2048() : builder.ecp256())
        .subject(subject)
        .addExtensionOctetString(AUTHORITY_KEY_ID, false, der("30128010" + keyId))
        .notBefore(now.minus(SKEW))
        .notAfter(now.plus(VALIDITY));
  }

  private static byte[] der(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  private static Credential credential(X509Bundle bundle) {
    return new Credential(bundle.getCertificatePEM(), bundle.getPrivateKeyPEM());
  }

  private interface Build {
    X509Bundle run() throws Exception;
  }

  private static X509Bundle built(Build build) {
    try {
      return build.run();
    } catch (Exception e) {
      throw new IllegalStateException("cannot issue a certificate", e);
    }
  }
}
