package io.siterecovery.platform.kubernetes.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.handler.ssl.OpenSsl;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.Kubeconfig.Credential.ClientCertificate;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.siterecovery.platform.kubernetes.kubeconfig.Tls;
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
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server demands a client certificate, and answers with the name in it. */
class TlsClientTest {

    private final Vertx vertx = Vertx.vertx();
    private int port;

    @TempDir Path dir;

    @AfterEach
    void stop() {

        vertx.close().await();
    }

    @Test
    void boringssl_is_loaded_on_linux() {
        assumeTrue(System.getProperty("os.name").equals("Linux"));
        assertThat(OpenSsl.versionString()).isEqualTo("BoringSSL");
    }

    @ParameterizedTest
    @CsvSource({"RSA,2048", "EC,256", "EC,521", "Ed25519,255"})
    void each_kind_of_key_works_at_both_ends(String algorithm, int bits) throws Exception {
        TestAuthority authority = serve(new TestAuthority(dir, algorithm, bits));
        assertThat(ask(authority, authority, null)).isEqualTo("CN=localhost");
    }

    /** The handshake of BoringSSL succeeds here, so no failure leads to the JDK. */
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
                .cause()
                .matches(ApiAnswers::isNotConnected);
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
                        .setKeyCertOptions(
                                KeyCertOptions.wrap((X509KeyManager) own.keyManagers().getFirst()))
                        .setTrustOptions(new PemTrustOptions().addCertValue(certificate));
        port =
                vertx.createHttpServer(options)
                        .requestHandler(request -> request.response().end(user(request)))
                        .listen(0, "localhost")
                        .await()
                        .actualPort();
        return authority;
    }

    private static String user(HttpServerRequest request) {
        try {
            return request.sslSession().getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException e) {
            return "anonymous";
        }
    }

    private String ask(TestAuthority trusted, TestAuthority user, @Nullable String name)
            throws Exception {
        try (ApiConnection connection =
                new ApiConnection(vertx, kubeconfig(trusted, user, name), null)) {
            return connection.send(ApiPath.of("/version"), null).get(20, TimeUnit.SECONDS).body();
        }
    }

    private Kubeconfig kubeconfig(
            TestAuthority trusted, TestAuthority user, @Nullable String name) {
        return new Kubeconfig(
                URI.create("https://localhost:" + port),
                trusted.certificatePem(),
                new ClientCertificate(user.certificatePem(), SecretText.of(user.keyPem())),
                name);
    }
}
