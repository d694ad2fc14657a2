package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.fit.RemainingQuota.Bound;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceRulesTest {

  private static final long GIB = 1L << 30;
  private static final String ENFORCE = "pod-security.kubernetes.io/enforce";

  private static final RemainingQuota QUOTA =
      new RemainingQuota(
          List.of(
              new Bound("ResourceQuota compute", "memory", 4 * GIB, false),
              new Bound("ResourceQuota compute", "example.com/gpu", 0, false)),
          Optional.empty());

  @Test
  void the_copies_must_fit_together_even_if_a_user_overrides_obstacles() {
    assertThat(exceeded(Map.of(), vm("a", 2), vm("b", 2))).isEmpty();
    assertThat(exceeded(Map.of(), vm("a", 2), vm("b", 3)).orElseThrow())
        .contains("b: the VMs need", "ResourceQuota compute");
  }

  @Test
  void a_pod_counts_with_its_own_size_whatever_was_estimated() {
    assertThat(exceeded(Map.of("a", pod("5Gi")), vm("a", 0))).isPresent();
    assertThat(exceeded(Map.of("removed", pod("3Gi")), vm("a", 2))).isPresent();
    assertThat(exceeded(Map.of("a", pod("3Gi")), vm("a", 3))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "restricted, '', restricted",
    "restricted, baseline, restricted",
    "baseline, privileged, baseline",
    "baseline, restricted, ''",
    "privileged, '', ''",
    "'', baseline, ''"
  })
  void the_pod_security_level_only_rises(String ofVms, String ofTest, String patched) {
    assertThat(
            NamespaceRules.podSecurity(namespace(ofVms), namespace(ofTest))
                .map(patch -> patch.at("/metadata/labels").path(ENFORCE).asText())
                .orElse(""))
        .isEqualTo(patched);
  }

  private static Optional<String> exceeded(Map<String, JsonNode> pods, Demand... vms) {
    return NamespaceRules.exceededQuota(QUOTA, List.of(vms), pods);
  }

  /** It has a GPU, which its copy does not get. */
  private static Demand vm(String name, long gibibytes) {
    return new Demand(
        "shop",
        name,
        List.of(),
        HostNeeds.NONE,
        Map.of("memory", gibibytes * GIB, "example.com/gpu", 1L),
        Optional.empty(),
        Set.of(),
        Map.of(),
        Demand.Ignored.ALL);
  }

  private static JsonNode pod(String memory) {
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    spec.putArray("containers").addObject().withObject("/resources/requests").put("memory", memory);
    return spec;
  }

  private static JsonNode namespace(String level) {
    ObjectNode namespace = JsonNodeFactory.instance.objectNode();
    if (!level.isEmpty()) {
      namespace.withObject("/metadata/labels").put(ENFORCE, level);
    }
    return namespace;
  }
}
