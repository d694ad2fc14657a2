package io.siterecovery.failover.core.definition;

import static io.siterecovery.failover.core.definition.DefinitionPolicy.isDeleting;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Optional;

/**
 * Decides about objects at the other site whose disk the VM no longer uses.
 *
 * @param correctsDrift whether they may be deleted; false: they are only reported
 */
record OutdatedDisks(Direction direction, boolean correctsDrift) {

  /**
   * The manual step needed before the control plane can replace an object that it did not create.
   * CDI would immediately recreate and reimport a PVC that belongs to a DataVolume.
   */
  static String howToReplace(ClusterId site, JsonNode object) {
    for (JsonNode owner : object.at("/metadata/ownerReferences")) {
      if (owner.path("kind").asText().equals("DataVolume")) {
        return ("on %s, remove %s from spec.dataVolumeTemplates of its VM and delete the"
                + " DataVolume; the PVC is then recreated automatically")
            .formatted(site, owner.path("name").asText());
      }
    }
    return "delete it on %s; it is then recreated automatically".formatted(site);
  }

  /**
   * Deletes a PVC with outdated TPM, EFI or changed block tracking state, because KubeVirt could
   * pick either of two such PVCs. The PV is kept. The PVC is also kept if Site Recovery did not
   * create it and the source never used its volume, because it may hold the only copy of that
   * state, for example after a site loss.
   */
  Step state(ObjectRef id, JsonNode state, boolean handedOver) {
    if (isDeleting(state)) {
      return new Step.Nothing();
    }
    boolean known = handedOver || Provenance.of(state, MissingNode.getInstance()).mayDelete();
    if (known && correctsDrift) {
      return new Step.Discard(state.at("/metadata/resourceVersion").asText());
    }
    String why =
        ("on %s holds outdated TPM, EFI or changed block tracking state, which KubeVirt might use to start the VM."
                + " It is not deleted automatically because %s. Delete it, or remove its label on that cluster: %s")
            .formatted(
                direction.to(),
                known
                    ? "the group's driftPolicy is Report"
                    : "it may be the only copy of that state",
                Commands.unlabelStatePvc(id.name(), id.namespace()));
    return new Step.Report(new SyncProblem.Missing(id, why, true));
  }

  /**
   * Deletes a volume that is no longer needed, but only a copy that we created, to which nothing is
   * bound, and whose deletion keeps the data.
   */
  Step volume(JsonNode volume, Optional<JsonNode> source) {
    boolean free =
        Provenance.of(volume, source.orElseGet(MissingNode::getInstance)).mayDelete()
            && !isDeleting(volume)
            && !volume.at("/status/phase").asText().equals("Bound")
            && !volume.at("/spec/persistentVolumeReclaimPolicy").asText().equals("Delete");
    return free && correctsDrift
        ? new Step.Discard(volume.at("/metadata/resourceVersion").asText())
        : new Step.Nothing();
  }
}
