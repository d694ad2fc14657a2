package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

class LinstorPodsTest {

  /** As Piraeus 2.6 and Kubernetes write them. */
  private static final String USUAL =
      """
      {'effect': 'NoSchedule', 'key': 'node-role.kubernetes.io/control-plane'},
      {'effect': 'NoSchedule', 'key': 'drbd.linbit.com/lost-quorum'},
      {'effect': 'NoExecute', 'key': 'node.kubernetes.io/not-ready', 'operator': 'Exists'},
      {'effect': 'NoSchedule', 'key': 'node.kubernetes.io/unschedulable', 'operator': 'Exists'}\
      """;

  @Test
  void a_satellite_starts_on_a_closed_node_only_if_it_tolerates_the_taint() throws Exception {
    assertThat(tolerates("")).isFalse();
    assertThat(tolerates(", {'effect': 'NoExecute', 'operator': 'Exists'}")).isFalse();
    // With this effect Piraeus tolerates all taints since February 2026.
    assertThat(tolerates(", {'effect': 'NoSchedule', 'operator': 'Exists'}")).isTrue();
    assertThat(tolerates(", {'operator': 'Exists'}")).isTrue();
    assertThat(
            tolerates(
                ", {'key': 'siterecovery.trilio.io/not-ready', 'operator':"
                    + " 'Exists', 'effect': 'NoSchedule'}"))
        .isTrue();
  }

  @Test
  void the_pod_network_is_the_default() throws Exception {
    assertThat(LinstorPods.isInHostNetwork(pod("'enableServiceLinks': false"))).isFalse();
    assertThat(LinstorPods.isInHostNetwork(pod("'hostNetwork': true"))).isTrue();
  }

  private static boolean tolerates(String more) throws Exception {
    return LinstorPods.toleratesStartupTaint(pod("'tolerations': [" + USUAL + more + "]"));
  }

  private static JsonNode pod(String spec) throws Exception {
    return new ObjectMapper().readTree(("{'spec': {" + spec + "}}").replace('\'', '"'));
  }
}
