package io.siterecovery.failover.adapter;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.Urgency;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes Kubernetes Events, which {@code kubectl describe} shows. Nothing waits for these writes.
 */
public final class Events {

    private static final Logger LOG = LoggerFactory.getLogger(Events.class);
    private static final String COMPONENT = "site-recovery";

    /** An API server refuses a longer message, in bytes, on an Event with an exact time. */
    private static final int LONGEST_WITH_TIME = 1024;

    /** Room for the subject in an Event's name, without the time. */
    private static final int LONGEST_SUBJECT = 253 - 17;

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
        GenericKubernetesResource event =
                event(about, reason, message, warning, at, tenant.instanceId(), written++);
        Urgency.TELLS
                .during(() -> cluster.create(ResourceKind.EVENT, event))
                .onFailure(
                        e ->
                                LOG.atWarn()
                                        .addKeyValue("tenant", tenant.tenant().name())
                                        .addKeyValue("about", about.name())
                                        .addKeyValue("event", reason)
                                        .addKeyValue("reason", String.valueOf(e.getMessage()))
                                        .log("could not write an Event"));
    }

    /**
     * Creates an Event. Its name begins with the time in microseconds, because kubectl lists Events
     * by name and sorts them by whole seconds only.
     *
     * @param by the instance that reports it
     */
    static GenericKubernetesResource event(
            About about,
            String reason,
            String message,
            boolean warning,
            Instant at,
            String by,
            long count) {
        String second = Instant.ofEpochSecond(at.getEpochSecond()).toString();
        Map<String, Object> parts = new HashMap<>();
        parts.put(
                "involvedObject",
                Map.of(
                        "apiVersion", about.kind().apiVersion(),
                        "kind", about.kind().kind(),
                        "namespace", about.namespace(),
                        "name", about.name(),
                        "uid", about.uid()));
        parts.put("reason", reason);
        parts.put("message", message);
        parts.put("type", warning ? "Warning" : "Normal");
        parts.put("source", Map.of("component", COMPONENT));
        parts.put("reportingComponent", COMPONENT);
        parts.put("reportingInstance", by);
        parts.put("firstTimestamp", second);
        parts.put("lastTimestamp", second);
        parts.put("count", 1);
        if (message.getBytes(StandardCharsets.UTF_8).length <= LONGEST_WITH_TIME) {
            parts.put("eventTime", MicroTime.of(at));
            parts.put("action", reason);
        }
        String subject =
                about.name().substring(0, Math.min(about.name().length(), LONGEST_SUBJECT));
        String name = "%s.%012x%04x".formatted(subject, at.toEpochMilli(), count & 0xffff);
        return ResponseFacts.object(ResourceKind.EVENT, about.namespace(), name, Map.of(), parts);
    }
}
