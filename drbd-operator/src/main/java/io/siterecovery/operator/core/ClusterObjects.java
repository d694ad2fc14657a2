package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/**
 * What the controller reads of its cluster for one DRBDVolume. Names are in that volume's
 * namespace. A failed read throws, so an empty result always means that the object does not exist.
 */
public interface ClusterObjects {

    Optional<PersistentVolumeClaim> claim(String name);

    Optional<Pod> pod(String name);

    Optional<Node> node(String name);

    /** The frontend PV of a DRBD resource. */
    Optional<PersistentVolume> frontend(String resource);

    /** The placements of all DRBDVolumes of the cluster. */
    List<Placement> placements();

    /** The virt-launcher pods. */
    List<Pod> vmPods();

    /** The provisioner's last complaint about a PVC. */
    Optional<String> provisioningFailure(PersistentVolumeClaim claim);
}
