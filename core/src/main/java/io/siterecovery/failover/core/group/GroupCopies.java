package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.GroupEffect.DeleteCopy;
import io.siterecovery.failover.core.group.GroupEffect.MakeCopy;
import io.siterecovery.failover.core.group.GroupEffect.RecordOrigin;
import io.siterecovery.failover.core.group.GroupEffect.Settle;
import io.siterecovery.failover.core.group.GroupEffect.UpdateCopy;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates, updates and deletes the copies of a group's object on the workload clusters where the
 * group was not defined.
 */
final class GroupCopies {

    private final GroupObservation seen;
    private final QuorumEdits quorumEdits;
    private final List<GroupEffect> actions = new ArrayList<>();

    GroupCopies(GroupObservation seen) {
        this.seen = seen;
        this.quorumEdits = new QuorumEdits(seen);
    }

    List<GroupEffect> actions(GroupReport report) {
        // Nothing is copied from an inherited copy until it is stored as the original.
        Optional<RecordOrigin> promotion = CopyOrigin.promotion(seen);
        if (promotion.isPresent()) {
            return List.of(promotion.get());
        }
        seen.definition().ifPresentOrElse(d -> keep(d, report), this::remove);
        return actions;
    }

    private void keep(Definition definition, GroupReport report) {
        // This comes first even if the group has no valid member: a change that a user made in the
        // copy may correct exactly that, and has to reach the original.
        SpecReconciliation.of(seen).ifPresent(accord -> settle(definition, accord));
        quorumEdits.carriedHome().ifPresent(actions::add);
        if (seen.ownership().filter(GroupCopies::claimed).isEmpty() && !report.hasFitMembers()) {
            return;
        }
        for (Site site : seen.sites()) {
            if (!site.known() || isWrittenAt(site, definition)) {
                continue;
            }
            ProtectionGroupSpec wanted = definition.spec();
            site.copy()
                    .ifPresentOrElse(
                            copy -> follow(site, copy, definition),
                            () ->
                                    actions.add(
                                            new MakeCopy(
                                                    site.cluster(),
                                                    wanted.withDesiredState(
                                                            firstState(site, definition)),
                                                    definition.meta().uid(),
                                                    definition.origin())));
        }
    }

    private void settle(Definition definition, SpecReconciliation accord) {
        seen.sites().stream()
                .filter(Site::known)
                .flatMap(
                        site ->
                                (isWrittenAt(site, definition)
                                                ? accord.carriedHome(definition.at(), "")
                                                : accord.marked(site.cluster()))
                                        .stream())
                .forEach(actions::add);
    }

    /**
     * Updates a copy. Its {@code desiredState} does not change during an operation, nor at a site
     * that does not hold the group.
     */
    private void follow(Site site, Copy copy, Definition definition) {
        boolean governed =
                definition.at().isEmpty()
                        && seen.holder().filter(site.cluster()::equals).isPresent()
                        && seen.ownership().filter(o -> o.ownership().lock().isEmpty()).isPresent();
        ProtectionGroupSpec next =
                governed
                        ? definition.spec()
                        : definition.spec().withDesiredState(copy.spec().desiredState());
        if (quorumEdits.isEdited(site)) {
            ProtectionGroupSpec kept = copy.spec().withDesiredState(next.desiredState());
            if (!kept.equals(copy.spec())) {
                actions.add(new Settle(Optional.of(site.cluster()), copy, kept, Map.of()));
            }
            return;
        }
        boolean unnoted =
                SpecReconciliation.of(seen).filter(SpecReconciliation::isUnnoted).isPresent()
                        || quorumEdits.isUnnoted(site);
        if (copy.madeByUs() && (unnoted || !copy.spec().equals(next))) {
            actions.add(new UpdateCopy(site.cluster(), copy.meta().resourceVersion(), next));
        } else if (copy.madeByUs()) {
            CopyOrigin.correction(seen, site, copy)
                    .ifPresentOrElse(
                            actions::add,
                            () -> CopyOrigin.seal(seen, site, copy).ifPresent(actions::add));
        }
    }

    private String firstState(Site site, Definition definition) {
        boolean holder =
                seen.ownership()
                        .filter(o -> o.ownership().holder().isAt(site.cluster()))
                        .isPresent();
        boolean runsHere = definition.at().isEmpty() && site.anyRunning();
        return holder || runsHere ? "running" : "stopped";
    }

    /**
     * Deletes our copies, because the definition was deleted. GroupOwnership, claims and fence
     * stay.
     */
    private void remove() {
        boolean running =
                seen.ownership().filter(o -> o.ownership().lock().isPresent()).isPresent();
        if (running || !seen.hubComplete() || !seen.sites().stream().allMatch(Site::known)) {
            return;
        }
        boolean both = seen.sites().stream().allMatch(site -> site.copy().isPresent());
        for (Site site : seen.sites()) {
            // Of two copies without an original, that of the active site becomes the original.
            boolean last = both && seen.holder().filter(site.cluster()::equals).isPresent();
            site.copy()
                    .filter(copy -> CopyOrigin.isDeletable(seen.group(), copy))
                    .filter(copy -> !last || CopyOrigin.isOfQuorum(copy))
                    .ifPresent(
                            c ->
                                    actions.add(
                                            new DeleteCopy(
                                                    site.cluster(),
                                                    c.meta().uid(),
                                                    c.meta().resourceVersion())));
        }
    }

    private static boolean isWrittenAt(Site site, Definition definition) {
        return definition.at().filter(site.cluster()::equals).isPresent();
    }

    private static boolean claimed(OwnershipSeen current) {
        return !(current.ownership().holder() instanceof Holder.Unclaimed);
    }
}
