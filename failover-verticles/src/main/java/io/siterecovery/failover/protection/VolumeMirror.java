package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.ResourceHandle;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mirrors the DRBDVolumes of both clusters to {@code dr-<d>} as {@code
 * <cluster>.<namespace>.<name>}. The copies are informational.
 */
final class VolumeMirror {

  private static final Duration PROGRESS = Duration.ofSeconds(5);

  private final Ports ports;
  private final ResourceStore<DrbdVolumeSpec, DrbdVolumeStatus> copies;
  private final ProtectionObserver observer;
  private final Map<String, Instant> written = new HashMap<>();

  VolumeMirror(Ports ports, TenantView view, ProtectionObserver observer) {
    this.ports = ports;
    this.copies = new ResourceStore<>(ports, view, TypedKind.DRBD_VOLUME);
    this.observer = observer;
  }

  /** Updates the copies. Returns when an omitted update is due; empty if there is none. */
  Optional<Instant> mirror(ObservedRequest request, Instant now) {
    if (ports.tenant().granted().platformSite()) {
      // That cluster's DRBD Operator would act on the copies, and users can see the
      // originals there.
      return Optional.empty();
    }
    boolean all = true;
    for (String cluster : List.of(observer.here(request), observer.there(request))) {
      for (Disk disk : ProtectionObserver.disks(request)) {
        all &= mirror(cluster, request, disk, now);
      }
    }
    return all ? Optional.empty() : Optional.of(now.plus(PROGRESS));
  }

  private boolean mirror(String cluster, ObservedRequest request, Disk disk, Instant now) {
    String name = cluster + "." + request.spec().vmNamespace() + "." + disk.volume();
    Optional<CustomResourceFact> original =
        observer.volume(cluster, request, disk.volume()).map(TypedResource::fact);
    Optional<CustomResourceFact> shown = copies.cached(name).map(TypedResource::fact);
    if (original.isEmpty()) {
      shown.ifPresent(copy -> remove(name, copy));
      return true;
    }
    CustomResourceFact copy =
        shown
            .filter(c -> c.spec().equals(original.get().spec()))
            .orElseGet(() -> write(name, request, original.get(), shown));
    if (original.get().status().isEmpty() || copy.status().equals(original.get().status())) {
      return true;
    }
    if (!isDue(name, copy, original.get(), now)) {
      return false;
    }
    await(copies.named(name).overwriteStatus(original.get().status()));
    return true;
  }

  /** Throttles status updates within a phase to one every few seconds. */
  private boolean isDue(
      String name, CustomResourceFact copy, CustomResourceFact original, Instant now) {
    boolean samePhase = copy.status().path("phase").equals(original.status().path("phase"));
    Instant last = written.get(name);
    if (samePhase && last != null && now.isBefore(last.plus(PROGRESS))) {
      return false;
    }
    written.put(name, now);
    return true;
  }

  private CustomResourceFact write(
      String name,
      ObservedRequest request,
      CustomResourceFact original,
      Optional<CustomResourceFact> shown) {
    if (shown.isPresent()) {
      return await(copies.named(name).patch(JsonPatch.create().replace("/spec", original.spec())));
    }
    GenericKubernetesResource copy =
        VolumeObjects.volume(ports.tenant().namespace(), name, request, original.spec());
    copy.getMetadata().getAnnotations().put(ApiGroups.COPY_OF, original.meta().uid());
    VolumeObjects.own(copy, ResourceKind.PROTECTION_REQUEST, request.name(), request.uid());
    return await(copies.named(name).create(copy));
  }

  private void remove(String name, CustomResourceFact copy) {
    ResourceHandle object = copies.named(name);
    await(object.unlessGone(object.delete(copy.meta().uid(), DeletionReason.MIRROR_ORPHANED)));
    written.remove(name);
    object.evict();
  }
}
