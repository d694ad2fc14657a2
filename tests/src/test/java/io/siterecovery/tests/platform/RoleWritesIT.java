package io.siterecovery.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.CustomKind;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.crd.Crd;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tests.clusters.EmbeddedCluster;
import io.siterecovery.tests.clusters.TestCluster;
import io.siterecovery.tests.conformance.Access;
import io.siterecovery.tests.conformance.RawApi;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With the shipped roles and policies, no user acts in another's name or for the platform. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("resources")
class RoleWritesIT {

  private static final String HOME = "dr-prod";
  private static final String ADMIN = "admin";
  private static final String DRY_RUN = "?dryRun=All";
  private static final List<String> TENANTS =
      List.of("viewer", "approver", "operator", "tenant-admin");
  private static final List<String> LINKS =
      List.of(
          ApiGroups.ORIGIN,
          ApiGroups.ORIGIN_UID,
          ApiGroups.ALIAS_OF,
          ApiGroups.RUN_UID,
          ApiGroups.CONFIRMATION_UID);
  private static final String OWNER =
      "{metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: gone, uid: gone}]}}";
  private static final String ZONE = path(ResourceKind.PROTECTION_ZONE) + "/prod";
  private static final YAMLMapper YAML = new YAMLMapper();

  private final Vertx vertx = Vertx.vertx();
  private TestCluster cluster;
  private RawApi api;
  private int created;

