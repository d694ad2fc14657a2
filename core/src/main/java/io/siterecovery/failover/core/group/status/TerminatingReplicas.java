package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.messages.ReplicaMessages;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Replicas of the DRBD Operator that still work, but whose PVCs are being deleted. */
record TerminatingReplicas(GroupObservation observed) {

  /** A sentence about each such PVC, at either site. */
  List<String> all() {
    return observed.sites().stream().flatMap(TerminatingReplicas::at).toList();
  }

  /** Only for a planned failover, because in an emergency the replica may be the last one. */
  Optional<Refusal> refusal() {
    return observed.sites().stream()
        .filter(site ->
            observed.activeSite().filter(active -> !active.equals(site.cluster())).isPresent())
        .flatMap(TerminatingReplicas::at)
        .findFirst()
        .map(text -> new Refusal("TargetTerminating", text));
  }

  private static Stream<String> at(Site site) {
    return site.members().stream()
        .flatMap(member -> member.disks().stream())
        .flatMap(disk -> disk.terminatingBelow().stream())
        .map(pvc -> ReplicaMessages.terminating(pvc, site.cluster().name()));
  }
}
