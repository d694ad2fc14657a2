package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrdererPolicyTest {

  /** Otherwise the control plane does not believe it. */
  @Test
  void the_manifest_for_the_quorum_cluster_contains_the_expected_policy() throws Exception {
    Path manifest = Path.of("..", "deploy", "policy-orders.yaml");
    try (MappingIterator<JsonNode> documents =
        new YAMLMapper().readerFor(JsonNode.class).readValues(manifest.toFile())) {
      assertThat(documents.readAll())
          .isEqualTo(
              OrdererPolicy.of(OrdererPolicy.CENTRAL, List.of()).stream()
                  .map(policy -> (JsonNode) policy.object())
                  .toList());
    }
  }
}
