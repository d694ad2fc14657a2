package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.apply;
import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.kafka.KafkaEvents;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.tenants.api.TenantManager;
import io.siterecovery.tests.platform.InvalidRequests.Bad;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hostile orders are refused with a reason. They have no effect and use few resources. */
@Tag("onboarding")
class HostileRequestsIT {

  private static final ResourceKind CLUSTER_ROLE_BINDING =
      new ResourceKind(
          "rbac.authorization.k8s.io", "v1", "ClusterRoleBinding", "clusterrolebindings", false);

  private static final Duration MAX_AT_ONCE = Duration.ofMillis(50);
  private static final long FLAT = 8 << 20;
  private static final int ROUNDS = 5;
  private static final int RECORDS = 150;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir Path dir;

  /** The event loops of the tenant-manager and of a reader of events. Test clients have others. */
  private final Vertx vertx = Vertx.vertx();

  private TwoSites world;
  private AccessTrap trap;
  private KafkaEvents events;
  private String url;
  private String token;

  private record Answer(int code, String type, String text) {}

  @BeforeEach
  void start() throws Exception {
    world = new TwoSites(dir);
    trap = new AccessTrap(dir);
    events = new KafkaEvents(vertx, world.kafkaSettings(), new SimpleMeterRegistry());
    String kubeconfig = world.quorum.kubeconfig("tenant-manager", "system:masters");
    Map<String, String> environment = new HashMap<>();
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", "unused");
    environment.put("SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", world.kafka().bootstrap());
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", "SASL_PLAINTEXT");
    environment.put("SITE_RECOVERY_KAFKA_USER", "platform");
    environment.put("SITE_RECOVERY_KAFKA_PASSWORD", "secret");
    environment.put("SITE_RECOVERY_HTTP_HOST", "127.0.0.1");
    environment.put("SITE_RECOVERY_API_REQUESTS_PER_SECOND", "10000");
    int port = freePort();
    environment.put("SITE_RECOVERY_HTTP_PORT", String.valueOf(port));
    url = "http://127.0.0.1:" + port;
    get(
        TenantManager.deploy(
            vertx,
            Configuration.load(environment),
            KubeconfigReader.read(kubeconfig.getBytes(StandardCharsets.UTF_8)),
            false));
    token = administrator();
    soon().until(() -> send("GET", "/api/v1/deployments", "").code() == 200);
  }

  @AfterEach
  void stop() throws Exception {
    get(events.close());
    get(vertx.close());
    trap.close();
    world.close();
  }

  @Test
  void a_malformed_url_is_refused_as_a_problem() throws Exception {
    assertThat(getRaw("/api/v1/deployments/%zz"))
        .startsWith("HTTP/1.1 400")
        .contains("application/problem+json", "invalid percent-encoding");
    assertThat(getRaw("/api/v1/deployments?limit=%zz"))
        .startsWith("HTTP/1.1 400")
        .contains("application/problem+json");
  }

  @Test
  void malformed_requests_are_refused_by_name_without_effect_or_delay() throws Exception {
    String authority =
        world
            .primary
            .kubeconfig("tenant")
            .replaceAll("(?s).*certificate-authority-data: (\\S+).*", "$1");
    ObjectNode good = request(HostileKubeconfigs.good(authority));
    Map<String, String> kubeconfigs = HostileKubeconfigs.all(authority, trap);
    List<Bad> bodies = InvalidRequests.all(good);
    assertThat(kubeconfigs).hasSizeGreaterThanOrEqualTo(60);
    // The end-to-end tests of groups cover more than two hundred malformed resources.
    assertThat(bodies).hasSizeGreaterThanOrEqualTo(280);
    // The first run is not measured, because it loads and compiles classes.
    refused(kubeconfigs, bodies);
    parked("warm-up");
    long heap = heap();
    long begun = System.nanoTime();
    long processes = ProcessHandle.current().descendants().count();
    // A blocking task blocks the loop in each run. Other delays of the JVM do not repeat.
    List<String> late = List.of("not measured");
    for (int round = 0; round < ROUNDS && !late.isEmpty(); round++) {
      try (EventLoopTime loops = new EventLoopTime(vertx, MAX_AT_ONCE)) {
        refused(kubeconfigs, bodies);
        parked("hostile-" + round);
        late = loops.late();
      }
    }
    assertThat(late).isEmpty();
    assertThat(trap.sprung()).isEmpty();
    assertThat(ProcessHandle.current().descendants().count()).isEqualTo(processes);
    assertThat(world.quorum.writeRequests().entries())
        .filteredOn(write -> write.nanoTime() > begun)
        .isEmpty();
    assertThat(heap() - heap).isLessThan(FLAT);
  }

