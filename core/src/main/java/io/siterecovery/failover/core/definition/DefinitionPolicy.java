package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.Overwrite.Verdict;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.network.NetworkAdaptation;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DataVolumeTemplates;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import io.siterecovery.model.definition.Difference;
import io.siterecovery.model.definition.GuestIdentity;
import io.siterecovery.model.definition.ReplicaAffinity;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which resources to create or update at the standby site. They must all be synced in
 * advance, because a failover cannot read from a site that is down.
 *
 * <p>Safety: resources are written only while the group has an active site and no failover is in
 * progress, only at the standby site, and never over an object with a newer fencing token. A VM's
 * power state is not synced. Only {@link Step.Retain} and {@link Step.Renew} write at the active
 * site.
 */
public final class DefinitionPolicy {

    /** The next step for the object at the other site. */
    public sealed interface Step {

        record Nothing() implements Step {}

        /**
         * The object has a newer fencing token than the ownership that was observed. That is no
         * result: compare again once the newer ownership is known.
         */
        record Superseded() implements Step {}

        /** Report the finding and change nothing. */
        record Report(SyncProblem finding) implements Step {}

        /** Keep the previous definition of a VM, because the new one could not start yet. */
        record Defer(SyncProblem finding) implements Step {}

        record Create(ObjectNode copy) implements Step {}

        /**
         * Change the object at the other site.
         *
         * @param patch a merge patch; it fails if the object has changed since it was read
         * @param differences the differences that the patch removes
         * @param late whether the patch could still succeed after another instance takes over the
         *     group, so ownership must be checked first. A VM needs no such check: starting it
         *     writes a newer fencing token, which makes an older patch fail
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
         * Delete a copy permanently, because the source no longer uses the original. Fails if the
         * copy has changed since it was read.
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

    /** Instance types and preferences. Each version of KubeVirt brings its own. */
    private static final Set<ResourceKind> SIZES =
            Set.of(
                    ResourceKind.INSTANCETYPE,
                    ResourceKind.CLUSTER_INSTANCETYPE,
                    ResourceKind.PREFERENCE,
                    ResourceKind.CLUSTER_PREFERENCE);

    private final Direction direction;
    private final FencingToken claim;
    private final boolean correctsDrift;
    private final Adaptation adaptation;
    private final StandbyEdits observed;
    private final NetworkAdaptation network;

    /**
     * @param claim the group's current fencing token
     * @param correctsDrift whether drift is corrected rather than only reported
     */
    public DefinitionPolicy(
            Direction direction,
            FencingToken claim,
            boolean correctsDrift,
            Adaptation adaptation,
            StandbyEdits observed) {
        this(direction, claim, correctsDrift, adaptation, NetworkAdaptation.NONE, observed);
    }

    public DefinitionPolicy(
            Direction direction,
            FencingToken claim,
            boolean correctsDrift,
            Adaptation adaptation,
            NetworkAdaptation network,
            StandbyEdits observed) {
        this.network = network;
        this.observed = observed;
        this.direction = direction;
        this.claim = claim;
        this.correctsDrift = correctsDrift;
        this.adaptation = adaptation;
    }

    /**
     * Decides for one object, as both sites return it now.
     *
     * @param accepted digest that the other site's object had after our last write. If the object
     *     still has this digest, its cluster has changed what we wrote, and we do not write it
     *     again
     */
    public Step step(
            DefinitionPair pair,
            Optional<JsonNode> source,
            Optional<JsonNode> found,
            Optional<String> accepted) {
        return step(pair, source, found, accepted, _ -> true);
    }

