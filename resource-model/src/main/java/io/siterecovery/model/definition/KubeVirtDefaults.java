package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Fields that some versions of KubeVirt write into each VM, although they mean nothing. The two
 * sites may have different versions.
 */
final class KubeVirtDefaults {

  private static final String TEMPLATE = "/spec/template/metadata";

  /** With this value or without one, the devices of a guest have the same PCI addresses. */
  private static final String TOPOLOGY = "kubevirt.io/pci-topology-version";

  private static final String USUAL_TOPOLOGY = "v3";

  static void removeFrom(ObjectNode vm) {
    if (!(vm.at(TEMPLATE) instanceof ObjectNode template)) {
      return;
    }
    if (template.path("creationTimestamp").isNull()) {
      template.remove("creationTimestamp");
    }
    if (template.path("annotations") instanceof ObjectNode annotations
        && annotations.path(TOPOLOGY).asText().equals(USUAL_TOPOLOGY)) {
      annotations.remove(TOPOLOGY);
      if (annotations.isEmpty()) {
        template.remove("annotations");
      }
    }
  }

  private KubeVirtDefaults() {}
}
