package io.siterecovery.platform.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.platform.KubernetesJson;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NamespaceAllocationTest {

  private static final String SHARED = "aaaaaaaaaaaa";
  private static final String OTHER = "bbbbbbbbbbbb";
  private static final String UNKNOWN = "";

  private final NamespaceAllocator all = new NamespaceAllocator();

  @Test
  void a_namespace_of_another_deployment_is_refused_and_earlier_ones_stay() {
    see("web", 1, SHARED, List.of("web"), List.of(SHARED + "/web"));
    see("shop", 2, SHARED, List.of("shop"), List.of(SHARED + "/shop"));
    see("web", 1, SHARED, List.of("web", "shop"), List.of(SHARED + "/web"));
    assertThat(granted("web")).containsExactly("web");
    assertThat(granted("shop")).containsExactly("shop");
  }

  /** The first deployment still has to remove its claims and its fence. */
  @Test
  void a_namespace_that_is_listed_no_more_is_kept_until_it_is_taken_out_of_the_status() {
    see("web", 1, SHARED, List.of("web"), List.of(SHARED + "/shop", SHARED + "/web"));
    see("shop", 2, SHARED, List.of("shop"), List.of());
    assertThat(granted("web")).containsExactly("shop", "web");
    assertThatThrownBy(() -> granted("shop")).hasMessageContaining("belongs to another deployment");
    assertThat(see("web", 1, SHARED, List.of("web"), List.of(SHARED + "/web"))).contains("dr-shop");
    assertThat(granted("web")).containsExactly("web");
    assertThat(granted("shop")).containsExactly("shop");
  }

  @Test
  void to_ask_for_all_is_refused_where_the_cluster_is_shared() {
    see("web", 1, SHARED, List.of("web"), List.of(SHARED + "/web"));
    see("shop", 2, SHARED, List.of("shop"), List.of(SHARED + "/shop"));
    see("web", 1, SHARED, null, List.of(SHARED + "/web"));
    assertThat(granted("web")).containsExactly("web");
    see("new", 3, SHARED, null, List.of());
    assertThatThrownBy(() -> granted("new"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("another deployment uses cluster east")
        .hasMessageNotContaining("shop");
  }

  @Test
  void a_deployment_with_a_whole_cluster_shares_none_of_its_namespaces() {
    see("web", 1, SHARED, null, List.of(SHARED + "/*"));
    assertThat(granted("web")).isNull();
    see("shop", 2, SHARED, List.of("shop"), List.of());
    assertThatThrownBy(() -> granted("shop"))
        .hasMessageContaining("namespace shop of cluster east belongs to another deployment");
    assertThat(granted("web")).isNull();
  }

  @Test
  void of_two_that_are_new_the_first_gets_it() {
    see("web", 1, SHARED, List.of("a"), List.of());
    see("shop", 2, SHARED, List.of("a"), List.of());
    assertThat(granted("web")).containsExactly("a");
    assertThatThrownBy(() -> granted("shop")).isInstanceOf(IllegalArgumentException.class);
    assertThat(see("web", 1, SHARED, List.of("b"), List.of())).containsExactly("dr-shop");
    assertThat(granted("shop")).containsExactly("a");
  }

  @Test
  void the_same_name_on_another_cluster_is_another_namespace() {
    see("web", 1, SHARED, List.of("default"), List.of(SHARED + "/default"));
    assertThat(see("shop", 2, OTHER, List.of("default"), List.of())).isEmpty();
    assertThat(granted("shop")).containsExactly("default");
  }

  /** Otherwise a deployment could get the namespace by hiding the cluster's identity. */
  @Test
  void a_cluster_that_is_not_known_yet_may_be_any() {
    see("web", 1, SHARED, List.of("web"), List.of(SHARED + "/web"));
    see("shop", 2, UNKNOWN, List.of("web"), List.of());
    assertThatThrownBy(() -> granted("shop"))
        .hasMessageContaining("cluster east has not been identified yet");
    see("shop", 2, UNKNOWN, List.of("shop"), List.of());
    assertThat(granted("shop")).containsExactly("shop");
    see("shop", 2, UNKNOWN, List.of("shop", "web"), List.of(SHARED + "/shop"));
    assertThat(granted("shop")).containsExactly("shop");
    assertThat(granted("web")).containsExactly("web");
  }

  @Test
  void the_namespaces_in_use_identify_a_deployment_on_an_unnamed_cluster() {
    see("web", 1, SHARED, List.of("default"), List.of(SHARED + "/default"));
    see("shop", 2, UNKNOWN, List.of("default"), List.of(OTHER + "/default"));
    assertThat(granted("shop")).containsExactly("default");
  }

  @Test
  void namespaces_in_use_are_listed_for_known_clusters() {
    ProtectionZoneSpec zone = spec(zone("web", 1, SHARED, List.of("b", "a"), List.of()));
    assertThat(NamespaceAllocation.inUse(zone, site -> site.equals("east") ? SHARED : ""))
        .containsExactly(SHARED + "/a", SHARED + "/b");
    assertThat(NamespaceAllocation.inUse(zone.with(null), site -> SHARED))
        .containsExactly(SHARED + "/*");
  }

  private Set<String> see(
      String name, int age, String site, @Nullable List<String> namespaces, List<String> held) {
    return all.update("dr-" + name, KubernetesJson.object(zone(name, age, site, namespaces, held)));
  }

  private @Nullable List<String> granted(String name) {
    ProtectionZoneSpec asked = spec(zone(name, 1, SHARED, null, List.of()));
    return all.allocate("dr-" + name, asked).namespaces();
  }

  private static ProtectionZoneSpec spec(ObjectNode zone) {
    return KubernetesJson.part(KubernetesJson.object(zone), "spec", ProtectionZoneSpec.class);
  }

  private static ObjectNode zone(
      String name, int age, String site, @Nullable List<String> namespaces, List<String> held) {
    try {
      ObjectNode zone =
          (ObjectNode)
              KubernetesJson.mapper()
                  .readTree(
                      """
                      {"apiVersion": "siterecovery.trilio.io/v1alpha1",
                       "kind": "ProtectionZone",
                       "metadata": {"name": "%1$s", "namespace": "dr-%1$s",
                         "creationTimestamp": "2026-01-0%2$dT00:00:00Z"},
                       "spec": {"primary": {"name": "east"},
                         "dr": {"name": "west"}},
                       "status": {}}
                      """
                          .formatted(name, age));
      if (!site.isEmpty()) {
        zone.withObject("/spec/primary").put("clusterId", site + "-1");
        zone.withObject("/spec/dr").put("clusterId", name + "-west-of-its-own");
      }
      if (namespaces != null) {
        namespaces.forEach(zone.withObject("/spec").putArray("namespaces")::add);
      }
      held.forEach(zone.withObject("/status").withArray("namespaces")::add);
      return zone;
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }
}