    /**
     * @param isAvailable whether a VM at the other site can use an object
     */
    public Step step(
            DefinitionPair pair,
            Optional<JsonNode> source,
            Optional<JsonNode> found,
            Optional<String> accepted,
            Predicate<ObjectRef> isAvailable) {
        ObjectRef id = pair.id();
        boolean prevents = !pair.optional();
        OutdatedDisks outdated = new OutdatedDisks(direction, correctsDrift);
        if (pair.backing() instanceof Backing.Outdated) {
            return found.map(volume -> outdated.volume(volume, source))
                    .orElseGet(Step.Nothing::new);
        }
        if (pair.backing() instanceof Backing.FormerState(boolean handedOver)) {
            return found.map(state -> outdated.state(id, state, handedOver))
                    .orElseGet(Step.Nothing::new);
        }
        if (source.isEmpty() && found.isEmpty() && pair.optional()) {
            return new Step.Nothing(); // The VM runs without it.
        }
        if (source.isEmpty()) {
            return new Step.Report(
                    found.isEmpty()
                            ? new SyncProblem.Missing(
                                    id, "does not exist on " + direction.from(), prevents)
                            : new SyncProblem.Orphaned(
                                    id,
                                    "was deleted on %s; the copy on %s is kept"
                                            .formatted(direction.from(), direction.to())));
        }
        if (found.isPresent()
                && new Overwrite(id.kind(), source.get(), found.get()).isSiteSpecific()) {
            return new Step.Nothing();
        }
        String unusable = DefinitionCopy.uselessElsewhere(id.kind(), source.get());
        if (!unusable.isEmpty()) {
            return found.isPresent()
                    ? new Step.Nothing()
                    : new Step.Report(
                            new SyncProblem.Missing(id, "is not synced: " + unusable, prevents));
        }
        boolean isOurs =
                found.map(object -> new Overwrite(id.kind(), source.get(), object).isAdapted())
                        .orElse(true);
        Optional<String> refusal = network.refusal(id.kind(), source.get());
        if (refusal.isPresent()) {
            return isOurs
                    ? new Step.Report(
                            new SyncProblem.Missing(
                                    id,
                                    "is not synced: " + refusal.get(),
                                    prevents && found.isEmpty()))
                    : new Step.Nothing();
        }
        if (wouldBeDeleted(id, source.get())) {
            return new Step.Retain(retain(source.get()));
        }
        ObjectNode wanted = DefinitionCopy.of(id.kind(), source.get(), adaptation);
        network.apply(id.kind(), wanted, source.get(), found, isOurs);
        if (found.isEmpty() && isUnbound(id, source.get())) {
            // If the PersistentVolumeClaim were copied now, the other site might bind it to a new
            // and empty volume.
            String why = "is not synced until it is bound on " + direction.from();
            return new Step.Report(new SyncProblem.Missing(id, why, prevents));
        }
        // A PVC that is being deleted is still synced, because its VM writes to it until it stops.
        if (isClaim(id)
                && isDeleting(source.get())
                && found.map(DefinitionPolicy::volumeOf)
                        .filter(volumeOf(source.get())::equals)
                        .isPresent()) {
            return new Step.Report(new SyncProblem.Orphaned(id, howToKeep(source.get())));
        }
        if (found.isEmpty()) {
            return new Step.Create(marked(id, wanted, source.get()));
        }
        if (id.kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
            DefinitionCopy.keepIdentity(wanted, found.get());
            DefinitionCopy.keepDiscs(wanted, found.get(), adaptation);
            if (new ReversedCopy(source.get(), found.get()).isOriginal()) {
                DefinitionCopy.keepUnpluggable(wanted, found.get());
                SiteChanges.takeBack(wanted, source.get(), found.get());
            }
        }
        if (pair.backing() instanceof Backing.Alias(String name)
                && volumeOf(found.get()).equals(name)) {
            wanted.withObject("/spec").put("volumeName", name);
        }
        if (isClaim(id)
                && volumeOf(found.get()).isEmpty()
                && !new Overwrite(id.kind(), source.get(), found.get()).follows()) {
            // The user created this PersistentVolumeClaim, and it is unbound. Kubernetes binds it
            // to the volume that is reserved for it.
            wanted.withObject("/spec").remove("volumeName");
        }
        Step step = compare(pair, source.get(), found.get(), wanted, accepted);
        List<ObjectRef> missing =
                step instanceof Step.Update update
                                && update.patch().has("spec")
                                && id.kind().equals(ResourceKind.VIRTUAL_MACHINE)
                        ? new NewDependencies(source.get(), wanted, found.get())
                                .missing(isAvailable)
                        : List.of();
        return missing.isEmpty() ? step : defer(id, missing);
    }

    /**
     * An object that is not merely on its way has a finding of its own, which blocks planned
     * failovers.
     */
    private Step defer(ObjectRef vm, List<ObjectRef> missing) {
        String why =
                "keeps its previous definition until %s can use %.500s"
                        .formatted(
                                direction.to(),
                                missing.stream()
                                        .map(ObjectRef::toString)
                                        .collect(Collectors.joining(", ")));
        return new Step.Defer(new SyncProblem.Missing(vm, why, false));
    }

