package io.siterecovery.platform;

import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import java.time.Clock;

/**
 * The resources that a module may use for one tenant. The clients of the sites have the tenant's
 * credentials, that of the quorum cluster has the platform's. Nothing here gives access to another
 * tenant.
 *
 * @param instanceId identifies this run of the tenant; the id of a later run sorts after it. It
 *     consists of the consumer group's generation, the number of the start in this process, and the
 *     process: its host name and a random part
 */
public record TenantContext(
    Vertx vertx,
    Tenant tenant,
    String instanceId,
    KubernetesCluster quorum,
    KubernetesCluster primary,
    KubernetesCluster dr,
    EventReader reader,
    EventWriter writer,
    MeterRegistry metrics,
    Configuration configuration,
    Clock clock,
    ServiceClient.Factory services) {}
