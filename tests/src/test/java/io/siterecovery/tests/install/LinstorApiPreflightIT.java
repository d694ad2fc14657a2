package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.LinstorHttps;
import io.siterecovery.sandbox.players.LinstorRest;
import io.vertx.core.Vertx;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the preflight, with the tenant-manager's role, on the shipped class without Piraeus. */
@Tag("linstor")
class LinstorApiPreflightIT {

  private static final String CHECKED =
      "placement ok: storage class linstor-geo spreads replicas by Aux/site";
  private static final String UNCHECKED = "placement unknown";
  private static final Vertx VERTX = Vertx.vertx();
  private static final DrbdWorld DRBD = DrbdWorld.start();
  private static final LinstorRest LINSTOR = new LinstorRest(DRBD, Duration.ZERO);
  private static final Map<String, KubernetesApiServer> SERVERS = new HashMap<>();

  @TempDir static Path dir;

  @BeforeAll
  static void start() throws IOException {
    for (String name : List.of("quorum", "primary", "dr")) {
      Path home = Files.createDirectory(dir.resolve(name));
      SERVERS.put(
          name, KubernetesApiServer.start(VERTX, new KubernetesApiServer.Options(name, home, 0)));
    }
    create("quorum", "{apiVersion: v1, kind: Namespace, metadata: {name: site-recovery}}");
    create("quorum", "{apiVersion: v1, kind: Namespace, metadata: {name: dr-prod}}");
    create("quorum", Files.readString(Path.of("../deploy/rbac-tenant-manager.yaml")));
    for (String site : List.of("primary", "dr")) {
      DRBD.addNode(site, site + "-a");
      create(
          site,
          "{apiVersion: v1, kind: Node, metadata: {name: %1$s-a, labels: {linbit.com/hostname: %1$s-a}}}"
              .formatted(site));
      create(site, Files.readString(Path.of("../deploy/linstor/two-sites/storage-class.yaml")));
      secret(site + "-kubeconfig", Map.of("kubeconfig", administrator(site)));
    }
  }

  @AfterAll
  static void stop() {
    SERVERS.values().forEach(KubernetesApiServer::close);
    DRBD.close();
    VERTX.close().await();
  }

  @Test
  void the_default_service_is_read_once_it_exists() throws Exception {
    assertThat(preflight("{}")).contains(UNCHECKED).doesNotContain("satellites ok");
    serve("quorum", "piraeus-datastore");
    assertThat(preflight("{}"))
        .contains(CHECKED, "satellites ok: 1 online", "needs the storage pool vms, which no node")
        .doesNotContain(UNCHECKED);
  }

  @Test
  void a_service_at_a_site_is_read_with_the_kubeconfig_of_that_site() throws Exception {
    serve("dr", "linstor");
    assertThat(preflight("{cluster: dr, namespace: linstor}")).contains(CHECKED);
    assertThat(preflight("{cluster: primary, namespace: linstor}")).contains(UNCHECKED);
  }

  @Test
  void a_url_gets_the_token_only_if_the_secret_names_it() throws Exception {
    try (LinstorHttps https = new LinstorHttps(LINSTOR, "a-token");
        LinstorHttps other = new LinstorHttps(LINSTOR, "a-token")) {
      secret(
          "linstor-credentials",
          Map.of(
              "url",
              https.url(),
              "ca.crt",
              https.certificateAuthority() + other.certificateAuthority(),
              "token",
              "a-token"));
      assertThat(preflight("{url: '" + https.url() + "'}")).contains(CHECKED);
      assertThat(preflight("{url: '" + other.url() + "'}")).contains(UNCHECKED);
    }
  }

  private static String preflight(String linstor) throws Exception {
    String zone =
        "{metadata: {name: prod}, spec: {primary: {name: primary}, dr: {name: dr}, linstor: %s}}"
            .formatted(linstor);
    String account =
        server("quorum")
            .kubeconfig("system:serviceaccount:site-recovery:siterecovery-tenant-manager");
    return new TenantManagerPreflight(VERTX, account).of(new YAMLMapper().readTree(zone));
  }

  private static void serve(String cluster, String namespace) {
    server(cluster)
        .serve(
            "api/v1/namespaces/%s/services/linstor-controller:3370/proxy".formatted(namespace),
            LINSTOR);
  }

  private static void create(String cluster, String yaml) {
    try (KubernetesClient client = client(cluster)) {
      byte[] documents = ("---\n" + yaml).getBytes(StandardCharsets.UTF_8);
      client.load(new ByteArrayInputStream(documents)).create();
    }
  }

  private static void secret(String name, Map<String, String> data) {
    try (KubernetesClient client = client("quorum")) {
      client
          .resource(
              new SecretBuilder()
                  .withNewMetadata()
                  .withNamespace("dr-prod")
                  .withName(name)
                  .endMetadata()
                  .withStringData(data)
                  .build())
          .create();
    }
  }

  private static KubernetesClient client(String cluster) {
    Config config = Config.fromKubeconfig(administrator(cluster));
    config.setClientKeyAlgo("EC");
    return new KubernetesClientBuilder()
        .withHttpClientFactory(new JdkHttpClientFactory())
        .withConfig(config)
        .build();
  }

  private static String administrator(String cluster) {
    return server(cluster).kubeconfig("admin", "system:masters");
  }

  private static KubernetesApiServer server(String cluster) {
    return Objects.requireNonNull(SERVERS.get(cluster));
  }
}
