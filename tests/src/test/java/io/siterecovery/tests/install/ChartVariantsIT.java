package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tests.install.HelmCli.Release;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The charts with the names, versions and values that people and their tools give them. */
@Tag("charts")
class ChartVariantsIT {

  private static final YAMLMapper YAML = new YAMLMapper();
  private static final Path RELEASED = Path.of("src/test/resources/released/values");
  private static final Map<String, String> MIN =
      Map.of(
          "site-recovery",
          " --set kafka.bootstrapServers=kafka:9093",
          "drbd-agent",
          " --set clusterName=cluster1,siteId=01234567-89a",
          "drbd-operator",
          "",
          "site-manager",
          "");

  @TempDir static Path dir;
  private static Vertx vertx;
  private static KubernetesApiServer server;
  private static HelmCli helm;

  @BeforeAll
  static void start() throws Exception {
    vertx = Vertx.vertx();
    server = KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("cluster1", dir, 0));
    helm = HelmCli.of(Release.HELM_3, dir, server.kubeconfig("admin", "system:masters"));
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  /** Flux adds the digest to the version of a chart from a registry. */
  @ParameterizedTest
  @ValueSource(strings = {"site-recovery", "drbd-agent", "site-manager"})
  void a_version_with_a_digest_and_names_that_look_like_numbers_are_taken(String chart)
      throws Exception {
    String version = "0.1.99+" + "0123456789ab".repeat(5);
    helm.type(
        """
        helm package ./charts/%1$s --version %2$s --app-version 1.0+build -d %3$s
        helm install 1e3 %3$s/%1$s-%2$s.tgz -n 123 --create-namespace%4$s
        helm uninstall 1e3 -n 123
        kubectl delete crds --all
        """
            .formatted(chart, version, dir, MIN.get(chart)));
  }

  /** {@code helm upgrade --reuse-values} gives a new chart the values of the old one alone. */
  @ParameterizedTest
  @CsvSource({
    "site-recovery, NetworkPolicy",
    "drbd-agent, NetworkPolicy",
    "site-manager, NetworkPolicy",
    "drbd-operator, DaemonSet"
  })
  void the_values_of_the_last_release_are_enough(String chart, String kind) throws Exception {
    if (Boolean.getBoolean("released.write")) {
      Files.writeString(
          RELEASED.resolve(chart + ".yaml"),
          Files.readString(Path.of("../helm", chart, "values.yaml")));
    }
    Path released = RELEASED.resolve(chart + ".yaml").toAbsolutePath();
    Path packed = Files.createTempDirectory(dir, "released");
    assertThat(
            helm.type(
                """
                helm package ./charts/%1$s -d %2$s > /dev/null 2>&1
                tar -xzf %2$s/%1$s-*.tgz -C %2$s
                cp %3$s %2$s/%1$s/values.yaml
                helm template it %2$s/%1$s%4$s
                """
                    .formatted(chart, packed, released, MIN.get(chart))))
        .contains("kind: " + kind)
        .as("a variable without a value")
        .doesNotContainPattern("(?m)^ +value: *$");
  }

  /** A key without a value in a file of values is null, and takes the default away. */
  @ParameterizedTest
  @ValueSource(strings = {"site-recovery", "drbd-agent", "site-manager"})
  void values_may_be_left_empty(String chart) throws Exception {
    ObjectNode values =
        (ObjectNode) YAML.readTree(Path.of("../helm", chart, "values.yaml").toFile());
    Path empty = dir.resolve(chart + "-empty.yaml");
    YAML.writeValue(empty.toFile(), emptied(values));
    assertThat(rendered(chart, " -f " + empty)).isNotEmpty();
  }

  private static ObjectNode emptied(ObjectNode values) {
    for (Map.Entry<String, JsonNode> value : values.properties()) {
      if (value.getValue() instanceof ObjectNode inner && !inner.isEmpty()) {
        emptied(inner);
      } else if (value.getValue().isEmpty() && value.getValue().asText().isEmpty()) {
        value.setValue(values.nullNode());
      }
    }
    return values;
  }

