package io.siterecovery.failover.adapter;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Tenant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FencePoliciesTest {

  private static final String NAME = FencePolicy.fenceName("prod");
  private static final int POLICIES_AND_BINDINGS =
      FencePolicy.of("prod", List.of(), "", "cluster1").size();

  private final InMemoryCluster site = new InMemoryCluster(SOURCE.name());

  @Test
  void unchanged_policies_are_not_written_and_read_with_one_request_for_each_kind() {
    assertThat(install("production")).isEqualTo(POLICIES_AND_BINDINGS);
    site.reads();
    assertThat(install("production")).isZero();
    assertThat(site.reads()).isEqualTo(2);
  }

  @Test
  void policies_of_an_earlier_release_get_their_label_once() {
    install("production");
    site.kept(ResourceKind.ADMISSION_POLICY, "/" + NAME)
        .get()
        .getMetadata()
        .setLabels(Map.of("team", "storage"));
    assertThat(install("production")).isEqualTo(1);
    assertThat(policy().at("/metadata/labels/team").asText()).isEqualTo("storage");
    assertThat(install("production")).isZero();
  }

  @Test
  void a_weakened_fence_policy_is_restored() {
    install("production");
    ObjectNode loose = KubernetesJson.mapper().createObjectNode();
    loose.putObject("spec").put("failurePolicy", "Ignore");
    site.mergePatch(ResourceKind.ADMISSION_POLICY, "", NAME, loose);
    site.writes();
    assertThat(install("production")).isEqualTo(1);
    assertThat(policy().at("/spec/validations")).isNotEmpty();
  }

  @Test
  void it_follows_the_deployment_into_all_namespaces_and_back() {
    install("production");
    assertThat(selector())
        .hasToString(
            """
            {"key":"kubernetes.io/metadata.name","operator":"In","values":["production"]}\
            """);
    install();
    assertThat(selector())
        .hasToString(
            """
            {"key":"kubernetes.io/metadata.name","operator":"Exists"}\
            """);
    install("production");
    assertThat(selector().at("/values/0").asText()).isEqualTo("production");
  }

  @Test
  void an_older_cluster_gets_the_policies_in_the_version_that_it_serves() {
    site.serveNo(ResourceKind.ADMISSION_POLICY);
    assertThat(install("production")).isEqualTo(POLICIES_AND_BINDINGS);
    assertThat(policy().path("apiVersion").asText())
        .isEqualTo("admissionregistration.k8s.io/v1beta1");
  }

  @Test
  void a_cluster_that_refuses_the_policies_gets_them_once_it_accepts_them() {
    FencePolicies policies = policies("production");
    InMemoryCluster refusing = new InMemoryCluster(SOURCE.name());
    refusing.hide(ResourceKind.ADMISSION_POLICY_BINDING);
    policies.install(refusing, List.of("production"));
    assertThat(policies.isEnforced(SOURCE)).contains(false);

    policies.repair(site);
    assertThat(policies.isEnforced(SOURCE)).contains(true);
  }

  @Test
  void a_missing_binding_is_created_again() {
    FencePolicies policies = policies("production");
    policies.install(site, List.of("production"));

    site.delete(ResourceKind.ADMISSION_POLICY_BINDING, "", NAME, "");

    site.delete(ResourceKind.ADMISSION_POLICY_BINDING, "", FencePolicy.guardName("prod"), "");
    site.writes();
    policies.repair(site);
    assertThat(site.writes()).isEqualTo(2);
  }

  /** The number of writes by a process that has just started. */
  private int install(String... namespaces) {
    site.writes();
    FencePolicies policies = policies(namespaces);
    List<String> locations = namespaces.length == 0 ? null : List.of(namespaces);
    assertThat(policies.install(site, locations).succeeded()).isTrue();
    assertThat(policies.isEnforced(SOURCE)).contains(true);
    return site.writes();
  }

  private static FencePolicies policies(String... namespaces) {
    ObjectNode zone = KubernetesJson.mapper().createObjectNode();
    zone.putObject("primary").put("name", SOURCE.name());
    zone.putObject("dr").put("name", "cluster2");
    if (namespaces.length > 0) {
      List.of(namespaces).forEach(zone.putArray("namespaces")::add);
    }
    ProtectionZoneSpec spec = KubernetesJson.mapper().convertValue(zone, ProtectionZoneSpec.class);
    return new FencePolicies(new Tenant("prod", "dr-prod", spec));
  }

  private JsonNode selector() {
    return policy().at("/spec/matchConstraints/namespaceSelector/matchExpressions/0");
  }

  private JsonNode policy() {
    return KubernetesJson.tree(site.kept(ResourceKind.ADMISSION_POLICY, "/" + NAME).get());
  }
}
