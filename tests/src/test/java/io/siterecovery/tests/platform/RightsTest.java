package io.siterecovery.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.watchers.core.WatchedKind;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The ClusterRoles in deploy/ grant only rights that are known to be needed. End-to-end tests show
 * that they are sufficient, because the control plane has no others there.
 */
class RightsTest {

  private static final String QUORUM = "rbac-quorum.yaml";
  private static final String WORKLOAD = "rbac-workload.yaml";
  private static final String NETWORK = "rbac-network.yaml";
  private static final Set<String> VERBS =
      Set.of("get", "list", "watch", "create", "patch", "delete");

  /**
   * Calls to paths that are not objects: LINSTOR's API, and subresources of KubeVirt and OpenShift.
   */
  private static final Set<String> CALLS =
      Set.of(
          "/services/proxy",
          "route.openshift.io/routes/custom-host",
          "subresources.kubevirt.io/virtualmachineinstances/filesystemlist",
          "subresources.kubevirt.io/virtualmachines/start",
          "subresources.kubevirt.io/virtualmachineinstances/freeze",
          "subresources.kubevirt.io/virtualmachineinstances/unfreeze");

  /** An account that creates namespaces for tests can delete no others. */
  @Test
  void only_a_namespace_of_tests_may_be_deleted() throws Exception {
    assertThat(rules(WORKLOAD))
        .filteredOn(rule -> words(rule, "resources").contains("namespaces"))
        .filteredOn(rule -> words(rule, "verbs").contains("delete"))
        .isNotEmpty()
        .allMatch(rule -> words(rule, "resourceNames").equals(List.of("dr-test-isolated")));
  }

  @Test
  void the_optional_role_covers_each_network_kind_and_deletes_no_network_or_namespace()
      throws Exception {
    for (ResourceKind kind : ResourceKind.NETWORKING) {
      assertThat(verbs(NETWORK, kind))
          .as(kind.kind())
          .contains("get", "list", "watch", "create", "patch");
    }
    assertThat(verbs(NETWORK, ResourceKind.USER_DEFINED_NETWORK)).doesNotContain("delete");
    assertThat(verbs(NETWORK, ResourceKind.NAMESPACE)).containsOnly("get", "create");
  }

  @Test
  void users_cannot_write_dns_endpoints() throws Exception {
    assertThat(verbs("rbac-people.yaml", ResourceKind.DNS_ENDPOINT)).isEmpty();
  }

  @Test
  void a_service_is_called_by_its_name_only() throws Exception {
    assertThat(rules(QUORUM))
        .filteredOn(rule -> words(rule, "resources").contains("services/proxy"))
        .isNotEmpty()
        .allMatch(rule -> words(rule, "resourceNames").equals(List.of("linstor-controller:3370")));
  }

  @Test
  void roles_allow_list_and_watch_for_each_watched_kind() throws Exception {
    for (WatchedKind kind : WatchedKind.ofWorkloadCluster()) {
      assertThat(verbs(WORKLOAD, kind.resource())).as(kind.toString()).contains("list", "watch");
    }
    for (WatchedKind kind : WatchedKind.ofQuorumCluster()) {
      assertThat(verbs(QUORUM, kind.resource())).as(kind.toString()).contains("list", "watch");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {QUORUM, WORKLOAD, NETWORK, "rbac-dns.yaml"})
  void nothing_is_granted_but_verbs_of_ours_on_kinds_of_ours(String file) throws Exception {
    Set<String> known = kinds();
    rights(file)
        .forEach((resource, verbs) -> {
          if (!CALLS.contains(resource)) {
            assertThat(known).contains(resource.replaceFirst("/status$", ""));
            assertThat(VERBS).as(resource).containsAll(verbs);
          }
        });
  }

  /** A dedicated control plane has most rights only in the deployment's namespace. */
  @Test
  void a_dedicated_control_plane_has_the_same_rights_as_the_pool() throws Exception {
    assertThat(rights("rbac-dedicated.yaml")).isEqualTo(rights(QUORUM));
  }

  @Test
  void instances_and_attachments_are_read_only() throws Exception {
    for (ResourceKind kind :
        List.of(
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            ResourceKind.STORAGE_CLASS,
            ResourceKind.VOLUME_ATTACHMENT)) {
      assertThat(verbs(WORKLOAD, kind)).as(kind.kind()).containsOnly("list", "watch");
    }
    assertThat(verbs(WORKLOAD, ResourceKind.POD))
        .as("a launcher is exempted from eviction, and ended where guests are quiesced")
        .containsOnly("list", "watch", "patch", "delete");
  }

  @Test
  void on_the_quorum_cluster_only_secrets_with_fixed_names_are_read() throws Exception {
    assertThat(verbs(QUORUM, ResourceKind.SECRET)).containsExactly("get", "list", "watch");
    assertThat(rules(QUORUM))
        .filteredOn(rule -> words(rule, "resources").contains("secrets"))
        .map(rule -> words(rule, "resourceNames") + " " + words(rule, "verbs"))
        .containsExactly(
            "[primary-kubeconfig, dr-kubeconfig] [get, list, watch]",
            "[linstor-credentials] [get]",
            "[linstor-client-tls] [get]");
  }

  private static Set<String> verbs(String file, ResourceKind kind) throws Exception {
    return rights(file).getOrDefault(key(kind.group(), kind.plural()), Set.of());
  }

  /** Verbs by {@code group/resource}. */
  static Map<String, Set<String>> rights(String... files) throws Exception {
    Map<String, Set<String>> rights = new TreeMap<>();
    List<JsonNode> rules = new ArrayList<>();
    for (String file : files) {
      rules.addAll(rules(file));
    }
    for (JsonNode rule : rules) {
      for (String group : words(rule, "apiGroups")) {
        for (String resource : words(rule, "resources")) {
          rights
              .computeIfAbsent(key(group, resource), _ -> new TreeSet<>())
              .addAll(words(rule, "verbs"));
        }
      }
    }
    return rights;
  }

  private static List<JsonNode> rules(String file) throws IOException {
    Path manifest = Path.of("..", "deploy", file);
    try (MappingIterator<JsonNode> documents =
        new YAMLMapper().readerFor(JsonNode.class).readValues(manifest.toFile())) {
      return documents.readAll().stream()
          .filter(o -> o.path("kind").asText().equals("ClusterRole"))
          .flatMap(role -> role.path("rules").valueStream())
          .toList();
    }
  }

  private static List<String> words(JsonNode rule, String field) {
    return rule.path(field).valueStream().map(JsonNode::asText).toList();
  }

  private static String key(String group, String resource) {
    return group + "/" + resource;
  }

  private static Set<String> kinds() throws IllegalAccessException {
    Set<String> kinds = new TreeSet<>();
    for (Field field :
        Stream.of(ResourceKind.class.getFields())
            .filter(f -> Modifier.isStatic(f.getModifiers()))
            .toList()) {
      if (field.get(null) instanceof ResourceKind kind) {
        kinds.add(key(kind.group(), kind.plural()));
      }
    }
    return kinds;
  }
}
