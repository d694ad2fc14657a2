package io.siterecovery.simulator.mutant;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.vertx.core.Future;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Bugs in how test failovers are executed. */
final class TestFailoverMutants {

  private interface Alteration {
    /** Null: the call is made with the arguments, which the bug may have changed. */
    @Nullable Object respond(String method, Object[] arguments);
  }

  static List<Mutant> all() {
    return List.of(
        mutant(
            "writes-not-resumed",
            "LINSTOR is not asked to resume writes after a failed snapshot",
            (method, a) ->
                method.equals("callService") && ((ServiceRequest) a[0]).method().equals("PUT")
                    ? Future.succeededFuture(
                        new ServiceAnswer(200, KubernetesJson.mapper().createArrayNode()))
                    : null),
        mutant(
            "snapshot-not-on-record",
            "a snapshot is requested before it is recorded",
            TestFailoverMutants::forgetful),
        mutant(
            "open-namespace",
            "the test namespace is not isolated",
            (method, a) ->
                method.equals("create") && a[0].equals(ResourceKind.NETWORK_POLICY)
                    ? Future.succeededFuture(a[1])
                    : null),
        mutant(
            "networks-kept",
            "copies keep the networks of their originals",
            (method, a) ->
                creating(
                    method,
                    a,
                    ResourceKind.VIRTUAL_MACHINE,
                    vm ->
                        vm.withObject("/spec/template/spec")
                            .putArray("networks")
                            .addObject()
                            .putObject("multus")
                            .put("networkName", "office"))),
        mutant(
            "original-disks",
            "copies are given the disks of their originals",
            (method, a) ->
                creating(
                    method,
                    a,
                    ResourceKind.PERSISTENT_VOLUME,
                    volume ->
                        volume
                            .withObject("/spec/csi")
                            .put(
                                "volumeHandle",
                                "pvc-shop-" + volume.at("/spec/claimRef/name").asText()))));
  }

  private static @Nullable Object forgetful(String method, Object[] arguments) {
    if (method.equals("patchStatus") && arguments[0].equals(ResourceKind.TEST_FAILOVER)) {
      JsonPatch bare = JsonPatch.create();
      for (JsonNode operation : ((JsonPatch) arguments[3]).toJson()) {
        if (operation.path("op").asText().equals("add")) {
          ObjectNode status = (ObjectNode) operation.path("value").deepCopy();
          if (status.path("writePause").path("until").isMissingNode()) {
            status.remove("writePause");
          }
          bare.add(operation.path("path").asText(), status);
        }
      }
      arguments[3] = bare;
    }
    return null;
  }

  private static @Nullable Object creating(
      String method, Object[] arguments, ResourceKind kind, Consumer<ObjectNode> change) {
    if (method.equals("create") && arguments[0].equals(kind)) {
      ObjectNode tree = (ObjectNode) KubernetesJson.tree((GenericKubernetesResource) arguments[1]);
      change.accept(tree);
      arguments[1] = KubernetesJson.object(tree);
    }
    return null;
  }

  private static Mutant mutant(String name, String what, Alteration bug) {
    return Mutant.acting(name, what, p -> AlteredApi.everywhere(p, api -> altered(api, bug)));
  }

  private static KubernetesApi altered(KubernetesApi sound, Alteration bug) {
    return (KubernetesApi)
        Proxy.newProxyInstance(
            KubernetesApi.class.getClassLoader(),
            new Class<?>[] {KubernetesApi.class},
            (_, method, arguments) -> {
              Object[] given = arguments == null ? new Object[0] : arguments;
              Object result = bug.respond(method.getName(), given);
              if (result != null) {
                return result;
              }
              try {
                return method.invoke(sound, given);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private TestFailoverMutants() {}
}
