package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.sandbox.players.BootDisks.Content;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Simulates the scheduler and the kubelet for pods that write a boot sector to their PVC with
 * {@code printf '\ooo…' | dd of=FILE}. It reads that command instead of running it, and leaves all
 * other pods alone.
 */
record FillPodPlayer(
    String site,
    List<String> machines,
    ClusterApi api,
    ClusterView view,
    DrbdWorld drbd,
    VolumeBinder binder)
    implements WorkQueue.Work {

  private static final Pattern WRITE = Pattern.compile("printf '([\\\\0-7]+)' \\| dd of=(\\S+)");
  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

  @Override
  public boolean reconcile(String key) throws IOException, InterruptedException {
    VmKey name = VmKey.parse(key);
    Pod pod = view.otherPods.get(name.namespace(), name.name()).orElse(null);
    if (pod == null) {
      return true;
    }
    Container container = pod.getSpec().getContainers().getFirst();
    Matcher write = WRITE.matcher(String.join(" ", container.getCommand()));
    if (!write.find()) {
      return true;
    }
    String path = "/api/v1/namespaces/%s/pods/%s".formatted(name.namespace(), name.name());
    if (KubeVirt.isDeleting(pod)) {
      ClusterApi.await(api.delete(path, pod.getMetadata().getUid()));
      return true;
    }
    if (pod.getStatus() != null && !pod.getStatus().getContainerStatuses().isEmpty()) {
      return true;
    }
    Optional<PersistentVolumeClaim> claim =
        pod.getSpec().getVolumes().stream()
            .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
            .findFirst()
            .flatMap(source -> view.claims.get(name.namespace(), source.getClaimName()));
    Optional<String> node = machines.stream().filter(this::isSchedulable).findFirst();
    if (claim.isEmpty() || node.isEmpty()) {
      return false;
    }
    Optional<PersistentVolume> volume = binder.volumeFor(claim.get());
    if (volume.isEmpty()) {
      new Provisioner(api, view, drbd).provision(claim.get(), node.get());
      return false;
    }
    if (!VolumeBinder.isBound(new Disk(claim.get(), volume.get()))) {
      binder.bind(new Disk(claim.get(), volume.get()));
      return false;
    }
    Optional<String> error =
        isDisk(write.group(2), container)
            ? write(volume.get(), replicaNode(volume.get()).orElse(node.get()), write.group(1))
            : Optional.of("Read-only file system");
    var ended =
        ended(container, error.map(why -> "dd: can't open '" + write.group(2) + "': " + why));
    ClusterApi.Response response = ClusterApi.await(api.merge(path + "/status", ended));
    if (response.ok()) {
      view.otherPods.wrote(api.read(response, Pod.class));
    }
    return response.ok() || response.missing();
  }

  /** The volume was provisioned on the pod's node, which may no longer be the first choice. */
  private Optional<String> replicaNode(PersistentVolume volume) {
    return Disk.drbd(volume)
        .flatMap(disk ->
            machines.stream()
                .filter(node -> drbd.isPowered(node) && drbd.hasDisk(node, disk.resource()))
                .findFirst());
  }

  private boolean isSchedulable(String machine) {
    return drbd.hasModule(machine)
        && view.nodes
            .get(null, machine)
            .map(Node::getSpec)
            .filter(spec -> !Boolean.TRUE.equals(spec.getUnschedulable()))
            .filter(spec -> spec.getTaints().isEmpty())
            .isPresent();
  }

  /** Whether KubeVirt will find the file as the VM's disk. */
  private static boolean isDisk(String file, Container container) {
    return container.getVolumeDevices().stream().anyMatch(d -> file.equals(d.getDevicePath()))
        || container.getVolumeMounts().stream()
            .anyMatch(mount -> file.equals(mount.getMountPath() + "/disk.img"));
  }

  /** Returns DRBD's refusal, if there is one. */
  private Optional<String> write(PersistentVolume volume, String node, String octal) {
    Optional<String> resource = Disk.drbd(volume).map(Disk.DrbdVolume::resource);
    Optional<String> refusal = resource.flatMap(name -> drbd.open(node, name));
    if (refusal.isEmpty()) {
      StringBuilder sector = new StringBuilder();
      OCTAL
          .matcher(octal)
          .results()
          .forEach(one -> sector.append((char) Integer.parseInt(one.group(1), 8)));
      drbd.writes()
          .bootDisks
          .store(DrbdOperator.contentOf(volume, site), new Content(sector.toString(), 0));
      resource.ifPresent(name -> drbd.close(node, name));
    }
    return refusal;
  }

  private static Map<String, ?> ended(Container container, Optional<String> error) {
    Map<String, ?> terminated =
        Map.of("exitCode", error.isEmpty() ? 0 : 1, "message", error.orElse(""));
    Map<String, ?> status =
        Map.of("name", container.getName(), "state", Map.of("terminated", terminated));
    return Map.of(
        "status",
        Map.of(
            "phase",
            error.isEmpty() ? "Succeeded" : "Failed",
            "containerStatuses",
            List.of(status)));
  }
}