  /** The Pod Security Standard {@code restricted}. */
  @ParameterizedTest
  @ValueSource(strings = {"site-recovery", "drbd-agent", "site-manager"})
  void pods_are_restricted(String chart) throws Exception {
    List<JsonNode> pods =
        rendered(chart, "").stream()
            .map(object -> object.at("/spec/template/spec"))
            .filter(JsonNode::isObject)
            .toList();
    assertThat(pods).isNotEmpty();
    for (JsonNode pod : pods) {
      assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
      assertThat(pod.at("/securityContext/seccompProfile/type").asText())
          .isEqualTo("RuntimeDefault");
      assertThat(pod.has("hostNetwork") || pod.has("hostPID") || pod.has("hostIPC")).isFalse();
      assertThat(pod.path("volumes"))
          .allMatch(
              volume -> volume.has("emptyDir") || volume.has("secret") || volume.has("configMap"));
      for (JsonNode container : pod.path("containers")) {
        JsonNode security = container.path("securityContext");
        assertThat(security.path("allowPrivilegeEscalation").asBoolean(true)).isFalse();
        assertThat(security.at("/capabilities/drop").toString()).isEqualTo("[\"ALL\"]");
      }
    }
  }

  /** DRBD's kernel module refuses every change to a process without both capabilities. */
  @Test
  void agents_get_the_privileges_for_drbd_actions_only_on_request() throws Exception {
    List<JsonNode> objects =
        rendered("drbd-agent", " --set drbdActions=true -a security.openshift.io/v1");
    JsonNode pod = ofKind(objects, "DaemonSet").at("/spec/template/spec");
    JsonNode security = pod.at("/containers/0/securityContext");
    assertThat(pod.at("/containers/0/resources/limits/memory").asText()).isEqualTo("192Mi");
    assertThat(pod.at("/securityContext/runAsUser").asInt(-1)).isZero();
    assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isFalse();
    assertThat(security.path("allowPrivilegeEscalation").asBoolean()).isTrue();
    assertThat(texts(security.at("/capabilities/add"))).containsExactly("NET_ADMIN", "SYS_ADMIN");
    assertThat(texts(ofKind(objects, "SecurityContextConstraints").path("allowedCapabilities")))
        .containsExactly("NET_ADMIN", "SYS_ADMIN");
    assertThat(pod.path("hostNetwork").asBoolean()).as("for connect and disconnect").isTrue();
    assertThat(ofKind(objects, "SecurityContextConstraints").path("allowHostNetwork").asBoolean())
        .isTrue();
    assertThat(objects.toString())
        .contains("{\"name\":\"DRBD_ACTIONS\",\"value\":\"on\"}", "drbd-agent-actions");
    assertThat(rendered("drbd-agent", " -a security.openshift.io/v1").toString())
        .doesNotContain("DRBD_ACTIONS", "SYS_ADMIN", "drbd-agent-actions");
  }

  /** Network plugins without port ranges silently open only the first port. */
  @ParameterizedTest
  @ValueSource(strings = {"site-recovery", "drbd-agent", "site-manager"})
  void network_policies_open_all_tcp_ports_without_a_range(String chart) throws Exception {
    List<JsonNode> objects = rendered(chart, "");
    assertThat(objects.toString()).doesNotContain("endPort");
    assertThat(ofKind(objects, "NetworkPolicy").at("/spec/egress/1/ports"))
        .isEqualTo(YAML.readTree("[{protocol: TCP}]"));
  }

  @Test
  void strimzis_ingress_listener_is_refused_only_where_it_would_be_created() throws Exception {
    String values = "kafka.bootstrapServers=kafka:9093,strimzi.listener=ingress";
    String chart = Path.of("../helm/site-recovery").toAbsolutePath().toString();
    assertThat(helm.out("template", chart, "--set", values)).doesNotContain("kind: Kafka");
    assertThat(helm.err("template", chart, "--set", values + ",strimzi.create=true"))
        .contains("strimzi.listener=ingress is not supported", "loadbalancer, nodeport or route");
  }

