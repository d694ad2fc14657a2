package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the objects of a deployment on the quorum cluster. */
public final class Manifests {

  public static final ResourceKind RESOURCE_QUOTA =
      new ResourceKind("", "v1", "ResourceQuota", "resourcequotas", true);
  public static final ResourceKind NETWORK_POLICY =
      new ResourceKind("networking.k8s.io", "v1", "NetworkPolicy", "networkpolicies", true);
  public static final ResourceKind ROLE_BINDING =
      new ResourceKind("rbac.authorization.k8s.io", "v1", "RoleBinding", "rolebindings", true);

  /** Label of objects that the tenant-manager created and may remove. */
  public static final String MANAGED_BY = "app.kubernetes.io/managed-by";

  public static final String MANAGER = "site-recovery";

  /** ClusterRole of a dedicated control plane in the deployment's namespace. */
  public static final String DEDICATED_ROLE = "siterecovery-control-plane-dedicated";

  public static final String CONTROL_PLANE_ACCOUNT = "siterecovery-control-plane";

  /** Labels a dedicated control plane's Pod, for which the network policy allows egress. */
  static final String COMPONENT = "app.kubernetes.io/component";

  static final String CONTROL_PLANE = "control-plane";

  /** An object and its kind. */
  public record Manifest(ResourceKind kind, ObjectNode object) {

    public String name() {
      return object.at("/metadata/name").asText();
    }

    public String namespace() {
      return object.at("/metadata/namespace").asText("");
    }

    @Override
    public String toString() {
      return kind.qualified() + " " + name();
    }
  }

  public static String namespaceOf(String deployment) {
    return "dr-" + deployment;
  }

  public static Manifest namespace(String deployment, TenantPolicy terms) {
    Manifest manifest = manifest(ResourceKind.NAMESPACE, "", namespaceOf(deployment));
    ObjectNode labels = manifest.object().withObject("/metadata/labels");
    labels.put(ApiGroups.DEPLOYMENT_LABEL, deployment);
    labels.put("pod-security.kubernetes.io/enforce", "restricted");
    ObjectNode annotations = manifest.object().withObject("/metadata/annotations");
    terms.annotations().forEach(annotations::put);
    terms.labels().forEach(labels::put);
    return manifest;
  }

  /**
   * The quota, network policies, ServiceAccount and RoleBinding for a deployment's namespace,
   * including a namespace created by a user or through GitOps.
   */
  public static List<Manifest> namespaceResources(String deployment) {
    String namespace = namespaceOf(deployment);
    Manifest quota = manifest(RESOURCE_QUOTA, namespace, "site-recovery");
    ObjectNode hard = quota.object().putObject("spec").putObject("hard");
    hard.put("pods", "10");
    hard.put("count/secrets", "50");

    Manifest network = manifest(NETWORK_POLICY, namespace, "deny-all");
    ObjectNode policy = network.object().putObject("spec");
    policy.putObject("podSelector");
    policy.putArray("policyTypes").add("Ingress").add("Egress");

    Manifest account = manifest(ResourceKind.SERVICE_ACCOUNT, namespace, CONTROL_PLANE_ACCOUNT);
    account.object().put("automountServiceAccountToken", false);

    Manifest binding = manifest(ROLE_BINDING, namespace, CONTROL_PLANE_ACCOUNT);
    binding
        .object()
        .putObject("roleRef")
        .put("apiGroup", "rbac.authorization.k8s.io")
        .put("kind", "ClusterRole")
        .put("name", DEDICATED_ROLE);
    binding
        .object()
        .putArray("subjects")
        .addObject()
        .put("kind", "ServiceAccount")
        .put("namespace", namespace)
        .put("name", CONTROL_PLANE_ACCOUNT);
    return List.of(quota, network, controlPlaneEgress(namespace), account, binding);
  }

  /**
   * Allows all egress from the control plane, because broker and API server addresses are only
   * known at run time. The control plane enforces the deployment's allowed addresses itself.
   */
  private static Manifest controlPlaneEgress(String namespace) {
    Manifest network = manifest(NETWORK_POLICY, namespace, CONTROL_PLANE_ACCOUNT);
    ObjectNode policy = network.object().putObject("spec");
    policy.putObject("podSelector").putObject("matchLabels").put(COMPONENT, CONTROL_PLANE);
    policy.putArray("policyTypes").add("Egress");
    policy.putArray("egress").addObject();
    return network;
  }

  public static Manifest kubeconfig(String deployment, SiteRole role, SecretText kubeconfig) {
    return secret(
        namespaceOf(deployment), role.kubeconfigSecret(), Map.of("kubeconfig", kubeconfig));
  }

  public static Manifest secret(String namespace, String name, Map<String, SecretText> values) {
    Manifest manifest = manifest(ResourceKind.SECRET, namespace, name);
    manifest.object().put("type", "Opaque");
    ObjectNode data = manifest.object().putObject("data");
    new TreeMap<>(values).forEach((key, value) -> data.put(key, encoded(value)));
    return manifest;
  }

  public static String encoded(SecretText value) {
    return Base64.getEncoder().encodeToString(value.bytes());
  }

  public static Manifest zone(String deployment, ProtectionZoneSpec spec) {
    Manifest manifest = manifest(ResourceKind.PROTECTION_ZONE, namespaceOf(deployment), deployment);
    manifest.object().withArray("/metadata/finalizers").add(ApiGroups.DEPLOYMENT_FINALIZER);
    manifest.object().set("spec", ResourceJson.write(spec));
    return manifest;
  }

  private static Manifest manifest(ResourceKind kind, String namespace, String name) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    ObjectNode metadata = object.putObject("metadata").put("name", name);
    if (!namespace.isEmpty()) {
      metadata.put("namespace", namespace);
    }
    metadata.putObject("labels").put(MANAGED_BY, MANAGER);
    return new Manifest(kind, object);
  }

  private Manifests() {}
}
