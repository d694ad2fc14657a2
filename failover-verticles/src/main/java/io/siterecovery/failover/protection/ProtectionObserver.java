package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.RestartStep;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.RunningVms;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.OperatorPvcs;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.platform.KubernetesJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds the observation of a request's VM and its DRBDVolumes. */
final class ProtectionObserver {

  private final Ports ports;
  private final TenantView view;
  private final GroupViews views;

  ProtectionObserver(Ports ports, TenantView view, GroupViews views) {
    this.ports = ports;
    this.view = view;
    this.views = views;
  }

  static List<Disk> disks(ObservedRequest request) {
    return Objects.requireNonNullElse(request.status().disks(), List.of());
  }

  /** The cluster on which the VM runs. */
  String here(ObservedRequest request) {
    return Objects.requireNonNullElseGet(
        request.status().cluster(),
        () ->
            ports.tenant().siteOf(request.spec().sourceCluster()).orElse(ports.tenant().primary()));
  }

  String there(ObservedRequest request) {
    return other(here(request));
  }

  private String other(String cluster) {
    return cluster.equals(ports.tenant().primary())
        ? ports.tenant().dr()
        : ports.tenant().primary();
  }

  List<Volume> volumes(ObservedRequest request) {
    return disks(request).stream()
        .map(disk ->
            new Volume(
                disk,
                replica(here(request), request, disk),
                replica(there(request), request, disk)))
        .toList();
  }

  private Replica replica(String cluster, ObservedRequest request, Disk disk) {
    boolean reachable = view.reachability(cluster).filter(ReachabilityFact::reachable).isPresent();
    var volume = volume(cluster, request, disk.volume());
    try {
      DrbdVolumeStatus status = volume.map(TypedResource::status).orElse(DrbdVolumeStatus.NONE);
      return new Replica(
          cluster,
          reachable,
          volume.map(TypedResource::spec),
          status,
          volume.filter(v -> isSettled(v.fact(), status)).isPresent(),
          volume.map(v -> v.meta().resourceVersion()).orElse(""),
          volume
              .map(v ->
                  new OperatorPvcs(view, cluster, request.spec().vmNamespace())
                      .terminating(v.fact()))
              .orElse(List.of()));
    } catch (MalformedResource unreadable) {
      return new Replica(
          cluster, reachable, Optional.empty(), DrbdVolumeStatus.NONE, false, "", List.of());
    }
  }

  private static boolean isSettled(CustomResourceFact fact, DrbdVolumeStatus status) {
    return status.observedGeneration() != null
        && status.observedGeneration() >= fact.meta().generation();
  }

  /** A DRBDVolume of the request; empty also if another request has created it. */
  Optional<TypedResource<DrbdVolumeSpec, DrbdVolumeStatus>> volume(
      String cluster, ObservedRequest request, String name) {
    return view.resource(TypedKind.DRBD_VOLUME, cluster, request.spec().vmNamespace(), name)
        .filter(found -> !isOfAnother(found.fact(), request));
  }

  boolean hasVolumes(ObservedRequest request) {
    return disks(request).stream()
        .anyMatch(disk -> volume(here(request), request, disk.volume()).isPresent());
  }

  /** A request that was restored from a backup has a new uid, and keeps its DRBDVolumes. */
  private boolean isOfAnother(CustomResourceFact volume, ObservedRequest request) {
    String origin = volume.meta().annotations().get(ApiGroups.ORIGIN_UID);
    if (origin == null) {
      return true; // A user created it.
    }
    if (request.uid().equals(origin)) {
      return false;
    }
    // A new request must not take up what an earlier one has left, with older data.
    boolean isNew =
        !RequestPolicy.isRestored(request.fact())
            && disks(request).stream().allMatch(disk -> disk.frontend() == null);
    return isNew
        || new RequestList(ports, view)
            .store().cached().stream().anyMatch(other -> other.meta().uid().equals(origin));
  }

  Optional<String> group(ObservedRequest request) {
    return views
        .memberOf(request.spec().vmNamespace(), request.spec().vmName())
        .map(GroupId::toString);
  }

