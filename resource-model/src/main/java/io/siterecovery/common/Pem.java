package io.siterecovery.common;

import io.siterecovery.model.PemKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Turns PEM text into certificates, and into the trust and key managers of a TLS client. */
public final class Pem {

  private static final char[] NO_PASSWORD = new char[0];

  /** Reads all certificates of a text, which may have none. */
  public static List<X509Certificate> certificates(String pem) throws CertificateException {
    return CertificateFactory.getInstance("X.509").generateCertificates(stream(pem)).stream()
        .map(X509Certificate.class::cast)
        .toList();
  }

  /** Reads the first certificate of a chain, and ignores what follows it. */
  public static X509Certificate leaf(String pem) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(stream(pem));
  }

  /**
   * Trusts only the given authorities. fabric8's managers would trust the public ones as well.
   *
   * @param authorities null for those of the JDK. An empty text trusts no server
   */
  public static TrustManager[] trustManagers(@Nullable String authorities)
      throws GeneralSecurityException {
    KeyStore trusted = null;
    if (authorities != null) {
      trusted = emptyStore();
      for (X509Certificate authority : certificates(authorities)) {
        trusted.setCertificateEntry("ca-" + trusted.size(), authority);
      }
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(trusted);
    return factory.getTrustManagers();
  }

  /** Offers a client certificate, whose key has a format that {@link PemKey} reads. */
  public static KeyManager[] keyManagers(String chain, String key) throws GeneralSecurityException {
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "client",
        PemKey.read(key),
        NO_PASSWORD,
        certificates(chain).toArray(X509Certificate[]::new));
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  /** The store stays in memory. A PKCS12 store would hash the empty password 10,000 times. */
  private static KeyStore emptyStore() throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    try {
      store.load(null, NO_PASSWORD);
    } catch (IOException e) {
      throw new GeneralSecurityException(e);
    }
    return store;
  }

  /** Each character is one byte, so a DER file that was read as Latin-1 works too. */
  private static InputStream stream(String pem) {
    return new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1));
  }

  private Pem() {}
}
