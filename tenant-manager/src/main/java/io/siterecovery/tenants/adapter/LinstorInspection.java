package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.LinstorChecks.OnQuorum;
import io.siterecovery.tenants.core.LinstorClass;
import io.siterecovery.tenants.core.LinstorNode;
import io.siterecovery.tenants.core.LinstorPods;
import io.siterecovery.tenants.core.LinstorSatellite;
import io.siterecovery.tenants.core.SnapshotSetup;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads how LINSTOR is installed on a cluster. Blocks, so call it on a virtual-thread context. */
public final class LinstorInspection {

  private static final String COMPONENT = "app.kubernetes.io/component";
  private static final String AFFINITY_CONTROLLER = "linstor-affinity-controller";

  /** Selects the LINSTOR controller under both current and older Piraeus operator labels. */
  private static final String CONTROLLER =
      COMPONENT + " in (linstor-controller, piraeus-controller)";

  /**
   * @param groups the API groups that the cluster serves
   */
  static Linstor ofSite(
      KubernetesCluster cluster, Set<String> groups, List<JsonNode> storageClasses) {
    List<LinstorClass> classes =
        storageClasses.stream().map(LinstorClass::of).flatMap(Optional::stream).toList();
    if (classes.isEmpty()) {
      return Linstor.UNKNOWN;
    }
    var controllers = pods(cluster, Selector.labels(CONTROLLER).metadata());
    var satellitePods = pods(cluster, Selector.labels(COMPONENT + "=linstor-satellite"));
    // Piraeus and the controller's own chart use different labels.
    var affinity =
        Stream.of(COMPONENT, "app.kubernetes.io/name")
            .map(label -> Selector.labels(label + "=" + AFFINITY_CONTROLLER))
            .map(selector -> pods(cluster, selector.metadata()))
            .toList();
    var nodes = list(cluster, ResourceKind.NODE, Selector.METADATA).otherwise(List.of());
    Optional<List<JsonNode>> satellites =
        groups.contains(ResourceKind.LINSTOR_SATELLITE.group())
            ? await(satellites(cluster))
            : Optional.of(List.of());
    return new Linstor(
        names(await(controllers).stream()),
        names(affinity.stream().flatMap(found -> await(found).stream())),
        without(LinstorPods::isInHostNetwork, await(satellitePods)),
        without(LinstorPods::toleratesStartupTaint, await(satellitePods)),
        classes,
        LinstorNode.of(await(nodes), satellites.orElse(List.of())),
        satellites.isEmpty(),
        Optional.of(snapshots(cluster, groups)));
  }

  private static SnapshotSetup snapshots(KubernetesCluster cluster, Set<String> groups) {
    if (!groups.contains(ResourceKind.VOLUME_SNAPSHOT_CLASS.group())) {
      return SnapshotSetup.NO_API;
    }
    // Distributions label the controller differently, and managed ones hide its pods. But it
    // usually has this Lease.
    var traces =
        List.of(
            list(
                    cluster,
                    ResourceKind.LEASE,
                    Selector.named("snapshot-controller-leader").metadata())
                .otherwise(List.of()),
            pods(
                cluster, Selector.labels("app.kubernetes.io/name=snapshot-controller").metadata()));
    boolean hasController = traces.stream().anyMatch(found -> !await(found).isEmpty());
    return await(
        list(cluster, ResourceKind.VOLUME_SNAPSHOT_CLASS, Selector.ALL)
            .map(classes -> SnapshotSetup.of(classes, hasController))
            .otherwise(SnapshotSetup.UNREADABLE));
  }

  /** Needs no permission to list pods, which can contain other tenants' settings. */
  public static OnQuorum ofQuorum(KubernetesCluster cluster) {
    var affinity =
        list(cluster, ResourceKind.DEPLOYMENT, Selector.named(AFFINITY_CONTROLLER).metadata())
            .otherwise(List.of());
    return new OnQuorum(
        await(satellites(cluster)).orElse(List.of()).stream().map(LinstorSatellite::of).toList(),
        !await(affinity).isEmpty());
  }

  private static Future<Optional<List<JsonNode>>> satellites(KubernetesCluster cluster) {
    return list(cluster, ResourceKind.LINSTOR_SATELLITE, Selector.ALL)
        .map(Optional::of)
        .otherwise(Optional.empty());
  }

  private static Future<List<JsonNode>> pods(KubernetesCluster cluster, Selector selector) {
    return list(cluster, ResourceKind.POD, selector).otherwise(List.of());
  }

  static Future<List<JsonNode>> list(
      KubernetesCluster cluster, ResourceKind kind, Selector selector) {
    return cluster
        .list(kind, null, selector)
        .map(found -> found.stream().<JsonNode>map(KubernetesJson::tree).toList());
  }

  private static List<String> without(Predicate<JsonNode> property, List<JsonNode> pods) {
    return names(pods.stream().filter(property.negate()));
  }

  private static List<String> names(Stream<JsonNode> objects) {
    return objects
        .map(object -> object.path("metadata"))
        .map(meta -> meta.path("namespace").asText() + "/" + meta.path("name").asText())
        .distinct()
        .toList();
  }

  private LinstorInspection() {}
}
