package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.common.OnboardingTls;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tests.conformance.Target;
import io.siterecovery.tests.install.HelmCli.Release;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Installs the charts with the real helm on an API server that refuses everything that a real one
 * refuses.
 */
@Tag("charts")
class ChartsIT {

  private static final String CHARTS = Path.of("..", "charts").toAbsolutePath().toString() + "/";
  private static final List<String> MIN =
      List.of("kafka.bootstrapServers=kafka:9093", "clusterName=cluster1");

  @TempDir static Path dir;
  private static Vertx vertx;
  private static KubernetesApiServer server;
  private static Target cluster;
  private static String kubeconfig;
  private static HelmCli helm;

  @BeforeAll
  static void start() throws Exception {
    vertx = Vertx.vertx();
    server = KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("cluster1", dir, 0));
    kubeconfig = server.kubeconfig("admin", "system:masters");
    cluster = new Target(kubeconfig, dir.resolve("kubectl"));
    helm = HelmCli.of(Release.HELM_3, dir, kubeconfig);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
    server.close();
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  private static String least(String chart) {
    return MIN.get(chart.equals("site-recovery") ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"site-recovery", "drbd-agent"})
  void install_and_uninstall_keep_every_definition(String chart) throws Exception {
    String namespace = chart + "-system";
    String[] release = {chart, CHARTS + chart, "-n", namespace, "--set", least(chart)};
    // {@code helm lint} has no cluster, so the agents' chart cannot read the cluster's
    // identity.
    String lookedUp = chart.equals("drbd-agent") ? ",siteId=01234567-89a" : "";
    helm.out("lint", "--strict", CHARTS + chart, "--set", least(chart) + lookedUp);
    helm.out(with(release, "install", "--create-namespace"));
    String manifest = helm.out("get", "manifest", chart, "-n", namespace);
    assertThat(cluster.kubectl().apply(manifest, "--dry-run=server", "--validate=strict"))
        .satisfies(applied -> assertThat(applied.err()).doesNotContain("unknown field"))
        .satisfies(applied -> assertThat(applied.exit()).as(applied.err()).isZero());
    assertThat(manifest).doesNotContain("namespace: site-recovery\n");

    helm.out("uninstall", chart, "-n", namespace);
    assertThat(cluster.kubectl().out("get", "crds", "-o", "name"))
        .contains("protectiongroups.siterecovery.trilio.io")
        .contains("drlinstorfailovers.dr.linstor.io");
    // The definitions stay, and belong to the release of that name when it is installed again.
    helm.out(with(release, "install"));
    helm.out("uninstall", chart, "-n", namespace);
    cluster.kubectl().out("delete", "crds", "--all");
  }

  @Test
  void the_web_page_is_installed_as_documented_and_has_no_credential() throws Exception {
    String[] release = {"site-manager", CHARTS + "site-manager", "-n", "page"};
    String tls =
        "certificateSecret=tls,api.caSecret=api,oidc.issuer=https://b.example,"
            + "oidc.clientId=kubernetes,oidc.clientSecret=c,oidc.caSecret=d";
    String ingress = ",ingress.enabled=true,ingress.host=a.example,ingress.tlsSecret=b";
    helm.out("lint", "--strict", CHARTS + "site-manager", "--set", tls + ingress);
    helm.out(with(release, "install", "--create-namespace"));
    helm.out(with(release, "upgrade", "--set", tls));
    String manifest = helm.out("get", "manifest", "site-manager", "-n", "page");
    assertThat(cluster.kubectl().apply(manifest, "--dry-run=server", "--validate=strict"))
        .satisfies(applied -> assertThat(applied.err()).doesNotContain("unknown field"))
        .satisfies(applied -> assertThat(applied.exit()).as(applied.err()).isZero());
    assertThat(manifest).contains("automountServiceAccountToken: false");
    helm.out("uninstall", "site-manager", "-n", "page");
  }

