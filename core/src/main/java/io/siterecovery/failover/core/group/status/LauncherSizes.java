package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.model.ProtectionGroupStatus.Launcher;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The real size of each VM's launcher pod, which shows the cluster's overcommit and overhead. It is
 * kept in the group's status at both sites, because it is needed when the pod, or its site, is
 * gone.
 */
final class LauncherSizes {

  /** Reachable sites first, because the facts of the other may be outdated. */
  private final List<Site> sites;

  private final Map<String, Launcher> stored = new HashMap<>();

  LauncherSizes(GroupObservation observed) {
    this.sites =
        observed.sites().stream().sorted(Comparator.comparing(site -> !site.known())).toList();
    for (Site site : sites) {
      List<MemberStatus> members =
          site.object().map(copy -> copy.status().virtualMachines()).orElse(List.of());
      for (MemberStatus member : members) {
        if (member.launcher() != null) {
          stored.putIfAbsent(member.name(), member.launcher());
        }
      }
    }
  }

  /** The size of the pod that this VM would get; empty if it has not run with its current size. */
  Optional<PodSize> of(Member vm) {
    return toStore(vm.name())
        .filter(last -> last.vmSize().equals(digest(vm)))
        .map(LauncherSizes::size);
  }

  /** A running pod keeps its size when its VM is edited, so it also keeps its digest. */
  Optional<Launcher> toStore(String vm) {
    Optional<Launcher> last = Optional.ofNullable(stored.get(vm));
    return sites.stream()
        .flatMap(site -> site.member(vm).stream())
        .flatMap(member -> running(member).stream())
        .findFirst()
        .filter(now -> last.filter(was -> size(was).equals(size(now))).isEmpty())
        .or(() -> last);
  }

  private static Optional<Launcher> running(Member member) {
    return member.launchers().stream()
        .sorted(Comparator.comparing((LauncherPodFact pod) -> pod.meta().createdAt()).reversed())
        .map(LauncherPodFact::size)
        .filter(Objects::nonNull)
        .findFirst()
        .filter(_ -> member.vm().isPresent())
        .map(pod ->
            new Launcher(
                pod.memory(), pod.cpu(), pod.memoryLimit(), pod.cpuLimit(), digest(member)));
  }

  private static PodSize size(Launcher pod) {
    return new PodSize(
        pod.memoryBytes(), pod.cpuMillis(), pod.memoryLimitBytes(), pod.cpuLimitMillis());
  }

  /** Changes with the size in the VM's definition. */
  private static String digest(Member member) {
    Optional<VirtualMachineDefinition> definition = member.vm().map(VirtualMachineFact::definition);
    int hash =
        definition
            .map(VirtualMachineDefinition::host)
            .map(HostNeeds::launcher)
            .map(s -> Arrays.asList(s.memory(), s.cpu(), s.memoryLimit(), s.cpuLimit()))
            .map(List::hashCode)
            .orElse(0);
    return Integer.toHexString(hash);
  }
}
