package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.ClusterStep.failed;
import static io.siterecovery.operator.core.ObjectFields.isBound;
import static io.siterecovery.operator.core.ObjectFields.isOf;
import static io.siterecovery.operator.core.ObjectFields.isRunning;
import static io.siterecovery.operator.core.ObjectFields.isSpent;
import static io.siterecovery.operator.core.ObjectFields.name;
import static io.siterecovery.operator.core.ObjectFields.nameTaken;
import static io.siterecovery.operator.core.ObjectFields.notRunning;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.operator.core.ClusterStep.Create;
import io.siterecovery.operator.core.ClusterStep.Delete;
import io.siterecovery.operator.core.ClusterStep.Report;
import io.siterecovery.operator.core.ClusterStep.Update;
import io.siterecovery.operator.core.ClusterStep.Wait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides the steps of a DRBDVolume until it has a node and a port. */
record Provisioning(ClusterPolicy policy, Volume volume, ClusterObjects cluster) {

  /** Provisioners follow this annotation of a PVC in either binding mode. */
  static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

  ClusterStep next() {
    String name = backingClaim(volume, cluster);
    Optional<PersistentVolumeClaim> found = cluster.claim(name);
    if (found.isEmpty()) {
      return volume.givenBackingClaim().isPresent() || volume.wasPrepared()
          ? failed("PVC %s does not exist; restore it, or delete this DRBDVolume", name)
          : create(ReplicaManifests.backing(volume, name), Optional.empty());
    }
    PersistentVolumeClaim backing = found.get();
    if ("Block".equals(backing.getSpec().getVolumeMode()) == volume.isFilesystem()) {
      return failed("PVC %s has another volumeMode than the spec; correct the spec", name);
    }
    if (backing.getSpec().getAccessModes().contains("ReadWriteOncePod")) {
      return failed(
          "PVC %s is ReadWriteOncePod, so the operator cannot attach it while the VM has it; clone it to a ReadWriteOnce PVC",
          name);
    }
    Optional<PersistentVolumeClaim> metadata = cluster.claim(volume.metadataClaim());
    Optional<PersistentVolumeClaim> onHostPath =
        Stream.concat(found.stream(), metadata.stream()).filter(this::isHostPath).findFirst();
    if (onHostPath.isPresent()) {
      return failed(
          "PVC %s has a hostPath volume, which the DRBD Operator does not support; use a storage class with CSI or local volumes",
          name(onHostPath.get()));
    }
    Map<String, String> labels = volume.meta().getLabels();
    if (!backing.getMetadata().getLabels().entrySet().containsAll(labels.entrySet())) {
      return new Update(backing.edit().editMetadata().addToLabels(labels).and().build());
    }
    Optional<PersistentVolumeClaim> frontend = cluster.claim(volume.frontendClaim());
    Optional<Pod> holder = cluster.pod(volume.holderPod());
    Optional<? extends HasMetadata> foreign =
        Stream.of(metadata, frontend, holder)
            .flatMap(Optional::stream)
            .filter(object -> !isOf(volume, object))
            .findFirst();
    if (foreign.isPresent()) {
      return failed("%s", nameTaken(foreign.get()));
    }
    if (metadata.isEmpty()) {
      return create(ReplicaManifests.metadata(volume, backing, policy.metadata()), found);
    }
    if (frontend.isEmpty()) {
      return new Create(ReplicaManifests.frontend(volume));
    }
    if (holder.isEmpty()) {
      return createHolder(backing);
    }
    if (isSpent(holder.get(), volume, policy.holder())) {
      return new Delete(holder.get());
    }
    return isRunning(holder.get())
        ? place(backing, metadata.get(), holder.get())
        : waitFor(holder.get(), List.of(backing, metadata.get()));
  }

  /** The initial sync overwrites a new backing PVC, so an existing one is never taken for it. */
  static String backingClaim(Volume volume, ClusterObjects cluster) {
    return volume
        .givenBackingClaim()
        .orElseGet(() -> {
          boolean taken =
              cluster
                  .claim(volume.newBackingClaim())
                  .filter(claim -> !isOf(volume, claim))
                  .isPresent();
          return taken || cluster.claim(volume.spareBackingClaim()).isPresent()
              ? volume.spareBackingClaim()
              : volume.newBackingClaim();
        });
  }

