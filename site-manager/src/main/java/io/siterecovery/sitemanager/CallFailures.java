package io.siterecovery.sitemanager;

import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Explains why a call to another server failed, in text that is safe to show and to log. */
final class CallFailures {

  private static final int MAX_CAUSES = 10;
  private static final int MAX_CHARACTERS = 300;

  /**
   * @param server the subject of the sentence
   * @param caSetting the setting that names the server's certificate authority
   */
  static String describe(String server, Throwable failure, String caSetting) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    String detail = plain(causes.getLast().getMessage());
    if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
      return "%s has a certificate that is not trusted (%s). Check its host name and the certificate authority in %s"
          .formatted(server, detail, caSetting);
    }
    if (causes.stream().anyMatch(SSLException.class::isInstance)) {
      return server + " failed the TLS handshake. Check that its address serves HTTPS";
    }
    return causes.stream().anyMatch(UnknownHostException.class::isInstance)
        ? server + " cannot be resolved in DNS"
        : server + " is unreachable";
  }

  /** Another server's text as one line of limited length. */
  static String plain(@Nullable String text) {
    String line = text == null ? "" : text.replaceAll("[\\p{C}\\p{Z}]+", " ").strip();
    return line.length() <= MAX_CHARACTERS ? line : line.substring(0, MAX_CHARACTERS) + "…";
  }

  private CallFailures() {}
}
