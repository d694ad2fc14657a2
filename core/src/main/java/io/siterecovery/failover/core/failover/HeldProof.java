package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.Map;
import java.util.Optional;

/**
 * What remains of rule P when a failover that was held can no longer repeat it.
 *
 * <p>Safety: when it was held, the VMs were halted at the source, its API server refused to start
 * them, and the target had all data. That API server stores the halt and the fence, so they hold
 * while it is cut off and after a power cut. Silence therefore does not end the proof; only a sign
 * that something has run at the source does.
 */
record HeldProof(AcceptedFailover accepted, Observation observed) {

  /** Whether a VM or a disk of the source has been in use since, or was never fenced. */
  boolean isRefuted() {
    Side source = observed.source();
    boolean ran =
        source.reachable()
            && (!source.allStopped()
                || source.vms().stream().anyMatch(vm -> vm.exists() && vm.token().isEmpty()));
    return ran
        || observed.replication().reports().stream()
            .filter(report -> report.cluster().equals(accepted.source()))
            .anyMatch(this::hasWritten);
  }

  /** Rule P ignores a diskless node that is not reporting, so its last report may be older. */
  private boolean hasWritten(NodeReport report) {
    boolean hasDisk =
        report.state().volumes().stream()
            .anyMatch(volume -> report.disk(volume.volume()).isPresent());
    if (!hasDisk) {
      return report.isInUse() && report.isCurrentAt(observed.now(), Freshness.PROOF);
    }
    return report.isInUse()
        || report.state().peers().stream()
            .filter(peer -> hasDiskAtTarget(report, peer.name()))
            .flatMap(peer -> peer.volumes().stream())
            .anyMatch(link -> link.outOfSyncBytes() != null && link.outOfSyncBytes() > 0);
  }

  private boolean hasDiskAtTarget(NodeReport of, String node) {
    return observed.replication().reportsOf(of.state().resource(), accepted.target()).stream()
        .filter(report -> report.node().equals(node))
        .anyMatch(report ->
            report.state().volumes().stream().anyMatch(v -> report.disk(v.volume()).isPresent()));
  }

  /**
   * The conditions at the target alone, as in rule F with the proof in place of the confirmation.
   * Empty while the source is reachable and rule P may well hold again: no target node is skipped
   * then, and none is promoted before {@code DRBD_WAIT_TIME} has elapsed.
   */
  Optional<Evidence> evidence(Map<String, Long> from, boolean waited) {
    Evidence target =
        EmergencyProof.evaluate(
            new Situation(
                observed.replication(),
                accepted.source(),
                accepted.target(),
                Optional.of(from),
                false,
                Optional.empty(),
                true,
                waited,
                observed.now()));
    boolean suffices =
        !observed.source().reachable()
            || (target.gaps().isEmpty()
                && target.overridden().isEmpty()
                && (waited || target.commands().isEmpty()));
    return suffices && !isRefuted()
        ? Optional.of(new Evidence(Rule.P, target.gaps(), target.commands()))
        : Optional.empty();
  }
}
