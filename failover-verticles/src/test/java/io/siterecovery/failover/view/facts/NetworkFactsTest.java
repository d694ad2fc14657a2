package io.siterecovery.failover.view.facts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkFactsTest {
  private final List<Change> changes = new ArrayList<>();
  private final TenantView view = new TenantView(changes::add);

  @Test
  void a_secret_concerns_the_groups_of_its_namespace_only_if_a_route_names_it() {
    ObjectNode ingress = JsonNodeFactory.instance.objectNode();
    ingress.putObject("spec").putArray("tls").addObject().put("secretName", "tls");
    view.network()
        .put(new ClusterId("west"), new ObjectRef(ResourceKind.INGRESS, "shop", "web"), ingress);

    change("other");
    assertThat(changes).doesNotContain(new Change.Namespace("shop"));
    change("tls");
    assertThat(changes).contains(new Change.Namespace("shop"));
  }

  private void change(String secret) {
    view.replace(
        new FactKey("east", ResourceKind.SECRET.qualified(), "shop", secret),
        new ConfigurationFact(new ObjectMeta("u", "1", 1, Instant.EPOCH, null, Map.of())));
  }
}