  /** The VM from the view. This is sufficient unless a decision depends on the VM being stopped. */
  Machine cachedMachine(ObservedRequest request, List<Volume> volumes) {
    String here = here(request);
    Optional<ReachabilityFact> api = view.reachability(here).filter(ReachabilityFact::reachable);
    Optional<VirtualMachineFact> vm = fact(here, request);
    if (vm.isEmpty()) {
      boolean gone = api.filter(ReachabilityFact::complete).isPresent();
      return gone ? new Machine.Gone(elsewhere(request)) : new Machine.Unknown();
    }
    boolean running = runs(here, request);
    Use use = use(new HashSet<>(vm.get().claims()), volumes);
    return new Machine.Observed(
        use,
        vm.get().meta().generation(),
        false,
        running,
        vm.get().halted(),
        !vm.get().halted(),
        bypassesDrbd(request, use, volumes),
        false,
        Optional.ofNullable(vm.get().problem()),
        elsewhere(request),
        disksOf(request, vm.get(), volumes));
  }

  /** Whether the VM has its new disks but is not running yet. */
  boolean isStarting(ObservedRequest request) {
    // The view may still show it as halted if the watch lags.
    return fact(here(request), request)
        .filter(vm -> !runs(here(request), request) && ProtectedVm.shouldRun(vm, false))
        .isPresent();
  }

  /**
   * The other cluster, if the VM's group has failed over to it. After an emergency failover, the
   * unreachable cluster may still show the VM as running.
   */
  Optional<String> elsewhere(ObservedRequest request) {
    String there = there(request);
    boolean isIdleHere = !runs(here(request), request);
    boolean moved =
        runs(there, request)
            ? isIdleHere || isActiveSite(there, request)
            : isIdleHere && isActiveSite(there, request);
    return moved && hasFrontends(there, request) ? Optional.of(there) : Optional.empty();
  }

  /** A VM of the same name on other disks is left from an earlier protection, or unrelated. */
  private boolean hasFrontends(String cluster, ObservedRequest request) {
    List<String> claims = fact(cluster, request).map(VirtualMachineFact::claims).orElse(List.of());
    return disks(request).stream()
        .flatMap(disk -> Stream.ofNullable(disk.frontend()))
        .anyMatch(claims::contains);
  }

  private boolean isActiveSite(String cluster, ObservedRequest request) {
    return views
        .memberOf(request.spec().vmNamespace(), request.spec().vmName())
        .flatMap(views::ownership)
        .filter(o -> o.ownership().owner().isAt(new ClusterId(cluster)))
        .isPresent();
  }

  /** The request's unreachable cluster, or both while the view does not know which it is. */
  String unreachableCluster(ObservedRequest request) {
    return Stream.of(here(request), there(request))
        .filter(cluster -> view.reachability(cluster).filter(ReachabilityFact::reachable).isEmpty())
        .findFirst()
        .orElse(here(request) + " or " + there(request));
  }

  Optional<VirtualMachineFact> fact(String cluster, ObservedRequest request) {
    return view.get(
        VirtualMachineFact.class,
        cluster,
        ResourceKind.VIRTUAL_MACHINE,
        request.spec().vmNamespace(),
        request.spec().vmName());
  }

  boolean runs(String cluster, ObservedRequest request) {
    return view.get(
            VirtualMachineInstanceFact.class,
            cluster,
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            request.spec().vmNamespace(),
            request.spec().vmName())
        .filter(vmi -> vmi.phase().equals("Running"))
        .isPresent();
  }

  /** Reads the VM from the API server; empty if it does not exist. */
  Optional<ProtectedVm> read(ObservedRequest request) {
    String here = here(request);
    return await(
            ports
                .cluster(here)
                .get(
                    ResourceKind.VIRTUAL_MACHINE,
                    request.spec().vmNamespace(),
                    request.spec().vmName()))
        .map(vm ->
            new ProtectedVm(KubernetesJson.tree(vm), ResponseFacts.power(vm), runs(here, request)));
  }

  Machine machine(ObservedRequest request, List<Volume> volumes, ProtectedVm vm) {
    Use use = use(vm.pvcs(), volumes);
    return new Machine.Observed(
        use,
        vm.generation(),
        vm.fact().halted() && isDown(request, exclusivePvcs(vm, volumes)),
        vm.isUp(),
        vm.fact().halted(),
        vm.shouldRun(),
        bypassesDrbd(request, use, volumes),
        keepsFrontends(request, use, volumes),
        fact(here(request), request).map(VirtualMachineFact::problem),
        elsewhere(request),
        disksOf(request, vm.fact(), volumes));
  }

