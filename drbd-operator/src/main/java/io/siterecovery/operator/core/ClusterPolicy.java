package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.operator.core.ClusterStep.Create;
import io.siterecovery.operator.core.ClusterStep.Delete;
import io.siterecovery.operator.core.ClusterStep.Done;
import io.siterecovery.operator.core.ClusterStep.Report;
import io.siterecovery.operator.core.ClusterStep.SetFinalizer;
import io.siterecovery.operator.core.ClusterStep.Update;
import io.siterecovery.operator.core.ClusterStep.Wait;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which Kubernetes objects a DRBDVolume needs next. It deletes only what carries the
 * volume's UID, and never a backing PVC.
 *
 * @param holderImage any image with {@code sleep} that runs as a user other than root
 */
public record ClusterPolicy(String holderImage, int firstPort, int lastPort) {

    public ClusterStep next(Volume volume, ClusterObjects cluster) {
        if (!volume.hasFinalizer()) {
            // A volume that another operator has set up stays with that operator.
            boolean isNew = !volume.isDeleting() && volume.status().drbdResource() == null;
            return isNew ? new SetFinalizer(true) : new Done();
        }
        Optional<PersistentVolume> frontend = cluster.frontend(volume.resource());
        Optional<PersistentVolume> own = frontend.filter(pv -> isOf(volume, pv));
        if (volume.isDeleting()) {
            return remove(volume, own, cluster);
        }
        if (own.isPresent()) {
            return maintain(volume, own.get(), cluster);
        }
        if (frontend.isPresent()) {
            return failed(
                    "PersistentVolume %s belongs to an earlier DRBDVolume with this name; delete it once no VM uses it",
                    name(frontend.get()));
        }
        return provision(volume, cluster);
    }

    // --- until the volume has a node ---

