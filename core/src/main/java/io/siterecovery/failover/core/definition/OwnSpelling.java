package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.Tolerations;
import java.util.Set;

/**
 * Keeps a sync from rewriting the parts of a VM that have not been edited.
 *
 * <p>Two VMs are compared in the form of a copy, in which a DataVolume is a PVC and KubeVirt's own
 * annotations are missing. A merge patch replaces a list as a whole, so the patch for one new disk
 * would write all other disks in that form too, and a GitOps tool would report them as changed.
 *
 * @param found the VM at the standby site, as it is stored
 */
record OwnSpelling(JsonNode found) {

  private static final String GUEST = "/spec/template/spec";
  private static final String TEMPLATE_METADATA = "/spec/template/metadata";
  private static final Set<String> OF_DATA_VOLUMES = Set.of("claimName", "hotpluggable");

  /**
   * @param form the standby VM as it was compared
   */
  void keepIn(ObjectNode patch, JsonNode form) {
    patch.at(GUEST + "/volumes").forEach(this::keepDataVolume);
    if (patch.at(TEMPLATE_METADATA) instanceof ObjectNode metadata
        && metadata.path("annotations").isNull()) {
      JsonNode compared = form.at(TEMPLATE_METADATA + "/annotations");
      if (compared.size() < found.at(TEMPLATE_METADATA + "/annotations").size()) {
        compared.fieldNames().forEachRemaining(metadata.putObject("annotations")::putNull);
      }
    }
  }

  private void keepDataVolume(JsonNode wanted) {
    if (!(wanted instanceof ObjectNode volume)
        || !(volume.path("persistentVolumeClaim") instanceof ObjectNode claim)
        || !claim.propertyStream().allMatch(field -> OF_DATA_VOLUMES.contains(field.getKey()))) {
      return;
    }
    for (JsonNode before : found.at(GUEST + "/volumes")) {
      if (before.path("dataVolume") instanceof ObjectNode own
          && DefinitionCopy.claimOf(before).equals(claim.path("claimName").asText())) {
        ObjectNode source = own.deepCopy();
        boolean isHotpluggable = claim.path("hotpluggable").asBoolean();
        if (isHotpluggable != own.path("hotpluggable").asBoolean()) {
          source.put("hotpluggable", isHotpluggable);
        }
        volume.remove("persistentVolumeClaim");
        volume.set("dataVolume", source);
      }
    }
  }

  /**
   * Leaves out the tolerations that a failover gave the copy for the taints of its own site.
   *
   * @param wanted the definition of the original, made from its copy
   */
  void omitAddedTolerations(ObjectNode wanted) {
    JsonNode own = found.at(GUEST + "/tolerations");
    if (wanted.at(GUEST + "/tolerations") instanceof ArrayNode all && !all.isEmpty()) {
      all.removeIf(one -> isAdded(one) && own.valueStream().noneMatch(one::equals));
      if (all.isEmpty() && !own.isArray()) {
        wanted.withObject(GUEST).remove("tolerations");
      }
    }
  }

  private static boolean isAdded(JsonNode toleration) {
    return toleration.size() == 2
        && toleration.path("operator").asText().equals("Exists")
        && Tolerations.DRBD_TAINTS.contains(toleration.path("key").asText());
  }
}
