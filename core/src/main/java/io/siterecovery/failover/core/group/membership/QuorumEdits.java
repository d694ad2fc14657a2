package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.group.membership.SpecReconciliation.Change;
import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpec.Member;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Handles edits of the two copies of a group that is defined in {@code dr-<d>}. An edit is written
 * to the original, and reaches the other copy from there. If the original was edited too, neither
 * is overwritten, and the original applies.
 */
public record QuorumEdits(GroupObservation seen) {

    /** Whether the copy at this site has an edit that the original lacks. */
    public boolean isEdited(Site site) {
        return at(site).filter(SpecReconciliation::isCopyEdited).isPresent();
    }

    /** Whether the copy at this site matches the original but has not recorded that yet. */
    public boolean isUnrecorded(Site site) {
        return at(site).filter(SpecReconciliation::isUnrecorded).isPresent();
    }

    /** Writes one edit to the original. If both copies were edited, the active site's is first. */
    public Optional<Settle> writeBack() {
        return edited().filter(Site::known)
                .flatMap(
                        site ->
                                at(site)
                                        .orElseThrow()
                                        .writeBack(Optional.empty(), suffix(site))
                                        .stream())
                .findFirst();
    }

    Optional<Condition> condition() {
        return edited().filter(site -> at(site).orElseThrow().change() == Change.BOTH)
                .findFirst()
                .map(
                        site -> {
                            String quorum = "the quorum cluster";
                            return at(site).orElseThrow()
                                    .contested(
                                            seen.group(),
                                            quorum,
                                            site.cluster().name(),
                                            quorum,
                                            "dr-" + seen.deployment());
                        });
    }

    private Stream<Site> edited() {
        return seen.sites().stream()
                .filter(this::isEdited)
                .sorted(
                        Comparator.comparing(
                                s -> !seen.activeSite().equals(Optional.of(s.cluster()))));
    }

    private Optional<SpecReconciliation> at(Site site) {
        return seen.definition()
                .filter(definition -> definition.at().isEmpty())
                .flatMap(
                        d ->
                                site.copy()
                                        .filter(Copy::isManagedCopy)
                                        .map(copy -> pair(d, copy, site)));
    }

    /**
     * Identifies the site whose edit the original received, so that a revert is a conflict only for
     * that copy.
     */
    private static String suffix(Site site) {
        return "@" + site.cluster().name();
    }

    private SpecReconciliation pair(Definition original, Copy copy, Site site) {
        ObjectMeta meta = original.meta();
        Map<String, String> notes = new HashMap<>(meta.annotations());
        notes.computeIfPresent(
                ApiGroups.CARRIED_SPEC,
                (_, note) ->
                        note.endsWith(suffix(site))
                                ? note.substring(0, note.length() - suffix(site).length())
                                : null);
        return new SpecReconciliation(
                new Copy(
                        new ObjectMeta(
                                meta.uid(),
                                meta.resourceVersion(),
                                meta.generation(),
                                meta.createdAt(),
                                meta.deletedAt(),
                                notes),
                        withNamespaces(original.spec()),
                        copy.status()),
                new Copy(copy.meta(), withNamespaces(copy.spec()), copy.status()));
    }

    /** At a site a member may leave out its namespace. In {@code dr-<d>} it may not. */
    private ProtectionGroupSpec withNamespaces(ProtectionGroupSpec spec) {
        List<Member> members = spec.virtualMachines();
        return members.stream().allMatch(member -> member.namespace() != null)
                ? spec
                : spec.withVirtualMachines(
                        members.stream().map(m -> m.in(seen.group().namespace())).toList());
    }
}
