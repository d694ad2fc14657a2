package io.siterecovery.failover.core.plan.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Issues certificates as an appliance does: its CA has no key usage. */
public record PrivateCa(Path folder) {
  /** Creates {@code <name>.crt} and its key, and returns the certificate. */
  public String root(String name, int days) throws IOException, InterruptedException {
    openssl(
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout %1$s.key -out %1$s.crt -subj /CN=%1$s -days %2$d"
            .formatted(name, days));
    return Files.readString(folder.resolve(name + ".crt"));
  }

  /** The TLS settings of a server on 127.0.0.1, with a certificate from this root. */
  SSLContext server(String root)
      throws IOException, InterruptedException, GeneralSecurityException {
    openssl(
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout server.key -out server.crt -subj /CN=server -CA %1$s.crt -CAkey %1$s.key -addext subjectAltName=IP:127.0.0.1"
            .formatted(root));
    openssl("pkcs12 -export -in server.crt -inkey server.key -out server.p12 -passout pass:test");
    char[] password = "test".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(folder.resolve("server.p12").toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  private void openssl(String arguments) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(("openssl " + arguments).split(" ", -1))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