  private Set<String> disksOf(
      ObservedRequest request, VirtualMachineFact vm, List<Volume> volumes) {
    Set<String> claims = new HashSet<>(vm.claims());
    Optional.ofNullable(vm.definition()).map(VirtualMachineDefinition::discs).stream()
        .flatMap(List::stream)
        .filter(disc -> volumes.stream().noneMatch(v -> v.isAmong(Set.of(disc))))
        .forEach(claims::remove);
    claims.addAll(
        view.stateDisks(here(request), request.spec().vmNamespace(), request.spec().vmName()));
    return claims;
  }

  private boolean bypassesDrbd(ObservedRequest request, Use use, List<Volume> volumes) {
    return use != Use.FRONTEND
        && !request.deleting()
        && request.step() != RestartStep.BYPASSED
        && elsewhere(request).isEmpty()
        && guestUses(request, all(volumes, v -> v.here().spec().map(DrbdVolumeSpec::backingPVC)));
  }

  private boolean keepsFrontends(ObservedRequest request, Use use, List<Volume> volumes) {
    return use == Use.OWN
        && request.deleting()
        && volumes.stream().allMatch(Volume::isInPlace)
        && guestUses(request, all(volumes, ProtectionObserver::frontend));
  }

  /** Reads the VMI, because the VM's spec only says what the next guest will use. */
  private boolean guestUses(ObservedRequest request, List<String> anyOf) {
    if (anyOf.isEmpty()) {
      return false;
    }
    Predicate<JsonNode> usesOne =
        vmi ->
            vmi.at("/metadata/name").asText().equals(request.spec().vmName())
                && !RunningVms.isFinal(vmi)
                && vmi.at("/spec/volumes")
                    .valueStream()
                    .map(DefinitionCopy::claimOf)
                    .anyMatch(anyOf::contains);
    return !await(
            ports
                .cluster(here(request))
                .find(
                    ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                    request.spec().vmNamespace(),
                    null,
                    usesOne))
        .isEmpty();
  }

  /** The PVCs that are detached when the VM is down. The operator keeps backing PVCs attached. */
  private static Set<String> exclusivePvcs(ProtectedVm vm, List<Volume> volumes) {
    Set<String> claims = new HashSet<>(vm.pvcs());
    volumes.forEach(volume -> volume.here().backing().ifPresent(claims::remove));
    return claims;
  }

  private boolean isDown(ObservedRequest request, Set<String> claims) {
    String here = here(request);
    Map<String, String> volumes = new HashMap<>();
    for (String pvc : claims) {
      Optional<String> volume =
          view.get(
                  PersistentVolumeClaimFact.class,
                  here,
                  ResourceKind.PERSISTENT_VOLUME_CLAIM,
                  request.spec().vmNamespace(),
                  pvc)
              .map(PersistentVolumeClaimFact::volumeName);
      if (volume.isEmpty()) {
        // Without this, it is unknown whether the disk is attached.
        return false;
      }
      volumes.put(volume.get(), request.spec().vmName());
    }
    return await(
            RunningVms.inspect(
                ports.cluster(here),
                request.spec().vmNamespace(),
                Set.of(request.spec().vmName()),
                Map.of(),
                volumes))
        .leftovers()
        .isEmpty();
  }

  /** A disk that was removed from the protected VM says nothing about the others. */
  static Use use(Set<String> claims, List<Volume> replicated) {
    List<Volume> volumes =
        replicated.stream().filter(v -> !v.isSwitched() || v.isAmong(claims)).toList();
    return ProtectedVm.use(
        claims,
        volumes.stream().map(v -> v.disk().claim()).toList(),
        all(volumes, ProtectionObserver::frontend),
        all(volumes, v -> v.here().backing()));
  }

  /** Empty if one of them is not known. */
  private static List<String> all(List<Volume> volumes, Function<Volume, Optional<String>> pvc) {
    List<String> known = volumes.stream().flatMap(v -> pvc.apply(v).stream()).toList();
    return known.size() == volumes.size() ? known : List.of();
  }

  /** Maps each old PVC that the VM may have to its replacement. */
  static Map<String, String> replacements(List<Volume> volumes, Disks disks) {
    Map<String, String> claims = new HashMap<>();
    for (Volume volume : volumes) {
      String frontend = frontend(volume).orElseThrow();
      switch (disks) {
        case FRONTEND -> claims.put(volume.disk().claim(), frontend);
        case BACKING -> claims.put(frontend, volume.here().backing().orElseThrow());
      }
    }
    return claims;
  }

  private static Optional<String> frontend(Volume volume) {
    return Optional.ofNullable(volume.disk().frontend())
        .or(() -> Optional.ofNullable(volume.here().status().frontendPVC()));
  }
}
