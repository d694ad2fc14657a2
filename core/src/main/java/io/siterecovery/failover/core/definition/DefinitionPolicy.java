package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.network.NetworkAdaptation;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.List;
import java.util.Optional;

/**
 * Decides which resources to create or update at the standby site. They must all be synced in
 * advance, because a failover cannot read from a site that is down.
 *
 * <p>Safety: resources are written only while the group has an active site and no failover is in
 * progress, only at the standby site, and never over an object with a newer fencing token. A VM's
 * power state is not synced. Only {@link Step.Retain} and {@link Step.Renew} write at the active
 * site.
 *
 * <p>Each kind has its own rules: {@link VmSync}, {@link PvcSync}, {@link PvSync} and {@link
 * ConfigurationSync}.
 *
 * @param token the group's current fencing token
 * @param correctsDrift whether drift is corrected rather than only reported
 */
public record DefinitionPolicy(
    Direction direction,
    FencingToken token,
    boolean correctsDrift,
    Adaptation adaptation,
    NetworkAdaptation network,
    StandbyEdits standbyEdits) {

  /** The next step for the object at the other site. */
  public sealed interface Step {

    record Nothing() implements Step {}

    /**
     * An object is newer than what was observed: it has a newer fencing token, or an edit that the
     * facts lack. That is no result: compare again once the observation has caught up.
     */
    record Superseded() implements Step {}

    /** Report the problem and change nothing. */
    record Report(SyncProblem problem) implements Step {}

    /** Keep the previous definition of a VM, because the new one could not start yet. */
    record Defer(SyncProblem problem) implements Step {}

    record Create(ObjectNode copy) implements Step {}

    /**
     * Change the object at the other site.
     *
     * @param patch a merge patch; it fails if the object has changed since it was read
     * @param differences the differences that the patch removes
     * @param late whether the patch could still succeed after another instance takes over the
     *     group, so ownership must be checked first. A VM needs no such check: starting it writes a
     *     newer fencing token, which makes an older patch fail
     */
    record Update(ObjectNode patch, List<String> differences, boolean late) implements Step {}

    /** Change the object, unless a workload at its site runs with it. */
    record SyncIfUnused(Update update) implements Step {}

    /**
     * Delete the object if it has not changed since it was read. The next comparison finds it
     * missing and creates it again. This is for fields that an API server refuses to change.
     */
    record Recreate(String resourceVersion, List<String> differences) implements Step {}

    /**
     * Delete a copy permanently, because the source no longer uses the original. Fails if the copy
     * has changed since it was read.
     */
    record Discard(String resourceVersion) implements Step {}

    /**
     * Set the reclaim policy of the source's volume to Retain before the volume is copied.
     * Otherwise the deletion of its PersistentVolumeClaim would delete the data.
     */
    record Retain(ObjectNode patch) implements Step {}

    /** Give the copy at the active site the certificate that was renewed in its original. */
    record Renew(ObjectNode patch) implements Step {}
  }

  DefinitionPolicy(
      Direction direction,
      FencingToken token,
      boolean correctsDrift,
      Adaptation adaptation,
      StandbyEdits standbyEdits) {
    this(direction, token, correctsDrift, adaptation, NetworkAdaptation.NONE, standbyEdits);
  }

  /**
   * Decides for one object, as both sites return it now.
   *
   * @param accepted digest that the other site's object had after our last write. If the object
   *     still has this digest, its cluster has changed what we wrote, and we do not write it again
   */
  public Step step(
      DefinitionPair pair,
      Optional<JsonNode> source,
      Optional<JsonNode> found,
      Optional<String> accepted) {
    return step(pair, source, found, accepted, _ -> true);
  }

  /**
   * @param standby is asked only about VMs
   */
  public Step step(
      DefinitionPair pair,
      Optional<JsonNode> source,
      Optional<JsonNode> found,
      Optional<String> accepted,
      StandbyCheck standby) {
    OutdatedDisks outdated = new OutdatedDisks(direction, correctsDrift);
    return switch (pair.backing()) {
      case Backing.Outdated() ->
          found.map(volume -> outdated.volume(volume, source)).orElseGet(Step.Nothing::new);
      case Backing.FormerState(boolean handedOver) ->
          found
              .map(state -> outdated.state(pair.id(), state, handedOver))
              .orElseGet(Step.Nothing::new);
      case Backing.Plain _, Backing.Alias _, Backing.Other _ ->
          source.isPresent()
              ? byKind(new ObjectSync(this, pair, source.get(), found, accepted), standby)
              : withoutSource(pair, found.isPresent());
    };
  }

  private static Step byKind(ObjectSync sync, StandbyCheck standby) {
    if (sync.kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
      return new VmSync(sync, standby).step();
    }
    if (sync.kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
      return new PvcSync(sync).step();
    }
    return sync.kind().equals(ResourceKind.PERSISTENT_VOLUME)
        ? new PvSync(sync).step()
        : new ConfigurationSync(sync).step();
  }

  private Step withoutSource(DefinitionPair pair, boolean hasCopy) {
    if (hasCopy) {
      String why =
          "was deleted on %s; the copy on %s is kept".formatted(direction.from(), direction.to());
      return new Step.Report(new SyncProblem.Orphaned(pair.id(), why));
    }
    String why = "does not exist on " + direction.from();
    return pair.optional()
        ? new Step.Nothing()
        : new Step.Report(new SyncProblem.Missing(pair.id(), why, true));
  }

  /** The problem for an object that another tool at the other site changes back each time. */
  public SyncProblem changedBack(
      ObjectRef id, JsonNode source, JsonNode found, Step.Update update) {
    JsonNode wanted = DefinitionCopy.of(id.kind(), source, adaptation);
    return new SyncProblem.ChangedBack(id, update.differences(), VmSync.lacksDisks(wanted, found));
  }

  static boolean isDeleting(JsonNode object) {
    return object.at("/metadata").has("deletionTimestamp");
  }

  static String annotation(JsonNode object, String key) {
    return object.path("metadata").path("annotations").path(key).asText();
  }
}