  @Test
  void brokers_are_spread_and_have_resources_and_the_charts_priority() throws Exception {
    // An empty value stands for one that the values of the last release lack.
    String values = " --set strimzi.create=true,strimzi.storageClass=fast,strimzi.memory=null";
    JsonNode pool = ofKind(rendered("site-recovery", values), "KafkaNodePool").path("spec");
    assertThat(pool.at("/resources/requests")).isEqualTo(YAML.readTree("{cpu: 250m, memory: 2Gi}"));
    assertThat(pool.at("/storage/volumes/0/class").asText()).isEqualTo("fast");
    JsonNode pod = pool.at("/template/pod");
    assertThat(pod.path("priorityClassName").asText()).isEqualTo("system-cluster-critical");
    assertThat(pod.at("/topologySpreadConstraints/0/topologyKey").asText())
        .isEqualTo("kubernetes.io/hostname");
    assertThat(pod.at("/topologySpreadConstraints/0/labelSelector/matchLabels"))
        .isEqualTo(YAML.readTree("{strimzi.io/cluster: kafka, strimzi.io/pool-name: brokers}"));
  }

  @Test
  void an_ingress_takes_annotations_and_uses_https_to_a_pod_that_serves_it() throws Exception {
    String ingress = " --set ingress.enabled=true,ingress.host=a.example";
    JsonNode usual = ofKind(rendered("site-manager", ingress), "Ingress");
    assertThat(usual.at("/spec/tls")).isEqualTo(YAML.readTree("[{hosts: [a.example]}]"));
    assertThat(usual.at("/metadata/annotations").toString())
        .contains(
            "backend-protocol\":\"HTTPS", "proxy-ssl-verify\":\"on", "siterecovery-console-tls");
    JsonNode plain = ofKind(rendered("site-manager", ingress + ",allowPlainHttp=true"), "Ingress");
    assertThat(plain.path("metadata").has("annotations")).isFalse();
    assertThat(plain.path("spec").has("tls")).isFalse();
    List<JsonNode> objects =
        rendered("site-manager", ingress + ",certificateSecret=tls,ingress.annotations.ssl=true");
    assertThat(ofKind(objects, "Ingress").at("/metadata/annotations"))
        .isEqualTo(
            YAML.readTree(
                "{ssl: 'true', nginx.ingress.kubernetes.io/backend-protocol: HTTPS, route.openshift.io/termination: reencrypt}"));
    assertThat(ofKind(objects, "Service").at("/spec/ports/0/appProtocol").asText())
        .isEqualTo("https");
  }

  private static JsonNode ofKind(List<JsonNode> objects, String kind) {
    return objects.stream()
        .filter(object -> object.path("kind").asText().equals(kind))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1792Mi, 1792Mi",
    "true, 1792Mi, 3584Mi",
    "true, 3Gi, 3584Mi",
    "true, 4Gi, 4Gi",
    "true, 4000Mi, 4000Mi"
  })
  void many_deployments_raise_the_memory_and_never_lower_it(
      boolean many, String given, String expected) throws Exception {
    String values =
        " --set controlPlane.manyDeployments=%s,controlPlane.memory=%s".formatted(many, given);
    JsonNode resources =
        rendered("site-recovery", values).stream()
            .map(object -> object.at("/spec/template/spec/containers/0"))
            .filter(container -> container.path("name").asText().equals("control-plane"))
            .findFirst()
            .orElseThrow()
            .path("resources");

    assertThat(resources.at("/requests/memory").asText()).isEqualTo(expected);
    assertThat(resources.at("/limits/memory").asText()).isEqualTo(expected);
  }

  @Test
  void every_pod_that_a_failover_needs_leaves_a_failed_node_quickly() throws Exception {
    String values = " --set kafka.bootstrapServers= --set 'tolerations[0].key=own'";
    assertThat(rendered("site-recovery", values))
        .filteredOn(object -> object.path("kind").asText().equals("Deployment"))
        .hasSize(3)
        .allSatisfy(deployment ->
            assertThat(deployment.at("/spec/template/spec/tolerations"))
                .map(one -> one.path("key").asText() + " " + one.path("tolerationSeconds"))
                .containsExactly(
                    "node.kubernetes.io/not-ready 15",
                    "node.kubernetes.io/unreachable 15",
                    "own "));
  }

  private static List<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).toList();
  }

  private static List<JsonNode> rendered(String chart, String more) throws Exception {
    String printed =
        helm.type(
            "helm template it ./charts/%s%s%s 2> /dev/null".formatted(chart, MIN.get(chart), more));
    List<JsonNode> objects = new ArrayList<>();
    try (MappingIterator<JsonNode> all = YAML.readerFor(JsonNode.class).readValues(printed)) {
      all.forEachRemaining(objects::add);
    } catch (IOException e) {
      throw new AssertionError(printed, e);
    }
    return objects;
  }
}
