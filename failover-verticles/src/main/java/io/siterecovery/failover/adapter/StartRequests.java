package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.power.Fallback;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends and cancels the start requests that KubeVirt keeps in the status of a VM. */
public final class StartRequests {

  /** KubeVirt rejects a duplicate request with status 500, so only the message identifies it. */
  private static final String IN_PROGRESS = "stop/start already underway";

  /**
   * Starts a VM with the run strategy {@code Manual}, as virtctl does.
   *
   * @param otherwise starts the VM through its spec. The RBAC roles of earlier releases do not
   *     allow the subresource, and KubeVirt can start VMs while virt-api is down
   */
  public static Future<Void> send(
      KubernetesApi cluster,
      String namespace,
      String vm,
      Supplier<Future<Void>> otherwise,
      Consumer<Fallback> report) {
    String path =
        "/apis/subresources.kubevirt.io/v1/namespaces/%s/virtualmachines/%s/start"
            .formatted(namespace, vm);
    return cluster
        .put(path, JsonNodeFactory.instance.objectNode())
        .recover(failure -> {
          if (isInProgress(failure)) {
            return Future.succeededFuture();
          }
          Fallback bySpec =
              Fallbacks.after(failure, Fallback.Kind.START_BY_SPEC, "Check the virt-api pods");
          return otherwise.get().onSuccess(_ -> report.accept(bySpec));
        });
  }

  /**
   * Cancels the pending start request of a VM, unless the VM has changed since it was read.
   * KubeVirt has no subresource for this: {@code stop} is refused while no VMI exists.
   *
   * @return the VM without the request, or unchanged if writing its status is forbidden
   */
  public static Future<VirtualMachineFact> cancel(
      KubernetesApi cluster,
      String namespace,
      String vm,
      VirtualMachineFact observed,
      Consumer<Fallback> report) {
    JsonPatch patch =
        JsonPatch.create()
            .testVersion(observed.meta().resourceVersion())
            .remove("/status/stateChangeRequests");
    return cluster
        .patchStatus(ResourceKind.VIRTUAL_MACHINE, namespace, vm, patch)
        .map(response -> ResponseFacts.patched(observed, response))
        .recover(failure -> {
          if (!Fallbacks.isForbidden(failure)) {
            return Future.failedFuture(failure);
          }
          report.accept(
              Fallbacks.after(failure, Fallback.Kind.REQUEST_STAYS, Fallback.APPLY_ROLES));
          return Future.succeededFuture(observed);
        });
  }

  private static boolean isInProgress(Throwable failure) {
    return failure instanceof KubernetesFailure f
        && (f.reason() == Reason.CONFLICT || f.message().contains(IN_PROGRESS));
  }

  private StartRequests() {}
}
