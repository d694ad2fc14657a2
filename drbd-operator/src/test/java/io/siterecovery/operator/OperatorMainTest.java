package io.siterecovery.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.operator.core.ClusterPolicy;
import io.siterecovery.operator.core.HolderSettings;
import io.siterecovery.operator.core.MetadataSettings;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperatorMainTest {

  @Test
  void a_wrong_setting_is_named_with_its_fix() {
    assertThatThrownBy(() -> OperatorMain.clusterPolicy(Map.of()))
        .hasMessageStartingWith("HOLDER_IMAGE is not set");
    assertThatThrownBy(() -> OperatorMain.clusterPolicy(Map.of("FIRST_PORT", "80")))
        .hasMessage("FIRST_PORT is 80; set it to a port from 7000 to 7999");
    assertThatThrownBy(
            () -> OperatorMain.clusterPolicy(Map.of("FIRST_PORT", "7500", "LAST_PORT", "7100")))
        .hasMessageContaining("swap them");
  }

  @Test
  void the_charts_values_reach_holder_pods_and_metadata() {
    ClusterPolicy policy =
        OperatorMain.clusterPolicy(
            Map.of(
                "HOLDER_IMAGE",
                "i",
                "HOLDER_PULL_SECRETS",
                "a,b",
                "HOLDER_PRIORITY_CLASS",
                "p",
                "METADATA_SIZE",
                "4Gi",
                "METADATA_CLASS",
                "c"));
    assertThat(policy.holder()).isEqualTo(new HolderSettings("i", List.of("a", "b"), "p"));
    assertThat(policy.metadata()).isEqualTo(new MetadataSettings(4L << 30, "c"));
    assertThatThrownBy(
            () -> OperatorMain.clusterPolicy(Map.of("HOLDER_IMAGE", "i", "METADATA_SIZE", "4")))
        .hasMessage("METADATA_SIZE is 4; set it to a size such as 64Mi or 4Gi");
  }

  @ParameterizedTest
  @CsvSource({
    "0,from 1 to 4096",
    "4097,from 1 to 4096",
    "20M,number of MiB/s",
    "101,above MAX_SYNC_RATE"
  })
  void a_wrong_sync_rate_is_refused(String rate, String advice) {
    var environment = Map.of("NODE_NAME", "n", "NODE_ADDRESS", "::1", "MIN_SYNC_RATE", rate);
    assertThatThrownBy(() -> OperatorMain.nodeSettings(environment))
        .hasMessageStartingWith("MIN_SYNC_RATE is")
        .hasMessageContaining(advice);
  }

  @Test
  void an_ipv6_endpoint_has_brackets() {
    var settings = OperatorMain.nodeSettings(Map.of("NODE_NAME", "n", "NODE_ADDRESS", "fd00::1"));
    assertThat(settings.endpoint(7000)).isEqualTo("[fd00::1]:7000");
  }

  @Test
  void metrics_are_served_only_on_a_configured_port() {
    assertThat(OperatorMain.metricsAddress(Map.of())).isEmpty();
    assertThat(OperatorMain.metricsAddress(Map.of("METRICS_PORT", "9942")))
        .contains(new InetSocketAddress(9942));
    assertThatThrownBy(() -> OperatorMain.metricsAddress(Map.of("METRICS_PORT", "70000")))
        .hasMessageContaining("METRICS_PORT is 70000");
  }
}
