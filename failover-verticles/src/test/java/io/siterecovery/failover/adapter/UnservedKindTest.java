package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.failovers.Failovers;
import io.siterecovery.failover.requests.RequestEffects;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * An API server that is starting returns 404 for whole kinds. No later list republishes an object
 * that is evicted because of that.
 */
class UnservedKindTest {

  private final TenantView view = new TenantView(_ -> {});
  private final ManualTime time = new ManualTime(Instant.EPOCH);
  private String notFound = "404 page not found";
  private final DeploymentServices services =
      SampleServices.of(
          view,
          SampleServices.answering(KubernetesApi.class, (method, _) -> respond(method)),
          new Decisions.Core(),
          time);

  @Test
  void a_failover_stays_in_the_view() {
    FactKey key = failover(FactKey.QUORUM, "dr-prod");
    Failovers failovers = new Failovers(services);

    assertEvictedOnlyWhenGone(key, () -> failovers.changed(ChangeBatch.EVERYTHING));
  }

  @Test
  void a_request_at_a_site_stays_in_the_view() {
    FactKey key = failover("west", "shop");
    ObjectRef ref = new ObjectRef("west", ResourceKind.FAILOVER, "shop", "web");
    var mirror = new RequestPolicy.Step.Mirror(ref, "1", JsonNodeFactory.instance.objectNode());

    assertEvictedOnlyWhenGone(
        key, () -> new RequestEffects(services.ports(), view).execute(mirror));
  }

  private void assertEvictedOnlyWhenGone(FactKey key, Runnable write) {
    write.run();
    time.pass(Duration.ofMillis(1));
    assertThat(view.get(key)).isPresent();

    notFound = "failovers.siterecovery.trilio.io \"web\" not found";
    write.run();
    time.pass(Duration.ofSeconds(2));
    assertThat(view.get(key)).isEmpty();
  }

  private FactKey failover(String cluster, String namespace) {
    FactKey key = new FactKey(cluster, ResourceKind.FAILOVER.qualified(), namespace, "web");
    view.apply(
        key,
        new CustomResourceFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            JsonNodeFactory.instance
                .objectNode()
                .put("protectionGroup", "web")
                .put("targetCluster", "west"),
            JsonNodeFactory.instance.objectNode()));
    return key;
  }

  private Object respond(String method) {
    return switch (method) {
      case "name" -> "west";
      case "get" -> Future.succeededFuture(Optional.empty());
      default ->
          Future.failedFuture(
              new KubernetesFailure(KubernetesFailure.Reason.NOT_FOUND, 404, notFound));
    };
  }
}
