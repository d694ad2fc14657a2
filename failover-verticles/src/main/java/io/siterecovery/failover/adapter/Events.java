package io.siterecovery.failover.adapter;

import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesEvent;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes Kubernetes Events, which {@code kubectl describe} shows. Nothing waits for these writes.
 */
public final class Events {

    private static final Logger LOG = LoggerFactory.getLogger(Events.class);

    /** The object of an Event. */
    public record About(ResourceKind kind, String namespace, String name, String uid) {}

    private final Ports tenant;
    private long written;

    public Events(Ports tenant) {
        this.tenant = tenant;
    }

    /**
     * A second writer for the same objects. It numbers its Events apart, so that the names of two
     * Events in the same millisecond differ.
     */
    static Events besideOthers(Ports tenant) {
        Events events = new Events(tenant);
        events.written = 0x8000;
        return events;
    }

    public void write(
            KubernetesApi cluster,
            About about,
            String reason,
            String message,
            boolean warning,
            Instant at) {
        new KubernetesEvent(
                        about.kind(),
                        about.namespace(),
                        about.name(),
                        about.uid(),
                        reason,
                        message,
                        warning)
                .write(cluster, at, tenant.instanceId(), written++)
                .onFailure(
                        e ->
                                LOG.atWarn()
                                        .addKeyValue("tenant", tenant.tenant().name())
                                        .addKeyValue("about", about.name())
                                        .addKeyValue("event", reason)
                                        .addKeyValue("reason", String.valueOf(e.getMessage()))
                                        .log("could not write an Event"));
    }
}
