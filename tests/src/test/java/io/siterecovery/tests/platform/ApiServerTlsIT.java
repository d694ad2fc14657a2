package io.siterecovery.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.fabric8.kubernetes.client.Config;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** pgctl's TLS with unusual servers. */
@Tag("pgctl")
class ApiServerTlsIT {

  private final X509Bundle certificate;
  private final Config access = Config.empty();
  private @Nullable HttpsServer server;
  private volatile String requestedName = "";

  ApiServerTlsIT() throws Exception {
    certificate =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=api")
            .addExtensionOctetString("2.5.29.17", false, alternativeNames())
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
  }

  /** In DER, because the builder accepts no wildcard. Tag 0x82 is a DNS name, 0x87 an address. */
  private static byte[] alternativeNames() {
    ByteArrayOutputStream names = new ByteArrayOutputStream();
    for (String name :
        List.of("localhost", "api.inside.example", "kubernetes", "*.wild.example", "10.0.0.3")) {
      names.writeBytes(der(0x82, name.getBytes(StandardCharsets.US_ASCII)));
    }
    for (String address : List.of("10.0.0.1", "fd00::1")) {
      names.writeBytes(der(0x87, InetAddress.ofLiteral(address).getAddress()));
    }
    return der(0x30, names.toByteArray());
  }

  private static byte[] der(int tag, byte[] content) {
    return ByteBuffer.allocate(content.length + 2)
        .put((byte) tag)
        .put((byte) content.length)
        .put(content)
        .array();
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.stop(0);
    }
  }

  /** A server in FIPS mode does not have x25519. */
  @ParameterizedTest
  @ValueSource(strings = {"x25519", "secp256r1", "secp384r1"})
  void agrees_with_a_server_that_has_one_key_exchange_only(String group) throws Exception {
    ApiServer api = serve(group, null);
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.put("kind", "Failover");

    assertThat(api.create("/orders", request)).isEqualTo(request);
    assertThat(api.get("/version").isObject()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "localhost, localhost",
    "kubernetes, kubernetes",
    "api.inside.example, api.inside.example",
    "API.inside.example, api.inside.example",
    "api.wild.example, api.wild.example",
    "10.0.0.1, ''",
    "fd00:0:0:0:0:0:0:1, ''"
  })
  void believes_a_certificate_with_the_name_of_the_kubeconfig(String name, String sni)
      throws Exception {
    assertThat(serve("x25519", name).get("/version").isObject()).isTrue();
    assertThat(requestedName).isEqualToIgnoringCase(sni);
  }

  @Test
  void refuses_a_certificate_of_another_authority_unless_verification_is_off() throws Exception {
    serve("x25519", "api.other.example");
    access.setCaCertData(authority("CN=other").getCertificatePEM());
    assertThatThrownBy(() -> connect().get("/version"))
        .hasMessageContaining("not signed by a CA that the kubeconfig trusts");

    access.setTrustCerts(true);
    assertThat(connect().get("/version").isObject()).isTrue();
  }

  /** Without the certificate, the server would answer as to an anonymous user. */
  @Test
  void offers_a_client_certificate_that_the_server_does_not_trust() throws Exception {
    serve("x25519", null);
    X509Bundle foreign = authority("CN=other");
    access.setClientCertData(foreign.getCertificatePEM());
    access.setClientKeyData(foreign.getPrivateKeyPEM());

    assertThatThrownBy(() -> connect().get("/version")).isInstanceOf(Failure.class);
  }

  private static X509Bundle authority(String subject) throws Exception {
    return new CertificateBuilder()
        .ecp256()
        .subject(subject)
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  /** A certificate without the name in its SAN extension is refused. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "api.other.example",
        "inside.example",
        "a.api.wild.example",
        "10.0.0.2",
        "10.0.0.3"
      })
  void refuses_a_certificate_without_it(String name) throws Exception {
    ApiServer api = serve("x25519", name);

    assertThatThrownBy(() -> api.get("/version"))
        .isInstanceOf(Failure.class)
        .hasMessageContaining("the server's certificate is not valid for " + name);
  }

  private ApiServer serve(String group, @Nullable String name) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        certificate.toKeyManagerFactory().getKeyManagers(),
        new TrustManager[] {certificate.toTrustManager()},
        null);
    HttpsServer started =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server = started;
    started.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = tls.getDefaultSSLParameters();
            parameters.setNamedGroups(new String[] {group});
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    started.createContext(
        "/",
        exchange -> {
          ((ExtendedSSLSession) ((HttpsExchange) exchange).getSSLSession())
              .getRequestedServerNames()
              .forEach(sni -> requestedName = ((SNIHostName) sni).getAsciiName());
          byte[] sent = exchange.getRequestBody().readAllBytes();
          byte[] response = sent.length > 0 ? sent : "{}".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, response.length);
          exchange.getResponseBody().write(response);
          exchange.close();
        });
    started.start();
    access.setMasterUrl("https://localhost:" + started.getAddress().getPort());
    access.setCaCertData(certificate.getCertificatePEM());
    access.setTlsServerName(name);
    return connect();
  }

  private ApiServer connect() {
    return new ApiServer("one", access, Duration.ofSeconds(10));
  }
}
