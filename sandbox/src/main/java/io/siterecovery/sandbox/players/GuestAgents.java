package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Request;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Response;
import java.util.Set;

/**
 * Simulates the guest agents behind KubeVirt's API. Each guest has its root mounted, and freezes
 * its file systems on request.
 */
final class GuestAgents {

  private static final Set<String> COMMANDS = Set.of("freeze", "unfreeze");

  /** The response to {@code …/virtualmachineinstances/<vm>/filesystemlist} or to a command. */
  static Response respond(Request request) {
    if (request.method().equals("PUT") && COMMANDS.contains(request.path().getLast())) {
      return new Response(200, VirtApi.NO_BODY);
    }
    ObjectNode list = JsonNodeFactory.instance.objectNode();
    list.put("apiVersion", "subresources.kubevirt.io/v1");
    list.put("kind", "VirtualMachineInstanceFileSystemList");
    if (!request.path().getLast().equals("filesystemlist")) {
      return new Response(404, list);
    }
    list.putArray("items")
        .addObject()
        .put("diskName", "vda1")
        .put("mountPoint", "/")
        .put("fileSystemType", "ext4");
    return new Response(200, list);
  }

  private GuestAgents() {}
}
