package io.siterecovery.failover.adapter;

import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesEvent;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates Kubernetes Events, fire-and-forget. */
public final class KubernetesEvents {

  private static final Logger LOG = LoggerFactory.getLogger(KubernetesEvents.class);

  /** The involved object of an Event. */
  public record InvolvedObject(ResourceKind kind, String namespace, String name, String uid) {}

  private final Ports ports;

  public KubernetesEvents(Ports ports) {
    this.ports = ports;
  }

  public void write(
      KubernetesApi cluster,
      InvolvedObject about,
      String reason,
      String message,
      boolean warning,
      Instant at) {
    new KubernetesEvent(
            about.kind(), about.namespace(), about.name(), about.uid(), reason, message, warning)
        .write(cluster, at, ports.instanceId(), ports.eventCount().getAndIncrement())
        .onFailure(e ->
            LOG.atWarn()
                .addKeyValue("tenant", ports.tenant().name())
                .addKeyValue("about", about.name())
                .addKeyValue("event", reason)
                .addKeyValue("reason", String.valueOf(e.getMessage()))
                .log("failed to create Event"));
  }
}
