package io.siterecovery.failover.core.status;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.repair.RefusedLinks;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a group fails over automatically. Its site must be confirmed to be down, and a
 * delay must have passed in which an operator can intervene. Only VMs for whose volumes DRBD's
 * quorum rules out other writers fail over. Pure.
 */
public final class AutomaticResponse {

  /**
   * Time for DRBD to confirm the data of more disks, so that all VMs can fail over together. After
   * that, the group fails over without the unverified VMs.
   */
  private static final Duration TO_SETTLE = Duration.ofSeconds(30);

  /** The decision for a group. */
  public sealed interface Result {
    record Nothing() implements Result {}

    /** Evaluate the group again at this time. */
    record Requeue(Instant at) implements Result {}

    /**
     * Create a Failover.
     *
     * @param name derived from the group and epoch, so that all instances and retries create the
     *     same Failover
     */
    record StartFailover(String name, ClusterId target, String reason) implements Result {}
  }

  /**
   * @param source diagnosis of the active site
   * @param target diagnosis of the other site
   * @param delay minimum time between the loss of the site and the Failover
   */
  public record Observed(
      GroupId group,
      Ownership ownership,
      ClusterId other,
      Optional<Diagnosis> source,
      Optional<Diagnosis> target,
      Replication replication,
      Duration delay,
      Instant now) {}

  public static Result evaluate(Observed observed) {
    if (observed.ownership().lock().isPresent()
        || !(observed.ownership().owner() instanceof Owner.At(ClusterId activeSite))
        || !is(observed.source(), SiteHealth.SITE_DOWN)
        || !is(observed.target(), SiteHealth.HEALTHY)) {
      return new Result.Nothing();
    }
    Diagnosis lost = observed.source().orElseThrow();
    Instant due = lost.since().plus(observed.delay());
    if (!lost.confirmed() || due.isAfter(observed.now())) {
      return new Result.Requeue(due.isAfter(observed.now()) ? due : observed.now().plusSeconds(1));
    }
    // Quorum shows that no other node writes, but not that the data is recent. Only a user may
    // choose
    // the stale side of a split brain.
    if (new RefusedLinks(observed.replication(), observed.now()).isolate(observed.other())) {
      return new Result.Nothing();
    }
    boolean late = settledAt(lost.since(), observed.delay()).isBefore(observed.now());
    if (!isVerified(observed, activeSite, observed.replication())
        && !(late && anyIsVerified(observed, activeSite))) {
      return new Result.Requeue(observed.now().plusSeconds(5));
    }
    return new Result.StartFailover(
        name(observed.group(), observed.ownership().epoch()), observed.other(), lost.described());
  }

  /** When what is verified stops waiting for what is not. */
  public static Instant settledAt(Instant lostSince, Duration delay) {
    return lostSince.plus(delay).plus(TO_SETTLE);
  }

  /**
   * Whether at least one VM passes verification. Like a manual emergency failover, the Failover
   * does not recover the others.
   */
  private static boolean anyIsVerified(Observed observed, ClusterId activeSite) {
    return observed.replication().volumes().stream()
        .map(GroupVolume::vm)
        .distinct()
        .anyMatch(vm -> isVerified(observed, activeSite, observed.replication().of(Set.of(vm))));
  }

  private static boolean isVerified(Observed observed, ClusterId activeSite, Replication disks) {
    Evidence evidence =
        EmergencyProof.evaluate(
            new Situation(
                disks,
                activeSite,
                observed.other(),
                Optional.empty(),
                false,
                Optional.empty(),
                false,
                observed.now()));
    return evidence.rule() == Rule.Q && evidence.holds();
  }

  private static boolean is(Optional<Diagnosis> diagnosis, SiteHealth health) {
    return diagnosis.filter(d -> d.health() == health).isPresent();
  }

  static String name(GroupId group, long epoch) {
    return String.format(Locale.ROOT, "auto-%s-%d", group.ownershipName(), epoch);
  }

  private AutomaticResponse() {}
}
