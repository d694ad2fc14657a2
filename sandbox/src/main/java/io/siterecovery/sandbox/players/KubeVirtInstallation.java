package io.siterecovery.sandbox.players;

import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;

/** The KubeVirt resource of a default installation, and the role by which all users can read it. */
final class KubeVirtInstallation {

  private static final String RBAC = "rbac.authorization.k8s.io";
  private static final String ROLE = "kubevirt.io:default";

  /**
   * @param path of the object's collection
   */
  record Part(String path, Map<String, ?> object) {}

  static List<Part> parts() {
    ResourceKind kind = ResourceKind.KUBEVIRT;
    Map<String, ?> rule =
        Map.of(
            "apiGroups", List.of(kind.group()),
            "resources", List.of(kind.plural()),
            "verbs", List.of("get", "list"));
    return List.of(
        new Part(
            "/apis/kubevirt.io/v1/namespaces/kube-system/kubevirts",
            Map.of(
                "apiVersion", kind.apiVersion(),
                "kind", kind.kind(),
                "metadata", Map.of("name", "kubevirt"),
                "spec", Map.of(),
                "status", Map.of("observedKubeVirtVersion", "v1.9.0"))),
        new Part(
            "/apis/" + RBAC + "/v1/clusterroles",
            Map.of(
                "apiVersion",
                RBAC + "/v1",
                "kind",
                "ClusterRole",
                "metadata",
                Map.of("name", ROLE),
                "rules",
                List.of(rule))),
        new Part(
            "/apis/" + RBAC + "/v1/clusterrolebindings",
            Map.of(
                "apiVersion", RBAC + "/v1",
                "kind", "ClusterRoleBinding",
                "metadata", Map.of("name", ROLE),
                "roleRef", reference("ClusterRole", ROLE),
                "subjects", List.of(reference("Group", "system:authenticated")))));
  }

  private static Map<String, String> reference(String kind, String name) {
    return Map.of("apiGroup", RBAC, "kind", kind, "name", name);
  }

  private KubeVirtInstallation() {}
}
