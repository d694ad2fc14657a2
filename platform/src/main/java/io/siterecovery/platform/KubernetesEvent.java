package io.siterecovery.platform;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * A Kubernetes Event about one object, as {@code kubectl describe} shows it.
 *
 * @param namespace of the Event. An API server requires the object to name the same one
 */
public record KubernetesEvent(
    ResourceKind kind,
    String namespace,
    String name,
    String uid,
    String reason,
    String message,
    boolean warning) {

  /** The reason of every Event that records a deletion. */
  public static final String DELETED = "Deleted";

  private static final String COMPONENT = "site-recovery";

  /** An API server refuses a longer message on an Event with an exact time. */
  private static final int MAX_BYTES_WITH_TIME = 1024;

  /** Room for the object's name in the name of an Event, without the time. */
  private static final int MAX_SUBJECT_LENGTH = 253 - 17;

  private static final DateTimeFormatter MICRO_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

  /** Writes the Event, after all more urgent calls. Callers log a failure, and never wait. */
  public Future<?> write(KubernetesApi cluster, Instant at, String instance, long count) {
    return Urgency.TELLS.during(
        () -> cluster.create(ResourceKind.EVENT, object(at, instance, count)));
  }

  /**
   * The Event as an object. Its name has the time, because kubectl lists Events by name and sorts
   * them by whole seconds only.
   *
   * @param instance the process that reports it
   * @param count distinguishes Events about the same object in the same millisecond
   */
  public GenericKubernetesResource object(Instant at, String instance, long count) {
    String second = Instant.ofEpochSecond(at.getEpochSecond()).toString();
    String subject = name.substring(0, Math.min(name.length(), MAX_SUBJECT_LENGTH));
    ObjectNode event = KubernetesJson.mapper().createObjectNode();
    event.put("apiVersion", "v1").put("kind", "Event");
    event
        .putObject("metadata")
        .put("namespace", namespace)
        .put("name", "%s.%012x%04x".formatted(subject, at.toEpochMilli(), count & 0xffff));
    event
        .putObject("involvedObject")
        .put("apiVersion", kind.apiVersion())
        .put("kind", kind.kind())
        .put("namespace", namespace)
        .put("name", name)
        .put("uid", uid);
    event.put("reason", reason).put("message", message);
    event.put("type", warning ? "Warning" : "Normal");
    event.putObject("source").put("component", COMPONENT);
    event.put("reportingComponent", COMPONENT).put("reportingInstance", instance);
    event.put("firstTimestamp", second).put("lastTimestamp", second).put("count", 1);
    if (message.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES_WITH_TIME) {
      event.put("eventTime", MICRO_TIME.format(at)).put("action", reason);
    }
    return KubernetesJson.object(event);
  }
}
