package io.siterecovery.failover.core.group.power;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.failover.StopObstacles;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.group.model.Problem;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.NodeVerdicts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds VMs that would never be reported as stopped, even though their API server would accept the
 * stop request.
 */
public final class StuckVms {

  /** Kubernetes detaches a volume within this time after its VM has moved to another host. */
  private static final Duration DETACHES = Duration.ofSeconds(30);

  public static StopObstacles of(GroupObservation observed, ClusterId target) {
    return of(observed, target, _ -> false);
  }

  public static StopObstacles of(
      GroupObservation observed, ClusterId target, Predicate<Problem> excused) {
    NodeVerdicts verdicts = observed.replication().verdicts(observed.now());
    Map<String, Set<String>> hosts = new TreeMap<>();
    List<String> attachments =
        observed.sites().stream()
            .filter(site -> !site.cluster().equals(target) && site.known())
            .flatMap(site -> of(observed, site, verdicts.unreachableAt(site.cluster()), hosts))
            .toList();
    List<String> locked =
        observed.sites().stream()
            .filter(site -> !site.cluster().equals(target) && site.known())
            .flatMap(site -> site.members().stream())
            .filter(
                vm -> !excused.test(new Problem(Problem.Kind.LOCKED, new Problem.Vm(vm.name()))))
            .flatMap(member ->
                member.vm().map(VirtualMachineFact::lockedBy).stream()
                    // A scheduled snapshot is abandoned when the failover begins.
                    .filter(by -> !observed.snapshots().holds(by))
                    .map(by -> by + " of VM " + member.name()))
            .toList();
    return new StopObstacles(
        hosts,
        attachments,
        locked,
        new DrbdRepairs(observed)
            .leftoverPrimaries().stream()
                .filter(command -> !command.agentCanRun() || command.hasFailed())
                .toList(),
        !hosts.isEmpty()
            && hosts.keySet().stream().map(verdicts::of).noneMatch(NodeVerdict::isLate),
        hosts.keySet().stream()
            .filter(node -> verdicts.of(node).showsLife())
            .collect(Collectors.toSet()));
  }

  /**
   * @param hosts this map receives the lost hosts of the site, with the VMs on them
   * @return VolumeAttachments that will not go away
   */
  private static Stream<String> of(
      GroupObservation observed, Site site, Set<String> lost, Map<String, Set<String>> hosts) {
    for (Member member : site.members()) {
      member.hosts().stream()
          .filter(lost::contains)
          .forEach(host -> hosts.computeIfAbsent(host, _ -> new TreeSet<>()).add(member.name()));
    }
    // The site's API server has dated its objects.
    Instant now = observed.now().plus(site.clockAhead());
    return site.members().stream()
        .flatMap(member -> member.disks().stream().flatMap(disk -> left(member, disk, lost, now)));
  }

  private static Stream<String> left(Member member, Disk disk, Set<String> lost, Instant now) {
    Set<String> used = member.guestHosts();
    return disk.attachments().entrySet().stream()
        .filter(a -> !used.contains(a.getValue().node()))
        .filter(a -> !lost.contains(a.getValue().node()) && stays(member, a.getValue(), now))
        .map(a ->
            "VolumeAttachment %s: disk %s of VM %s on host %s%s"
                .formatted(
                    a.getKey(),
                    disk.claim(),
                    member.name(),
                    a.getValue().node(),
                    a.getValue().meta().deleting()
                        ? ", being deleted since " + a.getValue().meta().deletedAt()
                        : ""));
  }

  /**
   * Whether a VolumeAttachment will not go away: its deletion does not end, or its VM was started
   * on another host since.
   */
  private static boolean stays(Member member, VolumeAttachmentFact attachment, Instant now) {
    Instant deleted = attachment.meta().deletedAt();
    boolean waits = deleted != null && deleted.plus(DETACHES).isBefore(now);
    return waits
        || member
            .instance()
            .map(guest -> guest.meta().createdAt())
            .filter(attachment.meta().createdAt()::isBefore)
            .filter(started -> started.plus(DETACHES).isBefore(now))
            .isPresent();
  }

  private StuckVms() {}
}
