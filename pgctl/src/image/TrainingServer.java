import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/** A fake API server on loopback. pgctl queries two of them while its class cache is built. */
record TrainingServer(HttpsServer server) implements AutoCloseable {

  private static final char[] PASSWORD = "training".toCharArray();

  /**
   * Starts the server.
   *
   * @param folder where to write its keys and {@code <name>.kubeconfig}
   * @param algorithm the algorithm of all its keys
   */
  static TrainingServer start(Path folder, String name, String algorithm) throws Exception {
    Path store = folder.resolve(name);
    keyPair(store, algorithm, "ca", "-dname", "CN=ca", "-ext", "bc:c");
    keyPair(
        store,
        algorithm,
        "api",
        "-signer",
        "ca",
        "-dname",
        "CN=localhost",
        "-ext",
        "san=dns:localhost,ip:127.0.0.1",
        "-ext",
        "ku=digitalSignature,keyEncipherment",
        "-ext",
        "eku=serverAuth,clientAuth");
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store)) {
      keys.load(in, PASSWORD);
    }
    KeyStore own = KeyStore.getInstance("PKCS12");
    own.load(null, null);
    own.setKeyEntry("api", keys.getKey("api", PASSWORD), PASSWORD, keys.getCertificateChain("api"));
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(own, PASSWORD);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(keys);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), trust.getTrustManagers(), null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters required = tls.getDefaultSSLParameters();
            required.setNeedClientAuth(true);
            parameters.setSSLParameters(required);
          }
        });
    server.createContext(
        "/",
        exchange -> {
          byte[] response =
              response(exchange.getRequestURI().getPath()).getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().add("Content-Type", "application/json");
          exchange.sendResponseHeaders(200, response.length);
          try (var body = exchange.getResponseBody()) {
            body.write(response);
          }
        });
    server.start();
    Files.writeString(
        folder.resolve(name + ".kubeconfig"),
        """
        current-context: here
        clusters:
        - {name: here, cluster: {server: "https://127.0.0.1:%d", certificate-authority-data: %s}}
        contexts:
        - {name: here, context: {cluster: here, user: me}}
        users:
        - {name: me, user: {client-certificate-data: %s, client-key-data: %s}}
        """
            .formatted(
                server.getAddress().getPort(),
                pem("CERTIFICATE", keys.getCertificate("ca").getEncoded()),
                pem("CERTIFICATE", keys.getCertificate("api").getEncoded()),
                pem("PRIVATE KEY", keys.getKey("api", PASSWORD).getEncoded())));
    return new TrainingServer(server);
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private static void keyPair(Path store, String algorithm, String alias, String... more)
      throws Exception {
    String signature = algorithm.equals("EC") ? "ECDSA" : algorithm;
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    List<String> command = new ArrayList<>(List.of(keytool, "-genkeypair", "-alias", alias));
    command.addAll(List.of("-keyalg", algorithm, "-sigalg", "SHA256with" + signature));
    command.addAll(List.of("-storetype", "PKCS12"));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", new String(PASSWORD)));
    command.addAll(List.of(more));
    PackagedImage.run(Map.of(), command.toArray(String[]::new));
  }

  /** Base64-encoded PEM, as in a kubeconfig. */
  private static String pem(String what, byte[] der) {
    String text =
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(what, Base64.getMimeEncoder().encodeToString(der), what);
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String response(String path) {
    return path.endsWith("protectiongroups")
        ? GROUPS
        : path.endsWith("protectionzones") ? ZONES : "{\"kind\": \"List\", \"items\": []}";
  }

  private static final String ZONES =
      """
      {"kind": "List", "items": [{
        "metadata": {"name": "zone", "namespace": "dr-one"},
        "spec": {"primary": {"name": "here"}, "dr": {"name": "there"}},
        "status": {"sites": [
          {"name": "here", "verdict": "Healthy", "since": "2026-01-01T00:00:00Z", "witnesses": []}]}}]}
      """;

  private static final String GROUPS =
      """
      {"kind": "List", "items": [{
        "apiVersion": "siterecovery.trilio.io/v1alpha1", "kind": "ProtectionGroup",
        "metadata": {"name": "web", "namespace": "default", "creationTimestamp": "2026-01-01T00:00:00Z"},
        "spec": {"virtualMachines": [{"name": "vm", "bootGroup": 3}], "desiredState": "running", "priority": 3},
        "status": {"state": "Active", "vmCount": 1, "replication": "synchronous", "currentState": "running",
          "activeCluster": "there", "ownershipEpoch": 1, "dataAtRisk": {"bytes": 0},
          "virtualMachines": [{"name": "vm", "state": "Stopped", "volumes": [
            {"pvc": "disk", "volume": 0, "outOfSyncBytes": 0, "since": "2026-01-01T00:00:00.1Z"}]}],
          "conditions": [{"type": "ReadyForFailover", "status": "True", "reason": "Ready", "message": "",
            "lastTransitionTime": "2026-01-01T00:00:00.1Z", "observedGeneration": 1}]}},
        {"apiVersion": "siterecovery.trilio.io/v1alpha1", "kind": "ProtectionGroup",
        "metadata": {"name": "new", "namespace": "default", "creationTimestamp": "2025-12-31T23:59:59Z"},
        "spec": {"virtualMachines": [{"name": "vm"}]}}]}
      """;
}
