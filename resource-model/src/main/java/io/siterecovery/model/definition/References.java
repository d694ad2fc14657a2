package io.siterecovery.model.definition;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the objects that a VirtualMachine refers to besides the disks it writes to. The fields
 * follow kubevirt.io/api core/v1 types.go and schema.go: Volume, AccessCredential, Network,
 * KernelBoot, InstancetypeMatcher, PreferenceMatcher.
 */
public final class References {

  private static final String HOOKS = "hooks.kubevirt.io/hookSidecars";

  /** Where Multus looks for a pod's default network that is named without a namespace. */
  private static final String MULTUS = "kube-system";

  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final String namespace;
  private final Set<Reference> found = new LinkedHashSet<>();

  private References(String namespace) {
    this.namespace = namespace;
  }

  /**
   * The references in the order of the VM's fields, without duplicates. Malformed ones are ignored.
   */
  public static List<Reference> of(JsonNode vm) {
    References references = new References(vm.at("/metadata/namespace").asText());
    references.sized(
        vm, "instancetype", ResourceKind.INSTANCETYPE, ResourceKind.CLUSTER_INSTANCETYPE);
    references.sized(vm, "preference", ResourceKind.PREFERENCE, ResourceKind.CLUSTER_PREFERENCE);
    JsonNode instance = vm.at("/spec/template/spec");
    JsonNode kernel = instance.at("/domain/firmware/kernelBoot/container");
    references.pullSecret(kernel);
    references.add(
        ResourceKind.PRIORITY_CLASS, "", instance.path("priorityClassName").asText(), false);
    references.add(ResourceKind.SERVICE_ACCOUNT, instance.path("serviceAccountName"), instance);
    instance.path("volumes").forEach(references::volume);
    instance.path("accessCredentials").forEach(references::credential);
    instance.path("networks").forEach(references::network);
    JsonNode annotations = vm.at("/spec/template/metadata/annotations");
    annotated(annotations, HOOKS).forEach(references::hook);
    references.networks(annotations, "k8s.v1.cni.cncf.io/networks", references.namespace);
    references.networks(annotations, "v1.multus-cni.io/default-network", MULTUS);
    instance.path("resourceClaims").forEach(references::device);
    return List.copyOf(references.found);
  }

  /**
   * The ControllerRevision of the VM's instance type or preference; empty if it has none. Older
   * versions of KubeVirt store it in the spec, newer ones in the status.
   */
  static String revision(JsonNode vm, String field) {
    JsonNode matcher = vm.path("spec").path(field);
    String desired = matcher.path("revisionName").asText();
    if (!desired.isEmpty() || !matcher.isObject()) {
      return desired;
    }
    // Just after a resize, the status still has the revision of the previous instance type.
    JsonNode recorded = vm.at("/status/" + field + "Ref");
    boolean outdated =
        matcher.has("name")
            && recorded.has("name")
            && !matcher.get("name").equals(recorded.get("name"));
    return outdated ? "" : recorded.at("/controllerRevisionRef/name").asText();
  }

  /** KubeVirt treats a matcher without a kind as cluster-scoped. */
  private void sized(JsonNode vm, String field, ResourceKind own, ResourceKind cluster) {
    JsonNode matcher = vm.path("spec").path(field);
    String kind = matcher.path("kind").asText();
    boolean namespaced = kind.equalsIgnoreCase(own.kind()) || kind.equalsIgnoreCase(own.plural());
    // A VM with a revision starts from that alone.
    String revision = revision(vm, field);
    add(
        namespaced ? own : cluster,
        namespaced ? namespace : "",
        matcher.path("name").asText(),
        !revision.isEmpty());
    add(ResourceKind.CONTROLLER_REVISION, namespace, revision, false);
  }

