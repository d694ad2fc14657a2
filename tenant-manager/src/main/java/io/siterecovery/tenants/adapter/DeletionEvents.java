package io.siterecovery.tenants.adapter;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesEvent;
import java.time.Clock;
import java.util.Collection;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records an Event for everything the tenant-manager deletes. Events go to the tenant-manager's own
 * namespace, because a deployment's namespace is deleted along with its Events. Deletions never
 * wait for the Event to be written.
 */
public record DeletionEvents(KubernetesApi quorum, String namespace, Clock clock) {

  private static final Logger LOG = LoggerFactory.getLogger(DeletionEvents.class);
  private static final AtomicLong WRITTEN = new AtomicLong();

  /** Why the tenant-manager deletes something. */
  public enum Cause {
    REMOVAL_REQUESTED("a user requested the removal of its deployment"),
    DEPLOYMENT_REMOVED("its deployment is being removed"),
    DEPLOYMENT_CREATED("the requested deployment has been created"),
    SITE_UNUSED("its site is no longer used by any deployment"),
    CREDENTIAL_ROTATED("its credential was rotated, and the grace period has ended"),
    RIGHT_REVOKED("its deployment no longer uses that site or dedicated instances");

    private final String explanation;

    Cause(String explanation) {
      this.explanation = explanation;
    }
  }

  /**
   * Records the deletion of a Kubernetes object.
   *
   * @param in the object's namespace; empty if it has none
   */
  void deleted(KubernetesApi cluster, ResourceKind kind, String in, String name, Cause cause) {
    String path = in.isEmpty() ? name : in + "/" + name;
    write(kind, name, "%s %s on %s".formatted(kind.kind(), path, cluster.name()), cause);
  }

  /**
   * Records the deletion of Kafka resources of one type, if there were any.
   *
   * @param type for example {@code topics}
   */
  void deletedInKafka(String type, Collection<String> names, Cause cause) {
    if (!names.isEmpty()) {
      String what = "Kafka " + type + " " + String.join(", ", new TreeSet<>(names));
      write(ResourceKind.NAMESPACE, namespace, what, cause);
    }
  }

  private void write(ResourceKind kind, String name, String what, Cause cause) {
    String message = "Deleted " + what + ": " + cause.explanation;
    new KubernetesEvent(kind, namespace, name, "", KubernetesEvent.DELETED, message, false)
        .write(quorum, clock.instant(), "tenant-manager", WRITTEN.getAndIncrement())
        .onFailure(e ->
            LOG.atWarn()
                .addKeyValue("event", message)
                .addKeyValue("reason", String.valueOf(e.getMessage()))
                .log("failed to write Event"));
  }
}
