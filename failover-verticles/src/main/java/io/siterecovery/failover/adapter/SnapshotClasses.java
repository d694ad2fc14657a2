package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight.SnapshotClass;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.List;
import java.util.Optional;

/**
 * Reads the classes of VolumeSnapshots and VolumeGroupSnapshots. Not every cluster or driver
 * supports the latter, and their API version depends on the Kubernetes release.
 */
public final class SnapshotClasses {

  private static final List<String> DEFAULTS =
      List.of(
          "snapshot.storage.kubernetes.io/is-default-class",
          "groupsnapshot.storage.kubernetes.io/is-default-class");

  public static final List<String> GROUP_VERSIONS = List.of("v1", "v1beta2", "v1beta1");

  /** The API version and snapshot class to use for a driver. */
  public record GroupSupport(String version, String snapshotClass) {}

  /**
   * Discovers the API version and class; empty if the cluster or driver lacks support, or if
   * reading the classes is forbidden.
   */
  public static Optional<GroupSupport> forGroups(KubernetesApi cluster, String driver) {
    for (String version : GROUP_VERSIONS) {
      try {
        ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT_CLASS.at(version);
        List<SnapshotClass> classes =
            await(cluster.list(kind, null, null)).stream()
                .map(KubernetesJson::tree)
                .map(SnapshotClasses::read)
                .toList();
        return ReplicaPreflight.choose(classes, driver, null)
            .map(found -> new GroupSupport(version, found.name()));
      } catch (KubernetesFailure failure) {
        if (!isAbsence(failure)) {
          throw failure;
        }
      }
    }
    return Optional.empty();
  }

  /** Reads a class. A VolumeGroupSnapshotClass has the same fields. */
  public static SnapshotClass read(JsonNode found) {
    return new SnapshotClass(
        found.at("/metadata/name").asText(),
        found.path("driver").asText(),
        DEFAULTS.stream()
            .anyMatch(mark -> found.at("/metadata/annotations").path(mark).asText().equals("true")),
        found.path("deletionPolicy").asText().equals("Delete"));
  }

  public static boolean isAbsence(KubernetesFailure failure) {
    return switch (failure.reason()) {
      case NOT_FOUND, FORBIDDEN -> true;
      case ALREADY_EXISTS, INVALID, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> false;
    };
  }

  private SnapshotClasses() {}
}
