package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.Set;

/**
 * The DataVolume templates of a VM that is changed to follow its copy. Copies have no templates,
 * but the original keeps its own.
 */
public final class DataVolumeTemplates {

  /**
   * Removes the templates of disks that a merge patch takes out of a VM. KubeVirt refuses a VM with
   * a template for a disk that it does not have.
   *
   * @param vm as it is before the patch
   */
  public static void removeUnused(ObjectNode patch, JsonNode vm) {
    JsonNode volumes = patch.at("/spec/template/spec/volumes");
    if (volumes.isMissingNode()) {
      return;
    }
    Set<String> claims = new HashSet<>();
    volumes.forEach(volume -> claims.add(DefinitionCopy.claimOf(volume)));
    JsonNode templates = vm.at("/spec/dataVolumeTemplates");
    ArrayNode used = JsonNodeFactory.instance.arrayNode();
    for (JsonNode template : templates) {
      if (claims.contains(template.at("/metadata/name").asText())) {
        used.add(template);
      }
    }
    if (used.size() < templates.size()) {
      patch.withObject("/spec").set("dataVolumeTemplates", used);
    }
  }

  private DataVolumeTemplates() {}
}
