package io.siterecovery.platform.https;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.Configuration.Certificate;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("onboarding")
class ServedCertificateTest {

  private static final char[] PASSWORD = "changeit".toCharArray();

  @TempDir Path dir;

  @Test
  void callers_see_the_certificate_and_its_renewal_and_never_a_broken_one() throws Exception {
    Certificate files = new Certificate(dir.resolve("tls.crt"), dir.resolve("tls.key"));
    write(files, "first");
    ServedCertificate certificate = new ServedCertificate(files);
    Vertx vertx = Vertx.vertx();
    try {
      HttpServer server =
          vertx
              .createHttpServer(certificate.on(new HttpServerOptions()))
              .requestHandler(request -> request.response().end())
              .listen(0, "127.0.0.1")
              .await(20, TimeUnit.SECONDS);
      assertThat(shown(vertx, server)).isEqualTo("CN=first");
      write(files, "second");
      certificate.renew(server).await(20, TimeUnit.SECONDS);
      assertThat(shown(vertx, server)).isEqualTo("CN=second");
      Files.writeString(files.chain(), "half of a fi");
      certificate.renew(server).otherwiseEmpty().await(20, TimeUnit.SECONDS);
      assertThat(shown(vertx, server)).isEqualTo("CN=second");
    } finally {
      vertx.close().await(20, TimeUnit.SECONDS);
    }
  }

  private static String shown(Vertx vertx, HttpServer server) throws Exception {
    NetClientOptions trusting =
        new NetClientOptions().setSsl(true).setTrustAll(true).setHostnameVerificationAlgorithm("");
    NetClient client = vertx.createNetClient(trusting);
    try {
      NetSocket socket =
          client.connect(server.actualPort(), "127.0.0.1").await(20, TimeUnit.SECONDS);
      X509Certificate observed = (X509Certificate) socket.peerCertificates().getFirst();
      return observed.getSubjectX500Principal().getName();
    } finally {
      // An HTTP client that is garbage-collected closes its connections during a request.
      client.close().await(20, TimeUnit.SECONDS);
    }
  }

  private void write(Certificate files, String name) throws Exception {
    Path store = dir.resolve(name + ".p12");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                "server",
                "-keyalg",
                "EC",
                "-dname",
                "CN=" + name,
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass",
                new String(PASSWORD))
            .redirectErrorStream(true)
            .start();
    assertThat(keytool.waitFor(60, TimeUnit.SECONDS)).isTrue();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store)) {
      keys.load(in, PASSWORD);
    }
    Files.writeString(
        files.chain(), pem("CERTIFICATE", keys.getCertificate("server").getEncoded()));
    Files.writeString(
        files.key(), pem("PRIVATE KEY", keys.getKey("server", PASSWORD).getEncoded()));
  }

  private static String pem(String what, byte[] der) {
    String body =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(der);
    return "-----BEGIN " + what + "-----\n" + body + "\n-----END " + what + "-----\n";
  }
}