    private Step compare(
            DefinitionPair pair,
            JsonNode source,
            JsonNode found,
            ObjectNode wanted,
            Optional<String> accepted) {
        ObjectRef id = pair.id();
        boolean prevents = !pair.optional();
        if (isDeleting(found)) {
            return new Step.Report(
                    new SyncProblem.Missing(id, "is being deleted on " + direction.to(), prevents));
        }
        Optional<FencingToken> marked = FencingToken.parse(annotation(found, ApiGroups.CLAIM));
        if (marked.filter(c -> !c.sameGroup(claim)).isPresent()) {
            String whose = "it belongs to protection group " + marked.get().group();
            return new Step.Report(new SyncProblem.Conflict(id, List.of(whose), prevents));
        }
        if (marked.filter(c -> c.isHigherThan(claim)).isPresent()) {
            return new Step.Superseded();
        }
        boolean wasThere =
                id.kind().isConfiguration() && Provenance.of(found, source) == Provenance.FOREIGN;
        if (wasThere && SIZES.contains(id.kind())) {
            // VMs keep the revision with which they were created, and that is copied.
            return new Step.Nothing();
        }
        if (wasThere) {
            removeMarks(wanted.withObject("/metadata"));
        }
        ObjectNode form = DefinitionCopy.comparedWith(wanted, id.kind(), found);
        if (!wasThere) {
            NetworkAdaptation.compareAdditions(id.kind(), wanted, form, found);
        }
        Optional<String> unusable = unusable(id.kind(), found);
        List<String> differences =
                Stream.concat(
                                unusable.stream(),
                                Difference.between(wanted, form).stream().map(Difference::toString))
                        .toList();
        if (differences.isEmpty()) {
            return new Step.Nothing();
        }
        boolean isVm = id.kind().equals(ResourceKind.VIRTUAL_MACHINE);
        SiteChanges bySite = isVm ? SiteChanges.of(wanted, form, found, source) : SiteChanges.NONE;
        boolean asMade =
                accepted.filter(digest -> digest.equals(DefinitionCopy.digest(id.kind(), found)))
                        .isPresent();
        if (unusable.isEmpty() && (asMade || bySite.areNoted())) {
            if (lacksDisks(id, wanted, form)) {
                return new Step.Report(new SyncProblem.ChangedBack(id, differences, true));
            }
            return bySite.toNote()
                    .<Step>map(note -> new Step.Update(note, differences, false))
                    .orElseGet(() -> new Step.Report(new SyncProblem.Adapted(id, differences)));
        }
        if (isClaim(id)
                && !volumeOf(found).isEmpty()
                && !volumeOf(found).equals(volumeOf(wanted))) {
            return recreateClaim(pair, source, found, differences);
        }
        boolean otherData = isAnotherVolume(id, wanted, form);
        Overwrite overwrite = new Overwrite(id.kind(), source, found);
        Verdict verdict = overwrite.verdict(observed);
        if (verdict == Verdict.FOREIGN
                && pair.isIncluded()
                && new Overwrite(id.kind(), /* source= */ found, /* found= */ source)
                        .isUneditedCopy()) {
            return originalChanged(pair, source, found);
        }
        if (verdict == Verdict.FOREIGN || otherData) {
            boolean unfit = otherData || lacksDisks(id, wanted, form) || unusable.isPresent();
            return new Step.Report(new SyncProblem.Conflict(id, differences, unfit));
        }
        if (verdict == Verdict.BOTH_EDITED && (correctsDrift || !overwrite.isCopy())) {
            return new Step.Report(new SyncProblem.Contested(id, differences));
        }
        if (!correctsDrift) {
            return new Step.Report(new SyncProblem.Drifted(id, differences));
        }
        if (verdict == Verdict.UNSYNCED_EDIT) {
            return new Step.Report(new SyncProblem.UnsyncedEdit(id, direction, differences));
        }
        ObjectNode patch = Difference.patch(wanted, form);
        if (ImmutableFields.isLost(id.kind(), found)
                || ImmutableFields.forbids(id.kind(), found, patch)) {
            boolean needed = (unusable.isPresent() && prevents) || verdict == Verdict.IF_UNUSED;
            return remake(id, source, found, differences, needed);
        }
        if (ImmutableFields.isReleased(id.kind(), found) && !patch.at("/spec/claimRef").isNull()) {
            patch.withObject("/spec/claimRef").putNull("uid").putNull("resourceVersion");
        }
        ObjectNode metadata = patch.withObject("/metadata");
        metadata.set("resourceVersion", found.at("/metadata/resourceVersion"));
        if (isVm) {
            ReversedCopy home = new ReversedCopy(source, found);
            home.note(metadata.withObject("/annotations"));
            home.notePins(patch);
            DataVolumeTemplates.removeUnused(patch, found);
            ReplicaAffinity.keep(patch, wanted, found);
        }
        overwrite.annotate(metadata, wanted);
        Step.Update write = new Step.Update(patch, differences, !isVm);
        return verdict == Verdict.IF_UNUSED ? new Step.SyncIfUnused(write) : write;
    }

