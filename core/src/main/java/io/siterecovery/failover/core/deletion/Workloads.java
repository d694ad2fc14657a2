package io.siterecovery.failover.core.deletion;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.References;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the objects that a VM or a pod uses. An object that is in use is not deleted. */
public final class Workloads {

  /**
   * @param namespace empty for a cluster-scoped object
   */
  public record Used(ResourceKind kind, String namespace, String name) {

    /** Whether workloads of other namespaces can use the object. */
    public boolean isShared() {
      return namespace.isEmpty() || kind.equals(ResourceKind.NETWORK_ATTACHMENT);
    }
  }

  /** Fields of a pod, at any depth, that hold objects with a {@code name}. */
  private static final Map<String, ResourceKind> POD_FIELDS =
      Map.of(
          "secret", ResourceKind.SECRET,
          "secretRef", ResourceKind.SECRET,
          "secretKeyRef", ResourceKind.SECRET,
          "imagePullSecrets", ResourceKind.SECRET,
          "configMap", ResourceKind.CONFIG_MAP,
          "configMapRef", ResourceKind.CONFIG_MAP,
          "configMapKeyRef", ResourceKind.CONFIG_MAP);

  public static Set<Used> ofVm(JsonNode vm) {
    Set<Used> used = new HashSet<>();
    References.of(vm).forEach(to -> used.add(new Used(to.kind(), to.namespace(), to.name())));
    for (JsonNode volume : vm.at("/spec/template/spec/volumes")) {
      used.add(
          new Used(
              ResourceKind.PERSISTENT_VOLUME_CLAIM,
              vm.at("/metadata/namespace").asText(),
              DefinitionCopy.claimOf(volume)));
    }
    return used;
  }

  /** A pod names its volumes, account and networks as the template of a VM does. */
  public static Set<Used> ofPod(JsonNode pod) {
    String namespace = pod.at("/metadata/namespace").asText();
    ObjectNode asVm = JsonNodeFactory.instance.objectNode();
    asVm.putObject("metadata").put("namespace", namespace);
    asVm.putObject("spec").set("template", pod);
    Set<Used> used = ofVm(asVm);
    POD_FIELDS.forEach((field, kind) ->
        pod.path("spec").findValues(field).stream()
            .flatMap(holder -> holder.findValuesAsText("name").stream())
            .forEach(name -> used.add(new Used(kind, namespace, name))));
    return used;
  }

  private Workloads() {}
}
