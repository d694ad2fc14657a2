package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Tenant;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RequesterLookupTest {

  private final TenantView view = new TenantView(_ -> {});
  private final Set<String> asked = new TreeSet<>();

  /** The request came from the unreachable site, which was lost while the failover ran. */
  @Test
  void the_result_of_a_failover_does_not_wait_for_an_unreachable_site() {
    Tenant tenant = SampleTenant.between("east", "west");
    Ports ports =
        new Ports(
            tenant,
            "us",
            cluster("quorum"),
            cluster("east"),
            cluster("west"),
            SampleServices.answering(EventWriter.class, (_, _) -> null),
            new ManualTime(Instant.EPOCH));
    CustomResourceFact request =
        new CustomResourceFact(
            new ObjectMeta(
                "uid",
                "1",
                1,
                Instant.EPOCH,
                null,
                Map.of(ApiGroups.ORDERED_BY, "ada", ApiGroups.ORIGIN, "east/shop/move")),
            List.of(),
            ResourceJson.mapper()
                .valueToTree(Map.of("protectionGroup", "web", "targetCluster", "west")),
            ResourceJson.mapper().createObjectNode());
    RequesterLookup orderers = new RequesterLookup(ports, view, ResourceKind.FAILOVER);
    ObjectRef ref =
        new ObjectRef(FactKey.QUORUM, ResourceKind.FAILOVER, tenant.namespace(), "east.shop.move");
    orderers.awaitOf(ref, request);
    assertThat(asked).containsExactly("east", "quorum");

    asked.clear();
    view.apply(
        FactKey.reachability("east"), new ReachabilityFact(false, true, Instant.EPOCH, "east", ""));
    orderers.awaitOf(ref, request);
    assertThat(asked).containsExactly("quorum");
  }

  private KubernetesApi cluster(String name) {
    return SampleServices.answering(
        KubernetesApi.class,
        (_, _) -> {
          asked.add(name);
          return Future.failedFuture("no answer");
        });
  }
}
