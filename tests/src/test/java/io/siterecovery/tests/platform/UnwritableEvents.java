package io.siterecovery.tests.platform;

import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.tenants.adapter.DeletionEvents;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.time.Clock;

/** For tests without a quorum cluster. No Event can be written, and that must stop no deletion. */
final class UnwritableEvents {

  static DeletionEvents create() {
    KubernetesApi absent =
        (KubernetesApi)
            Proxy.newProxyInstance(
                KubernetesApi.class.getClassLoader(),
                new Class<?>[] {KubernetesApi.class},
                (_, _, _) -> Future.failedFuture("there is no quorum cluster"));
    return new DeletionEvents(absent, "site-recovery", Clock.systemUTC());
  }

  private UnwritableEvents() {}
}
