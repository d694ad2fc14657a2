package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.Fallbacks;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.group.power.Fallback;
import io.siterecovery.failover.core.group.power.Fallback.Kind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stops a VM without waiting for a guest shutdown. The guest agent flushes and freezes the file
 * systems, then the VM is halted and its launcher pod is deleted. If any step fails, the guest
 * shuts down normally and the fallback is reported.
 *
 * <p>Safety: the launcher is deleted by UID, so an instance that was paused in between cannot
 * delete a later one.
 */
final class QuiescedGuests {

  /** After this time KubeVirt thaws the file systems. All calls have ended by then. */
  private static final String FROZEN_FOR = "20s";

  /**
   * @param launchers uids of the VM's launcher pods, by name
   * @param halt writes the VM's power, if the VM has not changed since it was read
   */
  static Future<Void> stop(
      Deletions deletions,
      KubernetesApi cluster,
      String namespace,
      String vm,
      Map<String, String> launchers,
      Supplier<Future<Void>> halt,
      Consumer<Fallback> report) {
    String guest =
        "/apis/subresources.kubevirt.io/v1/namespaces/%s/virtualmachineinstances/%s/"
            .formatted(namespace, vm);
    ObjectNode limit = JsonNodeFactory.instance.objectNode().put("unfreezeTimeout", FROZEN_FOR);
    return cluster
        .put(guest + "freeze", limit)
        .compose(
            _ ->
                halt.get()
                    .onFailure(_ -> unfreeze(cluster, guest, report))
                    .compose(_ -> end(deletions, cluster, namespace, launchers, report)),
            failure -> {
              Fallback shutdown = Fallbacks.after(failure, Kind.SHUTDOWN, Fallback.CHECK_AGENT);
              return halt.get().onSuccess(_ -> report.accept(shutdown));
            });
  }

  private static Future<Void> end(
      Deletions deletions,
      KubernetesApi cluster,
      String namespace,
      Map<String, String> launchers,
      Consumer<Fallback> report) {
    return Future.join(
            launchers.entrySet().stream()
                .map(pod -> deletions.endPod(cluster, namespace, pod.getKey(), pod.getValue()))
                .toList())
        .<Void>mapEmpty()
        .onFailure(failure -> {
          if (!ResponseFacts.isNotFound(failure)) {
            report.accept(
                Fallbacks.after(
                    failure,
                    Kind.FROZEN_SHUTDOWN,
                    "Check why its virt-launcher pod cannot be deleted"));
          }
        })
        .otherwiseEmpty();
  }

  private static void unfreeze(KubernetesApi cluster, String guest, Consumer<Fallback> report) {
    cluster
        .put(guest + "unfreeze", JsonNodeFactory.instance.objectNode())
        .onFailure(failure ->
            report.accept(Fallbacks.after(failure, Kind.STAYS_FROZEN, Fallback.CHECK_AGENT)));
  }

  private QuiescedGuests() {}
}