  @Test
  void the_commands_of_the_pages_install_upgrade_roll_back_and_uninstall() throws Exception {
    PrintedCommands install = PrintedCommands.of("docs/install/install.md");
    PrintedCommands upgrade = PrintedCommands.of("docs/guides/upgrade.md");
    PrintedCommands uninstall = PrintedCommands.of("docs/install/uninstall.md");
    List<String> lines = new ArrayList<>();
    for (String chart : List.of("site-recovery ", "drbd-agent ")) {
      lines.add(
          install
              .startingWith("helm install " + chart)
              .getFirst()
              .replaceFirst(" --kube-context \\S+", ""));
      lines.addAll(upgrade.startingWith("helm upgrade " + chart));
      lines.addAll(uninstall.startingWith("helm uninstall " + chart));
      // The other chart belongs on another cluster, and has the same definitions.
      lines.add("kubectl delete crds --all");
    }
    lines.addAll(
        lines.indexOf("helm uninstall site-recovery -n site-recovery"),
        upgrade.startingWith("helm rollback "));
    for (String line : lines) {
      helm.type(line);
    }
  }

  /** A Deployment's selector is immutable: with another one, no upgrade would work. */
  @Test
  void selectors_are_those_of_the_last_release() throws Exception {
    List<String> selectors = new ArrayList<>(selectors("site-recovery", ""));
    selectors.addAll(selectors("drbd-agent", ",siteId=01234567-89a"));
    Path released = Path.of("src/test/resources/released/selectors.txt");
    if (Boolean.getBoolean("released.write")) {
      Files.write(released, selectors);
    }
    assertThat(selectors).containsAll(Files.readAllLines(released));
  }

  private static List<String> selectors(String chart, String more) throws Exception {
    String printed = helm.out("template", "it", CHARTS + chart, "--set", least(chart) + more);
    // Helm also reports links in the chart.
    String objects = printed.replaceAll("(?m)^walk.go.*$", "");
    List<String> selectors = new ArrayList<>();
    try (MappingIterator<JsonNode> all =
        new YAMLMapper().readerFor(JsonNode.class).readValues(objects)) {
      while (all.hasNext()) {
        JsonNode object = all.next();
        JsonNode selector = object.at("/spec/selector/matchLabels");
        String kind = object.path("kind").asText();
        if (List.of("Deployment", "DaemonSet", "StatefulSet").contains(kind)) {
          selectors.add(kind + " " + object.at("/metadata/name").asText() + " " + selector);
        }
      }
    }
    return selectors;
  }

  /** It applies on the server's side, unlike Helm 3. */
  @Test
  void helm_4_installs_upgrades_and_uninstalls() throws Exception {
    HelmCli newer = HelmCli.of(Release.HELM_4, dir, kubeconfig);
    String[] release = {
      "four", CHARTS + "site-recovery", "-n", "four", "--set", least("site-recovery")
    };
    newer.out(with(release, "install", "--create-namespace"));
    String get = "jsonpath={.spec.replicas} {.metadata.managedFields[*].operation}";
    assertThat(deployment("four", get)).isEqualTo("2 Apply");
    newer.out(with(release, "upgrade", "--set", "controlPlane.replicas=3"));
    assertThat(deployment("four", get)).isEqualTo("3 Apply");
    newer.out("uninstall", "four", "-n", "four");
    cluster.kubectl().out("delete", "crds", "--all");
  }

  private static String deployment(String namespace, String output) {
    return cluster
        .kubectl()
        .out("get", "deployment", "control-plane", "-n", namespace, "-o", output);
  }

  /** Checked by hand against the definitions of Strimzi 0.48 and 1.2. */
  @Test
  void kafka_on_strimzi_is_created_only_if_it_is_asked_for() throws Exception {
    String[] release = {"kafka", CHARTS + "site-recovery", "--set", least("site-recovery")};
    assertThat(helm.out(with(release, "template"))).doesNotContain("strimzi");
    assertThat(helm.out(with(release, "template", "--set", "strimzi.create=true")))
        .contains("kind: KafkaNodePool", "value: \"^(dr-|site-).*\"")
        .contains("secretKeyRef: {name: tenant-manager-kafka, key: password}");
    assertThat(
            helm.out(
                with(
                    release,
                    "template",
                    "--set",
                    "strimzi.create=true,strimzi.listener=nodeport,"
                        + "strimzi.alternativeNames={10.0.0.1,n2}")))
        .contains("{bootstrap: {alternativeNames: [\"10.0.0.1\",\"n2\"]}}");
  }

