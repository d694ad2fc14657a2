package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Plays the subresources of KubeVirt: {@code start} of a VM, and those of guest agents. */
record VirtApi(ClusterApi api) implements ProxiedService {

    @Override
    public Answer answer(Request request) {
        List<String> path = request.path();
        boolean starts =
                request.method().equals("PUT")
                        && path.size() == 5
                        && path.get(2).equals("virtualmachines")
                        && path.getLast().equals("start");
        try {
            return starts ? start(path.get(1), path.get(3)) : GuestAgents.answer(request);
        } catch (IOException e) {
            return failure(500, "InternalError", String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failure(500, "InternalError", "interrupted");
        }
    }

    private Answer start(String namespace, String name) throws IOException, InterruptedException {
        String path = KubeVirt.vmPath(namespace, name);
        ClusterApi.Answer found = ClusterApi.await(api.get(path));
        if (!found.ok()) {
            return failure(404, "NotFound", found.message());
        }
        ClusterApi.Answer vmi = ClusterApi.await(api.get(KubeVirt.vmiPath(namespace, name)));
        if (vmi.ok() && !KubeVirt.isFinal(api.read(vmi, GenericKubernetesResource.class))) {
            return failure(409, "Conflict", "VM is already running");
        }
        GenericKubernetesResource vm = api.read(found, GenericKubernetesResource.class);
        return switch (KubeVirt.strategy(vm)) {
            case "Halted" ->
                    write(
                            path,
                            "spec",
                            vm.get("spec", "running") == null
                                    ? Map.of("runStrategy", "Always")
                                    : Map.of("running", true));
            case "Manual", KubeVirt.RERUN ->
                    KubeVirt.hasStartRequest(vm)
                            ? failure(409, "Conflict", "stop/start already underway")
                            : write(
                                    path + "/status",
                                    "status",
                                    Map.of(KubeVirt.REQUESTS, List.of(Map.of("action", "Start"))));
            default -> failure(409, "Conflict", "its strategy does not support start requests");
        };
    }

    private Answer write(String path, String part, Map<String, ?> fields)
            throws IOException, InterruptedException {
        ClusterApi.Answer written = ClusterApi.await(api.merge(path, Map.of(part, fields)));
        return written.ok()
                ? new Answer(202, JsonNodeFactory.instance.objectNode())
                : failure(500, "InternalError", written.message());
    }

    private static Answer failure(int code, String reason, String message) {
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        status.put("apiVersion", "v1").put("kind", "Status").put("status", "Failure");
        return new Answer(
                code, status.put("code", code).put("reason", reason).put("message", message));
    }
}
