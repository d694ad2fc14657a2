package io.siterecovery.tenants.reconciler;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Watch;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DeploymentsTest {

  private static final String SHARED = "aaaaaaaaaaaa";
  private static final String EDITED = "bbbbbbbbbbbb";

  private final Map<ResourceKind, Follower> followers = new HashMap<>();

  @Test
  void an_edited_clusterId_does_not_obtain_the_namespace_of_another_deployment() {
    Deployments deployments = new Deployments(quorum(), "site-recovery");
    deployments.follow(_ -> {}, () -> {});
    observeNamespace("first", SHARED);
    observeNamespace("second", SHARED);

    observeZone("first", SHARED);
    observeZone("second", EDITED);

    assertThat(deployments.zone("second").flatMap(deployments::refusal).orElse(""))
        .contains("namespace shop of cluster east belongs to another deployment");
  }

  @Test
  void no_site_is_unused_while_a_restored_namespace_waits_for_its_zone() {
    Deployments deployments = new Deployments(quorum(), "site-recovery");
    deployments.follow(_ -> {}, () -> {});

    observeNamespace("first", SHARED);
    assertThat(deployments.isUnused(EDITED)).isFalse();

    observeZone("first", SHARED);
    assertThat(deployments.isUnused(EDITED)).isTrue();
    assertThat(deployments.isUnused(SHARED)).isFalse();
  }

  @Test
  void a_namespace_that_outlives_its_zone_keeps_no_site_in_use_until_it_is_restored() {
    Deployments deployments = new Deployments(quorum(), "site-recovery");
    deployments.follow(_ -> {}, () -> {});
    observeNamespace("first", SHARED);
    observeZone("first", SHARED);

    follower(ResourceKind.PROTECTION_ZONE).vanished("dr-first", "first");
    assertThat(deployments.isUnused(SHARED)).isTrue();

    follower(ResourceKind.NAMESPACE).vanished("", "dr-first");
    observeNamespace("first", SHARED);
    assertThat(deployments.isUnused(SHARED)).isFalse();
  }

  /** A zone that requests the namespace shop. Of two such zones, the first by name gets it. */
  private void observeZone(String name, String primaryId) {
    ObjectNode zone = KubernetesJson.mapper().createObjectNode();
    zone.putObject("metadata").put("name", name).put("namespace", "dr-" + name);
    zone.withObject("/spec/primary").put("name", "east").put("clusterId", primaryId);
    zone.withObject("/spec/dr").put("name", "west").put("clusterId", name + "-standby-site");
    zone.withArray("/spec/namespaces").add("shop");
    observe(ResourceKind.PROTECTION_ZONE, zone);
  }

  private void observeNamespace(String name, String recordedId) {
    ObjectNode namespace = KubernetesJson.mapper().createObjectNode();
    ObjectNode metadata = namespace.putObject("metadata").put("name", "dr-" + name);
    metadata.putObject("labels").put(ApiGroups.DEPLOYMENT_LABEL, name);
    ReplacedSites recorded = ReplacedSites.NONE.identified("primary", recordedId);
    metadata.putObject("annotations").put(ApiGroups.REPLACED_SITES, recorded.annotation());
    observe(ResourceKind.NAMESPACE, namespace);
  }

  private void observe(ResourceKind kind, ObjectNode object) {
    follower(kind).observed(KubernetesJson.object(object));
  }

  private Follower follower(ResourceKind kind) {
    return Objects.requireNonNull(followers.get(kind));
  }

  /** A cluster that only accepts watches. */
  private KubernetesApi quorum() {
    InvocationHandler follow =
        (_, _, arguments) -> {
          followers.put((ResourceKind) arguments[0], (Follower) arguments[3]);
          return (Watch) () -> {};
        };
    return (KubernetesApi)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {KubernetesApi.class}, follow);
  }
}