  @Test
  void the_broker_is_included_only_without_another_kafka() throws Exception {
    assertThat(rendered("site-recovery"))
        .doesNotContain("broker-connection", "siterecovery-broker");
    assertThat(helm.out("template", CHARTS + "site-recovery", "-n", "dr"))
        .contains("value: \"broker.dr.svc:9093\"", "secretName: broker-connection", "port: 9094")
        .containsPattern("KAFKA_REPLICATION\n +value: \"1\"");
  }

  @Test
  void tokens_travel_over_verified_tls_and_each_rendering_is_the_same() throws Exception {
    String[] monitored = {"--set", "monitoring.objects=Always"};
    String api = rendered("site-recovery", monitored).replaceAll("(?m)^walk.go.*$", "");
    assertThat(api)
        .contains("args: [--issue-certificates]", "appProtocol: https")
        .contains("path: /readyz, port: http, scheme: HTTPS")
        .isEqualTo(rendered("site-recovery", monitored).replaceAll("(?m)^walk.go.*$", ""));
    for (String url : List.of("https://tenant-manager:8080", "http://tenant-manager:8080")) {
      assertThat(rendered("site-manager", "--set", "api.url=" + url))
          .contains("value: \"https://tenant-manager:8080\"", "scheme: HTTPS")
          .contains("secretName: " + OnboardingTls.CA_SECRET + "}")
          .contains("secretName: siterecovery-console-tls");
    }
    assertThat(rendered("site-manager", "--set", "api.url=https://dr.example,certificateSecret=a"))
        .doesNotContain("secretName: siterecovery", "LOOPBACK_HOST");
  }

  @Test
  void only_listed_namespaces_reach_the_ports_that_prometheus_scrapes() throws Exception {
    String values = "monitoring.objects=Always,networkPolicy.metricsNamespaces={own}";
    ObjectNode objects = JsonNodeFactory.instance.objectNode();
    for (JsonNode one : parsed(rendered("site-recovery", "--set", values))) {
      objects.set(one.path("kind").asText() + " " + one.at("/metadata/name").asText(), one);
    }
    for (String component : List.of("control-plane", "tenant-manager")) {
      JsonNode scraped = objects.path("ServiceMonitor " + component).at("/spec/endpoints/0/port");
      List<JsonNode> ports =
          objects
              .path("Deployment " + component)
              .at("/spec/template/spec/containers/0/ports")
              .valueStream()
              .filter(port -> port.path("name").equals(scraped))
              .map(port -> port.path("containerPort"))
              .toList();
      assertThat(objects.path("NetworkPolicy " + component).at("/spec/ingress"))
          .as(component)
          .filteredOn(rule -> rule.findValues("port").containsAll(ports))
          .singleElement()
          .extracting(rule -> rule.findPath("values").toString())
          .isEqualTo("[\"dr\",\"monitoring\",\"openshift-user-workload-monitoring\",\"own\"]");
    }
  }

  private static List<JsonNode> parsed(String rendered) throws IOException {
    try (MappingIterator<JsonNode> all =
        new YAMLMapper()
            .readerFor(JsonNode.class)
            .readValues(rendered.replaceAll("(?m)^walk.go.*$", ""))) {
      return all.readAll();
    }
  }

  @Test
  void the_test_alert_is_a_rule_of_its_own_and_only_on_request() throws Exception {
    String monitored = "monitoring.objects=Always";
    assertThat(rendered("site-recovery", "--set", monitored)).doesNotContain("SiteRecoveryTest\n");
    String rules =
        rendered(
            "site-recovery",
            "--set",
            monitored + ",monitoring.testAlert=true",
            "-s",
            "templates/monitoring.yaml");
    assertThat(parsed(rules))
        .flatMap(object -> object.at("/spec/groups").findValuesAsText("alert"))
        .contains("SiteRecoveryTest", "SiteRecoverySiteDown");
  }

