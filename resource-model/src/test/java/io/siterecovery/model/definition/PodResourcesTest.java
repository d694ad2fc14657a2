package io.siterecovery.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PodResourcesTest {

  @Test
  void sidecars_and_overhead_add_up_and_other_init_containers_set_a_minimum() throws Exception {
    JsonNode pod =
        new YAMLMapper()
            .readTree(
                """
                overhead: {memory: 1}
                initContainers:
                - {restartPolicy: Always, resources: {requests: {memory: 10, cpu: 5m}}}
                - {resources: {requests: {memory: 20, cpu: "2"}}}
                containers:
                - {resources: {requests: {memory: 1Ki, cpu: 100m}, limits: {memory: 2Ki}}}
                - {}
                """);
    assertThat(PodResources.requests(pod)).isEqualTo(Map.of("memory", 1035L, "cpu", 2005L));
    assertThat(PodResources.limits(pod)).isEqualTo(Map.of("memory", 2048L));
  }

  @Test
  void a_quantity_that_is_absurd_or_malformed_breaks_no_sum() {
    assertThat(PodResources.amount("memory", "8Ei")).isEqualTo(1L << 50);
    assertThat(PodResources.amount("memory", "much")).isZero();
    assertThat(PodResources.amount("limits.cpu", "1.5")).isEqualTo(1500);
  }
}
