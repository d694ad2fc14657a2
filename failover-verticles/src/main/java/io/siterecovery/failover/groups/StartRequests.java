package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Starts a VM with the run strategy {@code Manual} by KubeVirt's subresource, as virtctl does. */
final class StartRequests {

    /**
     * @param otherwise starts the VM by its spec. Roles of earlier releases lack the right to the
     *     subresource, and KubeVirt may start VMs while its API is away
     */
    static Future<Void> send(
            KubernetesApi cluster, String namespace, String vm, Supplier<Future<Void>> otherwise) {
        String path =
                "/apis/subresources.kubevirt.io/v1/namespaces/%s/virtualmachines/%s/start"
                        .formatted(namespace, vm);
        return cluster.put(path, JsonNodeFactory.instance.objectNode())
                .recover(
                        failure ->
                                isUnderWay(failure) ? Future.succeededFuture() : otherwise.get());
    }

    private static boolean isUnderWay(Throwable failure) {
        return failure instanceof KubernetesFailure f && f.reason() == Reason.CONFLICT;
    }

    private StartRequests() {}
}
