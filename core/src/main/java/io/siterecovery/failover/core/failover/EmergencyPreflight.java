package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.AbandonedDisks;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.ProofGap;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.EmergencyCause;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Validates an emergency failover before anything is changed. If verification would fail after the
 * source is fenced, the request is refused now and the group keeps running. Pure.
 */
final class EmergencyPreflight {

  /**
   * With default settings DRBD detects a dead node within 20 s, and reporting it takes a moment.
   * Until then, a site without power looks like a site that has only lost its API server.
   */
  private static final Duration DRBD_DETECTION_TIME = Duration.ofSeconds(25);

  static FailoverCheck evaluate(GroupId group, Situation situation, Optional<Diagnosis> source) {
    ClusterId from = situation.source();
    String status =
        source.map(Diagnosis::described).orElse("the status of " + from + " is not known yet");
    SiteHealth health = source.map(Diagnosis::health).orElse(SiteHealth.UNKNOWN);
    if (!situation.sourceReachable() && health == SiteHealth.API_ONLY_DOWN) {
      Cause alive = new EmergencyCause.ApiOnlyDown(group, from, status);
      boolean noticed =
          source
              .filter(d -> !d.since().plus(DRBD_DETECTION_TIME).isAfter(situation.now()))
              .isPresent();
      return noticed ? new FailoverCheck.Refused(alive) : new FailoverCheck.NotYet(alive);
    }
    List<ProofGap> notLost = new AbandonedDisks(situation).gaps();
    if (!notLost.isEmpty()) {
      return refused(
          notLost, new EmergencyCause.DisksNotLost(group, status, ProofGap.issues(notLost)));
    }
    List<ProofGap> never = EmergencyProof.vetoes(situation);
    if (!never.isEmpty()) {
      return refused(
          never,
          new EmergencyCause.NeverSafe(group, situation.target(), status, ProofGap.issues(never)));
    }
    Evidence evidence = EmergencyProof.evaluate(situation);
    Optional<Cause> unreadable =
        source
            .filter(site -> !site.readError().isEmpty())
            .map(site -> new EmergencyCause.SourceUnreadable(group, site.site(), site.readError()));
    if (!situation.confirmed()
        && evidence.commands().stream()
            .anyMatch(c -> c.agentCanRun() && PendingCommands.isPromotion(c))) {
      return new FailoverCheck.Refused(
          new EmergencyCause.PromotionNotConfirmed(group, situation.target(), status));
    }
    if (evidence.gaps().isEmpty()) {
      boolean certain =
          evidence.rule() != Rule.F
              || situation.sourceReachable()
              || source.filter(EmergencyPreflight::isConfirmedUnreachable).isPresent();
      return certain
          ? new FailoverCheck.Passed(evidence.rule())
          : new FailoverCheck.NotYet(
              unreadable.orElseGet(
                  () -> new EmergencyCause.OutageNotConfirmed(group, from, status)));
    }
    boolean reporting = EmergencyProof.isReporting(situation);
    boolean forceHelps =
        reporting
            && !situation.confirmed()
            && EmergencyProof.evaluate(situation.asConfirmed()).gaps().stream()
                .allMatch(ProofGap::isTransient);
    List<ReplicaIssue> issues = ProofGap.issues(evidence.gaps());
    Cause cause =
        forceHelps && !situation.sourceReachable()
            ? unreadable.orElseGet(() ->
                new EmergencyCause.SourceMayBeRunning(
                    group, from, situation.target(), status, issues))
            : new EmergencyCause.TargetNotVerified(
                group, situation.target(), status, issues, forceHelps);
    boolean mayChange =
        !reporting
            || unreadable.isPresent()
            || (!situation.sourceReachable() && source.filter(Diagnosis::confirmed).isEmpty());
    return mayChange ? new FailoverCheck.NotYet(cause) : refused(evidence.gaps(), cause);
  }

  /**
   * Whether the source is confirmed to be unreachable. After the control plane starts, a healthy
   * site looks unreachable until its objects are listed.
   */
  private static boolean isConfirmedUnreachable(Diagnosis source) {
    return source.confirmed() && source.readError().isEmpty();
  }

  /** Refuses immediately, unless all gaps may clear automatically. */
  private static FailoverCheck refused(List<ProofGap> gaps, Cause cause) {
    return gaps.stream().allMatch(ProofGap::isTransient)
        ? new FailoverCheck.NotYet(cause)
        : new FailoverCheck.Refused(cause);
  }

  private EmergencyPreflight() {}
}
