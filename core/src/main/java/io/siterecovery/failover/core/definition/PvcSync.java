package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.Optional;

/**
 * Decides how a PersistentVolumeClaim is synced, so that it leads to the same data at both sites.
 */
record PvcSync(ObjectSync sync) {

  Step step() {
    // A PVC that is being deleted is still synced, because its VM writes to it until it stops.
    boolean isSynced = sync.found().map(PvcSync::volumeOf).equals(Optional.of(sourceVolume()));
    return isSynced && DefinitionPolicy.isDeleting(sync.source())
        ? new Step.Report(new SyncProblem.Orphaned(sync.id(), howToKeep()))
        : sync.createOrCompare(this::create, this::compare);
  }

  /** The other site might bind the copy of an unbound PVC to a new and empty volume. */
  private Step create() {
    return sourceVolume().isEmpty()
        ? sync.missing("is not synced until it is bound on " + sync.direction().from())
        : sync.create();
  }

  private Step compare(JsonNode found) {
    ObjectNode wanted = wanted(found);
    ObjectNode form = DefinitionCopy.comparedWith(wanted, sync.kind(), found);
    Optional<String> defect =
        isLost(found) ? Optional.of("it is Lost because its PV was deleted") : Optional.empty();
    Comparison comparison = new Comparison(sync, wanted, form, defect);
    return switch (comparison.result()) {
      case EQUAL -> new Step.Nothing();
      case ADAPTED -> comparison.adapted();
      case DIFFERENT ->
          volumeOf(found).isEmpty() || volumeOf(found).equals(volumeOf(wanted))
              ? comparison.resolve(
                  () -> comparison.conflict(isLost(found)),
                  patch -> write(comparison, found, patch))
              : rebind(comparison, found);
    };
  }

  private ObjectNode wanted(JsonNode found) {
    ObjectNode wanted = sync.wanted();
    if (sync.pair().backing() instanceof Backing.Alias(String name)
        && volumeOf(found).equals(name)) {
      wanted.withObject("/spec").put("volumeName", name);
    }
    if (volumeOf(found).isEmpty() && !new Overwrite(sync.kind(), sync.source(), found).follows()) {
      // Kubernetes binds a user's unbound PVC to the volume that is reserved for it.
      wanted.withObject("/spec").remove("volumeName");
    }
    return wanted;
  }

  private Step write(Comparison comparison, JsonNode found, ObjectNode patch) {
    return isLost(found) || ImmutableFields.forbids(sync.kind(), found, patch)
        ? comparison.recreate(isLost(found) && !sync.pair().optional())
        : comparison.update(patch);
  }

  /**
   * Recreates a PVC at the standby site that refers to a different volume than its source, which
   * would start the VM on a stale disk. A PVC's volume is immutable.
   */
  private Step rebind(Comparison comparison, JsonNode found) {
    String holdup = holdup(found);
    if (holdup.isEmpty()) {
      return comparison.recreate(true);
    }
    String state = sourceVolume().isEmpty() ? "is not bound yet" : "now uses " + sourceVolume();
    return sync.missing(
        "refers to volume %s on %s, but the source PVC %s; %s"
            .formatted(volumeOf(found), sync.direction().to(), state, holdup));
  }

  /** Why the PVC cannot be recreated now; empty if it can. */
  private String holdup(JsonNode found) {
    if (!Provenance.of(found, sync.source()).mayDelete()) {
      return "it is not managed by Site Recovery: "
          + OutdatedDisks.howToReplace(sync.direction().to(), found);
    }
    if (!sync.policy().correctsDrift()) {
      return "the group's driftPolicy is Report";
    }
    if (sourceVolume().isEmpty()) {
      return "it is synced once the source is bound";
    }
    return sync.pair().backing() instanceof Backing.Other(String why) ? why : "";
  }

  /**
   * Explains how to keep a disk whose PVC is being deleted. The PVC exists only while the VM runs,
   * so a failover that stopped the VM and then rolled back would leave it without a disk.
   */
  private String howToKeep() {
    return ("is being deleted on %s and will be removed when its VM stops. Stop the VM, recreate the PVC"
            + " with spec.volumeName %s, and start the VM")
        .formatted(sync.direction().from(), sourceVolume());
  }

  /**
   * Whether a PVC's volume was deleted. Such a PVC never binds again, even if the volume returns.
   */
  private static boolean isLost(JsonNode pvc) {
    return pvc.at("/status/phase").asText().equals("Lost");
  }

  private String sourceVolume() {
    return volumeOf(sync.source());
  }

  private static String volumeOf(JsonNode pvc) {
    return pvc.at("/spec/volumeName").asText();
  }
}
