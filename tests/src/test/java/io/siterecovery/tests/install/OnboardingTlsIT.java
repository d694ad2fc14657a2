package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.common.OnboardingTls;
import io.siterecovery.common.PemCertificate;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tenants.api.TenantManager;
import io.siterecovery.tests.install.HelmCli.Release;
import io.siterecovery.tests.kafka.TestKafka;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The onboarding API with the certificates that it issues, and the clients that verify them. */
@Tag("onboarding")
class OnboardingTlsIT {

  private static final String KUBECTL = "kubectl -n site-recovery ";
  private static final String LIST = "SITE_RECOVERY_SKIP_BUILD=1 bin/pgctl deployment list";
  private static final String CURL = "curl -sSf --noproxy '*' ";

  @TempDir Path dir;
  private final Vertx vertx = Vertx.vertx();
  private final Map<String, String> environment = new HashMap<>();
  private KubernetesApiServer quorum;
  private TestKafka kafka;
  private HelmCli shell;
  private int port;

  @BeforeEach
  void install() throws Exception {
    quorum = KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("cluster3", dir, 0));
    kafka = TestKafka.embedded(dir.resolve("kafka"), Map.of());
    shell = HelmCli.of(Release.HELM_3, dir, quorum.kubeconfig("admin", "system:masters"));
    kafka.createUser("platform", "secret");
    port = freePort();
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", "unused");
    environment.put("SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", kafka.bootstrap());
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", "SASL_PLAINTEXT");
    environment.put("SITE_RECOVERY_KAFKA_USER", "platform");
    environment.put("SITE_RECOVERY_KAFKA_PASSWORD", "secret");
    environment.put("SITE_RECOVERY_HTTP_HOST", "127.0.0.1");
    environment.put("SITE_RECOVERY_HTTP_PORT", String.valueOf(port));
    shell.type(
        """
        helm install it ./charts/site-recovery -n site-recovery --create-namespace --set kafka.bootstrapServers=kafka:9093
        kubectl create -f - <<END
        apiVersion: v1
        kind: Pod
        metadata:
          name: api
          namespace: site-recovery
          labels: {app.kubernetes.io/name: tenant-manager, app.kubernetes.io/instance: it}
        spec: {containers: [{name: api, image: api, ports: [{name: http, containerPort: %d}]}]}
        END
        kubectl -n site-recovery patch pod api --subresource=status --type=merge \\
          -p '{"status": {"conditions": [{"type": "Ready", "status": "True"}]}}'
        export SITE_RECOVERY_SKIP_BUILD=1
        bin/pgctl init
        bin/pgctl config add-cluster --name cluster3 --kubeconfig "$KUBECONFIG" --role quorum
        """
            .formatted(port));
    quorum.forward("site-recovery", "api", port);
  }

  @AfterEach
  void stop() {
    quorum.close();
    vertx.close().await();
    kafka.close();
  }

  /** With the permissions that the chart gives it. Returns the ID with which it is stopped. */
  private String startApi() throws Exception {
    String kubeconfig =
        quorum.kubeconfig("system:serviceaccount:site-recovery:siterecovery-tenant-manager");
    return TenantManager.deploy(
            vertx,
            Configuration.load(environment),
            KubeconfigReader.read(kubeconfig.getBytes(StandardCharsets.UTF_8)),
            true)
        .await()
        .toString();
  }

  @Test
  void clients_verify_the_api_and_a_restart_changes_no_secret() throws Exception {
    String first = startApi();
    shell.type(
        "cd; "
            + PrintedCommands.of("docs/install/onboarding.md")
                .startingWith(KUBECTL + "get secret")
                .getFirst());
    eventually(CURL + "--cacert ~/ca.crt https://localhost:%d/readyz".formatted(port));
    assertThat(shell.refused(CURL + "http://localhost:%d/healthz".formatted(port)))
        .doesNotContain("alive");
    assertThat(shell.type(LIST)).doesNotContainIgnoringCase("error");
    theConsoleServesTlsAndVerifiesTheApi();

    String versions = KUBECTL + "get secrets -o jsonpath={.items[*].metadata.resourceVersion}";
    String before = shell.type(versions);
    vertx.undeploy(first).await();
    startApi();
    assertThat(shell.type(versions)).isEqualTo(before);

    Files.writeString(dir.resolve("other.crt"), PemCertificate.newAuthority("Other").certificate());
    shell.type(KUBECTL + "delete secret " + OnboardingTls.CA_SECRET);
    assertThat(shell.refused(LIST)).contains("cannot verify the onboarding API");
    shell.type(
        KUBECTL
            + "create secret generic %s --from-file=ca.crt=$HOME/other.crt"
                .formatted(OnboardingTls.CA_SECRET));
    assertThat(shell.refused(LIST)).contains("certificate is not signed by");
  }

  @Test
  void with_an_administrators_certificate_only_pgctl_gets_the_issued_one() throws Exception {
    PemCertificate authority = PemCertificate.newAuthority("Own");
    PemCertificate own = authority.issue(List.of("localhost", "127.0.0.1"));
    Files.writeString(dir.resolve("own.crt"), authority.certificate());
    environment.put(
        "SITE_RECOVERY_HTTP_CERTIFICATE_FILE",
        Files.writeString(dir.resolve("tls.crt"), own.certificate()).toString());
    environment.put(
        "SITE_RECOVERY_HTTP_KEY_FILE",
        Files.writeString(dir.resolve("tls.key"), own.key()).toString());
    startApi();
    for (String host : List.of("localhost", "127.0.0.1")) {
      eventually(CURL + "--cacert ~/own.crt https://%s:%d/readyz".formatted(host, port));
    }
    assertThat(shell.type(LIST)).doesNotContainIgnoringCase("error");
  }

  private void theConsoleServesTlsAndVerifiesTheApi() throws Exception {
    shell.type(
        "for key in crt key; do %sget secret siterecovery-console-tls -o jsonpath=\"{.data.tls\\\\.$key}\" | base64 -d > ~/console.$key; done"
            .formatted(KUBECTL));
    int console = freePort();
    ProcessBuilder builder = new ProcessBuilder("../bin/site-manager");
    builder
        .environment()
        .putAll(
            Map.of(
                "SITE_RECOVERY_SKIP_BUILD",
                "1",
                "SITE_RECOVERY_API_URL",
                "https://localhost:" + port,
                "SITE_RECOVERY_API_CA_FILE",
                dir + "/ca.crt",
                "SITE_RECOVERY_QUORUM_KUBECONFIG",
                shell.type("echo $KUBECONFIG").strip(),
                "SITE_RECOVERY_HTTP_HOST",
                "127.0.0.2",
                "SITE_RECOVERY_HTTP_LOOPBACK_HOST",
                "127.0.0.1",
                "SITE_RECOVERY_HTTP_PORT",
                String.valueOf(console),
                "SITE_RECOVERY_HTTP_CERTIFICATE_FILE",
                dir + "/console.crt",
                "SITE_RECOVERY_HTTP_KEY_FILE",
                dir + "/console.key"));
    Process process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("console.log").toFile())
            .start();
    try {
      eventually(CURL + "http://127.0.0.1:%d/healthz".formatted(console));
      shell.refused(CURL + "http://127.0.0.2:%d/healthz".formatted(console));
      assertThat(
              shell.type(
                  """
                  call() { %1$s --cacert ~/ca.crt --resolve site-manager:%2$d:127.0.0.2 -b ~/jar -c ~/jar "$@" https://site-manager:%2$d/api/session; }
                  call -H 'Origin: https://site-manager:%2$d' -d "{\\"token\\": \\"$(%3$s create token siterecovery-admin)\\"}"
                  call
                  """
                      .formatted(CURL, console, KUBECTL)))
          .contains("\"deployments\":[]");
    } finally {
      process.destroyForcibly().onExit().join();
    }
  }

  private void eventually(String line) {
    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> shell.type(line));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
