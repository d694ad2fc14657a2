package io.siterecovery.failover.core.fit;

import io.siterecovery.failover.core.fit.Obstacle.Cause;
import io.siterecovery.failover.core.fit.Storage.Volume;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Whether a site can attach the disks of VMs, by the rules of linstor-csi. Pure.
 *
 * <p>A standby site attaches nothing, so its driver can be broken for months without a sign. The
 * first to notice would be a planned failover that has already stopped production. Only a known
 * fault is an obstacle; what is unknown becomes a remark.
 */
public final class AttachCheck {

  private final Storage storage;
  private final boolean isOtherLinstor;
  private final Map<String, Set<String>> usersByPvc = new HashMap<>();
  private final Set<String> remarks = new LinkedHashSet<>();

  public AttachCheck(Nodes nodes, Storage storage) {
    this.storage = storage;
    // An unrelated LINSTOR at the default address has none of our resources either.
    this.isOtherLinstor =
        storage
            .linstor()
            .online()
            .filter(known -> nodes.byName().keySet().stream().noneMatch(known::containsKey))
            .isPresent();
    storage
        .volumes()
        .forEach((vm, volumes) ->
            volumes.forEach(
                v -> usersByPvc.computeIfAbsent(v.pvc(), _ -> new TreeSet<>()).add(vm)));
    storage.unknown().forEach(why -> remarks.add(unchecked(why)));
    if (isOtherLinstor) {
      remarks.add(
          unchecked(
              "LINSTOR knows none of the nodes there; check spec.linstor in the ProtectionZone"));
    }
  }

  /**
   * @param candidates the nodes on which the VM may start
   */
  public List<Obstacle> obstacles(Demand vm, Set<String> candidates) {
    List<Volume> volumes = storage.volumes().getOrDefault(vm.qualifiedName(), List.of());
    if (volumes.isEmpty()) {
      return List.of();
    }
    List<Obstacle> found = new ArrayList<>();
    storage
        .linstor()
        .downAt()
        .map(where -> "the LINSTOR controller is down: its Service has no ready pod in " + where)
        .ifPresent(detail -> found.add(vm.obstacle(Cause.LINSTOR_DOWN, detail)));
    if (storage.driver().controller() == CsiDriver.Controller.DOWN) {
      found.add(vm.obstacle(Cause.CSI_CONTROLLER, "the target's CSI controller has no ready pod"));
    }
    if (storage.detachesNothing()) {
      found.add(
          vm.obstacle(
              Cause.CSI_CONTROLLER,
              "the source's CSI controller has no ready pod, so the disks cannot be detached"));
    }
    for (Volume volume : volumes) {
      missing(vm, volume).ifPresent(found::add);
      shared(vm, volume).ifPresent(found::add);
    }
    onNodes(vm, volumes, candidates).ifPresent(found::add);
    return List.copyOf(found);
  }

  /** What is unknown or in doubt about the VMs that were checked so far. */
  List<String> remarks() {
    return List.copyOf(remarks);
  }

  private Optional<Obstacle> missing(Demand vm, Volume volume) {
    return storage.linstor().missing().contains(volume.resource()) && !isOtherLinstor
        ? Optional.of(
            vm.obstacle(
                Cause.UNKNOWN_RESOURCE,
                "LINSTOR does not know the resource %s of PVC %s"
                    .formatted(volume.resource(), volume.claim())))
        : Optional.empty();
  }

  /** The VMs may be running now, if one attached the disk before the pod of the other existed. */
  private Optional<Obstacle> shared(Demand vm, Volume volume) {
    if (!storage.sharedBlock().contains(volume.pvc())) {
      return Optional.empty();
    }
    String users = Obstacle.some(List.copyOf(usersByPvc.getOrDefault(volume.pvc(), Set.of())));
    return switch (storage.driver().controller()) {
      case READY ->
          Optional.of(
              vm.obstacle(
                  Cause.SHARED_DISK,
                  "the CSI driver refuses the ReadWriteMany block PVC %s, because several VMs use it: %s"
                      .formatted(volume.claim(), users)));
      case UNKNOWN -> {
        remarks.add(
            "PVC %s is used by several VMs, which linstor-csi 1.11 and later refuse unless they run with %s"
                .formatted(volume.claim(), CsiDriver.SHARING_FLAG));
        yield Optional.empty();
      }
      case DOWN, READY_FOR_SHARED_DISKS -> Optional.empty();
    };
  }

  /**
   * The scheduler does not know which nodes can attach a disk, and our affinity draws a VM to its
   * replicas. A fault on another node is only a risk: the volume's topology may keep the VM away.
   */
  private Optional<Obstacle> onNodes(Demand vm, List<Volume> volumes, Set<String> candidates) {
    Map<String, Boolean> online = storage.linstor().online().orElse(Map.of());
    Predicate<String> isOffline = node -> !online.getOrDefault(node, true);
    Predicate<String> noDriver = storage.driver()::isMissingOn;
    List<String> unable = candidates.stream().filter(noDriver.or(isOffline)).sorted().toList();
    if (unable.isEmpty()) {
      return Optional.empty();
    }
    List<String> clauses = new ArrayList<>();
    clause("the CSI driver is not ready on ", unable, noDriver).ifPresent(clauses::add);
    clause("the LINSTOR satellite is offline on ", unable, isOffline).ifPresent(clauses::add);
    String detail = String.join(", and ", clauses);
    if (unable.size() == candidates.size()
        || volumes.stream().flatMap(v -> v.replicas().stream()).anyMatch(unable::contains)) {
      return Optional.of(vm.obstacle(Cause.STORAGE_NODE, detail));
    }
    remarks.add(
        detail + ", so a VM that is scheduled there cannot start; repair or cordon these nodes");
    return Optional.empty();
  }

  private static Optional<String> clause(String text, List<String> nodes, Predicate<String> which) {
    List<String> named = nodes.stream().filter(which).toList();
    return named.isEmpty() ? Optional.empty() : Optional.of(text + Obstacle.some(named));
  }

  private static String unchecked(String why) {
    return "it is unknown whether the disks can be attached, because " + why;
  }
}
