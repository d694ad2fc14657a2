package io.siterecovery.failover;

import io.siterecovery.failover.adapter.DrbdActionLog;
import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Tenant;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The services of {@link SampleTenant}, with one fake cluster for all three. */
public final class SampleServices {

  private SampleServices() {}

  public static DeploymentServices of(
      TenantView view, KubernetesApi cluster, Decisions decisions, ManualTime time) {
    return of(SampleTenant.between("east", "west"), view, cluster, decisions, time);
  }

  public static DeploymentServices of(
      Tenant tenant, TenantView view, KubernetesApi cluster, Decisions decisions, ManualTime time) {
    Ports ports =
        new Ports(
            tenant,
            "us",
            cluster,
            cluster,
            cluster,
            answering(
                EventWriter.class,
                (method, _) ->
                    switch (method) {
                      case "publish", "endOffset" -> Future.succeededFuture(0L);
                      case "outage" -> Optional.empty();
                      default -> null;
                    }),
            time);
    TenantRuntime runtime = new TenantRuntime(ports, time, new Random(1));
    runtime.start(Map.of());
    return new DeploymentServices(
        ports,
        runtime,
        decisions,
        view,
        new GroupViews(view, tenant, _ -> Optional.empty(), _ -> SyncResult.NONE),
        new OwnershipStore(cluster, tenant.namespace(), view),
        new FencePolicies(tenant),
        new FenceWrites(ports, view),
        new GroupObjects(ports, view),
        new DrbdRequests(
            ports,
            new DrbdActionLog(ports, Runnable::run),
            new OwnershipStore(cluster, tenant.namespace(), view)::read),
        Runnable::run,
        () -> {});
  }

  /**
   * @param handler for each call, from the method's name and arguments
   */
  public static <T> T answering(
      Class<T> type, BiFunction<String, Object[], @Nullable Object> handler) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> handler.apply(method.getName(), arguments)));
  }
}
