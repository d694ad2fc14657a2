package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.membership.CopiedLabels;
import io.siterecovery.failover.core.group.membership.CopyOrigin;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.DeleteCopy;
import io.siterecovery.failover.core.group.model.GroupEffect.MakeCopy;
import io.siterecovery.failover.core.group.model.GroupEffect.RecordOrigin;
import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupEffect.UpdateCopy;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates, updates and deletes the replicated copies of a ProtectionGroup on workload clusters. */
final class GroupCopies {

  private final GroupObservation observed;

  private final List<GroupEffect> actions = new ArrayList<>();

  GroupCopies(GroupObservation observed) {
    this.observed = observed;
  }

  List<GroupEffect> actions(GroupReport report) {
    // Nothing is copied from a promoted copy until it is stored as the original.
    Optional<RecordOrigin> promotion = CopyOrigin.promotion(observed);
    if (promotion.isPresent()) {
      return List.of(promotion.get());
    }
    observed.definition().ifPresentOrElse(d -> reconcile(d, report), this::remove);
    return List.copyOf(actions);
  }

  private void reconcile(Definition definition, GroupReport report) {
    // Runs even if the group has no valid member: an edit of the copy may fix exactly that, and
    // must reach the original.
    reconcileSpec(definition);
    if (observed.ownership().filter(GroupCopies::claimed).isEmpty()
        && !report.mayHaveActiveSite()) {
      return;
    }
    for (Site site : observed.sites()) {
      if (!site.known() || isWrittenAt(site, definition) || site.invalidEdit().isPresent()) {
        continue;
      }
      ProtectionGroupSpec wanted = definition.spec();
      site.copy()
          .ifPresentOrElse(
              copy -> update(site, copy, definition),
              () ->
                  actions.add(
                      new MakeCopy(
                          site.cluster(),
                          wanted.withDesiredState(firstState(site, definition)),
                          definition.meta().uid(),
                          definition.origin())));
    }
  }

  private void reconcileSpec(Definition definition) {
    List<SpecReconciliation> pairs = SpecReconciliation.of(observed);
    if (definition.at().isEmpty()) {
      // A restored original takes its newer spec from one of the copies.
      pairs.stream()
          .filter(SpecReconciliation::isCopyEdited)
          .filter(pair -> observed.site(pair.copyAt()).orElseThrow().known())
          .flatMap(pair -> pair.writeBack().stream())
          .findFirst()
          .ifPresent(actions::add);
      return;
    }
    for (SpecReconciliation pair : pairs) {
      observed.sites().stream()
          .filter(Site::known)
          .map(site -> isWrittenAt(site, definition) ? pair.writeBack() : pair.demotion())
          .forEach(write -> write.ifPresent(actions::add));
    }
  }

  /**
   * Updates a copy. Its {@code desiredState} is left unchanged during a failover and at the standby
   * site.
   */
  private void update(Site site, Copy copy, Definition definition) {
    boolean governed =
        definition.at().isEmpty()
            && observed.activeSite().filter(site.cluster()::equals).isPresent()
            && observed.ownership().filter(o -> o.ownership().lock().isEmpty()).isPresent();
    ProtectionGroupSpec next =
        governed
            ? definition.spec()
            : definition.spec().withDesiredState(copy.spec().desiredState());
    Optional<SpecReconciliation> pair = SpecReconciliation.at(observed, site);
    if (definition.at().isEmpty() && pair.filter(SpecReconciliation::isCopyEdited).isPresent()) {
      ProtectionGroupSpec kept = copy.spec().withDesiredState(next.desiredState());
      if (!kept.equals(copy.spec())) {
        actions.add(new Settle(Optional.of(site.cluster()), copy, kept, Map.of()));
      }
      return;
    }
    boolean unrecorded = pair.filter(SpecReconciliation::isUnrecorded).isPresent();
    if (copy.isManagedCopy() && (unrecorded || !copy.spec().equals(next))) {
      actions.add(new UpdateCopy(site.cluster(), copy.meta().resourceVersion(), next));
    } else if (copy.isManagedCopy()) {
      CopyOrigin.correction(observed, site, copy)
          .map(GroupEffect.class::cast)
          .or(() -> CopiedLabels.correction(observed, site, copy))
          .or(() -> CopyOrigin.seal(observed, site, copy))
          .ifPresent(actions::add);
    }
  }

  private String firstState(Site site, Definition definition) {
    boolean holder =
        observed.ownership().filter(o -> o.ownership().owner().isAt(site.cluster())).isPresent();
    boolean runsHere = definition.at().isEmpty() && site.anyRunning();
    return holder || runsHere ? "running" : "stopped";
  }

  /**
   * Deletes the copies of a deleted ProtectionGroup. The GroupOwnership, fencing tokens and fence
   * remain.
   */
  private void remove() {
    boolean running =
        observed.ownership().filter(o -> o.ownership().lock().isPresent()).isPresent();
    if (running
        || !observed.quorumClusterListed()
        || !observed.sites().stream().allMatch(Site::known)) {
      return;
    }
    boolean both = observed.sites().stream().allMatch(site -> site.copy().isPresent());
    for (Site site : observed.sites()) {
      // If both sites have a copy, the one at the active site becomes the original.
      boolean last = both && observed.activeSite().filter(site.cluster()::equals).isPresent();
      site.copy()
          .filter(copy -> CopyOrigin.isDeletable(observed.group(), copy))
          .filter(copy -> !last || CopyOrigin.isOfQuorum(copy))
          .ifPresent(c ->
              actions.add(
                  new DeleteCopy(site.cluster(), c.meta().uid(), c.meta().resourceVersion())));
    }
  }

  private static boolean isWrittenAt(Site site, Definition definition) {
    return definition.at().filter(site.cluster()::equals).isPresent();
  }

  private static boolean claimed(ObservedOwnership current) {
    return !(current.ownership().owner() instanceof Owner.Unclaimed);
  }
}
