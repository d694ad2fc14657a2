package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Simulates KubeVirt's subresources: {@code start}, {@code stop} and {@code restart} of a VM, and
 * those of guest agents.
 */
record VirtApi(ClusterApi api, BooleanSupplier isUp) implements ProxiedService {

  static final JsonNode NO_BODY = TextNode.valueOf("");

  @Override
  public boolean producesJson(String method) {
    return !method.equals("PUT");
  }

  @Override
  public Response respond(Request request) {
    if (!isUp.getAsBoolean()) {
      return failure(
          503, "ServiceUnavailable", "the server is currently unable to handle the request");
    }
    List<String> path = request.path();
    if (path.equals(List.of("version"))) {
      return new Response(
          200, JsonNodeFactory.instance.objectNode().put("gitVersion", "v1.9.0-sandbox"));
    }
    if (!request.method().equals("PUT")
        || path.size() != 5
        || !path.get(2).equals("virtualmachines")) {
      return GuestAgents.respond(request);
    }
    try {
      Optional<GenericKubernetesResource> vm = read(KubeVirt.vmPath(path.get(1), path.get(3)));
      if (vm.isEmpty()) {
        return failure(
            404, "NotFound", "virtualmachine.kubevirt.io \"%s\" not found".formatted(path.get(3)));
      }
      var call =
          new Call(
              api,
              vm.get(),
              read(KubeVirt.vmiPath(path.get(1), path.get(3))),
              !request.body().path("dryRun").isEmpty());
      return switch (path.getLast()) {
        case "start" -> call.start();
        case "stop" -> call.stop();
        case "restart" -> call.restart();
        default -> failure(404, "NotFound", "no such subresource");
      };
    } catch (IOException e) {
      return internalError(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return internalError("interrupted");
    }
  }

  private Optional<GenericKubernetesResource> read(String path)
      throws IOException, InterruptedException {
    ClusterApi.Response found = ClusterApi.await(api.get(path));
    return found.ok()
        ? Optional.of(api.read(found, GenericKubernetesResource.class))
        : Optional.empty();
  }

  private record Call(
      ClusterApi api,
      GenericKubernetesResource vm,
      Optional<GenericKubernetesResource> vmi,
      boolean dryRun) {

    Response start() throws IOException, InterruptedException {
      if (isActive()) {
        return conflict("VM is already running");
      }
      return switch (KubeVirt.strategy(vm)) {
        case "Halted" -> write("", "spec", KubeVirt.switched(vm, true));
        case "Manual", KubeVirt.RERUN -> enqueueStart();
        default -> unsupported("start");
      };
    }

    /** A stop request replaces all others, but it is accepted only while a VMI is active. */
    Response stop() throws IOException, InterruptedException {
      return switch (KubeVirt.strategy(vm)) {
        case "Always", "Once" -> write("", "spec", KubeVirt.switched(vm, false));
        case "Manual", KubeVirt.RERUN ->
            isActive()
                ? request(List.of(StateChangeRequests.stop(vmi.orElseThrow())))
                : conflict("VM is not running");
        default -> isActive() ? unsupported("stop") : conflict("VM is not running");
      };
    }

    Response restart() throws IOException, InterruptedException {
      return switch (KubeVirt.strategy(vm)) {
        case "Halted", "Once" -> unsupported("restart");
        default -> vmi.isEmpty() ? conflict("VM is not running") : enqueueStart();
      };
    }

    private boolean isActive() {
      return vmi.filter(v -> !KubeVirt.isFinal(v)).isPresent();
    }

    private Response enqueueStart() throws IOException, InterruptedException {
      if (!StateChangeRequests.of(vm).isEmpty()) {
        return internalError("unable to complete request: stop/start already underway");
      }
      return request(
          vmi.map(old -> List.of(StateChangeRequests.stop(old), StateChangeRequests.START))
              .orElse(List.of(StateChangeRequests.START)));
    }

    private Response request(List<Map<String, String>> requests)
        throws IOException, InterruptedException {
      return write("/status", "status", StateChangeRequests.field(requests));
    }

    private Response write(String subresource, String part, Map<String, ?> fields)
        throws IOException, InterruptedException {
      String path =
          KubeVirt.vmPath(vm.getMetadata().getNamespace(), vm.getMetadata().getName())
              + subresource
              + (dryRun ? "?dryRun=All" : "");
      ClusterApi.Response written = ClusterApi.await(api.merge(path, Map.of(part, fields)));
      return written.ok() ? new Response(202, NO_BODY) : internalError(written.message());
    }

    private Response unsupported(String verb) {
      return conflict(
          "%s does not support manual %s requests".formatted(KubeVirt.strategy(vm), verb));
    }
  }

  private static Response conflict(String message) {
    return failure(409, "Conflict", message);
  }

  private static Response internalError(String message) {
    return failure(500, "InternalError", "Internal error occurred: " + message);
  }

  private static Response failure(int code, String reason, String message) {
    ObjectNode status = JsonNodeFactory.instance.objectNode();
    status.put("apiVersion", "v1").put("kind", "Status").put("status", "Failure");
    return new Response(
        code, status.put("code", code).put("reason", reason).put("message", message));
  }
}
