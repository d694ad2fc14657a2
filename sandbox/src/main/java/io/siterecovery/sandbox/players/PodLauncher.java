package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The virt-launcher pods: one per VMI. */
final class PodLauncher {

  private static final int GRACE_SECONDS = 30;

  private final ClusterApi api;
  private final ClusterView view;
  private final DeadHosts hosts;

  PodLauncher(ClusterApi api, ClusterView view, DeadHosts hosts) {
    this.api = api;
    this.view = view;
    this.hosts = hosts;
  }

  /** The pod of this VMI. Pods of earlier VMIs with the same name do not count. */
  Optional<Pod> podOf(VmKey vm, GenericKubernetesResource vmi) {
    return podsOf(vm, vmi).findFirst();
  }

  /**
   * A VMI has two pods during a live migration. Those that earlier migrations left do not count.
   */
  Stream<Pod> podsOf(VmKey vm, GenericKubernetesResource vmi) {
    return view.launcherPods(vm.namespace(), vm.name()).stream()
        .filter(p -> !KubeVirt.isDeleting(p) && !isIn("Succeeded", p))
        .filter(p -> isOf(p, vmi));
  }

  /** Creates a pod without a node; empty if the API server did not accept it. */
  Optional<Pod> create(VmKey vm, GenericKubernetesResource vmi)
      throws IOException, InterruptedException {
    String pods = "/api/v1/namespaces/%s/pods".formatted(vm.namespace());
    Response response = ClusterApi.await(api.create(pods, body(vm, vmi)));
    return response.ok()
        ? Optional.of(view.pods.wrote(api.read(response, Pod.class)))
        : Optional.empty();
  }

  static Optional<String> nodeOf(Pod pod) {
    return Optional.ofNullable(pod.getSpec().getNodeName());
  }

  static boolean isRunning(Pod pod) {
    return isIn("Running", pod);
  }

  private static boolean isIn(String phase, Pod pod) {
    return pod.getStatus() != null && phase.equals(pod.getStatus().getPhase());
  }

  /** Whether a pod of the VM is on a node whose kubelet is still starting. */
  boolean awaitsKubelet(VmKey vm) {
    return view.launcherPods(vm.namespace(), vm.name()).stream()
        .flatMap(pod -> nodeOf(pod).stream())
        .anyMatch(hosts::isBooting);
  }

  CompletableFuture<Boolean> markRunning(Pod pod) {
    if (isRunning(pod)) {
      return CompletableFuture.completedFuture(true);
    }
    List<Map<String, String>> conditions =
        List.of(
            Map.of("type", "PodScheduled", "status", "True"),
            Map.of("type", "Ready", "status", "True"));
    return api.merge(
            path(pod) + "/status",
            Map.of("status", Map.of("phase", "Running", "conditions", conditions)))
        .thenApply(this::remembered);
  }

  CompletableFuture<Boolean> markSucceeded(Pod pod) {
    return api.merge(
            path(pod) + "/status",
            Map.of("status", Map.of("phase", "Succeeded", "conditions", List.of())))
        .thenApply(this::remembered);
  }

  /** Whether a pod remains on a dead host. KubeVirt waits for it. */
  boolean isStuck(VmKey vm) {
    return view.launcherPods(vm.namespace(), vm.name()).stream().anyMatch(hosts::keep);
  }

  /** Whether this VMI's pod was deleted or evicted. KubeVirt then deletes the VMI. */
  boolean isDeleting(VmKey vm, GenericKubernetesResource vmi) {
    return view.launcherPods(vm.namespace(), vm.name()).stream()
        .anyMatch(pod -> isOf(pod, vmi) && KubeVirt.isDeleting(pod) && !isIn("Succeeded", pod));
  }

  /** Whether the guest is ended without a shutdown. */
  boolean isKilled(VmKey vm) {
    return view.launcherPods(vm.namespace(), vm.name()).stream()
        .map(pod -> pod.getMetadata().getDeletionGracePeriodSeconds())
        .anyMatch(seconds -> seconds != null && seconds <= 1);
  }

