package io.siterecovery.failover.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.Ownerships;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Tenant;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LimitUsageTest {

  private final TenantView view = new TenantView(_ -> {});
  private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
  private int freed;

  /** No fact about the waiting group shows that another one has made room. */
  @Test
  void rejected_groups_are_reconciled_when_another_group_is_released() {
    view.apply(
        FactKey.reachability(FactKey.QUORUM),
        new ReachabilityFact(true, true, time.instant(), "quorum", ""));
    LimitUsage usage = usage(OptionalInt.of(2));
    own("web", true);
    own("mail", true);
    count(usage);
    assertThat(freed).isZero();
    own("mail", false);
    count(usage);
    assertThat(freed).isEqualTo(1);
    count(usage);
    assertThat(freed).isEqualTo(1);
  }

  private void count(LimitUsage usage) {
    time.pass(Duration.ofSeconds(10));
    usage.enqueue();
    time.pass(Duration.ZERO);
  }

  private void own(String name, boolean held) {
    GroupId group = new GroupId("shop", name);
    Ownership ownership = Ownership.unclaimed().ownedBy(new ClusterId("east"));
    view.apply(
        new FactKey(
            FactKey.QUORUM,
            ResourceKind.GROUP_OWNERSHIP.qualified(),
            "dr-prod",
            group.ownershipName()),
        held
            ? new CustomResourceFact(
                new ObjectMeta(name, "1", 1, time.instant(), null, Map.of()),
                List.of(),
                ResourceJson.write(Ownerships.write(group, ownership)),
                ResourceJson.mapper().createObjectNode())
            : null);
  }

  private LimitUsage usage(OptionalInt groups) {
    OptionalInt any = OptionalInt.empty();
    Tenant tenant =
        new Tenant(
            "prod",
            "dr-prod",
            SampleTenant.between("east", "west").zone(),
            new Granted(List.of(), groups, any, any, any));
    KubernetesApi cluster = silent(KubernetesApi.class);
    EventWriter writer = silent(EventWriter.class);
    Ports ports = new Ports(tenant, "us", cluster, cluster, cluster, writer, time);
    return new LimitUsage(
        new TenantRuntime(ports, time, new Random(1)),
        tenant,
        new GroupViews(view, tenant, _ -> Optional.empty(), _ -> SyncResult.NONE),
        writer,
        () -> {},
        () -> freed++);
  }

  private static <T> T silent(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> 0L));
  }
}
