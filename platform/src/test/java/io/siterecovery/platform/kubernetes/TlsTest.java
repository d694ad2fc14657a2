package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.Kubeconfig.Credential.ClientCertificate;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.siterecovery.platform.kubernetes.kubeconfig.Tls;
import io.siterecovery.platform.kubernetes.transport.ApiConnection;
import io.siterecovery.platform.kubernetes.transport.ApiResponses;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server demands a client certificate, and answers with the name in it. */
class TlsTest {

  private final Vertx vertx = Vertx.vertx();
  private final List<SNIServerName> indicated = new CopyOnWriteArrayList<>();
  private String host = "localhost";
  private int port;

  @TempDir Path dir;

  @AfterEach
  void stop() {

    vertx.close().await();
  }

  @Test
  void tls_server_name_is_sent_to_the_server_and_verified() throws Exception {
    TestAuthority authority = serve(new TestAuthority(dir));
    host = SeveralAddresses.NAME;
    assertThatThrownBy(() -> ask(authority, authority, null)).hasStackTraceContaining(host);
    assertThat(indicated).isEmpty();

    assertThat(ask(authority, authority, "api.cluster.test")).isEqualTo("CN=localhost");
    assertThat(indicated).containsExactly(new SNIHostName("api.cluster.test"));
  }

  @ParameterizedTest
  @CsvSource({"RSA,2048", "EC,256", "EC,521", "Ed25519,255"})
  void each_kind_of_key_works_at_both_ends(String algorithm, int bits) throws Exception {
    TestAuthority authority = serve(new TestAuthority(dir, algorithm, bits));
    assertThat(ask(authority, authority, null)).isEqualTo("CN=localhost");
  }

  @Test
  void an_ed25519_credential_works_with_a_usual_server(@TempDir Path other) throws Exception {
    TestAuthority user = new TestAuthority(other, "Ed25519", 255);
    TestAuthority authority = serve(new TestAuthority(dir), user);
    assertThat(ask(authority, user, null)).isEqualTo("CN=localhost");
  }

  @Test
  void a_certificate_for_another_name_is_refused() throws Exception {
    TestAuthority authority = serve(new TestAuthority(dir));
    assertThatThrownBy(() -> ask(authority, authority, "api.other.example"))
        .hasStackTraceContaining("api.other.example")
        .matches(thrown -> ApiResponses.ofThrown(thrown).reason() == Reason.UNREACHABLE);
  }

  @Test
  void a_certificate_of_another_authority_is_refused(@TempDir Path other) throws Exception {
    TestAuthority authority = serve(new TestAuthority(dir));
    TestAuthority stranger = new TestAuthority(other);
    assertThatThrownBy(() -> ask(stranger, authority, null)).hasStackTraceContaining("PKIX");
  }

  private TestAuthority serve(TestAuthority authority) throws GeneralSecurityException {
    return serve(authority, authority);
  }

  private TestAuthority serve(TestAuthority authority, TestAuthority user)
      throws GeneralSecurityException {
    Buffer certificate = Buffer.buffer(user.certificatePem());
    Tls own = Tls.of(kubeconfig(authority, authority, null));
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setUseAlpn(true)
            .setClientAuth(ClientAuth.REQUIRED)
            .setKeyCertOptions(KeyCertOptions.wrap((X509KeyManager) own.keyManagers().getFirst()))
            .setTrustOptions(new PemTrustOptions().addCertValue(certificate));
    port =
        vertx
            .createHttpServer(options)
            .requestHandler(request -> request.response().end(user(request)))
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    return authority;
  }

  private String user(HttpServerRequest request) {
    indicated.addAll(((ExtendedSSLSession) request.sslSession()).getRequestedServerNames());
    try {
      return request.sslSession().getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException e) {
      return "anonymous";
    }
  }

  private String ask(TestAuthority trusted, TestAuthority user, @Nullable String name)
      throws Exception {
    try (ApiConnection connection =
        new ApiConnection(vertx, kubeconfig(trusted, user, name), ClusterScene.DEADLINE, null)) {
      return connection.client().raw("/version");
    }
  }

  private Kubeconfig kubeconfig(TestAuthority trusted, TestAuthority user, @Nullable String name) {
    return new Kubeconfig(
        URI.create("https://" + host + ":" + port),
        trusted.certificatePem(),
        new ClientCertificate(user.certificatePem(), SecretText.of(user.keyPem()), null),
        name);
  }
}
