package io.siterecovery.failover.core.group.network;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.network.Route;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.DnsName;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The network features that a group has asked for.
 *
 * @param changesAddresses a member is on a network that has another address range at the other site
 */
public record NetworkFeatures(
    boolean namespace,
    boolean services,
    boolean routes,
    boolean policies,
    boolean keepsAddresses,
    boolean changesAddresses,
    List<DnsName> dns) {
  public static final NetworkFeatures NONE =
      new NetworkFeatures(false, false, false, false, false, false, List.of());

  public static NetworkFeatures of(GroupObservation observed) {
    return observed
        .definition()
        .map(definition -> of(definition.spec(), changesAddresses(observed)))
        .orElse(NONE);
  }

  /** The features that follow from the spec alone. */
  public static NetworkFeatures of(ProtectionGroupSpec spec) {
    return of(spec, false);
  }

  private static NetworkFeatures of(ProtectionGroupSpec spec, boolean changesAddresses) {
    List<String> include = Objects.requireNonNullElse(spec.include(), List.of());
    return new NetworkFeatures(
        include.contains("Namespace"),
        include.contains("Services"),
        include.contains("Routes"),
        include.contains("NetworkPolicies"),
        Boolean.TRUE.equals(spec.keepAddresses()),
        changesAddresses,
        Objects.requireNonNullElse(spec.dns(), List.of()));
  }

  private static boolean changesAddresses(GroupObservation observed) {
    return !observed.network().toDr().entries().isEmpty()
        && observed.sites().stream()
            .anyMatch(site ->
                site.members().stream()
                    .flatMap(member -> mappings(observed, site.cluster(), member))
                    .anyMatch(NetworkMap.Entry::changesAddresses));
  }

  /** The mappings of the networks that a VM uses at this site. */
  public static Stream<NetworkMap.Entry> mappings(
      GroupObservation observed, ClusterId site, Member member) {
    NetworkMap map = observed.networksFrom(site);
    return member.vm().map(VirtualMachineFact::definition).stream()
        .flatMap(definition -> definition.needs().stream())
        .filter(need -> need.kind().equals(ResourceKind.NETWORK_ATTACHMENT.qualified()))
        .flatMap(need -> map.entry(need.namespace(), need.name()).stream());
  }

  public boolean syncsUserNetworks() {
    return namespace || keepsAddresses;
  }

  /** Whether the group has the condition {@code Reachable}. */
  boolean isChecked() {
    return services || routes || keepsAddresses || changesAddresses || !dns.isEmpty();
  }

  /** The kinds that are synced, in the order of their creation. */
  public List<ResourceKind> syncedKinds() {
    List<ResourceKind> kinds = new ArrayList<>();
    if (syncsUserNetworks()) {
      kinds.add(ResourceKind.USER_DEFINED_NETWORK);
    }
    if (policies) {
      kinds.addAll(PodSelection.POLICIES);
    }
    if (services) {
      kinds.add(ResourceKind.SERVICE);
    }
    if (routes) {
      kinds.addAll(Route.KINDS);
    }
    return kinds;
  }

  /** The kinds to watch in the group's namespace at both sites. */
  public Set<ResourceKind> watchedKinds() {
    Set<ResourceKind> kinds = new LinkedHashSet<>(syncedKinds());
    if (services || routes) {
      kinds.addAll(List.of(ResourceKind.SERVICE, ResourceKind.ENDPOINT_SLICE));
    }
    if (policies || services) {
      kinds.add(ResourceKind.POD);
    }
    if (keepsAddresses) {
      kinds.addAll(
          List.of(ResourceKind.POD, ResourceKind.NETWORK_ATTACHMENT, ResourceKind.KUBE_OVN_SUBNET));
    }
    if (keepsAddresses || changesAddresses) {
      kinds.add(ResourceKind.VIRTUAL_MACHINE_INSTANCE);
    }
    if (!kinds.isEmpty()) {
      kinds.add(ResourceKind.VIRTUAL_MACHINE);
    }
    return kinds;
  }
}
