package io.siterecovery.common;

import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A certificate and its key, both as PEM.
 *
 * <p>These certificates do not expire. Clients, such as the node agents, have copies of the CA that
 * nothing updates, so an expiry would silently disconnect them years after the installation.
 *
 * <p>A module that uses this class must depend on Bouncy Castle, which this one does not pass on.
 */
public record PemCertificate(String certificate, String key) {

  /** So early that no site's clock can be behind it. */
  private static final Instant NOT_BEFORE = Instant.parse("2020-01-01T00:00:00Z");

  /** The date that RFC 5280 reserves for a certificate without an expiry. */
  private static final Instant NOT_AFTER = Instant.parse("9999-12-31T23:59:59Z");

  private static final SecureRandom RANDOM = new SecureRandom();

  public static PemCertificate newAuthority(String commonName)
      throws IOException, GeneralSecurityException {
    KeyPair keys = newKeys();
    X500Name name = new X500Name("CN=" + commonName);
    X509v3CertificateBuilder content =
        content(name, name, keys)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    return signed(content, keys, keys.getPrivate());
  }

  /** Issues a server's certificate from this authority. */
  public PemCertificate issue(List<String> hosts) throws IOException, GeneralSecurityException {
    GeneralName[] names =
        hosts.stream()
            .map(host ->
                new GeneralName(
                    IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
            .toArray(GeneralName[]::new);
    KeyPair keys = newKeys();
    X509Certificate authority = Pem.leaf(certificate);
    X500Name issuer = X500Name.getInstance(authority.getSubjectX500Principal().getEncoded());
    X509v3CertificateBuilder content =
        content(issuer, new X500Name("CN=Site Recovery"), keys)
            // Python refuses a certificate without this.
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(authority.getPublicKey()))
            .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
            .addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
    return signed(content, keys, privateKey());
  }

  private PrivateKey privateKey() throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(key))) {
      if (parser.readObject() instanceof PrivateKeyInfo found) {
        return new JcaPEMKeyConverter().getPrivateKey(found);
      }
      throw new IOException("the key of the CA is not a PKCS #8 key");
    }
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder content(X500Name issuer, X500Name subject, KeyPair keys)
      throws IOException, GeneralSecurityException {
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM),
            Date.from(NOT_BEFORE),
            Date.from(NOT_AFTER),
            subject,
            keys.getPublic())
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
  }

  private static PemCertificate signed(
      X509v3CertificateBuilder content, KeyPair keys, PrivateKey issuer)
      throws IOException, GeneralSecurityException {
    try {
      byte[] certificate =
          content.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer)).getEncoded();
      return new PemCertificate(
          pem("CERTIFICATE", certificate), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static String pem(String type, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(type, lines);
  }

  @Override
  public String toString() {
    return certificate;
  }
}