    /**
     * A route's certificate is renewed only at the site of its original, wherever the group runs.
     * Other edits of an original wait for the failback.
     */
    private Step originalChanged(DefinitionPair pair, JsonNode copy, JsonNode original) {
        var back =
                new DefinitionPolicy(
                        new Direction(direction.to(), direction.from()),
                        claim,
                        correctsDrift,
                        Adaptation.NONE,
                        StandbyEdits.UNKNOWN);
        if (Certificates.renews(original, copy)
                && back.step(pair, Optional.of(original), Optional.of(copy), Optional.empty())
                        instanceof Step.Update update) {
            return new Step.Renew(update.patch());
        }
        String why =
                "it was changed on %s, but the group runs on %s with the previous version. Make the same change there"
                        .formatted(direction.to(), direction.from());
        return new Step.Report(new SyncProblem.Drifted(pair.id(), List.of(why)));
    }

    /** The finding for an object that another tool at the other site changes back each time. */
    public SyncProblem changedBack(
            ObjectRef id, JsonNode source, JsonNode found, Step.Update update) {
        JsonNode wanted = DefinitionCopy.of(id.kind(), source, adaptation);
        return new SyncProblem.ChangedBack(id, update.differences(), lacksDisks(id, wanted, found));
    }

    /**
     * Removes labels and annotations from the wanted definition if the other site created its
     * object itself. That object has labels of its own site, and its operator writes its own
     * version there. VMs only depend on the annotation that names the device of a network.
     */
    private static void removeMarks(ObjectNode metadata) {
        metadata.remove("labels");
        JsonNode device = metadata.path("annotations").path(ConfigurationFact.NETWORK_DEVICE);
        metadata.remove("annotations");
        if (!device.isMissingNode()) {
            metadata.putObject("annotations").set(ConfigurationFact.NETWORK_DEVICE, device);
        }
    }

    /**
     * Recreates a PVC at the standby site that refers to a different volume than its source, which
     * would start the VM on a stale disk. A PVC's volume is immutable.
     */
    private Step recreateClaim(
            DefinitionPair pair, JsonNode source, JsonNode found, List<String> differences) {
        ObjectRef id = pair.id();
        String has = volumeOf(source);
        String leads =
                "refers to volume %s on %s, but the source PVC %s"
                        .formatted(
                                volumeOf(found),
                                direction.to(),
                                has.isEmpty() ? "is not bound yet" : "now uses " + has);
        String holdup =
                has.isEmpty()
                        ? "it is synced once the source is bound"
                        : pair.backing() instanceof Backing.Other(String why) ? why : "";
        if (!Provenance.of(found, source).mayDelete()) {
            holdup =
                    "it is not managed by Site Recovery: "
                            + OutdatedDisks.howToReplace(direction.to(), found);
        } else if (!correctsDrift) {
            holdup = "the group's driftPolicy is Report";
        }
        return holdup.isEmpty()
                ? new Step.Recreate(found.at("/metadata/resourceVersion").asText(), differences)
                : new Step.Report(
                        new SyncProblem.Missing(id, leads + "; " + holdup, !pair.optional()));
    }

    /**
     * Explains how to keep a disk whose PVC is being deleted. The PVC exists only while the VM
     * runs, so a failover that stopped the VM and then rolled back would leave it without a disk.
     */
    private String howToKeep(JsonNode claim) {
        return ("is being deleted on %s and will be removed when its VM stops. Stop the VM, recreate the PVC"
                        + " with spec.volumeName %s, and start the VM")
                .formatted(direction.from(), volumeOf(claim));
    }

