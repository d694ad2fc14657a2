package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.List;
import java.util.function.Predicate;

/** Refuses clusters that do not match the file, before anything is created or switched off. */
record ClusterChecks(ClusterFile file, Clusters clusters) {

  /**
   * @throws Failure with the cause and the fix
   */
  void requireIdentity() {
    JsonNode spec = clusters.zone().path("spec");
    for (Site site : Site.values()) {
      String role = site == Site.PRIMARY ? "primary" : "dr";
      String expected = spec.path(role).path("clusterId").asText();
      String found =
          clusters.find(site, ResourceKind.NAMESPACE, "kube-system").map(Clusters::uid).orElse("");
      require(
          expected.isEmpty() || expected.equals(found),
          "kubeconfigs.%s does not point to %s, the %1$s site of the deployment %s. Correct it"
              .formatted(role, clusters.name(site), file.deployment()));
      require(
          clusters.find(site, ResourceKind.NAMESPACE, file.namespace()).isPresent(),
          "%s has no namespace %s. Create it at both sites"
              .formatted(clusters.name(site), file.namespace()));
    }
    JsonNode namespaces = spec.path("namespaces");
    require(
        namespaces.isEmpty()
            || namespaces.valueStream().anyMatch(n -> n.asText().equals(file.namespace())),
        "the deployment %s does not cover the namespace %s. Add it to spec.namespaces of the ProtectionZone"
            .formatted(file.deployment(), file.namespace()));
  }

  /**
   * @throws Failure with the cause and the fix
   */
  void requireRoom() {
    String model = clusters.zone().at("/spec/storageModel").asText("linstor");
    for (TestVm vm : file.vms()) {
      require(
          vm.usesOperator() == model.equals("drbd-operator"),
          "the layout %s does not fit the deployment %s, whose storageModel is %s. Change the layout"
              .formatted(vm.storage().label(), file.deployment(), model));
      String storageClass = vm.disk().storageClass();
      require(
          clusters.find(Site.PRIMARY, ResourceKind.STORAGE_CLASS, storageClass).isPresent(),
          "%s has no storage class %s. List the classes with: kubectl get storageclasses"
              .formatted(clusters.name(Site.PRIMARY), storageClass));
    }
    List<String> names = file.vms().stream().flatMap(vm -> vm.claims().stream()).toList();
    List<String> secrets = file.vms().stream().map(vm -> LinuxVm.secretName(vm.name())).toList();
    for (Site site : Site.values()) {
      // Scenarios run pgctl failover --all, and drain the namespace's pods.
      requireOurs(site, ResourceKind.PROTECTION_GROUP, _ -> true);
      requireOurs(site, ResourceKind.VIRTUAL_MACHINE, _ -> true);
      requireOurs(site, ResourceKind.PERSISTENT_VOLUME_CLAIM, names::contains);
      requireOurs(site, ResourceKind.SECRET, secrets::contains);
    }
  }

  private void requireOurs(Site site, ResourceKind kind, Predicate<String> matters) {
    for (JsonNode object : clusters.list(site, kind)) {
      String name = Clusters.name(object);
      // A copy need not have the labels of its original.
      boolean isOurs =
          clusters
              .find(Site.PRIMARY, kind, name)
              .filter(original -> !TestVm.fingerprint(original).isEmpty())
              .isPresent();
      require(
          isOurs || !matters.test(name),
          "the namespace %s of %s has the %s %s, which the suite did not create. Give the suite a namespace of its own"
              .formatted(file.namespace(), clusters.name(site), kind.kind(), name));
    }
  }

  private static void require(boolean met, String otherwise) {
    if (!met) {
      throw Failure.configuration(otherwise);
    }
  }
}
