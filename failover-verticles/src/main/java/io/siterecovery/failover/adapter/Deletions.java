package io.siterecovery.failover.adapter;

import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesEvent;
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

    /** Deletes the pod with this uid, without time for a shutdown. */
    public Future<Void> endPod(KubernetesApi cluster, String namespace, String name, String uid) {
        Events.About pod = new Events.About(ResourceKind.POD, namespace, name, uid);
        return cluster.endPod(namespace, name, uid)
                .onSuccess(_ -> report(cluster, pod, DeletionReason.GUEST_FROZEN));
    }

    /**
     * Records that a test's snapshot or volume was deleted in LINSTOR.
     *
     * @param test name of the TestFailover
     * @param what for example {@code snapshot s of r}
     */
    public void reportLinstor(String test, String uid, String what) {
        write(
                ports.quorum(),
                new Events.About(ResourceKind.TEST_FAILOVER, ports.tenant().namespace(), test, uid),
                "LINSTOR " + what,
                DeletionReason.TEST_ENDED);
    }

    /**
     * The Event is written beside the object. It goes to {@code dr-<d>} if the object has no
     * namespace, or is in that of a test, which is deleted with its Events.
     */
    private void report(KubernetesApi cluster, Events.About object, DeletionReason reason) {
        String namespace = object.namespace();
        boolean beside = !namespace.isEmpty() && reason != DeletionReason.TEST_ENDED;
        String path = namespace.isEmpty() ? object.name() : namespace + "/" + object.name();
        write(
                beside ? cluster : ports.quorum(),
                new Events.About(
                        object.kind(),
                        beside ? namespace : ports.tenant().namespace(),
                        object.name(),
                        object.uid()),
                "%s %s on %s".formatted(object.kind().kind(), path, cluster.name()),
                reason);
    }

    private void write(KubernetesApi to, Events.About about, String what, DeletionReason reason) {
        String message = "Deleted " + what + ": " + reason.explanation();
        events.write(to, about, KubernetesEvent.DELETED, message, false, ports.clock().instant());
    }
}
