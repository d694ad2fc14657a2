package io.siterecovery.failover.core.definition;

import static io.siterecovery.failover.core.definition.DefinitionPolicy.isDeleting;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Optional;

/**
 * Decides about objects at the other site whose disk the VM no longer uses.
 *
 * @param mend whether they may be deleted; false: they are only reported
 */
record OutdatedDisks(Way way, boolean mend) {

    /**
     * The step that a user has to take before the control plane may replace an object that it did
     * not create. If a claim belongs to a DataVolume, CDI would create it again at once, with a new
     * import.
     */
    static String howToReplace(ClusterId site, JsonNode object) {
        for (JsonNode owner : object.at("/metadata/ownerReferences")) {
            if (owner.path("kind").asText().equals("DataVolume")) {
                return ("on %s, remove %s from spec.dataVolumeTemplates of its VM and delete the"
                                + " DataVolume, and the claim is made again")
                        .formatted(site, owner.path("name").asText());
            }
        }
        return "delete it on %s, and it is made again".formatted(site);
    }

    /**
     * Deletes a claim with former TPM or EFI state, because of two such claims KubeVirt might start
     * the VM with either. Its volume stays. A claim is kept if we did not create it and the source
     * never had its volume: it may have state that is nowhere else, for example after the loss of a
     * site.
     */
    Step state(Named id, JsonNode state, boolean handedOver) {
        if (isDeleting(state)) {
            return new Step.Nothing();
        }
        boolean known = handedOver || Provenance.of(state, MissingNode.getInstance()).mayDelete();
        if (known && mend) {
            return new Step.Discard(state.at("/metadata/resourceVersion").asText());
        }
        String why =
                ("on %s has other TPM or EFI state than the VM uses now, and KubeVirt might start"
                                + " the VM with it; take its label off there (kubectl label pvc %s"
                                + " -n %s persistent-state-for-), or delete it (%s)")
                        .formatted(
                                way.to(),
                                id.name(),
                                id.namespace(),
                                known
                                        ? "driftPolicy of the group is Report"
                                        : "it is kept because that state may be nowhere else");
        return new Step.Tell(new Finding.Missing(id, why, true));
    }

    /**
     * Deletes a volume that is no longer needed, but only a copy that we created, to which nothing
     * is bound, and whose deletion keeps the data.
     */
    Step volume(JsonNode volume, Optional<JsonNode> source) {
        boolean free =
                Provenance.of(volume, source.orElseGet(MissingNode::getInstance)).mayDelete()
                        && !isDeleting(volume)
                        && !volume.at("/status/phase").asText().equals("Bound")
                        && !volume.at("/spec/persistentVolumeReclaimPolicy")
                                .asText()
                                .equals("Delete");
        return free && mend
                ? new Step.Discard(volume.at("/metadata/resourceVersion").asText())
                : new Step.Nothing();
    }
}
