package io.siterecovery.failover.core.group;

import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.group.GroupEffect.Settle;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.SpecReconciliation.Change;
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
record QuorumEdits(GroupObservation seen) {

    /** Whether the copy at this site has an edit that the original lacks. */
    boolean isEdited(Site site) {
        return at(site).filter(SpecReconciliation::isCopyEdited).isPresent();
    }

    /** Whether the copy at this site agrees with the original, and has yet to note that. */
    boolean isUnnoted(Site site) {
        return at(site).filter(SpecReconciliation::isUnnoted).isPresent();
    }

    /** Writes one edit to the original. If both copies were edited, the active site's is first. */
    Optional<Settle> carriedHome() {
        return edited().filter(Site::known)
                .flatMap(
                        site ->
                                at(site)
                                        .orElseThrow()
                                        .carriedHome(Optional.empty(), suffix(site))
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
                .sorted(Comparator.comparing(s -> !seen.holder().equals(Optional.of(s.cluster()))));
    }

    private Optional<SpecReconciliation> at(Site site) {
        return seen.definition()
                .filter(definition -> definition.at().isEmpty())
                .flatMap(d -> site.copy().filter(Copy::madeByUs).map(copy -> pair(d, copy, site)));
    }

    /** Marks whose edit the original received. If that is reverted, the other copy only follows. */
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