  TestCluster cluster(Path dir) throws Exception {
    return EmbeddedCluster.start(vertx, "quorum", dir);
  }

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = cluster(dir);
    api = new Access(cluster.administrator(ADMIN)).own(HttpClient.Version.HTTP_1_1);
    install(YAML.readTree("{apiVersion: v1, kind: Namespace, metadata: {name: dr-prod}}"));
    for (Crd crd : Crd.ALL) {
      install(crd.toJson());
    }
    for (String file : List.of("rbac-people", "policy-orders", "policy-zones")) {
      try (MappingIterator<JsonNode> all =
          YAML.readerFor(JsonNode.class)
              .readValues(Path.of("..", "deploy", file + ".yaml").toFile())) {
        for (JsonNode object : all.readAll()) {
          install(object);
        }
      }
    }
    for (String role : TENANTS) {
      bind(role);
    }
    bind("platform-admin");
    String zone =
        "{apiVersion: %s, kind: ProtectionZone, metadata: {name: prod, finalizers: [%s]}, spec: {primary: {name: east}, dr: {name: west}, namespaces: [shop, web]}}"
            .formatted(ResourceKind.PROTECTION_ZONE.apiVersion(), ApiGroups.DEPLOYMENT_FINALIZER);
    eventually(() ->
        write("platform-admin", "POST", path(ResourceKind.PROTECTION_ZONE), zone).code() == 201);
    eventually(() -> write(ADMIN, "PATCH", ZONE + DRY_RUN, OWNER).code() == 403);
    for (ResourceKind kind : requests()) {
      eventually(() -> create(ADMIN, kind, Map.of(ApiGroups.ORDERED_BY, "bob")).code() == 403);
    }
  }

  @AfterAll
  void stop() {
    if (api != null) {
      api.close();
    }
    if (cluster != null) {
      cluster.close();
    }
    vertx.close().await();
  }

  @ParameterizedTest
  @MethodSource("requests")
  void each_role_writes_only_its_requests_and_no_status(ResourceKind kind) throws Exception {
    boolean decision = kind.equals(ResourceKind.RECOVERY_DECISION);
    String object = path(kind, signed(ADMIN, kind));
    for (String role : Stream.concat(TENANTS.stream(), Stream.of("platform-admin")).toList()) {
      boolean creates =
          role.equals("operator")
              || role.equals("tenant-admin")
              || (decision && role.equals("approver"));
      assertThat(create(role, kind, Map.of(ApiGroups.ORDERED_BY, role)).code())
          .as(role)
          .isEqualTo(creates ? 201 : 403);
      assertThat(create(role, kind, Map.of(ApiGroups.ORDERED_BY, "bob")).code())
          .as(role)
          .isEqualTo(403);
      assertThat(write(role, "PATCH", object, "{}").code())
          .as(role)
          .isEqualTo(editors(kind).contains(role) ? 200 : 403);
      assertThat(write(role, "PATCH", object + "/status", "{}").code()).as(role).isEqualTo(403);
    }
  }

  /**
   * An object is restored, unnamed, or attributed. From each of these states, a write keeps the
   * attribution or ends it, so no longer sequence can change it either.
   */
  @ParameterizedTest
  @MethodSource("requests")
  void no_write_attributes_a_request_to_another_user(ResourceKind kind) throws Exception {
    Map<String, String> linked = new HashMap<>(Map.of(ApiGroups.ORDERED_BY, ADMIN));
    LINKS.forEach(link -> linked.put(link, "east/shop/first"));
    for (String role : editors(kind)) {
      for (RawApi.Answer start :
          List.of(
              create(role, kind, Map.of(ApiGroups.ORDERED_BY, "bob", ApiGroups.TAKEN_ON, "chosen")),
              create(role, kind, Map.of(ApiGroups.ORDERED_BY, "bob", ApiGroups.TAKEN_ON, "")),
              create(role, kind, Map.of()),
              signed(ADMIN, kind),
              create(ADMIN, kind, linked))) {
        String object = path(kind, start);
        List<String> before = attribution(start);
        assertThat(before).doesNotContain("bob");
        for (String edit : edits(start.json().at("/metadata/uid").asText())) {
          RawApi.Answer after = write(role, "PATCH", object + DRY_RUN, edit);
          if (after.code() != 403) {
            assertThat(after.code()).as(after.text()).isEqualTo(200);
            assertThat(attribution(after)).as("%s writes %s", role, edit).isIn(before, List.of());
          }
        }
      }
    }
  }

  @Test
  void a_request_can_still_be_accepted_cancelled_and_replaced() throws Exception {
    RawApi.Answer run = signed("operator", ResourceKind.RECOVERY_RUN);
    for (String edit :
        List.of(
            annotate(ApiGroups.TAKEN_ON, run.json().at("/metadata/uid").toString()),
            "{spec: {cancel: true}}",
            annotate(ApiGroups.TAKEN_ON, "null"),
            "{metadata: {annotations: null}}")) {
      assertThat(write("tenant-admin", "PATCH", path(ResourceKind.RECOVERY_RUN, run), edit).code())
          .as(edit)
          .isEqualTo(200);
    }
  }

  @Test
  void nobody_adds_an_approval_to_the_failover_of_another_user() throws Exception {
    for (ResourceKind kind : List.of(ResourceKind.FAILOVER, ResourceKind.ALIAS_FAILOVER)) {
      assertThat(
              write("operator", "PATCH", path(kind, signed(ADMIN, kind)), "{spec: {reprotect: {}}}")
                  .text())
          .contains("cannot be added or removed");
    }
  }

  @Test
  void nobody_changes_the_report_of_a_finished_run() throws Exception {
    String run = path(ResourceKind.RECOVERY_RUN, signed(ADMIN, ResourceKind.RECOVERY_RUN));
    assertThat(write("operator", "PATCH", run, "{spec: {unattended: true}}").code()).isEqualTo(200);
    assertThat(write(ADMIN, "PATCH", run + "/status", "{status: {state: Completed}}").code())
        .isEqualTo(200);
    assertThat(write("operator", "PATCH", run, "{spec: {unattended: null}}").text())
        .contains("part of its report");
    assertThat(write("operator", "PATCH", run, "{spec: {release: true}}").code()).isEqualTo(200);
  }

  @Test
  void no_tenant_writes_what_the_platform_decides() throws Exception {
    for (String role : TENANTS) {
      assertThat(
              List.of(
                  write(
                      role,
                      "PATCH",
                      "/api/v1/namespaces/" + HOME,
                      annotate(ApiGroups.REPLACED_SITES, "null")),
                  write(
                      role,
                      "PATCH",
                      "/api/v1/namespaces/" + HOME + "/secrets/primary-kubeconfig",
                      "{}"),
                  write(role, "PATCH", path(ResourceKind.GROUP_OWNERSHIP) + "/web", "{}"),
                  write(role, "POST", path(ResourceKind.PROTECTION_ZONE), "{}"),
                  write(role, "PATCH", ZONE + "/status", "{}"),
                  write(role, "PATCH", ZONE, OWNER),
                  write(role, "PATCH", ZONE, "{spec: {primary: {name: west}, dr: {name: east}}}"),
                  write(role, "DELETE", ZONE, "{}")))
          .as(role)
          .extracting(RawApi.Answer::code)
          .containsOnly(403);
    }
    assertThat(write("tenant-admin", "PATCH", ZONE, "{spec: {historyLimit: 5}}").code())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{spec: {namespaces: [shop, payroll]}}",
        "{spec: {namespaces: null}}",
        "{spec: {primary: {clusterId: cluster-of-another-tenant}}}",
        "{spec: {dr: {clusterId: cluster-of-another-tenant}}}",
        "{metadata: {annotations: {siterecovery.trilio.io/force-removal: 'true'}}}",
        "{metadata: {annotations: {siterecovery.trilio.io/remove-namespace: 'true'}}}",
        "{spec: {linstor: {namespace: linstor-of-another-tenant}}}",
        "{spec: {linstor: {cluster: dr}}}",
        "{spec: {linstor: {service: 'https:linstor-controller:3371'}}}",
        "{spec: {linstor: {url: 'http://linstor-controller.another-tenant.svc:3370'}}}",
        "{metadata: {finalizers: null}}",
        "{metadata: {finalizers: [siterecovery.trilio.io/deployment, example.com/forever]}}"
      })
  void only_the_platform_extends_a_deployment_or_prepares_its_removal(String edit)
      throws Exception {
    assertThat(write("tenant-admin", "PATCH", ZONE + DRY_RUN, edit).text())
        .contains("platform administrator");
    assertThat(write("platform-admin", "PATCH", ZONE + DRY_RUN, edit).code()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{spec: {namespaces: [web]}}",
        "{spec: {namespaces: [web, shop]}}",
        "{spec: {linstor: {testSpacePercent: 20}}}",
        "{metadata: {annotations: {siterecovery.trilio.io/cordoned: audit}}}"
      })
  void a_tenant_administrator_edits_the_rest_of_the_zone(String edit) throws Exception {
    assertThat(write("tenant-admin", "PATCH", ZONE + DRY_RUN, edit).code()).isEqualTo(200);
  }

  static List<ResourceKind> requests() {
    return List.copyOf(CustomKind.with(CustomKind.Trait.REQUEST));
  }

  private static List<String> editors(ResourceKind kind) {
    return kind.equals(ResourceKind.RECOVERY_DECISION)
        ? List.of("tenant-admin")
        : List.of("operator", "tenant-admin");
  }

  /** The name that the control plane believes, and the links that it follows from there. */
  private static List<String> attribution(RawApi.Answer response) throws IOException {
    CustomResourceFact fact =
        ResponseFacts.customResource(KubernetesJson.object((ObjectNode) response.json()));
    Map<String, String> annotations = fact.meta().annotations();
    return RequestPolicy.isRestored(fact) || !annotations.containsKey(ApiGroups.ORDERED_BY)
        ? List.of()
        : Stream.concat(Stream.of(ApiGroups.ORDERED_BY), LINKS.stream())
            .map(key -> annotations.getOrDefault(key, ""))
            .toList();
  }

  private static List<String> edits(String uid) {
    List<String> edits = new ArrayList<>(List.of(annotate(ApiGroups.TAKEN_ON, "'" + uid + "'")));
    Stream.concat(Stream.of(ApiGroups.ORDERED_BY, ApiGroups.TAKEN_ON), LINKS.stream())
        .forEach(key -> edits.addAll(List.of(annotate(key, "null"), annotate(key, "bob"))));
    return edits;
  }

  private static String annotate(String key, String value) {
    return "{metadata: {annotations: {%s: %s}}}".formatted(key, value);
  }

  private RawApi.Answer signed(String user, ResourceKind kind) throws Exception {
    return create(user, kind, Map.of(ApiGroups.ORDERED_BY, user));
  }

  /** Asks for a UID, which the API server must ignore. */
  private RawApi.Answer create(String user, ResourceKind kind, Map<String, String> annotations)
      throws Exception {
    String spec =
        switch (kind.kind()) {
          case "TestFailover" -> "protectionGroupRef: {name: web}";
          case "RecoveryRun" -> "plan: shop, targetCluster: dr";
          case "RecoveryDecision" -> "run: r, runUid: u, step: s, attempt: 1, action: Approve";
          default -> "protectionGroup: web, targetCluster: dr";
        };
    return write(
        user,
        "POST",
        path(kind),
        "{apiVersion: %s, kind: %s, metadata: {name: r%d, uid: chosen, annotations: %s}, spec: {%s}}"
            .formatted(
                kind.apiVersion(),
                kind.kind(),
                ++created,
                RawApi.JSON.writeValueAsString(annotations),
                spec));
  }

  private RawApi.Answer write(String user, String method, String path, String yaml)
      throws Exception {
    return api.write(
        method,
        path,
        method.equals("PATCH") ? "application/merge-patch+json" : "application/json",
        RawApi.JSON.writeValueAsBytes(YAML.readTree(yaml)),
        user.equals(ADMIN) ? new String[0] : new String[] {"Impersonate-User", user});
  }

  private void bind(String role) throws Exception {
    install(
        YAML.readTree(
            ("{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: %1$s, namespace: dr-prod},"
                    + " roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: siterecovery-%1$s},"
                    + " subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: %1$s}]}")
                .formatted(role)));
  }

  private void install(JsonNode object) throws Exception {
    String version = object.path("apiVersion").asText();
    String plural =
        object.path("kind").asText().toLowerCase(Locale.ROOT).replaceFirst("y$", "ie") + "s";
    RawApi.Answer response =
        api.post(
            (version.contains("/") ? "/apis/" : "/api/")
                + version
                + (object.path("metadata").has("namespace") ? "/namespaces/" + HOME : "")
                + "/"
                + plural,
            object.toString());
    assertThat(response.code()).as(response.text()).isEqualTo(201);
  }

  private static String path(ResourceKind kind) {
    return "/apis/%s/namespaces/%s/%s".formatted(kind.apiVersion(), HOME, kind.plural());
  }

  private static String path(ResourceKind kind, RawApi.Answer object) throws IOException {
    assertThat(object.code()).as(object.text()).isEqualTo(201);
    return path(kind) + "/" + object.json().at("/metadata/name").asText();
  }

  private static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }
}
