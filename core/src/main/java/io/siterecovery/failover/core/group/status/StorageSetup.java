package io.siterecovery.failover.core.group.status;

import io.siterecovery.common.ConsistencyGroups;
import io.siterecovery.common.LinstorProperties;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.failover.core.group.membership.ReplicaPlacement;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.snapshot.ConsistencyGroup;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.UserText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How DRBD and LINSTOR are set up for a group's disks, and where that is not as it should be. */
record StorageSetup(GroupObservation observed) {
  private static final String SYNCHRONOUS = "synchronous";
  private static final String ASYNCHRONOUS = "asynchronous";

  /** Asynchronous if any link between the sites is; empty until a node has reported one. */
  Optional<String> replication() {
    List<NodeReport> reports = observed.replication().reports();
    Map<String, ClusterId> sites = new HashMap<>();
    reports.forEach(report -> sites.put(report.node(), report.cluster()));
    Set<String> protocols =
        reports.stream()
            .flatMap(report ->
                report.state().peers().stream()
                    .filter(peer ->
                        !sites
                            .getOrDefault(peer.name(), report.cluster())
                            .equals(report.cluster())))
            .flatMap(peer -> Stream.ofNullable(peer.protocol()))
            .collect(Collectors.toSet());
    return protocols.isEmpty()
        ? Optional.empty()
        : Optional.of(protocols.equals(Set.of("C")) ? SYNCHRONOUS : ASYNCHRONOUS);
  }

  /** How the replication differs from what was asked for, each with its fix. */
  List<String> mismatches() {
    return Stream.concat(protocolMismatch().stream(), separateDisks()).toList();
  }

  private Stream<String> separateDisks() {
    return observed.activeSite().flatMap(observed::site).stream()
        .flatMap(site -> site.members().stream())
        .map(ConsistencyGroup::labeledInVain)
        .filter(pvcs -> !pvcs.isEmpty())
        .limit(UserText.MAX_NAMED)
        .map(pvcs ->
            "%s: the PVCs %s are separate DRBD resources, although they have the label %s. Copy them into a consistency group as docs/guides/consistency-groups.md describes, or remove the label"
                .formatted(
                    observed.group(), UserText.names(pvcs, pvc -> pvc), ConsistencyGroups.LABEL));
  }

  /** The group's request overrides its deployment's. */
  private Optional<String> protocolMismatch() {
    Optional<String> asked =
        observed
            .definition()
            .map(definition -> definition.spec().replicationPolicy())
            .map(ProtectionGroupSpec.ReplicationPolicy::type)
            .or(() ->
                observed
                    .restrictions()
                    .protocol()
                    .map(protocol -> protocol.equals("C") ? SYNCHRONOUS : ASYNCHRONOUS));
    return replication()
        .flatMap(runs ->
            asked
                .filter(wanted -> !wanted.equals(runs))
                .map(wanted ->
                    "%s: %s replication was asked for, but DRBD's is %s. Change the protocol of its disks, or set spec.replicationPolicy.type to %3$s"
                        .formatted(observed.group(), wanted, runs)));
  }

  /** The settings with which LINSTOR can lose data of the group, each with its fix. */
  List<String> unsafeClasses() {
    return Stream.concat(ofClasses(), ofOlderDisks()).toList();
  }

  /** A corrected class protects only the disks that are created from then on. */
  private Stream<String> ofOlderDisks() {
    return observed.replication().volumes().stream()
        .flatMap(volume ->
            volume.resource().filter(observed.unforcedSyncs()::contains).stream()
                .map(resource ->
                    "PVC %s/%s can come back empty from any restore but pgctl's, because its resource %s lacks %s. Mark it as \"Protect existing disks\" in docs/install/linstor.md describes"
                        .formatted(
                            observed.group().namespace(),
                            volume.pvc(),
                            resource,
                            LinstorProperties.FORCED_SYNC)))
        .distinct();
  }

  private Stream<String> ofClasses() {
    return observed.sites().stream()
        .flatMap(site -> site.members().stream())
        .flatMap(member -> member.disks().stream())
        .filter(disk -> !disk.isOfDrbdOperator())
        .flatMap(disk ->
            disk.storageClass().filter(ReplicaPlacement::spans).stream()
                .flatMap(storage ->
                    LinstorProperties.advice(
                        String.valueOf(
                            disk.pvc().map(PersistentVolumeClaimFact::storageClass).orElse("")),
                        storage.parameters())
                        .stream()))
        .distinct();
  }
}