  private boolean isHostPath(PersistentVolumeClaim claim) {
    return cluster.volumeOf(claim).filter(pv -> pv.getSpec().getHostPath() != null).isPresent();
  }

  /** A class that does not wait for a pod would choose a node or zone of its own. */
  private ClusterStep create(PersistentVolumeClaim claim, Optional<PersistentVolumeClaim> backing) {
    if (cluster
        .classOf(claim)
        .filter(c -> "Immediate".equals(c.getVolumeBindingMode()))
        .isEmpty()) {
      return new Create(claim);
    }
    Optional<String> node =
        backing
            .flatMap(this::fixedNode)
            .or(() ->
                NodeCandidates.of(volume, backing.orElse(claim), cluster).stream().findFirst());
    if (node.isEmpty()) {
      return noNode(backing.orElse(claim));
    }
    claim.getMetadata().getAnnotations().put(SELECTED_NODE, node.get());
    return new Create(claim);
  }

  private ClusterStep createHolder(PersistentVolumeClaim backing) {
    var holder = new HolderPod(policy.holder(), volume, name(backing));
    Optional<String> fixed = fixedNode(backing);
    if (fixed.isPresent()) {
      return new Create(holder.on(fixed.get()));
    }
    List<String> nodes = NodeCandidates.of(volume, backing, cluster);
    return nodes.isEmpty() ? noNode(backing) : new Create(holder.onOneOf(nodes));
  }

  private ClusterStep noNode(PersistentVolumeClaim claim) {
    List<String> accepted = volume.spec().nodes();
    return failed(
        "no schedulable node can use PVC %s%s; uncordon a node, or check the topology of its storage class",
        name(claim),
        accepted == null ? "" : " and run the VM, which accepts " + String.join(", ", accepted));
  }

  /** The node that the replica had before, or on which the VM runs. */
  private Optional<String> fixedNode(PersistentVolumeClaim backing) {
    return Optional.ofNullable(volume.status().nodeName())
        .or(() -> cluster.nodeOfVm(name(backing)));
  }

  private ClusterStep waitFor(Pod holder, List<PersistentVolumeClaim> claims) {
    for (PersistentVolumeClaim claim : claims) {
      Optional<String> failure =
          isBound(claim) ? Optional.empty() : cluster.provisioningFailure(claim);
      if (failure.isPresent()) {
        return failed("%s (PVC %s)", failure.get(), name(claim));
      }
    }
    return new Report("Creating", notRunning(holder));
  }

  private ClusterStep place(
      PersistentVolumeClaim backing, PersistentVolumeClaim metadata, Pod holder) {
    String node = holder.getSpec().getNodeName();
    Optional<String> hostname =
        cluster.node(node).map(n -> n.getMetadata().getLabels().get(ReplicaManifests.HOSTNAME));
    if (hostname.isEmpty()) {
      return failed("node %s has no label %s; add it", node, ReplicaManifests.HOSTNAME);
    }
    if (!isBound(backing) || !isBound(metadata)) {
      return new Wait();
    }
    Set<Integer> taken =
        cluster.placements().stream()
            .filter(placement -> placement.node().equals(node))
            .map(Placement::port)
            .collect(Collectors.toSet());
    OptionalInt port =
        IntStream.rangeClosed(policy.firstPort(), policy.lastPort())
            .filter(candidate -> !taken.contains(candidate))
            .findFirst();
    if (port.isEmpty()) {
      return failed(
          "all ports from %d to %d are in use on node %s; protect fewer disks there",
          policy.firstPort(), policy.lastPort(), node);
    }
    var placement =
        new Placement(
            volume.resource(),
            volume.namespace(),
            volume.name(),
            volume.uid(),
            node,
            port.getAsInt(),
            name(backing),
            backing.getSpec().getVolumeName(),
            metadata.getSpec().getVolumeName(),
            holder.getMetadata().getUid(),
            "");
    // A refused PV stays reported as Failed, instead of alternating with this.
    if (!"Failed".equals(volume.status().phase())
        && !waitsForNode(node).equals(volume.status().message())) {
      return new Report("Creating", waitsForNode(node));
    }
    return new Create(ReplicaManifests.frontend(volume, placement, hostname.get()));
  }

  private static String waitsForNode(String node) {
    return "waiting for the drbd-operator-node pod on " + node;
  }
}
