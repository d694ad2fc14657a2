package io.siterecovery.platform.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.SiteIds;
import io.siterecovery.model.ProtectionZoneSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workload cluster namespaces that a deployment requests, and those allocated to it. A
 * namespace belongs to one deployment at a time, whatever other ProtectionZones request.
 *
 * @param owner the deployment's namespace on the quorum cluster
 * @param since creation time of its zone; if two deployments request a namespace before one has it,
 *     the older one gets it
 * @param requested the request in the zone's spec
 * @param allocated the namespaces in the zone's status, which tenants cannot write
 */
public record NamespaceAllocation(
    String owner, String since, ClusterNamespaces requested, ClusterNamespaces allocated) {

  private static final String ALL = "*";
  private static final int MAX_SHOWN = 5;

  /**
   * A namespace of a cluster.
   *
   * @param cluster the deployment's name for the cluster; empty if unknown
   * @param site first characters of its clusterId; empty if unknown
   * @param namespace its name, or {@code *} for all
   */
  public record ClusterNamespace(String cluster, String site, String namespace) {

    private String taken() {
      if (site.isEmpty()) {
        return "cluster "
            + cluster
            + " has not been identified yet, so its namespaces may belong to another deployment: wait until it is reachable, or set its clusterId";
      }
      return namespace.equals(ALL)
          ? "another deployment uses cluster "
              + cluster
              + ": list the namespaces of this deployment in spec.namespaces"
          : "namespace "
              + namespace
              + " of cluster "
              + cluster
              + " belongs to another deployment: remove it from spec.namespaces";
    }
  }

  /**
   * Namespaces with an index by name. A deployment may list thousands and is compared with all
   * others.
   */
  public record ClusterNamespaces(
      List<ClusterNamespace> all, Set<String> keys, Set<String> sites, Set<String> namespaces) {

    static ClusterNamespaces of(List<ClusterNamespace> all) {
      return new ClusterNamespaces(
          List.copyOf(all),
          set(all, namespace -> namespace.site() + "/" + namespace.namespace()),
          set(all, ClusterNamespace::site),
          set(all, ClusterNamespace::namespace));
    }

    boolean has(ClusterNamespace namespace) {
      return sites.contains(namespace.site())
          && (keys.contains(namespace.site() + "/" + namespace.namespace())
              || keys.contains(namespace.site() + "/" + ALL));
    }

    /** Whether a place may overlap with these. An unknown cluster may be any. */
    boolean mayHavePartOf(ClusterNamespace namespace) {
      if (namespace.namespace().equals(ALL)) {
        return namespace.site().isEmpty() ? !all.isEmpty() : sites.contains(namespace.site());
      }
      return namespace.site().isEmpty()
          ? namespaces.contains(namespace.namespace()) || namespaces.contains(ALL)
          : has(namespace);
    }

    private static Set<String> set(
        List<ClusterNamespace> all, Function<ClusterNamespace, String> name) {
      return all.stream().map(name).collect(Collectors.toUnmodifiableSet());
    }
  }

  /**
   * Reads the request and the namespaces of a deployment.
   *
   * @param zone a complete ProtectionZone
   */
  public static NamespaceAllocation of(JsonNode zone) {
    JsonNode spec = zone.path("spec");
    ClusterNamespaces held = allocated(zone);
    List<ClusterNamespace> asked = new ArrayList<>();
    for (String role : List.of("primary", "dr")) {
      JsonNode cluster = spec.path(role);
      String site = siteId(cluster.path("clusterId").asText(""));
      for (String namespace : texts(spec.path("namespaces"), ALL)) {
        ClusterNamespace siteNamespace =
            new ClusterNamespace(cluster.path("name").asText(), site, namespace);
        asked.addAll(site.isEmpty() ? heldClusters(siteNamespace, held) : List.of(siteNamespace));
      }
    }
    return new NamespaceAllocation(
        zone.at("/metadata/namespace").asText(),
        zone.at("/metadata/creationTimestamp").asText(),
        ClusterNamespaces.of(asked),
        held);
  }

  private static ClusterNamespaces allocated(JsonNode zone) {
    return ClusterNamespaces.of(
        texts(zone.path("status").path("namespaces"), null).stream()
            .map(text -> text.split("/", 2))
            .filter(parts -> parts.length == 2)
            .map(parts -> new ClusterNamespace("", parts[0], parts[1]))
            .toList());
  }

  /**
   * Finds the cluster of a namespace if the zone does not name it. The status has it once the
   * deployment has run.
   */
  private static List<ClusterNamespace> heldClusters(
      ClusterNamespace namespace, ClusterNamespaces held) {
    List<ClusterNamespace> found =
        held.sites().stream()
            .sorted()
            .map(site -> new ClusterNamespace(namespace.cluster(), site, namespace.namespace()))
            .filter(held::has)
            .toList();
    return found.isEmpty() ? List.of(namespace) : found;
  }

  /**
   * The namespaces that a running deployment has, in the form of its zone's status.
   *
   * @param siteIds id of each of its clusters by name; empty if unknown
   */
  public static List<String> inUse(ProtectionZoneSpec zone, Function<String, String> siteIds) {
    List<String> namespaces = zone.namespaces() == null ? List.of(ALL) : zone.namespaces();
    return Stream.of(zone.primary().name(), zone.dr().name())
        .map(siteIds)
        .filter(site -> !site.isEmpty())
        .flatMap(site -> namespaces.stream().map(namespace -> site + "/" + namespace))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * The reason why the deployment does not get all that it requests; empty if it does. It names no
   * other deployment.
   */
  public Optional<String> refusal(Collection<NamespaceAllocation> all) {
    List<String> taken =
        requested.all().stream()
            .filter(namespace -> isTaken(namespace, all))
            .map(ClusterNamespace::taken)
            .distinct()
            .toList();
    return taken.isEmpty()
        ? Optional.empty()
        : Optional.of(
            taken.stream().limit(MAX_SHOWN).collect(Collectors.joining("; "))
                + (taken.size() > MAX_SHOWN ? "; and more" : ""));
  }

  /**
   * The zone with the namespaces allocated to the deployment: those it already had, plus those it
   * requests unless the request is rejected. A rejected request therefore changes nothing. A
   * namespace that is no longer requested stays allocated until the deployment has released its
   * groups there and removed it from the status.
   *
   * @throws IllegalArgumentException with the reason, if no namespace remains
   */
  ProtectionZoneSpec allocate(ProtectionZoneSpec zone, Collection<NamespaceAllocation> all) {
    Optional<String> refusal = refusal(all);
    Stream<ClusterNamespace> had =
        allocated.all().stream()
            .filter(namespace -> requested.sites().contains(namespace.site()))
            .filter(namespace -> !isTaken(namespace, all));
    List<String> namespaces =
        Stream.concat(refusal.isEmpty() ? requested.all().stream() : Stream.of(), had)
            .map(ClusterNamespace::namespace)
            .distinct()
            .sorted()
            .toList();
    if (namespaces.isEmpty()) {
      throw new IllegalArgumentException(refusal.orElse("no namespace"));
    }
    return zone.with(namespaces.contains(ALL) ? null : namespaces);
  }

  /** Whether a change of one deployment may affect the namespaces of the other. */
  boolean touches(NamespaceAllocation other) {
    return meets(other) || other.meets(this);
  }

  private boolean meets(NamespaceAllocation other) {
    return Stream.of(requested, allocated)
        .flatMap(locations -> locations.all().stream())
        .anyMatch(namespace ->
            other.requested.mayHavePartOf(namespace) || other.allocated.mayHavePartOf(namespace));
  }

  /**
   * Whether another deployment takes precedence for a place. If both have it, the older one does.
   * If only the other one has it, that one does. A mere request of another deployment counts only
   * if that one is older and has no namespace yet.
   */
  private boolean isTaken(ClusterNamespace namespace, Collection<NamespaceAllocation> all) {
    boolean alreadyHeld = allocated.has(namespace);
    return all.stream()
        .filter(other -> !other.owner.equals(owner))
        .anyMatch(other ->
            other.allocated.mayHavePartOf(namespace)
                ? !alreadyHeld || other.isBefore(this)
                : !alreadyHeld
                    && other.allocated.all().isEmpty()
                    && other.isBefore(this)
                    && other.requested.mayHavePartOf(namespace));
  }

  private boolean isBefore(NamespaceAllocation other) {
    int comparison = since.compareTo(other.since);
    return comparison == 0 ? owner.compareTo(other.owner) < 0 : comparison < 0;
  }

  private static String siteId(String uid) {
    return uid.length() < SiteIds.LENGTH ? "" : uid.substring(0, SiteIds.LENGTH);
  }

  private static List<String> texts(JsonNode array, @Nullable String otherwise) {
    List<String> texts = new ArrayList<>();
    array.forEach(one -> texts.add(one.asText()));
    if (texts.isEmpty() && otherwise != null) {
      texts.add(otherwise);
    }
    return texts;
  }
}
