package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that mapped networks, and those which VMs use from other namespaces, exist at the standby
 * site. They are never copied or compared, because the VM's owner may neither read nor create them.
 * They may belong to no deployment, so they are not watched.
 */
final class SharedNetworks {

  static final Duration RECHECK = Duration.ofMinutes(1);
  static final Duration RECHECK_MISSING = Duration.ofSeconds(10);

  /** The check ends at this number of missing networks, because a VM can list thousands. */
  private static final int MAX_MISSING = 16;

  /**
   * @param recheckAt empty if the group uses no such network
   */
  record Result(List<SyncProblem> missing, Optional<Instant> recheckAt) {}

  private final Ports ports;

  SharedNetworks(Ports ports) {
    this.ports = ports;
  }

  /**
   * @param before the previous problems, which remain valid while the site is unreachable
   */
  Result check(GroupObservation observed, Direction direction, List<SyncProblem> before) {
    NetworkMap map = observed.networksFrom(direction.from());
    List<Need> networks =
        observed.site(direction.from()).stream()
            .flatMap(site -> site.members().stream())
            .flatMap(member -> member.vm().map(VirtualMachineFact::definition).stream())
            .flatMap(definition -> definition.needs().stream())
            .filter(need -> need.isOutside(observed.group().namespace()) || isMapped(need, map))
            .distinct()
            .toList();
    List<SyncProblem> missing =
        Stream.concat(
                networks.stream()
                    .flatMap(network -> atTarget(network, map, direction, before).stream()),
                networks.stream()
                    .map(network -> lost(network, direction))
                    .filter(problem -> isMissing(problem, direction.from(), before)))
            .limit(MAX_MISSING)
            .toList();
    Instant next = observed.now().plus(missing.isEmpty() ? RECHECK : RECHECK_MISSING);
    return new Result(missing, networks.isEmpty() ? Optional.empty() : Optional.of(next));
  }

  static boolean isMapped(Need need, NetworkMap map) {
    return need.kind().equals(ResourceKind.NETWORK_ATTACHMENT.qualified())
        && map.entry(need.namespace(), need.name()).isPresent();
  }

  private Optional<SyncProblem> atTarget(
      Need network, NetworkMap map, Direction direction, List<SyncProblem> before) {
    Optional<NetworkMap.Entry> mapping = map.entry(network.namespace(), network.name());
    SyncProblem problem =
        mapping
            .map(entry -> unmapped(entry, direction))
            .orElseGet(() -> missing(network, direction));
    return mapping.flatMap(NetworkMap.Entry::fault).isPresent()
            || isMissing(problem, direction.to(), before)
        ? Optional.of(problem)
        : Optional.empty();
  }

  private static SyncProblem unmapped(NetworkMap.Entry entry, Direction direction) {
    String network = entry.fault().isPresent() ? entry.from() : entry.to();
    return new SyncProblem.Missing(
        new ObjectRef(
            ResourceKind.NETWORK_ATTACHMENT,
            NetworkMap.namespaceOf(network),
            NetworkMap.nameOf(network)),
        entry
            .fault()
            .map(
                "has an invalid mapping: %s. Correct spec.networkMappings of the ProtectionZone"
                    ::formatted)
            .orElseGet(() ->
                "does not exist in namespace %s on %s, and %s is mapped to it. Create it there"
                    .formatted(NetworkMap.namespaceOf(network), direction.to(), entry.from())),
        true);
  }

  private boolean isMissing(SyncProblem problem, ClusterId site, List<SyncProblem> before) {
    ObjectRef id = problem.id();
    return await(
        ports
            .cluster(site.name())
            .get(id.kind(), id.namespace(), id.name())
            .map(Optional::isEmpty)
            .otherwise(before.contains(problem)));
  }

  /** Running VMs keep a network that was deleted, so nothing else shows that it is gone. */
  private static SyncProblem lost(Need network, Direction direction) {
    return new SyncProblem.Orphaned(
        new ObjectRef(ResourceKind.NETWORK_ATTACHMENT, network.namespace(), network.name()),
        ("does not exist in namespace %s on the active site %s, so VMs that use it cannot"
                + " restart there. Ask an administrator to create it")
            .formatted(network.namespace(), direction.from()));
  }

  private static SyncProblem missing(Need network, Direction direction) {
    return new SyncProblem.Missing(
        new ObjectRef(ResourceKind.NETWORK_ATTACHMENT, network.namespace(), network.name()),
        ("does not exist in namespace %s on %s, and networks in other namespaces are not"
                + " synced. Ask an administrator to create it there")
            .formatted(network.namespace(), direction.to()),
        true);
  }
}
