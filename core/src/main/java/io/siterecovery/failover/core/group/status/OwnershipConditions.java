package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.power.ActiveSiteSelection;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.messages.FailureMessages;
import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.Condition;
import java.util.List;
import java.util.Optional;

/**
 * Computes the {@code Owned} and {@code Fenced} conditions: which site is active, and whether the
 * standby site is prevented from starting the group.
 */
record OwnershipConditions(GroupObservation observed) {

  private static final String STOPPED = "Stopped";

  Condition owned() {
    Optional<String> frozen = observed.frozenBy();
    if (frozen.isPresent()) {
      return condition(
          "Owned",
          "Unknown",
          "Frozen",
          frozen.get()
              + ", which is newer than the quorum cluster's ownership record, so the group is frozen. "
              + ActiveSiteSelection.manualInstructions(observed).orElseGet(this::unfreezeAdvice));
    }
    Owner holder =
        observed.ownership().map(o -> o.ownership().owner()).orElse(new Owner.Unclaimed());
    return switch (holder) {
      case Owner.At(var at) -> condition("Owned", "True", "Held", "the active site is " + at);
      case Owner.Moving(var from, var to) -> moving(from, to);
      case Owner.Unclaimed() ->
          condition(
              "Owned",
              "False",
              "Unclaimed",
              ActiveSiteSelection.manualInstructions(observed)
                  .or(() -> ActiveSiteSelection.obstacle(observed))
                  .or(this::firstWait)
                  .orElse(
                      "no active site yet; no VM is started or stopped until the group"
                          + " is observed running at exactly one site"));
    };
  }

  /** Why a group has no member yet whose site could become active. */
  private Optional<String> firstWait() {
    return observed.restrictions().pending().waits().stream()
        .findFirst()
        .filter(_ -> observed.sites().getFirst().members().isEmpty());
  }

  private String unfreezeAdvice() {
    return "If VMs were force-started or the quorum cluster was restored from a backup, run "
        + Commands.UNFREEZE
        + " to make the site with the newest fencing tokens active"
        + ActiveSiteSelection.toResume(observed).map(". Without pgctl, "::concat).orElse("");
  }

  /** Without a failover in progress, this state may need manual action. */
  private Condition moving(ClusterId from, ClusterId to) {
    boolean moved = observed.ownership().flatMap(o -> o.ownership().lock()).isPresent();
    return moved
        ? condition("Owned", "False", "Moving", "failing over from " + from + " to " + to)
        : condition(
            "Owned",
            "False",
            "LeftBetween",
            "not running at either site: a failover from "
                + from
                + " to "
                + to
                + " was interrupted; "
                + FailureMessages.betweenSites(observed.group(), from, to, observed.deployment()));
  }

  /**
   * Present while the group is intentionally stopped. The object at the standby site is always
   * {@code stopped}, so without this condition the desired state would be lost with the active
   * site.
   *
   * @param old the stored conditions, which stay while the desired state is unknown
   */
  Optional<Condition> stopped(List<Condition> old) {
    Optional<Ownership> ownership = observed.ownership().map(ObservedOwnership::ownership);
    Optional<Boolean> stopped =
        ownership
            .flatMap(Ownership::pendingState)
            .map(Ownership.DesiredPower.STOPPED::equals)
            .or(() ->
                ownership
                    .flatMap(o -> o.owner().home())
                    .flatMap(observed::site)
                    .flatMap(Site::copy)
                    .map(copy -> "stopped".equals(copy.spec().desiredState())));
    return stopped.orElseGet(() -> old.stream().anyMatch(c -> c.type().equals(STOPPED)))
        ? Optional.of(
            condition(
                STOPPED, "True", "DesiredState", "desiredState is stopped at the active site"))
        : Optional.empty();
  }

  /** Whether the standby site is prevented from starting the group's VMs. */
  Optional<Condition> fenced() {
    Optional<ClusterId> activeSite = observed.activeSite();
    if (activeSite.isEmpty()) {
      return Optional.empty();
    }
    return observed.sites().stream()
        .filter(s -> !s.cluster().equals(activeSite.get()))
        .findFirst()
        .map(this::fenced);
  }

  private Condition fenced(Site other) {
    if (!other.known()) {
      return condition(
          "Fenced",
          "Unknown",
          "Pending",
          other.cluster() + " is unreachable and is fenced only by DRBD");
    }
    if (!other.fenceEnforced().orElse(true)) {
      return condition(
          "Fenced", "False", "NotEnforced", OutageMessages.fenceNotEnforced(other.cluster()));
    }
    if (!other.members().stream().allMatch(m -> m.takenBy().isPresent() || other.fencesAll(m))) {
      return condition("Fenced", "False", "Pending", "fencing " + other.cluster());
    }
    if (other.fenceEnforced().isEmpty()) {
      return condition(
          "Fenced",
          "True",
          GroupConditions.CHECKING,
          "checking whether an admission policy enforces the fence on " + other.cluster());
    }
    return condition(
        "Fenced",
        "True",
        "Admission",
        "an admission policy prevents the VMs from starting on " + other.cluster());
  }
}