  private void volume(JsonNode volume) {
    JsonNode secret = volume.path("secret");
    add(ResourceKind.SECRET, secret.path("secretName"), secret);
    JsonNode map = volume.path("configMap");
    add(ResourceKind.CONFIG_MAP, map.path("name"), map);
    JsonNode sysprep = volume.path("sysprep");
    add(ResourceKind.SECRET, sysprep.at("/secret/name"), sysprep);
    add(ResourceKind.CONFIG_MAP, sysprep.at("/configMap/name"), sysprep);
    JsonNode account = volume.path("serviceAccount");
    add(ResourceKind.SERVICE_ACCOUNT, account.path("serviceAccountName"), account);
    for (String cloudInit : List.of("cloudInitNoCloud", "cloudInitConfigDrive")) {
      JsonNode data = volume.path(cloudInit);
      add(ResourceKind.SECRET, data.at("/secretRef/name"), data);
      add(ResourceKind.SECRET, data.at("/networkDataSecretRef/name"), data);
    }
    pullSecret(volume.path("containerDisk"));
    // Writes to an ephemeral disk are discarded, but the VM needs its base PVC to start.
    JsonNode base = volume.at("/ephemeral/persistentVolumeClaim");
    add(ResourceKind.PERSISTENT_VOLUME_CLAIM, base.path("claimName"), base);
  }

  /** Optional: a pod starts without the Secret if the image is public or in the node's cache. */
  private void pullSecret(JsonNode image) {
    add(ResourceKind.SECRET, namespace, image.path("imagePullSecret").asText(), true);
  }

  private void credential(JsonNode credential) {
    for (String kind : List.of("sshPublicKey", "userPassword")) {
      JsonNode secret = credential.path(kind).at("/source/secret");
      add(ResourceKind.SECRET, secret.path("secretName"), secret);
    }
  }

  private void network(JsonNode network) {
    network(namespace, network.at("/multus/networkName").asText());
  }

  /**
   * @param name {@code name}, or {@code namespace/name}
   */
  private void network(String usual, String name) {
    int slash = name.indexOf('/');
    add(
        ResourceKind.NETWORK_ATTACHMENT,
        slash <= 0 ? usual : name.substring(0, slash),
        name.substring(slash + 1),
        false);
  }

  /** A JSON list, or names separated by commas, each with {@code @interface} if it has one. */
  private void networks(JsonNode annotations, String annotation, String usual) {
    String text = annotations.path(annotation).asText().strip();
    if (text.isEmpty()) {
      return;
    }
    if (text.startsWith("[")) {
      for (JsonNode one : annotated(annotations, annotation)) {
        String in = one.path("namespace").asText("");
        network(in.isEmpty() ? usual : in, one.path("name").asText());
      }
      return;
    }
    for (String name : text.split(",", -1)) {
      network(usual, name.strip().replaceFirst("@.*", ""));
    }
  }

  /** A hook sidecar, whose script comes from a ConfigMap or a PVC. */
  private void hook(JsonNode hook) {
    JsonNode map = hook.path("configMap");
    add(ResourceKind.CONFIG_MAP, map.path("name"), map);
    JsonNode claim = hook.path("pvc");
    add(ResourceKind.PERSISTENT_VOLUME_CLAIM, claim.path("name"), claim);
  }

  private void device(JsonNode claim) {
    add(ResourceKind.RESOURCE_CLAIM, claim.path("resourceClaimName"), claim);
    add(ResourceKind.RESOURCE_CLAIM_TEMPLATE, claim.path("resourceClaimTemplateName"), claim);
  }

  /** The JSON in an annotation. KubeVirt starts no VM with a malformed one. */
  private static JsonNode annotated(JsonNode annotations, String name) {
    try {
      return annotations.has(name)
          ? JSON.readTree(annotations.path(name).asText())
          : JSON.createArrayNode();
    } catch (JsonProcessingException malformed) {
      return JSON.createArrayNode();
    }
  }

  private void add(ResourceKind kind, JsonNode name, JsonNode holder) {
    add(kind, namespace, name.asText(), holder.path("optional").asBoolean());
  }

  private void add(ResourceKind kind, String in, String name, boolean optional) {
    // Each site has its own fence. A copy of the active site's would lift the standby site's.
    boolean fence = kind.equals(ResourceKind.CONFIG_MAP) && name.equals(ApiGroups.FENCE);
    if (!name.isEmpty() && !fence) {
      found.add(new Reference(kind, in, name, optional));
    }
  }
}
