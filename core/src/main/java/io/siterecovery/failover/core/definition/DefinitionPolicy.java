package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.definition.Overwrite.Verdict;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DataVolumeTemplates;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import io.siterecovery.model.definition.Difference;
import io.siterecovery.model.definition.GuestIdentity;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which definitions are created or changed at the site that does not hold a group. All
 * definitions have to be there beforehand, because a failover cannot read anything from a dead
 * site.
 *
 * <p>Safety: definitions are written only while one site holds the group and no operation moves it,
 * only at the site that does not hold the group, and never to an object with a higher claim. The
 * power state of a VM is not part of its definition and is not changed.
 */
public final class DefinitionPolicy {

    /** The next step for the object at the other site. */
    public sealed interface Step {

        record Nothing() implements Step {}

        /** Report the finding and change nothing. */
        record Tell(Finding finding) implements Step {}

        record Create(ObjectNode copy) implements Step {}

        /**
         * Change the object at the other site.
         *
         * @param patch a merge patch; it fails if the object has changed since it was read
         * @param differences the differences that the patch removes
         * @param late whether the patch could still succeed after another instance has taken over
         *     the group, so that the ownership is checked first. A VM needs no such check: its
         *     start writes a higher claim in the same patch, so an older patch fails
         */
        record Mend(ObjectNode patch, List<String> differences, boolean late) implements Step {}

        /** Change the object, unless a workload at its site runs with it. */
        record SyncIfUnused(Mend mend) implements Step {}

        /**
         * Delete the object if it has not changed since it was read. The next comparison finds it
         * missing and creates it again. This is for fields that an API server refuses to change.
         */
        record Remake(String resourceVersion, List<String> differences) implements Step {}

        /**
         * Delete a copy for good, because the source no longer uses its original. The deletion
         * fails if the copy has changed since it was read.
         */
        record Discard(String resourceVersion) implements Step {}

        /**
         * Set the reclaim policy of the source's volume to Retain before the volume is copied.
         * Otherwise the deletion of its PersistentVolumeClaim would delete the data.
         */
        record Retain(ObjectNode patch) implements Step {}
    }

    /** Instance types and preferences. Each version of KubeVirt brings its own. */
    private static final Set<ResourceKind> SIZES =
            Set.of(
                    ResourceKind.INSTANCETYPE,
                    ResourceKind.CLUSTER_INSTANCETYPE,
                    ResourceKind.PREFERENCE,
                    ResourceKind.CLUSTER_PREFERENCE);

    private final Way way;
    private final Claim claim;
    private final boolean mend;
    private final Adaptation adaptation;
    private final StandbyEdits observed;

    /**
     * @param claim present claim of the group's VMs
     * @param mend whether differences are removed; false: they are only reported
     */
    public DefinitionPolicy(
            Way way, Claim claim, boolean mend, Adaptation adaptation, StandbyEdits observed) {
        this.observed = observed;
        this.way = way;
        this.claim = claim;
        this.mend = mend;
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
        Named id = pair.id();
        boolean prevents = !pair.optional();
        OutdatedDisks outdated = new OutdatedDisks(way, mend);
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
            return new Step.Tell(
                    found.isEmpty()
                            ? new Finding.Missing(id, "does not exist on " + way.from(), prevents)
                            : new Finding.Orphaned(
                                    id,
                                    "is gone on %s; the one on %s is kept"
                                            .formatted(way.from(), way.to())));
        }
        if (found.isPresent()
                && new Overwrite(id.kind(), source.get(), found.get()).isSiteSpecific()) {
            return new Step.Nothing();
        }
        String unusable = DefinitionCopy.uselessElsewhere(id.kind(), source.get());
        if (!unusable.isEmpty()) {
            return found.isPresent()
                    ? new Step.Nothing()
                    : new Step.Tell(
                            new Finding.Missing(id, "is not copied: " + unusable, prevents));
        }
        if (wouldBeDeleted(id, source.get())) {
            return new Step.Retain(retain(source.get()));
        }
        ObjectNode wanted = DefinitionCopy.of(id.kind(), source.get(), adaptation);
        if (found.isEmpty() && isUnbound(id, source.get())) {
            // If the PersistentVolumeClaim were copied now, the other site might bind it to a new
            // and empty volume.
            String why = "is not copied before it is bound on " + way.from();
            return new Step.Tell(new Finding.Missing(id, why, prevents));
        }
        // A claim that is being deleted is still copied: its VM writes to it until it stops.
        if (isClaim(id)
                && isDeleting(source.get())
                && found.map(DefinitionPolicy::volumeOf)
                        .filter(volumeOf(source.get())::equals)
                        .isPresent()) {
            return new Step.Tell(new Finding.Orphaned(id, howToKeep(source.get())));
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
        return compare(pair, source.get(), found.get(), wanted, accepted);
    }

