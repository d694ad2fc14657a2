package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Simulates a live migration within a cluster. The target pod is scheduled and gets the disks while
 * the guest still has them, so DRBD has two Primaries until the guest has moved. The source pod
 * stays behind as {@code Succeeded}.
 */
record MigrationPlayer(
    ClusterApi api,
    ClusterView view,
    PodLauncher launcher,
    VolumeAttacher attacher,
    VmInstances instances) {

  /** The migration of this VM that has not ended. */
  Optional<GenericKubernetesResource> of(VmKey vm) {
    return view.migrations.all().stream()
        .filter(migration -> vmOf(migration).equals(vm) && !KubeVirt.isFinal(migration))
        .filter(migration -> migration.get("spec", "sendTo") == null)
        .findFirst();
  }

  static VmKey vmOf(GenericKubernetesResource migration) {
    return new VmKey(
        migration.getMetadata().getNamespace(),
        Objects.requireNonNullElse(migration.get("spec", "vmiName"), ""));
  }

  /**
   * Advances a migration as far as possible. False if it must be called again.
   *
   * @param replicated those of the disks that DRBD provides
   * @param free another node that takes the VMI
   */
  boolean advance(
      GenericKubernetesResource migration,
      GenericKubernetesResource vmi,
      List<Disk> disks,
      List<Disk> replicated,
      Optional<String> free)
      throws IOException, InterruptedException {
    if (!disks.stream().allMatch(Disk::isShareable)) {
      return report(migration, "Failed", "live migration requires that all PVCs are shared");
    }
    VmKey vm = vmOf(migration);
    String source = Objects.requireNonNull(KubeVirt.nodeName(vmi));
    Optional<Pod> pod = launcher.podsOf(vm, vmi).filter(one -> !isOn(one, source)).findFirst();
    if (pod.isEmpty()) {
      pod = launcher.create(vm, vmi);
    }
    Optional<String> target = pod.flatMap(PodLauncher::nodeOf).or(() -> free);
    if (pod.isEmpty() || target.isEmpty()) {
      return waitFor(migration, "no other node takes the VMI");
    }
    Optional<String> refusal = prepare(vm, pod.get(), target.get(), disks, replicated);
    if (refusal.isPresent()) {
      return waitFor(migration, refusal.get());
    }
    for (CompletableFuture<Boolean> write : attacher.markAttached(disks, target.get())) {
      ClusterApi.await(write);
    }
    if (!ClusterApi.await(launcher.markRunning(pod.get()))
        || !ClusterApi.await(instances.move(vm, vmi, target.get()))) {
      return false;
    }
    attacher.move(vm, pod.get().getMetadata().getName(), target.get());
    for (Pod left : launcher.podsOf(vm, vmi).filter(one -> isOn(one, source)).toList()) {
      ClusterApi.await(launcher.markSucceeded(left));
    }
    return report(migration, "Succeeded", "");
  }

  /** Empty once the target pod has its disks, else why not. */
  private Optional<String> prepare(
      VmKey vm, Pod pod, String node, List<Disk> disks, List<Disk> replicated)
      throws IOException, InterruptedException {
    if (PodLauncher.nodeOf(pod).isEmpty()) {
      Response bound = ClusterApi.await(PodScheduler.send(api, pod, node));
      // The next attempt finds the node in the pod, so that the choice cannot change.
      return Optional.of(bound.ok() ? "the target pod is starting" : bound.message());
    }
    Optional<String> refusal = attacher.attach(vm, disks, node);
    return refusal.isPresent() ? refusal : attacher.open(vm, replicated, node);
  }

  private static boolean isOn(Pod pod, String node) {
    return PodLauncher.nodeOf(pod).filter(node::equals).isPresent();
  }

  private boolean waitFor(GenericKubernetesResource migration, String why)
      throws IOException, InterruptedException {
    report(migration, "Scheduling", why);
    return false;
  }

  private boolean report(GenericKubernetesResource migration, String phase, String why)
      throws IOException, InterruptedException {
    List<Map<String, String>> conditions =
        why.isEmpty()
            ? List.of()
            : List.of(Map.of("type", "Progressing", "status", "False", "message", why));
    if (phase.equals(KubeVirt.phase(migration))
        && conditions.equals(migration.get("status", "conditions"))) {
      return true;
    }
    String path =
        "/apis/kubevirt.io/v1/namespaces/%s/virtualmachineinstancemigrations/%s"
            .formatted(migration.getMetadata().getNamespace(), migration.getMetadata().getName());
    Response response =
        ClusterApi.await(
            api.merge(path, Map.of("status", Map.of("phase", phase, "conditions", conditions))));
    if (response.ok()) {
      view.migrations.wrote(api.read(response, GenericKubernetesResource.class));
    }
    return response.ok();
  }
}
