package io.siterecovery.failover.core.group.membership;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.Difference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the spec of a ProtectionGroup with its copy at the other site. Users edit whichever
 * object they can reach, which is the copy when the original's site is down.
 *
 * <p>An annotation on the copy holds the digest of the last synced spec, and shows which object has
 * changed since. An edit of the copy takes effect immediately, and is written to the original once
 * its site is reachable. If both changed, neither is overwritten. {@code desiredState} is per site
 * and is not compared.
 */
public record SpecReconciliation(Copy original, Copy copy) {

    private static final String CONTESTED = "Contested";

    /** In-memory annotation that marks a copy whose other annotations have not been stored yet. */
    private static final String UNWRITTEN = "unwritten";

    /** Which of the two objects was changed since they last agreed. */
    enum Change {
        NONE,
        ORIGINAL,
        COPY,
        BOTH
    }

    /** The spec that applies to the group. */
    public ProtectionGroupSpec effectiveSpec() {
        return switch (change()) {
            case NONE, ORIGINAL -> original.spec();
            case COPY, BOTH -> copy.spec().withDesiredState(original.spec().desiredState());
        };
    }

    /** Digest of a spec, as the annotations of copy and original contain it. */
    public static String note(ProtectionGroupSpec spec) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        object.set("spec", ResourceJson.write(spec.withDesiredState(null)));
        return DefinitionCopy.digest(ResourceKind.PROTECTION_GROUP, object);
    }

    public static Optional<SpecReconciliation> of(GroupObservation observed) {
        Optional<ClusterId> at = observed.definition().flatMap(GroupObservation.Definition::at);
        return at.flatMap(observed::site)
                .flatMap(Site::copy)
                .flatMap(
                        original ->
                                observed.sites().stream()
                                        .filter(site -> !site.cluster().equals(at.get()))
                                        .flatMap(site -> site.copy().stream())
                                        .filter(Copy::isManagedCopy)
                                        .findFirst()
                                        .map(copy -> new SpecReconciliation(original, copy)));
    }

    Change change() {
        if (isSame(original.spec(), copy.spec())) {
            return Change.NONE;
        }
        if (isToBeReplaced(copy)) {
            return Change.ORIGINAL;
        }
        if (isToBeReplaced(original)) {
            return Change.COPY;
        }
        String said = note(copy.spec());
        String copied = note(copy, ApiGroups.COPIED_SPEC);
        if (copied == null || copied.equals(said)) {
            return isReverted(said) ? Change.BOTH : Change.ORIGINAL;
        }
        return copied.equals(note(original.spec())) ? Change.COPY : Change.BOTH;
    }

    /** Whether the copy has an edit that the original lacks, and that no user has discarded. */
    boolean isCopyEdited() {
        if (isSame(original.spec(), copy.spec()) || isToBeReplaced(copy)) {
            return false;
        }
        String said = note(copy.spec());
        String copied = note(copy, ApiGroups.COPIED_SPEC);
        return (copied != null && !copied.equals(said)) || isReverted(said);
    }

    /**
     * Whether both specs agree, but the annotations or the status of the copy do not show that yet.
     * This runs in each decision, so it computes a digest only after such a change.
     */
    public boolean isUnrecorded() {
        String copied = note(copy, ApiGroups.COPIED_SPEC);
        String carried = note(original, ApiGroups.CARRIED_SPEC);
        return (copied == null
                        || (carried != null
                                && carried.startsWith(copied + "/")
                                && !carried.endsWith("/" + copied))
                        || wasContested())
                && change() == Change.NONE
                && (isToBeReplaced(copy) || !note(copy.spec()).equals(copied));
    }

    private boolean wasContested() {
        List<Condition> told = copy.status().conditions();
        return told != null && told.stream().anyMatch(c -> c.type().equals(CONTESTED));
    }

    /**
     * Writes a change of the copy to the original, but only once. If another tool reverts the
     * change, that is reported and not overwritten.
     *
     * @param suffix is appended to the annotation that records the write
     */
    public Optional<Settle> writeBack(Optional<ClusterId> cluster, String suffix) {
        return change() == Change.COPY
                ? Optional.of(
                        new Settle(
                                cluster,
                                original,
                                effectiveSpec(),
                                Map.of(
                                        ApiGroups.CARRIED_SPEC,
                                        note(original.spec()) + "/" + note(copy.spec()) + suffix)))
                : Optional.empty();
    }

    /**
     * Treats an object as the copy of the original, with the changes of its user. The user created
     * it in place of the copy while the original's site was lost.
     */
    public static Copy asRecreatedCopy(Copy original, Copy object) {
        Map<String, String> notes = new HashMap<>(object.meta().annotations());
        notes.put(ApiGroups.COPY_OF, original.meta().uid());
        notes.putIfAbsent(ApiGroups.COPIED_SPEC, note(original.spec()));
        notes.putIfAbsent(ApiGroups.SEAL, Provenance.adoptedSeal(object.meta().uid()));
        notes.put(UNWRITTEN, "");
        ObjectMeta meta = object.meta();
        return new Copy(
                new ObjectMeta(
                        meta.uid(),
                        meta.resourceVersion(),
                        meta.generation(),
                        meta.createdAt(),
                        meta.deletedAt(),
                        notes),
                object.spec(),
                object.status());
    }

    /**
     * Writes the annotations of a copy to such an object. They are needed before the original's
     * site returns, because nothing else shows which object is the copy.
     */
    public Optional<Settle> marked(ClusterId cluster) {
        Map<String, String> notes = new HashMap<>(copy.meta().annotations());
        notes.keySet().retainAll(Set.of(ApiGroups.COPY_OF, ApiGroups.COPIED_SPEC, ApiGroups.SEAL));
        return copy.meta().annotations().containsKey(UNWRITTEN)
                ? Optional.of(new Settle(Optional.of(cluster), copy, copy.spec(), notes))
                : Optional.empty();
    }

    /** The condition to report if both objects were changed. */
    public static Optional<Condition> condition(GroupObservation observed) {
        return of(observed)
                .filter(accord -> accord.change() == Change.BOTH)
                .map(accord -> accord.contested(observed))
                .or(() -> new QuorumEdits(observed).condition());
    }

    private Condition contested(GroupObservation observed) {
        String here =
                observed.definition().flatMap(GroupObservation.Definition::at).orElseThrow().name();
        String there =
                observed.sites().stream()
                        .map(site -> site.cluster().name())
                        .filter(site -> !site.equals(here))
                        .findFirst()
                        .orElseThrow();
        return contested(observed.group(), here, there, there, observed.group().namespace());
    }

    /**
     * @param here the cluster of the original
     * @param there the cluster of the copy
     * @param applies the cluster whose version is in effect
     * @param namespace of the original
     */
    Condition contested(
            GroupId group, String here, String there, String applies, String namespace) {
        List<String> differences =
                Difference.between(
                                ResourceJson.write(copy.spec().withDesiredState(null)),
                                ResourceJson.write(original.spec().withDesiredState(null)))
                        .stream()
                        .map(Difference::toString)
                        .toList();
        return GroupConditions.condition(
                CONTESTED,
                "True",
                isReverted(note(copy.spec())) ? "SetBack" : "BothChanged",
                ("The ProtectionGroup was edited on %s and %s on %s: %s. The version on %s is in effect,"
                                + " and planned failovers are rejected until you discard one version. To discard the one on %s, run there: %s."
                                + " To discard the one on %s, run the same command there with -n %s")
                        .formatted(
                                there,
                                isReverted(note(copy.spec())) ? "then reverted" : "also",
                                here,
                                String.join(", ", differences),
                                applies,
                                there,
                                Commands.adoptGroup(group.name(), group.namespace()),
                                here,
                                namespace));
    }

    /**
     * Whether another tool has reverted the original after a change of the copy was written to it.
     */
    private boolean isReverted(String said) {
        return (note(original.spec()) + "/" + said).equals(note(original, ApiGroups.CARRIED_SPEC));
    }

    private static boolean isSame(ProtectionGroupSpec one, ProtectionGroupSpec other) {
        return one.equals(other) || one.withDesiredState(other.desiredState()).equals(other);
    }

    private static boolean isToBeReplaced(Copy object) {
        return "true".equals(note(object, ApiGroups.ADOPT));
    }

    private static @Nullable String note(Copy object, String key) {
        return object.meta().annotations().get(key);
    }
}
