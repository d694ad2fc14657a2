package io.siterecovery.failover.adapter;

import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesEvent;
import io.vertx.core.Future;

/**
 * The only path by which the control plane deletes Kubernetes objects. Every deletion has a reason
 * and a UID or resourceVersion precondition, and is recorded as an Event.
 */
public final class Deletions {

  private final Ports ports;
  private final KubernetesEvents events;

  public Deletions(Ports ports) {
    this.ports = ports;
    this.events = new KubernetesEvents(ports);
  }

  /** Deletes the object with this UID. A newer object with the same name is not affected. */
  public Future<Void> delete(
      KubernetesApi cluster,
      ResourceKind kind,
      String namespace,
      String name,
      String uid,
      DeletionReason reason) {
    return cluster
        .delete(kind, namespace, name, uid)
        .onSuccess(_ ->
            report(
                cluster, new KubernetesEvents.InvolvedObject(kind, namespace, name, uid), reason));
  }

  /** Deletes an object only if it still has the version that was observed. */
  public Future<Void> deleteUnchanged(
      KubernetesApi cluster,
      KubernetesEvents.InvolvedObject object,
      String resourceVersion,
      DeletionReason reason) {
    return cluster
        .deleteUnchanged(object.kind(), object.namespace(), object.name(), resourceVersion)
        .onSuccess(_ -> report(cluster, object, reason));
  }

  /** Deletes the pod with this UID, without a grace period. */
  public Future<Void> endPod(KubernetesApi cluster, String namespace, String name, String uid) {
    KubernetesEvents.InvolvedObject pod =
        new KubernetesEvents.InvolvedObject(ResourceKind.POD, namespace, name, uid);
    return cluster
        .endPod(namespace, name, uid)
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
        new KubernetesEvents.InvolvedObject(
            ResourceKind.TEST_FAILOVER, ports.tenant().namespace(), test, uid),
        "LINSTOR " + what,
        DeletionReason.TEST_ENDED);
  }

  /**
   * The Event goes to the object's namespace. It goes to {@code dr-<d>} instead if the object is
   * cluster-scoped or in a test namespace, which is deleted together with its Events.
   */
  private void report(
      KubernetesApi cluster, KubernetesEvents.InvolvedObject object, DeletionReason reason) {
    String namespace = object.namespace();
    boolean beside = !namespace.isEmpty() && reason != DeletionReason.TEST_ENDED;
    String path = namespace.isEmpty() ? object.name() : namespace + "/" + object.name();
    write(
        beside ? cluster : ports.quorum(),
        new KubernetesEvents.InvolvedObject(
            object.kind(),
            beside ? namespace : ports.tenant().namespace(),
            object.name(),
            object.uid()),
        "%s %s on %s".formatted(object.kind().kind(), path, cluster.name()),
        reason);
  }

  private void write(
      KubernetesApi to, KubernetesEvents.InvolvedObject about, String what, DeletionReason reason) {
    String message = "Deleted " + what + ": " + reason.explanation();
    events.write(to, about, KubernetesEvent.DELETED, message, false, ports.clock().instant());
  }
}
