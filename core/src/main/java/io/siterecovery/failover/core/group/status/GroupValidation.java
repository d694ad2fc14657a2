package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.membership.ReplicatedDisks;
import io.siterecovery.failover.core.group.membership.UnprotectedMembers;
import io.siterecovery.failover.core.group.membership.Validation;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.InvalidEdit;
import io.siterecovery.failover.core.group.power.ActiveSiteSelection;
import io.siterecovery.failover.core.group.power.IdleVms;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.model.UnprotectedVm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Validates a group at each of its sites, at most once for each observation. */
final class GroupValidation {

  private final GroupObservation observed;
  private final IdleVms idle;
  private final Predicate<ClusterId> isSyncTarget;
  private final Map<ClusterId, Validation> validations = new HashMap<>();

  /**
   * @param isSyncTarget whether resources that a site lacks are about to be synced to it
   */
  GroupValidation(GroupObservation observed, Predicate<ClusterId> isSyncTarget) {
    this.observed = observed;
    this.idle = new IdleVms(observed);
    this.isSyncTarget = isSyncTarget;
  }

  Optional<String> failure() {
    return activeSite()
        .filter(Site::known)
        .map(this::at)
        .filter(v -> !v.faults().isEmpty())
        .map(v -> String.join("; ", v.faults()));
  }

  boolean mayHaveActiveSite() {
    return hasValidMembers()
        || (ActiveSiteSelection.wasOwned(observed)
            && observed.restrictions().refusesProtection().isEmpty());
  }

  /** Whether at least one member can be protected at the site where the group's VMs run. */
  boolean hasValidMembers() {
    return observed.restrictions().refusesProtection().isEmpty()
        && activeSite()
            .filter(Site::known)
            .map(this::at)
            .filter(v -> v.validMembers() > 0)
            .isPresent();
  }

  Validation at(Site site) {
    // Not computeIfAbsent: the standby site's result depends on that of the active site.
    Validation known = validations.get(site.cluster());
    if (known == null) {
      known = validated(site);
      validations.put(site.cluster(), known);
    }
    return known;
  }

  private Validation validated(Site site) {
    boolean primary = activeSite().filter(site::equals).isPresent();
    boolean unclaimed =
        observed
            .ownership()
            .map(o -> o.ownership().owner() instanceof Owner.Unclaimed)
            .orElse(true);
    boolean desiredRunning = observed.definition().filter(d -> !d.desiresStopped()).isPresent();
    Optional<String> refused =
        unclaimed ? observed.restrictions().refusesProtection() : Optional.empty();
    return primary
        ? Validation.asPrimary(
                site,
                member ->
                    desiredRunning
                        && (unclaimed
                            ? !ActiveSiteSelection.wasOwned(observed)
                                && member.power() == Power.DOWN
                            : idle.neverRan(site, member))
                        && !idle.areOwned(),
                observed.bootOrder(),
                new ReplicatedDisks(observed))
            .warning(observed.restrictions().pending().waits())
            .and(refused)
        : Validation.asStandby(
            site,
            observed.bootOrder(),
            isSyncTarget.test(site.cluster()) || (unclaimed && isAboutToBeClaimed()),
            new ReplicatedDisks(observed));
  }

  /** The sync begins only once the group has an active site, which is a few writes away. */
  private boolean isAboutToBeClaimed() {
    return ActiveSiteSelection.select(observed).isPresent() && mayHaveActiveSite();
  }

  /**
   * The current or next active site. Falls back to the site where the group was created, then to
   * the site where its VMs run.
   */
  Optional<Site> activeSite() {
    Optional<ClusterId> activeSite =
        observed.ownership().flatMap(o -> o.ownership().owner().home());
    return activeSite
        .or(() -> ActiveSiteSelection.select(observed))
        .or(() -> observed.definition().flatMap(Definition::at))
        .or(() -> observed.sites().stream().filter(Site::anyRunning).map(Site::cluster).findFirst())
        .or(() -> observed.sites().stream().map(Site::cluster).findFirst())
        .flatMap(observed::site);
  }

  /** Every object reports them, because pgctl and the console show only one. */
  Optional<String> invalidEdits(Copy reporter) {
    List<String> faults = new ArrayList<>();
    for (Site site : observed.sites()) {
      boolean own = site.object().filter(reporter::equals).isPresent();
      site.invalidEdit()
          .filter(_ -> site.known())
          .map(InvalidEdit::why)
          .ifPresent(why -> faults.add(own ? why : "on " + site.cluster() + ", " + why));
    }
    return faults.stream().reduce((one, other) -> one + "; " + other);
  }

  @Nullable List<UnprotectedVm> unprotected() {
    List<UnprotectedVm> all =
        activeSite()
            .map(site -> UnprotectedMembers.of(observed, site, at(site).faults().isEmpty()))
            .orElse(List.of());
    return all.isEmpty() ? null : all;
  }
}