    /** Why Kubernetes cannot use an object in its present phase, even if its fields are right. */
    private static Optional<String> unusable(ResourceKind kind, JsonNode found) {
        if (ImmutableFields.isLost(kind, found)) {
            return Optional.of("it is Lost because its PV was deleted");
        }
        return ImmutableFields.isReleased(kind, found)
                ? Optional.of("it is Released and still reserved for a deleted PVC")
                : Optional.empty();
    }

    /**
     * Deletes a copy that cannot be changed, so that it is created again. Objects that are not
     * copies are left to their users.
     */
    private Step remake(
            ObjectRef id,
            JsonNode source,
            JsonNode found,
            List<String> differences,
            boolean prevents) {
        if (!Provenance.of(found, source).mayDelete()) {
            String why =
                    "it cannot be updated in place (%s); %s"
                            .formatted(
                                    String.join(", ", differences),
                                    OutdatedDisks.howToReplace(direction.to(), found));
            return new Step.Report(new SyncProblem.Refused(id, why, prevents));
        }
        return new Step.Recreate(found.at("/metadata/resourceVersion").asText(), differences);
    }

    private static boolean isAnotherVolume(ObjectRef id, JsonNode wanted, JsonNode found) {
        return id.kind().equals(ResourceKind.PERSISTENT_VOLUME)
                && !wanted.at("/spec/csi/volumeHandle").equals(found.at("/spec/csi/volumeHandle"));
    }

    private static boolean isClaim(ObjectRef id) {
        return id.kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM);
    }

    private static String volumeOf(JsonNode claim) {
        return claim.at("/spec/volumeName").asText();
    }

    static boolean isDeleting(JsonNode object) {
        return object.at("/metadata").has("deletionTimestamp");
    }

    /**
     * Whether the VM at the other site lacks disks of the source's VM. If it were started, another
     * machine would run under this VM's name.
     */
    private static boolean lacksDisks(ObjectRef id, JsonNode wanted, JsonNode found) {
        return id.kind().equals(ResourceKind.VIRTUAL_MACHINE)
                && !claims(found).containsAll(claims(wanted));
    }

    /** Names of the PVCs that a VM uses. A DataVolume's PVC has the same name as the DataVolume. */
    private static Set<String> claims(JsonNode vm) {
        Set<String> claims = new HashSet<>();
        for (JsonNode volume : vm.at("/spec/template/spec/volumes")) {
            String made = volume.at("/dataVolume/name").asText();
            claims.add(volume.at("/persistentVolumeClaim/claimName").asText(made));
        }
        claims.remove("");
        return claims;
    }

    private static boolean wouldBeDeleted(ObjectRef id, JsonNode source) {
        return id.kind().equals(ResourceKind.PERSISTENT_VOLUME)
                && source.at("/spec/persistentVolumeReclaimPolicy").asText().equals("Delete");
    }

    private static boolean isUnbound(ObjectRef id, JsonNode source) {
        return isClaim(id) && volumeOf(source).isEmpty();
    }

    private static ObjectNode retain(JsonNode source) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.set("resourceVersion", source.at("/metadata/resourceVersion"));
        metadata.putObject("annotations").put(ApiGroups.RECLAIM_POLICY, "Delete");
        patch.putObject("spec").put("persistentVolumeReclaimPolicy", "Retain");
        return patch;
    }

    private ObjectNode marked(ObjectRef id, ObjectNode copy, JsonNode source) {
        ObjectNode annotations = copy.withObject("/metadata/annotations");
        annotations.put(ApiGroups.COPY_OF, source.at("/metadata/uid").asText());
        annotations.put(ApiGroups.SEAL, Provenance.pendingSeal(id.namespace(), id.name()));
        if (LastSync.KINDS.contains(id.kind())) {
            annotations.put(ApiGroups.LAST_SYNC, new LastSync(id.kind(), source, copy).record());
        }
        if (id.kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
            annotations.put(ApiGroups.CLAIM, claim.toString());
            annotations.put(ApiGroups.COPIED_SPEC, ReversedCopy.digest(source));
            if (!source.at("/status/created").asBoolean()) {
                // No guest runs whose UUID could be read.
                GuestIdentity.complete(copy);
            }
        }
        return copy;
    }

    static String annotation(JsonNode object, String key) {
        return object.path("metadata").path("annotations").path(key).asText();
    }
}