    private Step compare(
            DefinitionPair pair,
            JsonNode source,
            JsonNode found,
            ObjectNode wanted,
            Optional<String> accepted) {
        Named id = pair.id();
        boolean prevents = !pair.optional();
        if (isDeleting(found)) {
            return new Step.Tell(
                    new Finding.Missing(id, "is being deleted on " + way.to(), prevents));
        }
        Optional<Claim> marked = Claim.parse(annotation(found, ApiGroups.CLAIM));
        if (marked.filter(c -> !c.sameGroup(claim)).isPresent()) {
            String whose = "it belongs to protection group " + marked.get().group();
            return new Step.Tell(new Finding.Conflict(id, List.of(whose), prevents));
        }
        if (marked.filter(c -> c.isHigherThan(claim)).isPresent()) {
            return new Step.Nothing();
        }
        boolean wasThere =
                ResourceKind.CONFIGURATION.contains(id.kind())
                        && Provenance.of(found, source) == Provenance.FOREIGN;
        if (wasThere && SIZES.contains(id.kind())) {
            // VMs keep the revision with which they were created, and that is copied.
            return new Step.Nothing();
        }
        if (wasThere) {
            removeMarks(wanted.withObject("/metadata"));
        }
        JsonNode form = DefinitionCopy.comparedWith(wanted, id.kind(), found);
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
                return new Step.Tell(new Finding.ChangedBack(id, differences, true));
            }
            return bySite.toNote()
                    .<Step>map(note -> new Step.Mend(note, differences, false))
                    .orElseGet(() -> new Step.Tell(new Finding.Adapted(id, differences)));
        }
        if (isClaim(id)
                && !volumeOf(found).isEmpty()
                && !volumeOf(found).equals(volumeOf(wanted))) {
            return recreateClaim(pair, source, found, differences);
        }
        boolean otherData = isAnotherVolume(id, wanted, form);
        Overwrite overwrite = new Overwrite(id.kind(), source, found);
        Verdict verdict = overwrite.verdict(observed);
        if (verdict == Verdict.FOREIGN || otherData) {
            boolean unfit = otherData || lacksDisks(id, wanted, form) || unusable.isPresent();
            return new Step.Tell(new Finding.Conflict(id, differences, unfit));
        }
        if (verdict == Verdict.BOTH_EDITED && (mend || !overwrite.isCopy())) {
            return new Step.Tell(new Finding.Contested(id, differences));
        }
        if (!mend) {
            return new Step.Tell(new Finding.Drifted(id, differences));
        }
        if (verdict == Verdict.UNSYNCED_EDIT) {
            return new Step.Tell(new Finding.UnsyncedEdit(id, way, differences));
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
        }
        overwrite.annotate(metadata, wanted);
        Step.Mend write = new Step.Mend(patch, differences, !isVm);
        return verdict == Verdict.IF_UNUSED ? new Step.SyncIfUnused(write) : write;
    }

    /** The finding for an object that another tool at the other site changes back each time. */
    public Finding changedBack(Named id, JsonNode source, JsonNode found, Step.Mend mend) {
        JsonNode wanted = DefinitionCopy.of(id.kind(), source, adaptation);
        return new Finding.ChangedBack(id, mend.differences(), lacksDisks(id, wanted, found));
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
     * The PersistentVolumeClaim at the other site leads to a volume that its source does not have,
     * so a VM there would start with an older disk. Kubernetes does not change the volume of a
     * claim, so the claim is deleted and created again.
     */
    private Step recreateClaim(
            DefinitionPair pair, JsonNode source, JsonNode found, List<String> differences) {
        Named id = pair.id();
        String has = volumeOf(source);
        String leads =
                "leads to volume %s on %s, and its source has %s"
                        .formatted(
                                volumeOf(found),
                                way.to(),
                                has.isEmpty() ? "none yet" : "now " + has);
        String holdup =
                has.isEmpty()
                        ? "it is copied when the source is bound"
                        : pair.backing() instanceof Backing.Other(String why) ? why : "";
        if (!Provenance.of(found, source).mayDelete()) {
            holdup = "it is not ours: " + OutdatedDisks.howToReplace(way.to(), found);
        } else if (!mend) {
            holdup = "driftPolicy of the group is Report";
        }
        return holdup.isEmpty()
                ? new Step.Remake(found.at("/metadata/resourceVersion").asText(), differences)
                : new Step.Tell(new Finding.Missing(id, leads + "; " + holdup, !pair.optional()));
    }

    /**
     * Tells the user how to keep a disk whose PersistentVolumeClaim is being deleted. The claim
     * exists only while its VM runs: if a failover stopped the VM and was then undone, the VM would
     * have no disk.
     */
    private String howToKeep(JsonNode claim) {
        return ("is being deleted on %s, and goes when its VM stops: stop the VM, create the claim"
                        + " again with spec.volumeName %s, and start the VM")
                .formatted(way.from(), volumeOf(claim));
    }

    /** Why Kubernetes cannot use an object in its present phase, even if its fields are right. */
    private static Optional<String> unusable(ResourceKind kind, JsonNode found) {
        if (ImmutableFields.isLost(kind, found)) {
            return Optional.of("it is Lost: the volume that it was bound to was gone");
        }
        return ImmutableFields.isReleased(kind, found)
                ? Optional.of("it is Released: still kept for a claim that is gone")
                : Optional.empty();
    }

    /**
     * Deletes a copy that cannot be changed, so that it is created again. Objects that are not
     * copies are left to their users.
     */
    private Step remake(
            Named id, JsonNode source, JsonNode found, List<String> differences, boolean prevents) {
        if (!Provenance.of(found, source).mayDelete()) {
            String why =
                    "it cannot be changed (%s); %s"
                            .formatted(
                                    String.join(", ", differences),
                                    OutdatedDisks.howToReplace(way.to(), found));
            return new Step.Tell(new Finding.Refused(id, why, prevents));
        }
        return new Step.Remake(found.at("/metadata/resourceVersion").asText(), differences);
    }

    private static boolean isAnotherVolume(Named id, JsonNode wanted, JsonNode found) {
        return id.kind().equals(ResourceKind.PERSISTENT_VOLUME)
                && !wanted.at("/spec/csi/volumeHandle").equals(found.at("/spec/csi/volumeHandle"));
    }

    private static boolean isClaim(Named id) {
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
    private static boolean lacksDisks(Named id, JsonNode wanted, JsonNode found) {
        return id.kind().equals(ResourceKind.VIRTUAL_MACHINE)
                && !claims(found).containsAll(claims(wanted));
    }

    /**
     * Names of the PersistentVolumeClaims that a VM uses. The claim of a DataVolume has the
     * DataVolume's name.
     */
    private static Set<String> claims(JsonNode vm) {
        Set<String> claims = new HashSet<>();
        for (JsonNode volume : vm.at("/spec/template/spec/volumes")) {
            String made = volume.at("/dataVolume/name").asText();
            claims.add(volume.at("/persistentVolumeClaim/claimName").asText(made));
        }
        claims.remove("");
        return claims;
    }

    private static boolean wouldBeDeleted(Named id, JsonNode source) {
        return id.kind().equals(ResourceKind.PERSISTENT_VOLUME)
                && source.at("/spec/persistentVolumeReclaimPolicy").asText().equals("Delete");
    }

    private static boolean isUnbound(Named id, JsonNode source) {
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

    private ObjectNode marked(Named id, ObjectNode copy, JsonNode source) {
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
