package io.siterecovery.failover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PlanNamespacesTest {

  private final TenantView view = new TenantView(_ -> {});
  private final Set<Object> read = new HashSet<>();

  @Test
  void a_namespace_must_be_the_deployments_and_exist_at_a_site() {
    list("east");
    list("west");
    assertThat(objections())
        .isEqualTo(
            Map.of(
                "cj", "exists at neither site", "payroll", "does not belong to this deployment"));
    assertThat(read).doesNotContain("payroll");
  }

  @Test
  void an_unreachable_site_may_have_the_namespace() {
    list("west");
    assertThat(objections()).containsOnlyKeys("payroll");
  }

  private void list(String site) {
    view.apply(
        FactKey.reachability(site), new ReachabilityFact(true, true, Instant.EPOCH, site, ""));
  }

  private Map<String, String> objections() {
    KubernetesApi cluster =
        SampleServices.answering(
            KubernetesApi.class,
            (_, arguments) -> {
              read.add(arguments[2]);
              return Future.succeededFuture(
                  Optional.of(new GenericKubernetesResource())
                      .filter(_ -> arguments[2].equals("ci")));
            });
    RecoveryPlanSpec plan =
        new RecoveryPlanSpec(
            List.of(),
            null,
            new RecoveryPlanSpec.Suspend(List.of("ci", "cj", "payroll")),
            null,
            null,
            null,
            null);
    CustomResourceFact fact =
        new CustomResourceFact(
            new ObjectMeta("uid", "1", 1, Instant.EPOCH, null, Map.of()),
            List.of(),
            ResourceJson.write(plan),
            ResourceJson.mapper().createObjectNode());
    var services =
        SampleServices.of(
            SampleTenant.withNamespaces("ci", "cj"),
            view,
            cluster,
            SampleServices.answering(Decisions.class, (_, _) -> null),
            new ManualTime(Instant.EPOCH));
    return new HookCheckCache(services)
        .of(services.store(TypedKind.RECOVERY_PLAN).typed("shop", fact), Instant.EPOCH)
        .namespaces();
  }
}
