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
  private long written;

  public KubernetesEvents(Ports ports) {
    this.ports = ports;
  }

  /**
   * Creates a second writer for the same objects. Its sequence numbers are offset, so that Events
   * created in the same millisecond get different names.
   */
  static KubernetesEvents secondary(Ports tenant) {
    KubernetesEvents events = new KubernetesEvents(tenant);
    events.written = 0x8000;
    return events;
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
        .write(cluster, at, ports.instanceId(), written++)
        .onFailure(
            e ->
                LOG.atWarn()
                    .addKeyValue("tenant", ports.tenant().name())
                    .addKeyValue("about", about.name())
                    .addKeyValue("event", reason)
                    .addKeyValue("reason", String.valueOf(e.getMessage()))
                    .log("failed to create Event"));
  }
}
