package io.siterecovery.failover.adapter;

import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;

/**
 * The only way in which the control plane deletes a Kubernetes object. Each deletion has a reason,
 * names the uid or version on which it was decided, and is recorded as an Event.
 */
public final class Deletions {

    private final Ports ports;
    private final Events events;

    public Deletions(Ports ports) {
        this.ports = ports;
        this.events = new Events(ports);
    }

    /** Deletes the object with this uid. Another object of the same name stays. */
    public Future<Void> delete(
            KubernetesApi cluster,
            ResourceKind kind,
            String namespace,
            String name,
            String uid,
            DeletionReason reason) {
        return cluster.delete(kind, namespace, name, uid)
                .onSuccess(
                        _ -> report(cluster, new Events.About(kind, namespace, name, uid), reason));
    }

    /** Deletes an object only if it still has the version that was observed. */
    public Future<Void> deleteUnchanged(
            KubernetesApi cluster,
            Events.About object,
            String resourceVersion,
            DeletionReason reason) {
        return cluster.deleteUnchanged(
                        object.kind(), object.namespace(), object.name(), resourceVersion)
                .onSuccess(_ -> report(cluster, object, reason));
    }

    /**
     * The Event is written beside the object. It goes to {@code dr-<d>} if the object has no
     * namespace, or is in that of a test, which is deleted with its Events.
     */
    private void report(KubernetesApi cluster, Events.About object, DeletionReason reason) {
        String namespace = object.namespace();
        boolean beside = !namespace.isEmpty() && reason != DeletionReason.TEST_ENDED;
        String message =
                "Deleted %s %s on %s: %s"
                        .formatted(
                                object.kind().kind(),
                                namespace.isEmpty()
                                        ? object.name()
                                        : namespace + "/" + object.name(),
                                cluster.name(),
                                reason.explanation());
        events.write(
                beside ? cluster : ports.quorum(),
                new Events.About(
                        object.kind(),
                        beside ? namespace : ports.tenant().namespace(),
                        object.name(),
                        object.uid()),
                "Deleted",
                message,
                false,
                ports.clock().instant());
    }
}
