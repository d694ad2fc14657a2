package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.definition.Overwrite.Verdict;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.Difference;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How a standby object differs from its wanted definition, and the steps that can follow from that.
 */
final class Comparison {

  enum Result {
    EQUAL,
    /**
     * The object is as its cluster stored our last write, so another write would change nothing.
     */
    ADAPTED,
    DIFFERENT
  }

  private final ObjectSync sync;
  private final JsonNode found;
  private final ObjectNode wanted;
  private final ObjectNode form;
  private final Optional<String> defect;
  private final List<String> differences;
  private final Overwrite overwrite;

  /**
   * @param form the standby object, reduced to the fields that are compared
   * @param defect why Kubernetes cannot use the object in its present phase, even if its fields are
   *     right
   */
  Comparison(ObjectSync sync, ObjectNode wanted, ObjectNode form, Optional<String> defect) {
    this.sync = sync;
    this.found = sync.found().orElseThrow();
    this.wanted = wanted;
    this.form = form;
    this.defect = defect;
    this.differences =
        Stream.concat(
                defect.stream(),
                Difference.between(wanted, form).stream().map(Difference::toString))
            .toList();
    this.overwrite = new Overwrite(sync.kind(), sync.source(), found);
  }

  Result result() {
    if (differences.isEmpty()) {
      return Result.EQUAL;
    }
    boolean isAsWritten =
        sync.accepted()
            .filter(digest -> digest.equals(DefinitionCopy.digest(sync.kind(), found)))
            .isPresent();
    return isAsWritten && defect.isEmpty() ? Result.ADAPTED : Result.DIFFERENT;
  }

  List<String> differences() {
    return differences;
  }

  Verdict verdict() {
    return overwrite.verdict(sync.policy().standbyEdits());
  }

  /**
   * Decides whose version of a differing object is kept.
   *
   * @param foreign the step for an object that is a user's
   * @param write the step that applies a merge patch, if the object may be overwritten
   */
  Step resolve(Supplier<Step> foreign, Function<ObjectNode, Step> write) {
    boolean corrects = sync.policy().correctsDrift();
    Step drifted = new Step.Report(new SyncProblem.Drifted(sync.id(), differences));
    return switch (verdict()) {
      case FOREIGN -> foreign.get();
      case BOTH_EDITED ->
          corrects || !overwrite.isCopy()
              ? new Step.Report(new SyncProblem.Contested(sync.id(), differences))
              : drifted;
      case UNSYNCED_EDIT ->
          corrects
              ? new Step.Report(
                  new SyncProblem.UnsyncedEdit(sync.id(), sync.direction(), differences))
              : drifted;
      case ALLOWED, IF_UNUSED -> corrects ? write.apply(patch()) : drifted;
    };
  }

  private ObjectNode patch() {
    ObjectNode patch = Difference.patch(wanted, form);
    patch.withObject("/metadata").set("resourceVersion", found.at("/metadata/resourceVersion"));
    return patch;
  }

  Step adapted() {
    return new Step.Report(new SyncProblem.Adapted(sync.id(), differences));
  }

  Step conflict(boolean prevents) {
    return new Step.Report(new SyncProblem.Conflict(sync.id(), differences, prevents));
  }

  Step.Update update(ObjectNode patch) {
    overwrite.annotate(patch.withObject("/metadata"), wanted);
    return new Step.Update(patch, differences, !sync.kind().equals(ResourceKind.VIRTUAL_MACHINE));
  }

  /**
   * Deletes a copy that cannot be changed, so that it is created again. Objects that are not copies
   * are left to their users.
   */
  Step recreate(boolean prevents) {
    if (Provenance.of(found, sync.source()).mayDelete()) {
      return new Step.Recreate(found.at("/metadata/resourceVersion").asText(), differences);
    }
    String why =
        "it cannot be updated in place (%s); %s"
            .formatted(
                String.join(", ", differences),
                OutdatedDisks.howToReplace(sync.direction().to(), found));
    return new Step.Report(new SyncProblem.Refused(sync.id(), why, prevents));
  }
}
