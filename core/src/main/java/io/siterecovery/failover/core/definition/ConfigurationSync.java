package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.definition.Overwrite.Verdict;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.network.NetworkAdaptation;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how an object is synced that is neither a VM nor a disk, such as a Secret or a Service.
 * Other workloads may use it, and each site may have its own version.
 */
record ConfigurationSync(ObjectSync sync) {

  /** Instance types and preferences. Each version of KubeVirt brings its own. */
  private static final Set<ResourceKind> SIZES =
      Set.of(ResourceKind.INSTANCETYPE, ResourceKind.PREFERENCE);

  Step step() {
    String unusable = DefinitionCopy.uselessElsewhere(sync.kind(), sync.source());
    Optional<String> refusal =
        unusable.isEmpty()
            ? sync.policy().network().refusal(sync.kind(), sync.source())
            : Optional.of(unusable);
    boolean hasOwnVersion =
        sync.found().isPresent()
            && (new Overwrite(sync.kind(), sync.source(), sync.found().get()).isSiteSpecific()
                || !unusable.isEmpty()
                || (refusal.isPresent() && !sync.isOurs()));
    return hasOwnVersion
        ? new Step.Nothing()
        : refusal
            .map(this::refuse)
            .orElseGet(() -> sync.createOrCompare(sync::create, this::compare));
  }

  private Step refuse(String why) {
    boolean prevents = !sync.pair().optional() && sync.found().isEmpty();
    return new Step.Report(new SyncProblem.Missing(sync.id(), "is not synced: " + why, prevents));
  }

  private Step compare(JsonNode found) {
    boolean isForeign = Provenance.of(found, sync.source()) == Provenance.FOREIGN;
    if (isForeign && SIZES.contains(sync.kind())) {
      // VMs keep the revision with which they were created, and that is copied.
      return new Step.Nothing();
    }
    ObjectNode wanted = sync.wanted();
    if (isForeign) {
      removeMarks(wanted.withObject("/metadata"));
    }
    ObjectNode form = DefinitionCopy.comparedWith(wanted, sync.kind(), found);
    if (!isForeign) {
      NetworkAdaptation.compareAdditions(sync.kind(), wanted, form, found);
    }
    Comparison comparison = new Comparison(sync, wanted, form, Optional.empty());
    return switch (comparison.result()) {
      case EQUAL -> new Step.Nothing();
      case ADAPTED -> comparison.adapted();
      case DIFFERENT ->
          comparison.resolve(
              () -> isEditedOriginal(found) ? originalChanged(found) : comparison.conflict(false),
              patch -> write(comparison, found, patch));
    };
  }

  private Step write(Comparison comparison, JsonNode found, ObjectNode patch) {
    boolean mayBeInUse = comparison.verdict() == Verdict.IF_UNUSED;
    if (ImmutableFields.forbids(sync.kind(), found, patch)) {
      return comparison.recreate(mayBeInUse);
    }
    Step.Update update = comparison.update(patch);
    return mayBeInUse ? new Step.SyncIfUnused(update) : update;
  }

  private boolean isEditedOriginal(JsonNode found) {
    return sync.pair().isIncluded()
        && new Overwrite(sync.kind(), /* source= */ found, /* found= */ sync.source())
            .isUneditedCopy();
  }

  /**
   * A route's certificate is renewed only at the site of its original, wherever the group runs.
   * Other edits of an original wait for the failback.
   */
  private Step originalChanged(JsonNode original) {
    JsonNode copy = sync.source();
    Direction direction = sync.direction();
    var back =
        new DefinitionPolicy(
            new Direction(direction.to(), direction.from()),
            sync.policy().token(),
            sync.policy().correctsDrift(),
            Adaptation.NONE,
            StandbyEdits.UNKNOWN);
    if (Certificates.renews(original, copy)
        && back.step(sync.pair(), Optional.of(original), Optional.of(copy), Optional.empty())
            instanceof Step.Update update) {
      return new Step.Renew(update.patch());
    }
    String why =
        "it was changed on %s, but the group runs on %s with the previous version. Make the same change there"
            .formatted(direction.to(), direction.from());
    return new Step.Report(new SyncProblem.Drifted(sync.id(), List.of(why)));
  }

  /**
   * Removes labels and annotations from the wanted definition if the other site created its object
   * itself. That object has labels of its own site, and its operator writes its own version there.
   * VMs only depend on the annotation that names the device of a network.
   */
  private static void removeMarks(ObjectNode metadata) {
    metadata.remove("labels");
    JsonNode device = metadata.path("annotations").path(ConfigurationFact.NETWORK_DEVICE);
    metadata.remove("annotations");
    if (!device.isMissingNode()) {
      metadata.putObject("annotations").set(ConfigurationFact.NETWORK_DEVICE, device);
    }
  }
}
