package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.ResourceHandle;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.protection.Eligibility.Planned;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.VolumeSpecs;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Writes the DRBDVolumes with which the DRBD Operators of both clusters replicate a VM's disks. */
final class VolumeWrites {

  private final ResourceStore<DrbdVolumeSpec, DrbdVolumeStatus> store;
  private final ProtectionObserver observer;
  private final PeerSecrets secrets;

  VolumeWrites(Ports ports, TenantView view, ProtectionObserver observer) {
    this.store = new ResourceStore<>(ports, view, TypedKind.DRBD_VOLUME);
    this.observer = observer;
    this.secrets = new PeerSecrets(ports, observer);
  }

  /**
   * Creates the missing DRBDVolumes.
   *
   * @return why one cannot be created
   */
  Optional<String> create(
      ObservedRequest request, Map<String, Planned> planned, ChosenNodes.Choice nodes) {
    for (Disk disk : ProtectionObserver.disks(request)) {
      Planned plan = planned.get(disk.claim());
      if (plan == null) {
        return Optional.of("PVC " + disk.claim() + " is no longer a disk of the VM");
      }
      Optional<String> refusal =
          create(observer.here(request), request, disk, plan.here().on(nodes.here()))
              .or(() ->
                  create(observer.there(request), request, disk, plan.there().on(nodes.there())));
      if (refusal.isPresent()) {
        return refusal;
      }
      // A Secret reaches a running pod only after a minute or two, so it is written early.
      // If that is refused, pairing reports it: operators that copy need no Secret.
      var _ = secrets.share(request, disk.volume());
    }
    return Optional.empty();
  }

  private Optional<String> create(
      String cluster, ObservedRequest request, Disk disk, DrbdVolumeSpec spec) {
    if (observer.volume(cluster, request, disk.volume()).isPresent()) {
      return Optional.empty();
    }
    String namespace = request.spec().vmNamespace();
    GenericKubernetesResource volume =
        VolumeObjects.volume(namespace, disk.volume(), request, ResourceJson.write(spec));
    try {
      await(store.at(cluster, namespace, disk.volume()).create(volume));
      return Optional.empty();
    } catch (KubernetesFailure failure) {
      return switch (failure.reason()) {
        case ALREADY_EXISTS -> takeOver(cluster, request, disk);
        case NOT_FOUND ->
            Optional.of(
                "%s lacks the DRBDVolume CRD or namespace %s; install the DRBD Operator and create the namespace on that cluster"
                    .formatted(cluster, namespace));
        case FORBIDDEN, INVALID -> Optional.of(cluster + ": " + failure.message());
        case CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> throw failure;
      };
    }
  }

  /**
   * Adopts only this request's own DRBDVolume, because another request's may contain other data.
   */
  private Optional<String> takeOver(String cluster, ObservedRequest request, Disk disk) {
    String namespace = request.spec().vmNamespace();
    // Not read through the store: the observer could take another request's volume for this
    // one's.
    Optional<GenericKubernetesResource> existing =
        await(
            store.ports().cluster(cluster).get(ResourceKind.DRBD_VOLUME, namespace, disk.volume()));
    if (existing.isEmpty()) {
      return Optional.empty();
    }
    CustomResourceFact fact = ResponseFacts.customResource(existing.get());
    if (request.uid().equals(fact.meta().annotations().get(ApiGroups.ORIGIN_UID))) {
      store.at(cluster, namespace, disk.volume()).updateView(existing.get());
      return Optional.empty();
    }
    return Optional.of(
        "DRBDVolume %s already exists on %s and does not belong to this request; delete it on that cluster"
            .formatted(disk.volume(), cluster));
  }

  void cutover(ObservedRequest request, List<Volume> volumes, boolean open) {
    change(
        request, volumes, (_, replica) -> VolumeSpecs.cutOver(replica.spec().orElseThrow(), open));
  }

  void closeStandby(ObservedRequest request, List<Volume> volumes) {
    for (Volume volume : volumes) {
      change(
          request,
          volume,
          volume.there(),
          (_, replica) -> VolumeSpecs.cutOver(replica.spec().orElseThrow(), false));
    }
  }

  void adopt(ObservedRequest request, List<Volume> volumes) {
    change(request, volumes, VolumeSpecs::adopted);
  }

  /**
   * Connects the replicas. Their Secrets are written first, so that no operator misses one.
   *
   * @return why that is not possible
   */
  Optional<String> pair(ObservedRequest request, List<Volume> volumes) {
    for (Volume volume : volumes) {
      boolean hasEndpoint = volume.replicas().anyMatch(r -> r.status().endpoint() != null);
      Optional<String> refusal =
          hasEndpoint ? secrets.share(request, volume.disk().volume()) : Optional.empty();
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    change(request, volumes, VolumeSpecs::paired);
    return Optional.empty();
  }

  /** Ignores an unreachable cluster, which may be lost. The write is retried when it recovers. */
  private static void unlessUnreachable(Runnable write) {
    try {
      write.run();
    } catch (KubernetesFailure failure) {
      if (failure.reason() != Reason.UNREACHABLE) {
        throw failure;
      }
    }
  }

  /** The VM's own cluster goes first, because it is authoritative. */
  private void change(
      ObservedRequest request,
      List<Volume> volumes,
      BiFunction<Volume, Replica, DrbdVolumeSpec> change) {
    for (Volume volume : volumes) {
      change(request, volume, volume.here(), change);
    }
    unlessUnreachable(() -> volumes.forEach(v -> change(request, v, v.there(), change)));
  }

  /** The write fails if the DRBDVolume has changed since the step was decided. */
  private void change(
      ObservedRequest request,
      Volume volume,
      Replica replica,
      BiFunction<Volume, Replica, DrbdVolumeSpec> change) {
    if (replica.spec().isEmpty()) {
      return;
    }
    DrbdVolumeSpec after = change.apply(volume, replica);
    if (after.equals(replica.spec().get())) {
      return;
    }
    String namespace = request.spec().vmNamespace();
    String name = volume.disk().volume();
    JsonPatch patch =
        JsonPatch.create()
            .testVersion(replica.version())
            .replace("/spec", ResourceJson.write(after));
    await(store.at(replica.cluster(), namespace, name).patch(patch));
  }

  void delete(ObservedRequest request) {
    for (String cluster : List.of(observer.here(request), observer.there(request))) {
      for (Disk disk : ProtectionObserver.disks(request)) {
        observer
            .volume(cluster, request, disk.volume())
            .filter(volume -> !volume.meta().deleting())
            .ifPresent(this::delete);
      }
    }
  }

  void delete(TypedResource<DrbdVolumeSpec, DrbdVolumeStatus> volume) {
    ResourceHandle object = store.handle(volume.ref());
    unlessUnreachable(() ->
        await(
            object.unlessGone(
                object.delete(volume.meta().uid(), DeletionReason.PROTECTION_REMOVED))));
  }
}
