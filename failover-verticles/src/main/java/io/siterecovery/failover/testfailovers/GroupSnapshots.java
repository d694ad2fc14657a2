package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight.SnapshotClass;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * VolumeGroupSnapshots, which copy several disks at one moment. Not every cluster and driver has
 * them, and each release of Kubernetes serves them in another version.
 */
final class GroupSnapshots {

    private static final List<String> VERSIONS = List.of("v1", "v1beta2", "v1beta1");

    /** The API version and class with which a cluster takes them for a driver. */
    record Way(String version, String snapshotClass) {}

    /**
     * Finds out how a cluster takes them; empty if the cluster or the driver cannot, or if the
     * account may not read that.
     */
    static Optional<Way> of(KubernetesApi cluster, String driver) {
        for (String version : VERSIONS) {
            try {
                ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT_CLASS.at(version);
                List<SnapshotClass> classes =
                        await(cluster.list(kind, null, null)).stream()
                                .map(KubernetesJson::tree)
                                .map(ReplicaClaims::snapshotClass)
                                .toList();
                return ReplicaPreflight.choose(classes, driver, null)
                        .map(found -> new Way(version, found.name()));
            } catch (KubernetesFailure failure) {
                if (!isAbsence(failure)) {
                    throw failure;
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Takes a snapshot of all replicas of some VMs at the same moment.
     *
     * @param vms as the operator labels the replicas' claims
     */
    static void take(TestObjects objects, Way way, String namespace, String name, Set<String> vms) {
        ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT.at(way.version());
        ObjectNode snapshot = objects.object(kind, namespace, name);
        ObjectNode spec =
                snapshot.putObject("spec").put("volumeGroupSnapshotClassName", way.snapshotClass());
        ObjectNode wanted =
                spec.putObject("source")
                        .putObject("selector")
                        .putArray("matchExpressions")
                        .addObject()
                        .put("key", ApiGroups.PROTECTED_VM)
                        .put("operator", "In");
        vms.forEach(wanted.putArray("values")::add);
        objects.create(kind, snapshot);
    }

    /** Deletes a VolumeGroupSnapshot. Its snapshots are deleted with it. */
    static boolean remove(TestCleanup cleanup, String namespace, String name) {
        boolean gone = true;
        for (String version : VERSIONS) {
            try {
                ResourceKind kind = ResourceKind.VOLUME_GROUP_SNAPSHOT.at(version);
                gone &= cleanup.remove(kind, namespace, name);
            } catch (KubernetesFailure failure) {
                if (!isAbsence(failure)) {
                    throw failure;
                }
            }
        }
        return gone;
    }

    private static boolean isAbsence(KubernetesFailure failure) {
        return switch (failure.reason()) {
            case NOT_FOUND, FORBIDDEN -> true;
            case ALREADY_EXISTS, INVALID, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER ->
                    false;
        };
    }

    private GroupSnapshots() {}
}
