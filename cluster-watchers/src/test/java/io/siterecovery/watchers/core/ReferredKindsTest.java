package io.siterecovery.watchers.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReferredKindsTest {
  @Test
  void only_a_group_with_routes_needs_secrets_and_config_maps_watched() {
    assertThat(ReferredKinds.of(including("Services"))).isEmpty();
    assertThat(ReferredKinds.of(including("Routes")))
        .containsExactly(ResourceKind.SECRET.qualified(), ResourceKind.CONFIG_MAP.qualified());
  }

  private static CustomResourceFact including(String kind) {
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    spec.putArray("include").add(kind);
    return new CustomResourceFact(
        new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of()),
        List.of(),
        spec,
        spec.objectNode(),
        null);
  }
}