    private ClusterStep provision(Volume volume, ClusterObjects cluster) {
        String name = backingClaim(volume, cluster);
        Optional<PersistentVolumeClaim> found = cluster.claim(name);
        if (found.isEmpty()) {
            return volume.givenBackingClaim().isPresent() || volume.wasPrepared()
                    ? failed("PVC %s does not exist; restore it, or delete this DRBDVolume", name)
                    : new Create(Manifests.backing(volume, name));
        }
        PersistentVolumeClaim backing = found.get();
        if ("Block".equals(backing.getSpec().getVolumeMode()) == volume.isFilesystem()) {
            return failed("PVC %s has another volumeMode than the spec; correct the spec", name);
        }
        Map<String, String> labels = volume.meta().getLabels();
        if (!backing.getMetadata().getLabels().entrySet().containsAll(labels.entrySet())) {
            return new Update(backing.edit().editMetadata().addToLabels(labels).and().build());
        }
        Optional<PersistentVolumeClaim> metadata = cluster.claim(volume.metadataClaim());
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
            return new Create(Manifests.metadata(volume, backing));
        }
        if (frontend.isEmpty()) {
            return new Create(Manifests.frontend(volume));
        }
        if (holder.isEmpty()) {
            Optional<String> node =
                    Optional.ofNullable(volume.status().nodeName())
                            .or(() -> nodeOfVm(name, cluster));
            return new Create(Manifests.holder(volume, name, node, holderImage));
        }
        if (hasEnded(holder.get())) {
            return new Delete(holder.get());
        }
        return isRunning(holder.get())
                ? place(volume, backing, metadata.get(), holder.get(), cluster)
                : waitFor(holder.get(), List.of(backing, metadata.get()), cluster);
    }

    /** The initial sync overwrites a new backing PVC, so an existing one is never taken for it. */
    private static String backingClaim(Volume volume, ClusterObjects cluster) {
        return volume.givenBackingClaim()
                .orElseGet(
                        () -> {
                            boolean taken =
                                    cluster.claim(volume.newBackingClaim())
                                            .filter(claim -> !isOf(volume, claim))
                                            .isPresent();
                            return taken || cluster.claim(volume.spareBackingClaim()).isPresent()
                                    ? volume.spareBackingClaim()
                                    : volume.newBackingClaim();
                        });
    }

    private static Optional<String> nodeOfVm(String claim, ClusterObjects cluster) {
        return cluster.vmPods().stream()
                .filter(pod -> !hasEnded(pod) && uses(pod, claim))
                .flatMap(pod -> Stream.ofNullable(pod.getSpec().getNodeName()))
                .findFirst();
    }

    private static ClusterStep waitFor(
            Pod holder, List<PersistentVolumeClaim> claims, ClusterObjects cluster) {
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
            Volume volume,
            PersistentVolumeClaim backing,
            PersistentVolumeClaim metadata,
            Pod holder,
            ClusterObjects cluster) {
        String node = holder.getSpec().getNodeName();
        Optional<String> hostname =
                cluster.node(node).map(n -> n.getMetadata().getLabels().get(Manifests.HOSTNAME));
        if (hostname.isEmpty()) {
            return failed("node %s has no label %s; add it", node, Manifests.HOSTNAME);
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
                IntStream.rangeClosed(firstPort, lastPort)
                        .filter(candidate -> !taken.contains(candidate))
                        .findFirst();
        if (port.isEmpty()) {
            return failed(
                    "all ports from %d to %d are in use on node %s; protect fewer disks there",
                    firstPort, lastPort, node);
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
        return new Create(Manifests.frontend(volume, placement, hostname.get()));
    }

    private static String waitsForNode(String node) {
        return "waiting for the drbd-operator-node pod on " + node;
    }

    // --- while it has one ---

    private ClusterStep maintain(Volume volume, PersistentVolume pv, ClusterObjects cluster) {
        Placement placement = Placement.of(pv);
        Optional<Pod> holder = cluster.pod(volume.holderPod());
        Optional<PersistentVolumeClaim> frontend = cluster.claim(volume.frontendClaim());
        Optional<Pod> holding =
                holder.filter(pod -> isOf(volume, pod) && isRunning(pod))
                        .filter(pod -> placement.node().equals(pod.getSpec().getNodeName()));
        Placement now =
                holding.map(pod -> placement.with(pod.getMetadata().getUid(), ""))
                        .orElseGet(
                                () ->
                                        placement.with(
                                                placement.holderUid(), obstacle(volume, holder)));
        if (!now.equals(placement)) {
            return new Update(
                    pv.edit().editMetadata().addToAnnotations(now.annotations()).and().build());
        }
        if (holder.isEmpty()) {
            return new Create(
                    Manifests.holder(
                            volume,
                            placement.backingClaim(),
                            Optional.of(placement.node()),
                            holderImage));
        }
        if (isOf(volume, holder.get()) && hasEnded(holder.get())) {
            return new Delete(holder.get());
        }
        if (frontend.isEmpty()) {
            return new Create(Manifests.frontend(volume));
        }
        String boundTo = pv.getSpec().getClaimRef().getUid();
        if (boundTo != null
                && isOf(volume, frontend.get())
                && !boundTo.equals(frontend.get().getMetadata().getUid())) {
            // The frontend PVC was deleted and created again.
            return new Update(
                    pv.edit().editSpec().editClaimRef().withUid(null).and().and().build());
        }
        return holding.isPresent() ? new Done() : new Wait();
    }

    private static String obstacle(Volume volume, Optional<Pod> holder) {
        return holder.map(pod -> isOf(volume, pod) ? notRunning(pod) : nameTaken(pod))
                .orElse(
                        "pod %s is missing; if it does not return, read the log of the drbd-operator Deployment"
                                .formatted(volume.holderPod()));
    }

    // --- deletion ---

    /** The PV goes last but for the finalizer: it reserves the port and names the backing PVC. */
    private static ClusterStep remove(
            Volume volume, Optional<PersistentVolume> pv, ClusterObjects cluster) {
        Optional<Placement> placement = pv.map(Placement::of);
        if (placement.isPresent()
                && !ReplicaStatus.saysRemoved(volume)
                && cluster.node(placement.get().node()).isPresent()) {
            return new Wait();
        }
        Set<String> labels = volume.meta().getLabels().keySet();
        Optional<PersistentVolumeClaim> labeled =
                cluster.claim(
                                placement
                                        .map(Placement::backingClaim)
                                        .orElseGet(() -> backingClaim(volume, cluster)))
                        .filter(
                                claim ->
                                        labels.stream()
                                                .anyMatch(
                                                        claim.getMetadata().getLabels()
                                                                ::containsKey));
        if (labeled.isPresent()) {
            var claim = labeled.get().edit().editMetadata();
            labels.forEach(claim::removeFromLabels);
            return new Update(claim.and().build());
        }
        List<? extends HasMetadata> left =
                Stream.of(
                                cluster.claim(volume.frontendClaim()),
                                cluster.pod(volume.holderPod()),
                                cluster.claim(volume.metadataClaim()),
                                pv)
                        .flatMap(Optional::stream)
                        .filter(object -> isOf(volume, object))
                        .toList();
        return left.stream()
                .filter(object -> !object.isMarkedForDeletion())
                .findFirst()
                .<ClusterStep>map(Delete::new)
                .orElseGet(() -> left.isEmpty() ? new SetFinalizer(false) : new Wait());
    }

    // --- small parts ---

    private static boolean isOf(Volume volume, HasMetadata object) {
        return volume.uid().equals(object.getMetadata().getAnnotations().get(Placement.VOLUME_UID));
    }

    private static boolean isBound(PersistentVolumeClaim claim) {
        return !Objects.requireNonNullElse(claim.getSpec().getVolumeName(), "").isEmpty();
    }

    private static boolean uses(Pod pod, String claim) {
        return pod.getSpec().getVolumes().stream()
                .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                .anyMatch(source -> source.getClaimName().equals(claim));
    }

    private static boolean isRunning(Pod pod) {
        return phase(pod).equals("Running") && !pod.isMarkedForDeletion();
    }

    private static boolean hasEnded(Pod pod) {
        return Set.of("Succeeded", "Failed").contains(phase(pod)) && !pod.isMarkedForDeletion();
    }

    private static String phase(Pod pod) {
        return pod.getStatus() == null
                ? ""
                : Objects.requireNonNullElse(pod.getStatus().getPhase(), "");
    }

    private static String notRunning(Pod pod) {
        return "waiting for pod %s, which attaches the disks; for details, run: kubectl describe pod %1$s -n %2$s"
                .formatted(name(pod), pod.getMetadata().getNamespace());
    }

    private static String nameTaken(HasMetadata object) {
        return "%s %s was not created for this DRBDVolume; delete it if nothing needs it"
                .formatted(object.getKind(), name(object));
    }

    private static String name(HasMetadata object) {
        return object.getMetadata().getName();
    }

    private static Report failed(String format, Object... values) {
        return new Report("Failed", format.formatted(values));
    }
}
