package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestOriginTest {

  @Test
  void an_origin_is_followed_only_within_the_deployment() {
    assertThat(isFollowed("east/shop/move")).isTrue();
    assertThat(
            List.of(
                "east/payroll/move",
                "quorum/shop/move",
                "north/shop/move",
                "east/shop/a/b",
                "east"))
        .noneMatch(RequestOriginTest::isFollowed);
  }

  private static boolean isFollowed(String origin) {
    ObjectNode empty = ResourceJson.mapper().createObjectNode();
    ObjectMeta meta =
        new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of(ApiGroups.ORIGIN, origin));
    return RequestOrigin.of(
            SampleTenant.withNamespaces("shop"),
            new CustomResourceFact(meta, List.of(), empty, empty))
        .isPresent();
  }
}
