package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.Optional;

/** Decides how a PersistentVolume is synced. It is copied only once its source is retained. */
record PvSync(ObjectSync sync) {
  private static final String HANDLE = "/spec/csi/volumeHandle";

  Step step() {
    return sync.source().at("/spec/persistentVolumeReclaimPolicy").asText().equals("Delete")
        ? new Step.Retain(retain(sync.source()))
        : sync.createOrCompare(sync::create, this::compare);
  }

  private Step compare(JsonNode found) {
    ObjectNode wanted = sync.wanted();
    ObjectNode form = DefinitionCopy.comparedWith(wanted, sync.kind(), found);
    boolean isReleased = isReleased(found);
    Optional<String> defect =
        isReleased
            ? Optional.of("it is Released and still reserved for a deleted PVC")
            : Optional.empty();
    Comparison comparison = new Comparison(sync, wanted, form, defect);
    return switch (comparison.result()) {
      case EQUAL -> new Step.Nothing();
      case ADAPTED -> comparison.adapted();
      case DIFFERENT ->
          wanted.at(HANDLE).equals(form.at(HANDLE))
              ? comparison.resolve(
                  () -> comparison.conflict(isReleased),
                  patch -> comparison.update(isReleased ? unbind(patch) : patch))
              : comparison.conflict(true);
    };
  }

  /** Whether a PV is still reserved for a deleted PVC, so that no other PVC can bind to it. */
  private static boolean isReleased(JsonNode pv) {
    return pv.at("/status/phase").asText().equals("Released")
        && pv.at("/spec/claimRef").hasNonNull("uid");
  }

  private static ObjectNode unbind(ObjectNode patch) {
    if (!patch.at("/spec/claimRef").isNull()) {
      patch.withObject("/spec/claimRef").putNull("uid").putNull("resourceVersion");
    }
    return patch;
  }

  private static ObjectNode retain(JsonNode source) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.set("resourceVersion", source.at("/metadata/resourceVersion"));
    metadata.putObject("annotations").put(ApiGroups.RECLAIM_POLICY, "Delete");
    patch.putObject("spec").put("persistentVolumeReclaimPolicy", "Retain");
    return patch;
  }
}