  @Test
  void openshift_without_user_workload_monitoring_is_warned() throws Exception {
    cluster
        .kubectl()
        .apply(
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: clusterversions.config.openshift.io}
            spec:
              group: config.openshift.io
              scope: Cluster
              names: {kind: ClusterVersion, plural: clusterversions}
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
            """);
    String preview =
        "helm install it ./charts/site-recovery --dry-run=server | sed -n '/^NOTES:/,$p'";
    assertThat(helm.type(preview)).contains("user workload monitoring is off");
    helm.type("kubectl create namespace openshift-monitoring");
    helm.type(
        PrintedCommands.of("docs/install/openshift.md")
            .startingWith("kubectl -n openshift-monitoring create")
            .getFirst());
    assertThat(helm.type(preview))
        .contains("is starting")
        .doesNotContain("user workload monitoring");
    cluster.kubectl().out("delete", "crds", "--all");
  }

  /** A variable would keep its value until the pod is made again. */
  @Test
  void logins_to_kafka_are_mounted_so_that_they_can_be_replaced() throws Exception {
    String certificates = "kafka.securityProtocol=SSL,kafka.caSecret=brokers";
    assertThat(rendered("site-recovery", "--set", certificates))
        .contains("name: login\n          secret: {secretName: control-plane-kafka}")
        .contains("name: login\n          secret: {secretName: tenant-manager-kafka}")
        .contains("name: kafka\n          secret: {secretName: brokers}")
        .contains("value: /etc/site-recovery/login")
        .doesNotContain("key: password");
    assertThat(rendered("drbd-agent"))
        .contains("name: login\n          secret: {secretName: drbd-agent-kafka}")
        .doesNotContain("key: password");
    assertThat(rendered("site-recovery", "--set", "kafka.securityProtocol=PLAINTEXT"))
        .doesNotContain("name: login", "LOGIN_DIR");
  }

  /** Checked by hand against OpenShift's definition, which requires each of these fields. */
  @Test
  void openshift_gets_pods_that_its_security_context_constraints_admit() throws Exception {
    String[] openshift = {"--api-versions", "security.openshift.io/v1"};
    assertThat(rendered("site-recovery", openshift)).doesNotContain("runAsUser");
    assertThat(rendered("site-manager", openshift)).doesNotContain("runAsUser");
    String agent = rendered("drbd-agent", openshift);
    assertThat(agent)
        .contains("seLinuxOptions:\n          type: spc_t")
        .contains("users: [\"system:serviceaccount:dr:drbd-agent\"]")
        .contains("seLinuxContext: {type: RunAsAny}", "allowPrivilegedContainer: false")
        .contains("allowHostDirVolumePlugin:", "allowHostIPC:", "allowHostNetwork: false")
        .contains("allowHostPID:", "allowHostPorts:", "allowedCapabilities:")
        .contains("defaultAddCapabilities:", "priority:", "requiredDropCapabilities:")
        .contains("readOnlyRootFilesystem: true", "volumes: [");
    assertThat(rendered("drbd-agent")).doesNotContain("spc_t", "openshift.io/v1\nkind");
  }

  @Test
  void the_startup_taint_has_its_policy_where_kubernetes_supports_it() throws Exception {
    String policy = "policyName: startup-taint.siterecovery.trilio.io";
    assertThat(rendered("drbd-agent", "--kube-version", "1.30.0")).contains(policy);
    assertThat(rendered("drbd-agent", "--kube-version", "1.29.0")).doesNotContain(policy);
  }

  @Test
  void the_drbd_operator_adapts_to_the_cluster_and_refuses_wrong_ports() throws Exception {
    String chart = CHARTS + "drbd-operator";
    helm.out("lint", "--strict", chart);
    assertThat(helm.out("template", chart, "-n", "dr", "--kube-version", "1.30.0"))
        .contains("== 'system:serviceaccount:dr:drbd-operator'")
        .doesNotContain("namespace: site-recovery\n", "openshift", "secrets");
    assertThat(helm.out("template", chart, "--kube-version", "1.29.0"))
        .doesNotContain("kind: ValidatingAdmissionPolicy");
    assertThat(helm.out("template", chart, "--api-versions", "security.openshift.io/v1"))
        .contains("system:openshift:scc:privileged")
        .doesNotContain("runAsUser: 65532");
    assertThat(helm.out("template", chart))
        .contains("kind: PriorityClass", "value: \"drbd-holder\"", "cpu: 200m")
        // The root is read-only, and drbdmeta's lock directory depends on its version.
        .contains("mountPath: /run/lock}", "mountPath: /run/drbd}");
    assertThat(
            helm.out(
                "template",
                chart,
                "--set",
                "holder.image=public/sleep:1,holder.imagePullSecrets={a,b},holder.priorityClassName=own"))
        .contains("value: \"public/sleep:1\"", "value: \"a,b\"", "value: \"own\"")
        .doesNotContain("kind: PriorityClass");
    assertThat(helm.err("template", chart, "--set", "ports.first=7500,ports.last=7100"))
        .contains("swap them");
    assertThat(helm.err("template", chart, "--set", "ports.first=80")).contains("7000");
    assertThat(helm.err("template", chart, "--set", "syncRate.min=200")).contains("lower it");
  }

  @Test
  void cilium_lets_pods_call_the_api_server() throws Exception {
    for (String chart : List.of("site-recovery", "drbd-agent", "site-manager")) {
      assertThat(rendered(chart)).doesNotContain("cilium.io/v2");
      assertThat(rendered(chart, "--api-versions", "cilium.io/v2/CiliumNetworkPolicy"))
          .as(chart)
          .contains("toEntities: [cluster, kube-apiserver]");
    }
  }

  @Test
  void gke_counts_pods_of_the_systems_priority_classes() throws Exception {
    for (String chart : List.of("site-recovery", "drbd-agent")) {
      assertThat(rendered(chart)).doesNotContain("kind: ResourceQuota");
      assertThat(rendered(chart, "--kube-version", "v1.33.5-gke.1080000"))
          .contains("kind: ResourceQuota")
          .containsPattern("values: \\[system-(cluster|node)-critical]");
      // Argo CD cuts the version off after its three numbers.
      assertThat(rendered(chart, "--api-versions", "networking.gke.io/v1"))
          .contains("kind: ResourceQuota");
      assertThat(rendered(chart, "--set", "priorityClassName=null"))
          .doesNotContain("priorityClassName: system");
    }
  }

  @Test
  void a_chart_without_its_linked_files_says_so() throws Exception {
    Path copy = dir.resolve("fetched");
    try (Stream<Path> files = Files.walk(Path.of(CHARTS, "site-recovery").toRealPath())) {
      Path chart = Path.of(CHARTS, "site-recovery").toRealPath();
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = copy.resolve(chart.relativize(file).toString());
        Files.createDirectories(target.getParent());
        Files.copy(file, target);
      }
    }
    assertThat(helm.err("template", copy.toString(), "--set", least("site-recovery")))
        .contains("rbac-quorum.yaml is missing", "helm package");
  }

  private static String rendered(String chart, String... more) throws Exception {
    String values = least(chart) + (chart.equals("drbd-agent") ? ",siteId=01234567-89a" : "");
    String[] release = {chart, CHARTS + chart, "-n", "dr"};
    return helm.out(
        chart.equals("site-manager")
            ? with(release, "template", more)
            : with(release, "template", append(more, "--set", values)));
  }

  @Test
  void a_misspelt_value_is_refused_by_its_name() throws Exception {
    assertThat(helm.err("template", CHARTS + "site-recovery", "--set", "controlPlane.replica=3"))
        .contains("replica is not allowed");
  }

  @Test
  void a_missing_value_is_named_with_what_to_type() throws Exception {
    for (String other :
        List.of("strimzi.create=true", "kafka.caSecret=ca", "kafka.securityProtocol=SSL")) {
      assertThat(helm.err("template", CHARTS + "site-recovery", "--set", other))
          .contains("--set kafka.bootstrapServers=");
    }
    assertThat(
            helm.err("template", CHARTS + "site-recovery", "--set", "broker.serviceType=ClusterIP"))
        .contains("broker.address is missing");
    assertThat(helm.err("template", CHARTS + "drbd-agent", "--set", "clusterName=c"))
        .contains("kubectl get namespace kube-system");
  }

  private static String[] append(String[] some, String... more) {
    return Stream.of(some, more).flatMap(Arrays::stream).toArray(String[]::new);
  }

  private static String[] with(String[] release, String verb, String... more) {
    return Stream.of(new String[] {verb}, release, more)
        .flatMap(Arrays::stream)
        .toArray(String[]::new);
  }
}
