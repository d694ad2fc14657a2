package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.adapter.RequesterPolicyCheck;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.crd.Crd;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Failover or TestFailover names its true orderer, or none. */
@Tag("resources")
class OrdererPolicyIT {

  private static final String MARK =
      "/metadata/annotations/" + JsonPatch.escape(ApiGroups.ORDERED_BY);

  @TempDir Path dir;

  private final Vertx vertx = Vertx.vertx();
  private KubernetesApiServer server;

  @BeforeEach
  void start() throws Exception {
    server = KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("quorum", dir, 0));
    try (KubernetesCluster admin = as("admin")) {
      for (Crd crd : Crd.ALL) {
        get(
            admin.create(
                ResourceKind.CUSTOM_RESOURCE_DEFINITION, KubernetesJson.object(crd.toJson())));
      }
      for (FencePolicy.PolicyObject policy : OrdererPolicy.of(OrdererPolicy.CENTRAL, List.of())) {
        get(admin.create(policy.kind(), KubernetesJson.object(policy.object())));
      }
    }
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
    get(vertx.close());
  }

  @Test
  void a_request_in_the_name_of_another_user_is_refused() throws Exception {
    try (KubernetesCluster ada = as("ada");
        KubernetesCluster bob = as("bob")) {
      request(ada, "hers", "ada");
      request(ada, "unnamed", null);
      assertThatThrownBy(() -> request(bob, "his", "ada"))
          .hasMessageContaining("names ada, but you are bob");
      assertThatThrownBy(() -> request(bob, "copied", "ada", ResourceKind.ALIAS_FAILOVER))
          .hasMessageContaining("names ada, but you are bob");
    }
  }

  @Test
  void a_test_in_the_name_of_another_user_is_refused() throws Exception {
    try (KubernetesCluster ada = as("ada");
        KubernetesCluster bob = as("bob")) {
      request(ada, "hers", "ada", ResourceKind.TEST_FAILOVER);
      assertThatThrownBy(() -> request(bob, "his", "ada", ResourceKind.TEST_FAILOVER))
          .hasMessageContaining("names ada, but you are bob");
    }
  }

  /** It covers failovers only, and their names stay reliable. */
  @Test
  void a_policy_of_the_last_release_guarantees_the_orderers_of_failovers() throws Exception {
    try (KubernetesCluster admin = as("admin")) {
      assertThat(vouches(admin, ResourceKind.TEST_FAILOVER)).isTrue();
      JsonPatch older = JsonPatch.create().remove("/spec/matchConstraints/resourceRules/2");
      get(admin.patch(ResourceKind.ADMISSION_POLICY, "", OrdererPolicy.CENTRAL, older));
      assertThat(vouches(admin, ResourceKind.TEST_FAILOVER)).isFalse();
      assertThat(vouches(admin, ResourceKind.FAILOVER)).isTrue();
    }
  }

  private static boolean vouches(KubernetesCluster cluster, ResourceKind kind) throws Exception {
    return get(RequesterPolicyCheck.read(cluster, OrdererPolicy.CENTRAL, kind)).isPresent();
  }

  @Test
  void the_requester_of_a_failover_cannot_be_changed() throws Exception {
    try (KubernetesCluster ada = as("ada");
        KubernetesCluster bob = as("bob")) {
      request(ada, "hers", "ada");
      request(ada, "unnamed", null);
      for (String taken : List.of("hers", "unnamed")) {
        assertThatThrownBy(() -> patch(bob, taken, JsonPatch.create().add(MARK, "bob")))
            .hasMessageContaining("names bob");
      }
      patch(bob, "hers", JsonPatch.create().add("/spec/cancel", true));
    }
  }

  @Test
  void a_backup_is_restored_with_the_names_of_others() throws Exception {
    try (KubernetesCluster velero = as("velero")) {
      ObjectNode request = request("restored", "ada", ResourceKind.FAILOVER);
      request.withObject("/metadata/annotations").put(ApiGroups.TAKEN_ON, "its former uid");
      get(velero.create(ResourceKind.FAILOVER, KubernetesJson.object(request)));
    }
  }

  /** Creates the order like kubectl, without an orderer. */
  @Test
  void where_the_api_server_adds_the_requester_each_failover_has_one() throws Exception {
    try (KubernetesCluster admin = as("admin");
        KubernetesCluster ada = as("ada")) {
      Path manifest = Path.of("..", "deploy", "policy-orders-of-all.yaml");
      try (MappingIterator<ObjectNode> documents =
          new YAMLMapper().readerFor(ObjectNode.class).readValues(manifest.toFile())) {
        for (ObjectNode policy : documents.readAll()) {
          String kind = policy.path("kind").asText();
          String plural = kind.toLowerCase(Locale.ROOT).replaceFirst("policy$", "policies");
          get(
              admin.create(
                  new ResourceKind(
                      "admissionregistration.k8s.io",
                      "v1",
                      kind,
                      plural.endsWith("binding") ? plural + "s" : plural,
                      false),
                  KubernetesJson.object(policy)));
        }
      }
      request(ada, "applied", null);
      request(ada, "named", "ada");
      for (String name : List.of("applied", "named")) {
        GenericKubernetesResource made =
            get(admin.get(ResourceKind.FAILOVER, "default", name)).orElseThrow();
        assertThat(made.getMetadata().getAnnotations())
            .containsEntry(ApiGroups.ORDERED_BY, "ada")
            .containsEntry("note", "x");
      }
    }
  }

  private KubernetesCluster as(String user) throws Exception {
    String kubeconfig = server.kubeconfig(user, "system:masters");
    return KubernetesCluster.of(
        vertx,
        "quorum",
        KubeconfigReader.read(kubeconfig.getBytes(StandardCharsets.UTF_8)),
        Duration.ofSeconds(30),
        null);
  }

  private static void patch(KubernetesCluster user, String name, JsonPatch patch) throws Exception {
    get(user.patch(ResourceKind.FAILOVER, "default", name, patch));
  }

  private static void request(KubernetesCluster user, String name, String by) throws Exception {
    request(user, name, by, ResourceKind.FAILOVER);
  }

  private static void request(KubernetesCluster user, String name, String by, ResourceKind kind)
      throws Exception {
    get(user.create(kind, KubernetesJson.object(request(name, by, kind))));
  }

  private static ObjectNode request(String name, String by, ResourceKind kind) {
    ObjectNode request = KubernetesJson.mapper().createObjectNode();
    request.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    ObjectNode metadata = request.putObject("metadata");
    metadata.put("name", name).put("namespace", "default");
    // Another annotation, so that a patch finds a place for one.
    ObjectNode annotations = metadata.putObject("annotations").put("note", "x");
    if (by != null) {
      annotations.put(ApiGroups.ORDERED_BY, by);
    }
    ObjectNode spec = request.putObject("spec");
    if (kind.equals(ResourceKind.TEST_FAILOVER)) {
      spec.putObject("protectionGroupRef").put("name", "web");
    } else {
      spec.put("protectionGroup", "web").put("targetCluster", "dr");
    }
    return request;
  }
}
