package io.siterecovery.failover.failovers;

import io.siterecovery.events.Topics;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.RunningVms;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Queries the clusters and Kafka for a failover: whether the fence is enforced, the topics' end
 * offsets, and what is still running.
 */
public final class FailoverEffects {

  private final Ports ports;
  private final FencePolicies policies;

  public FailoverEffects(Ports ports, FencePolicies policies) {
    this.ports = ports;
    this.policies = policies;
  }

  /**
   * Tests whether a site enforces the entries that the group has in its fence, and restores its
   * policies if it does not.
   *
   * @return UNTRIED while the policy exists but is not enforced yet
   */
  public Future<Fence> tryFence(GroupId group, Site site) {
    KubernetesApi cluster = ports.cluster(site.cluster().name());
    Set<String> entries =
        site.members().stream()
            .flatMap(member -> member.fenceEntries().stream())
            .filter(site::fences)
            .collect(Collectors.toSet());
    return FencePolicies.enforces(cluster, group.namespace(), entries)
        .compose(holds ->
            holds
                ? Future.succeededFuture(Fence.HOLDS)
                : policies
                    .repair(cluster)
                    .map(_ -> policies.isEnforced(site.cluster()).orElse(true))
                    .map(expected -> expected ? Fence.UNTRIED : Fence.NOT_ENFORCED));
  }

  /**
   * Reads the end offset of each site's agent topic. The topic name comes from the cluster's
   * identity. If its API server is unreachable, it comes from earlier agent reports, because agents
   * may recover before the API server does. Reports from a topic without an end offset are not
   * accepted as evidence.
   */
  public Future<Map<String, Long>> topicEnds(GroupObservation observed) {
    Map<String, Long> ends = new LinkedHashMap<>();
    return Future.join(
            observed.sites().stream().map(site -> topicEnds(site, observed, ends)).toList())
        .map(_ -> Map.copyOf(ends));
  }

  /** Asks the source's API server which VMs of the group still run there. */
  public Future<SourceInspection> inspect(GroupId group, Site site) {
    Set<String> vms = site.members().stream().map(Member::name).collect(Collectors.toSet());
    Map<String, String> claims = new HashMap<>();
    Map<String, String> volumes = new HashMap<>();
    for (Member member : site.members()) {
      member.disks().forEach(disk -> claims.put(disk.claim(), member.name()));
      member.disks().stream()
          .map(Disk::pvc)
          .flatMap(pvc -> pvc.map(p -> p.volumeName()).stream())
          .forEach(volume -> volumes.put(volume, member.name()));
    }
    return RunningVms.inspect(
        ports.cluster(site.cluster().name()), group.namespace(), vms, claims, volumes);
  }

  /**
   * The pods that {@link #inspect} would still find once the VMs have stopped, each with its PVC.
   * It is empty if they cannot be read, because the inspection still finds them.
   */
  public Future<Map<String, String>> otherPods(GroupId group, Site site) {
    Set<String> vms = site.members().stream().map(Member::name).collect(Collectors.toSet());
    Set<String> entries =
        site.members().stream()
            .flatMap(member -> member.disks().stream())
            .map(disk -> FenceEntries.ofClaim(disk.claim()))
            .collect(Collectors.toSet());
    return RunningVms.podsOn(
            ports.cluster(site.cluster().name()),
            group.namespace(),
            entries,
            pod -> RunningVms.outlasts(pod, vms))
        .otherwise(Map.of());
  }

  private Future<?> topicEnds(Site site, GroupObservation observed, Map<String, Long> ends) {
    Set<String> siteIds =
        observed.replication().reports().stream()
            .filter(report -> report.cluster().equals(site.cluster()))
            .map(NodeReport::siteId)
            .collect(Collectors.toSet());
    if (!site.reachable() && !siteIds.isEmpty()) {
      return Future.join(siteIds.stream().map(id -> topicEnd(id, ends).otherwiseEmpty()).toList());
    }
    Future<Void> named =
        ports
            .cluster(site.cluster().name())
            .identify()
            .compose(identity -> topicEnd(identity.siteId(), ends));
    return site.reachable() ? named : named.otherwiseEmpty();
  }

  private Future<Void> topicEnd(String siteId, Map<String, Long> ends) {
    return ports
        .writer()
        .endOffset(Topics.siteDrbd(siteId))
        .onSuccess(end -> ends.put(siteId, end))
        .mapEmpty();
  }
}