  /** Deletes all pods of a VM. Returns false while one remains that can be deleted. */
  boolean deleteAll(VmKey vm) throws IOException, InterruptedException {
    return deleteAll(view.launcherPods(vm.namespace(), vm.name()));
  }

  /** Deletes the pods of earlier VMIs with the same name. */
  boolean deleteOthers(VmKey vm, GenericKubernetesResource vmi)
      throws IOException, InterruptedException {
    return deleteAll(
        view.launcherPods(vm.namespace(), vm.name()).stream().filter(p -> !isOf(p, vmi)).toList());
  }

  private boolean deleteAll(List<Pod> pods) throws IOException, InterruptedException {
    var calls = new ArrayList<CompletableFuture<Boolean>>();
    for (Pod pod : pods) {
      if (hosts.keep(pod)) {
        if (!KubeVirt.isDeleting(pod)) {
          calls.add(
              api.delete(path(pod), pod.getMetadata().getUid(), GRACE_SECONDS)
                  .thenApply(a -> a.ok() || a.missing() || a.conflict()));
        }
        continue;
      }
      calls.add(
          api.delete(path(pod), pod.getMetadata().getUid())
              .thenApply(a -> {
                boolean gone = a.ok() || a.missing() || a.conflict();
                if (gone) {
                  view.pods.deleted(pod);
                }
                return gone;
              }));
    }
    boolean all = true;
    for (CompletableFuture<Boolean> call : calls) {
      all &= ClusterApi.await(call);
    }
    return all;
  }

  private boolean remembered(Response response) {
    if (response.ok()) {
      view.pods.wrote(api.read(response, Pod.class));
    }
    return response.ok();
  }

  private static boolean isOf(Pod pod, GenericKubernetesResource vmi) {
    return pod.getMetadata().getOwnerReferences().stream()
        .anyMatch(o -> o.getUid().equals(vmi.getMetadata().getUid()));
  }

  static String path(Pod pod) {
    return "/api/v1/namespaces/%s/pods/%s"
        .formatted(pod.getMetadata().getNamespace(), pod.getMetadata().getName());
  }

  private static Map<String, ?> body(VmKey vm, GenericKubernetesResource vmi) {
    var volumes = new ArrayList<Map<String, ?>>();
    for (String claim : KubeVirt.pvcs(vmi)) {
      volumes.add(Map.of("name", claim, "persistentVolumeClaim", Map.of("claimName", claim)));
    }
    String uid = vmi.getMetadata().getUid();
    return Map.of(
        "apiVersion",
        "v1",
        "kind",
        "Pod",
        "metadata",
        Map.of(
            "generateName",
            "virt-launcher-%s-".formatted(vm.name()),
            "namespace",
            vm.namespace(),
            "labels",
            Map.of(
                KubeVirt.LAUNCHER_LABEL,
                KubeVirt.LAUNCHER,
                KubeVirt.VM_LABEL,
                vm.name(),
                "vmi.kubevirt.io/id",
                vm.name(),
                "kubevirt.io/created-by",
                uid),
            "ownerReferences",
            List.of(owner("VirtualMachineInstance", vm.name(), uid))),
        "spec",
        Map.of("restartPolicy", "Never", "containers", containers(vmi), "volumes", volumes));
  }

  /** A real API server serves only the logs of containers that the pod has. */
  private static List<Map<String, ?>> containers(GenericKubernetesResource vmi) {
    Map<String, ?> compute = container("compute", LauncherResources.of(vmi));
    return Boolean.TRUE.equals(vmi.get("spec", "domain", "devices", "logSerialConsole"))
        ? List.of(compute, container(GuestConsoles.CONTAINER, LauncherResources.CONSOLE_LOG))
        : List.of(compute);
  }

  private static Map<String, ?> container(String name, Map<String, ?> resources) {
    return Map.of("name", name, "image", "sandbox/virt-launcher", "resources", resources);
  }

  static Map<String, ?> owner(String kind, String name, String uid) {
    return Map.of(
        "apiVersion",
        "kubevirt.io/v1",
        "kind",
        kind,
        "name",
        name,
        "uid",
        uid,
        "controller",
        true,
        "blockOwnerDeletion",
        true);
  }
}