  @Test
  void rights_are_checked_before_the_size_of_a_body_and_its_size_before_its_content()
      throws Exception {
    String tooLarge = "x".repeat((1 << 20) + 1);
    String longList = "{\"namespaces\": [" + "\"!\",".repeat(30_000) + "\"!\"]}";
    String any = "/api/v1/deployments/any";
    assertThat(send("PATCH", any, tooLarge).code()).isEqualTo(413);
    assertThat(send("PATCH", any, longList).text()).contains("30001 items; the maximum is 1024");
    assertThat(send("PUT", any, longList).code()).isEqualTo(405);

    token = account("nobody");
    for (String body : List.of(tooLarge, longList)) {
      assertThat(send("POST", "/api/v1/deployments", body).code()).isEqualTo(403);
      assertThat(send("PATCH", any, body).code()).isEqualTo(404);
      for (String verb : List.of(":cordon", "/credentials:rotate", "/sites:replace")) {
        assertThat(send("POST", any + verb, body).text())
            .contains("you do not have permission to view it");
      }
    }
    token = "unknown";
    assertThat(send("PATCH", any, tooLarge).code()).isEqualTo(401);
  }

  private void refused(Map<String, String> kubeconfigs, List<Bad> bodies) throws Exception {
    List<String> wrong = new ArrayList<>();
    for (Map.Entry<String, String> hostile : kubeconfigs.entrySet()) {
      String body = request(hostile.getValue()).toString();
      check(new Bad(hostile.getKey(), body, "/clusters/primary/kubeconfig"), wrong);
    }
    for (Bad bad : bodies) {
      check(bad, wrong);
    }
    assertThat(wrong).isEmpty();
  }

  private void check(Bad bad, List<String> wrong) throws Exception {
    Answer response = send(bad.method(), "/api/v1/deployments" + bad.path(), bad.body());
    boolean stable =
        response.code() >= 400
            && response.code() <= 422
            && response.type().equals("application/problem+json")
            && !response.text().matches("(?s).*(Exception|\\tat |BEGIN CERT).*");
    if (!stable
        || !JSON.readTree(response.text()).path("pointer").asText().startsWith(bad.pointer())) {
      wrong.add(bad.what() + ": " + response);
    }
  }

  /** Waits until all records that fit no schema are in the poison topic. */
  private void parked(String deployment) throws Exception {
    String topic = Topics.clusters(deployment);
    world.kafka().createTopic(topic, true, 1);
    world.kafka().createTopic(Topics.poison(deployment), false, 1);
    List<String> read = new ArrayList<>();
    var reading = events.reader().subscribe(topic, deployment, event -> read.add(event.key()));
    byte[] sound = "{\"reachable\": true, \"complete\": true}".getBytes(StandardCharsets.UTF_8);
    try (KafkaProducer<String, byte[]> producer =
        new KafkaProducer<>(
            Map.copyOf(world.kafka().adminProperties()),
            new StringSerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        byte[] value = sound.clone();
        value[i % value.length] = (byte) (i * 37 | 0x80);
        ProducerRecord<String, byte[]> record =
            new ProducerRecord<>(topic, "k" + i, i % 3 == 0 ? new byte[i] : value);
        if (i % 2 == 0) {
          record.headers().add("ce_type", new byte[] {(byte) i, -1});
        }
        var _ = producer.send(record);
      }
    }
    soon().until(() -> get(events.writer().endOffset(Topics.poison(deployment))) == RECORDS);
    reading.close();
    assertThat(read).isEmpty();
  }

  private static ObjectNode request(String kubeconfig) {
    ObjectNode request = JSON.createObjectNode().put("name", "hostile");
    ObjectNode clusters = request.putObject("clusters");
    for (String role : List.of("primary", "dr")) {
      clusters.putObject(role).put("name", role + "-site").put("kubeconfig", kubeconfig);
    }
    return request;
  }

  private Answer send(String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + path))
            .timeout(Duration.ofSeconds(30))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = HTTP.send(request, BodyHandlers.ofString());
    return new Answer(
        response.statusCode(),
        response.headers().firstValue("Content-Type").orElse(""),
        response.body());
  }

  private String administrator() throws Exception {
    apply(
        world.onQuorum,
        CLUSTER_ROLE_BINDING,
        "{metadata: {name: boss}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind:"
            + " ClusterRole, name: cluster-admin}, subjects: [{kind: ServiceAccount,"
            + " namespace: default, name: boss}]}");
    return account("boss");
  }

  /** Creates a service account, and returns its token. */
  private String account(String name) throws Exception {
    apply(
        world.onQuorum,
        ResourceKind.SERVICE_ACCOUNT,
        "{metadata: {name: " + name + ", namespace: default}}");
    ObjectNode desired =
        KubernetesJson.mapper()
            .createObjectNode()
            .put("apiVersion", "authentication.k8s.io/v1")
            .put("kind", "TokenRequest");
    desired.putObject("spec");
    JsonNode response =
        get(
            world.onQuorum.review(
                "/api/v1/namespaces/default/serviceaccounts/" + name + "/token", desired));
    return response.at("/status/token").asText();
  }

  private static int freePort() throws Exception {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }

  /** The used heap after a garbage collection. */
  private static long heap() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /** Sends a path that Java's HTTP client would refuse. */
  private String getRaw(String path) throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), URI.create(url).getPort())) {
      socket.setSoTimeout(30_000);
      String request =
          "GET "
              + path
              + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer "
              + token
              + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
