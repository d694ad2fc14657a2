package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Answer;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Request;
import java.util.Set;

/**
 * Plays the guest agents behind KubeVirt's API. Each guest has mounted its root, and freezes its
 * file systems on request.
 */
final class GuestAgents {

    private static final Set<String> ORDERS = Set.of("freeze", "unfreeze");

    /** The answer to {@code …/virtualmachineinstances/<vm>/filesystemlist}, or to an order. */
    static Answer answer(Request request) {
        if (request.method().equals("PUT") && ORDERS.contains(request.path().getLast())) {
            return new Answer(200, VirtApi.NO_BODY);
        }
        ObjectNode list = JsonNodeFactory.instance.objectNode();
        list.put("apiVersion", "subresources.kubevirt.io/v1");
        list.put("kind", "VirtualMachineInstanceFileSystemList");
        if (!request.path().getLast().equals("filesystemlist")) {
            return new Answer(404, list);
        }
        list.putArray("items")
                .addObject()
                .put("diskName", "vda1")
                .put("mountPoint", "/")
                .put("fileSystemType", "ext4");
        return new Answer(200, list);
    }

    private GuestAgents() {}
}
