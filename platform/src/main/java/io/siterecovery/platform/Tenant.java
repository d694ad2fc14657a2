package io.siterecovery.platform;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.model.ProtectionZoneSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A deployment: one primary and one DR cluster, and the namespace {@code dr-<name>} on the quorum
 * cluster. The code calls it tenant, because a Deployment is something else in Kubernetes.
 *
 * @param foreignSites ids of other deployments' clusters, which its API servers must not claim
 */
public record Tenant(
    String name,
    String namespace,
    ProtectionZoneSpec zone,
    Granted granted,
    Set<String> foreignSites) {

  /** The prefix of deployment namespaces on the quorum cluster. */
  private static final String QUORUM = "dr-";

  public Tenant(String name, String namespace, ProtectionZoneSpec zone) {
    this(name, namespace, zone, Granted.WITHOUT_LIMITS);
  }

  public Tenant(String name, String namespace, ProtectionZoneSpec zone, Granted granted) {
    this(name, namespace, zone, granted, Set.of());
  }

  /** The canonical name of the primary cluster. */
  public String primary() {
    return zone.primary().name();
  }

  /** The canonical name of the DR cluster. */
  public String dr() {
    return zone.dr().name();
  }

  /**
   * The canonical name of the workload cluster that a text refers to. The text is a name, an alias
   * or one of {@code primary}, {@code dr}, {@code primary-cluster}, {@code dr-cluster}. A cluster's
   * own name takes precedence over an alias, and an alias over the generic names.
   */
  public Optional<String> siteOf(String clusterNameOrAlias) {
    if (clusterNameOrAlias.equals(primary())) {
      return Optional.of(primary());
    }
    if (clusterNameOrAlias.equals(dr())) {
      return Optional.of(dr());
    }
    if (aliases(zone.primary()).contains(clusterNameOrAlias)) {
      return Optional.of(primary());
    }
    if (aliases(zone.dr()).contains(clusterNameOrAlias)) {
      return Optional.of(dr());
    }
    return switch (clusterNameOrAlias) {
      case "primary", "primary-cluster" -> Optional.of(primary());
      case "dr", "dr-cluster" -> Optional.of(dr());
      default -> Optional.empty();
    };
  }

  /**
   * Whether a namespace of the workload clusters belongs to this tenant. Without a list, all do.
   */
  public boolean ownsNamespace(String workloadNamespace) {
    List<String> listed = zone.namespaces();
    return listed == null || listed.contains(workloadNamespace);
  }

  /** Whether the loss of a site starts failovers automatically. */
  public boolean isAutomatic() {
    return "Automatic".equals(zone.failureResponse());
  }

  /** Whether the DRBD Operator replicates its disks, and not LINSTOR. */
  public boolean usesDrbdOperator() {
    return "drbd-operator".equals(zone.storageModel());
  }

  /** The reason why this zone is not usable; empty if it is. */
  public Optional<String> fault() {
    if (primary().equals(dr())) {
      return Optional.of("primary and dr must be different clusters, but both are named " + dr());
    }
    for (String site : List.of(primary(), dr())) {
      if (site.isEmpty() || site.contains("/")) {
        return Optional.of("invalid cluster name: \"" + site + "\"");
      }
      if (site.equals(FactKey.QUORUM)) {
        return Optional.of("the cluster name " + site + " is reserved for the quorum cluster");
      }
    }
    List<String> namespaces = zone.namespaces();
    boolean seesOthers =
        namespaces == null || namespaces.stream().anyMatch(n -> n.startsWith(QUORUM));
    if (granted.platformSite() && seesOthers) {
      return Optional.of(
          "one of the sites is the quorum cluster, which also hosts other deployments: list the VMs' namespaces in spec.namespaces, excluding any that start with "
              + QUORUM);
    }
    return Optional.empty();
  }

  private static List<String> aliases(ProtectionZoneSpec.Site site) {
    List<String> aliases = site.aliases();
    return aliases == null ? List.of() : aliases;
  }
}
