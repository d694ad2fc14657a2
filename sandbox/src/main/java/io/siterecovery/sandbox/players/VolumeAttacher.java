package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import io.siterecovery.sandbox.players.Disk.DrbdVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Simulates CSI. While a VolumeAttachment exists, the DRBD device may be open on its node. The
 * device is closed before the attachment is deleted.
 */
final class VolumeAttacher {

  private static final String VM_ANNOTATION = "sandbox.siterecovery.io/vm";
  private static final String VOLUME_ANNOTATION = "sandbox.siterecovery.io/volume";
  private static final String PATH = "/apis/storage.k8s.io/v1/volumeattachments";

  private record Opened(String node, DrbdVolume volume) {}

  private final ClusterApi api;
  private final ClusterView view;
  private final DrbdHosts drbd;
  private final LinstorCsi csi;
  private final DeadHosts hosts;
  private final GuestConsoles consoles;

  /**
   * The devices that were opened for each VM, because an attachment may be deleted under a running
   * guest.
   */
  private final Map<VmKey, Set<Opened>> opened = new ConcurrentHashMap<>();

  VolumeAttacher(
      ClusterApi api,
      ClusterView view,
      DrbdHosts drbd,
      DeadHosts hosts,
      GuestConsoles consoles,
      LinstorCsi csi) {
    this.csi = csi;
    this.consoles = consoles;
    this.api = api;
    this.view = view;
    this.drbd = drbd;
    this.hosts = hosts;
  }

  /** One attachment per disk; empty when all exist now, else why not. */
  Optional<String> attach(VmKey vm, List<Disk> disks, String node)
      throws IOException, InterruptedException {
    var calls = new HashMap<Disk, CompletableFuture<Response>>();
    for (Disk disk : disks) {
      if (disk.driver().isEmpty()) {
        // A local volume has no attachment.
        continue;
      }
      Optional<VolumeAttachment> there = attachment(disk, node);
      if (there.isPresent() && !isOf(there.get(), vm) && !isSharedWith(there.get(), vm, disk)) {
        return Optional.of(inUse(disk));
      }
      if (there.isEmpty() && !disk.isShareable() && isAttachedElsewhere(disk, node)) {
        return Optional.of(
            "Multi-Attach error for volume \"%s\": Volume is already exclusively attached to one node and can't be attached to another"
                .formatted(disk.volume().getMetadata().getName()));
      }
      Optional<String> refusal = there.isEmpty() ? csi.refusal(disk, node) : Optional.empty();
      if (refusal.isPresent()) {
        return refusal;
      }
      if (needsMissingController(disk, node)) {
        return Optional.of(
            "AttachVolume.Attach failed for volume \"%s\": dial tcp linstor-controller:3370: connect: connection refused"
                .formatted(disk.volume().getMetadata().getName()));
      }
      if (Provisioner.allowsRemoteAccess(disk.volume())) {
        String resource = Disk.drbd(disk.volume()).orElseThrow().resource();
        drbd.disklessAccess().ifPresent(access -> access.grant(node, resource));
      }
      if (there.isEmpty()) {
        calls.put(disk, api.create(PATH, body(vm, disk, node)));
      }
    }
    for (Map.Entry<Disk, CompletableFuture<Response>> call : calls.entrySet()) {
      Response response = ClusterApi.await(call.getValue());
      if (response.conflict()) {
        String path = PATH + "/" + call.getKey().attachmentName(node);
        response = ClusterApi.await(api.get(path));
      }
      if (!response.ok()) {
        return Optional.of(response.message());
      }
      VolumeAttachment now = view.attachments.wrote(api.read(response, VolumeAttachment.class));
      if (!isOf(now, vm) && !isSharedWith(now, vm, call.getKey())) {
        return Optional.of(inUse(call.getKey()));
      }
      Disk disk = call.getKey();
      Disk.drbd(disk.volume())
          .ifPresent(v -> drbd.attach(node, v.resource(), disk.isSharedBlock()));
    }
    return Optional.empty();
  }

  private boolean needsMissingController(Disk disk, String node) {
    return disk.driver().equals(Disk.LINSTOR)
        && !drbd.hasController()
        && Disk.drbd(disk.volume())
            .filter(v -> drbd.isOpen(node, v.resource(), v.number()))
            .isEmpty();
  }

  /**
   * Opens every DRBD device or none.
   *
   * @return empty when all are open, else the kernel's refusal
   */
  Optional<String> open(VmKey vm, List<Disk> disks, String node) {
    var fresh = new ArrayList<Opened>();
    for (DrbdVolume volume : volumes(disks)) {
      boolean before = drbd.isOpen(node, volume.resource(), volume.number());
      Optional<String> refusal = drbd.open(node, volume.resource(), volume.number());
      if (refusal.isPresent()) {
        fresh.forEach(this::close);
        return Optional.of("volume %s: %s".formatted(volume, refusal.get()));
      }
      remember(vm, new Opened(node, volume));
      if (!before) {
        fresh.add(new Opened(node, volume));
      }
    }
    return Optional.empty();
  }

  /** The guest writes to its disks from now on. */
  void used(VmKey vm, List<Disk> disks, String node) {
    disks.stream()
        .map(disk -> disk.claim().getMetadata())
        .filter(pvc -> pvc.getLabels().containsKey(ApiGroups.TEST_LABEL))
        .findFirst()
        .ifPresent(pvc -> drbd.writes().copied(vm.toString(), pvc.getUid()));
    String site = drbd.siteOf(node).orElse("");
    drbd.writes()
        .opened(
            vm.toString(),
            node,
            disks.stream().map(disk -> DrbdOperator.contentOf(disk.volume(), site)).toList(),
            this);
  }

  /** The guest boots from the first of its open disks. */
  void boot(VmKey vm, String pod, List<Disk> disks, String node) {
    for (Disk disk : disks.subList(0, Math.min(1, disks.size()))) {
      consoles.boot(
          vm,
          pod,
          node,
          DrbdOperator.contentOf(disk.volume(), drbd.siteOf(node).orElse("")),
          Disk.drbd(disk.volume()).map(DrbdVolume::resource).filter(drbd::exists));
    }
  }

  /** The guest goes on at the target of a live migration, and its source closes the devices. */
  void move(VmKey vm, String pod, String node) {
    consoles.move(vm, pod, node);
    Set<Opened> mine = opened.getOrDefault(vm, Set.of());
    for (Opened device : List.copyOf(mine)) {
      if (!device.node().equals(node)) {
        mine.remove(device);
        close(device);
      }
    }
  }

  /** The calls that mark the volumes as attached; none if they already are. */
  List<CompletableFuture<Boolean>> markAttached(List<Disk> disks, String node) {
    return disks.stream()
        .flatMap(d -> attachment(d, node).stream())
        .filter(a -> a.getStatus() == null || !a.getStatus().getAttached().equals(true))
        .map(a ->
            api.merge(path(a) + "/status", Map.of("status", Map.of("attached", true)))
                .thenApply(this::remembered))
        .toList();
  }

  /** Whether the node is on, with all DRBD devices of the disks open: its guest is alive. */
  boolean isOpen(VmKey vm, List<Disk> disks, String node) {
    List<DrbdVolume> volumes = volumes(disks);
    boolean open =
        drbd.isPowered(node)
            && volumes.stream().allMatch(v -> drbd.isOpen(node, v.resource(), v.number()));
    if (open) {
      volumes.forEach(v -> remember(vm, new Opened(node, v)));
    }
    return open;
  }

  /**
   * Ends the guest, so that nothing of this VM can write in this cluster any more.
   *
   * @param graceful false if the guest is killed
   * @return false if the guest cannot end, because DRBD blocks its I/O
   */
  boolean closeAll(VmKey vm, boolean graceful) {
    if (opened.getOrDefault(vm, Set.of()).stream()
        .anyMatch(device -> drbd.isFrozen(device.node(), device.volume().resource()))) {
      return false;
    }
    consoles.stop(vm, graceful);
    drbd.writes().closed(vm.toString(), this);
    Set<Opened> mine = opened.remove(vm);
    if (mine != null) {
      mine.stream().filter(device -> otherUser(device).isEmpty()).forEach(this::close);
    }
    view.attachmentsOf(vm).stream().filter(a -> otherUser(a).isEmpty()).forEach(this::close);
    return true;
  }

  /** Closes and deletes; false when an attachment is still there that can go. */
  boolean detachAll(VmKey vm) throws IOException, InterruptedException {
    return detach(view.attachmentsOf(vm));
  }

  /** Those that the VM has left on other nodes. */
  boolean detachElsewhere(VmKey vm, String node) throws IOException, InterruptedException {
    return detach(
        view.attachmentsOf(vm).stream()
            .filter(a -> !node.equals(a.getSpec().getNodeName()))
            .toList());
  }

  private boolean detach(List<VolumeAttachment> attachments)
      throws IOException, InterruptedException {
    List<VolumeAttachment> left =
        attachments.stream()
            .filter(a -> !hosts.keep(a))
            .filter(a ->
                (drbd.hasController() && csi.hasController())
                    || !Disk.LINSTOR.equals(a.getSpec().getAttacher()))
            .toList();
    var calls = new ArrayList<CompletableFuture<Boolean>>();
    for (VolumeAttachment attachment : left) {
      Optional<VmKey> other = otherUser(attachment);
      if (other.isPresent()) {
        calls.add(handOver(attachment, other.get()));
        continue;
      }
      close(attachment);
      removeDisklessReplica(attachment);
      calls.add(
          api.delete(path(attachment), attachment.getMetadata().getUid())
              .thenApply(a -> gone(attachment, a)));
    }
    boolean all = true;
    for (CompletableFuture<Boolean> call : calls) {
      all &= ClusterApi.await(call);
    }
    return all;
  }

  private boolean isSharedWith(VolumeAttachment attachment, VmKey vm, Disk disk) {
    String claim = disk.claim().getMetadata().getName();
    return disk.isSharedBlock()
        && Stream.of(Optional.of(vm), vmOf(attachment))
            .flatMap(Optional::stream)
            .allMatch(user ->
                view.vmis
                    .get(user.namespace(), user.name())
                    .filter(vmi -> KubeVirt.shares(vmi, claim))
                    .isPresent());
  }

  /** Another VM that has the device open on the same node. */
  private Optional<VmKey> otherUser(VolumeAttachment attachment) {
    Optional<VmKey> owner = vmOf(attachment);
    return annotation(attachment, VOLUME_ANNOTATION)
        .map(volume -> new Opened(attachment.getSpec().getNodeName(), DrbdVolume.parse(volume)))
        .flatMap(this::otherUser)
        .filter(other -> !owner.equals(Optional.of(other)));
  }

  /** Asked once the VM that stops has forgotten its devices. */
  private Optional<VmKey> otherUser(Opened device) {
    return opened.entrySet().stream()
        .filter(user -> user.getValue().contains(device))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private CompletableFuture<Boolean> handOver(VolumeAttachment attachment, VmKey other) {
    Map<String, String> owner = Map.of(VM_ANNOTATION, other.toString());
    return api.merge(path(attachment), Map.of("metadata", Map.of("annotations", owner)))
        .thenApply(this::remembered);
  }

  /** The VM that an attachment of ours belongs to. */
  static Optional<VmKey> vmOf(VolumeAttachment attachment) {
    return annotation(attachment, VM_ANNOTATION).map(VmKey::parse);
  }

  static List<DrbdVolume> volumes(List<Disk> disks) {
    return disks.stream().flatMap(d -> Disk.drbd(d.volume()).stream()).distinct().toList();
  }

  private boolean gone(VolumeAttachment attachment, Response response) {
    // 409: it is another attachment by now, and none of ours.
    boolean gone = response.ok() || response.missing() || response.conflict();
    if (gone) {
      view.attachments.deleted(attachment);
    }
    return gone;
  }

  private boolean remembered(Response response) {
    if (response.ok()) {
      view.attachments.wrote(api.read(response, VolumeAttachment.class));
    }
    return response.ok();
  }

  private void remember(VmKey vm, Opened device) {
    opened.computeIfAbsent(vm, _ -> ConcurrentHashMap.newKeySet()).add(device);
  }

  private void close(Opened device) {
    drbd.close(device.node(), device.volume().resource(), device.volume().number());
  }

  private void close(VolumeAttachment attachment) {
    String node = attachment.getSpec().getNodeName();
    annotation(attachment, VOLUME_ANNOTATION)
        .map(DrbdVolume::parse)
        .ifPresent(volume -> {
          close(new Opened(node, volume));
          drbd.detach(node, volume.resource());
        });
  }

  private void removeDisklessReplica(VolumeAttachment attachment) {
    String node = attachment.getSpec().getNodeName();
    annotation(attachment, VOLUME_ANNOTATION)
        .map(volume -> DrbdVolume.parse(volume).resource())
        .ifPresent(name -> drbd.disklessAccess().ifPresent(a -> a.revoke(node, name)));
  }

  private boolean isAttachedElsewhere(Disk disk, String node) {
    String volume = disk.volume().getMetadata().getName();
    return view.attachmentsOfVolume(volume).stream()
        .anyMatch(a -> !node.equals(a.getSpec().getNodeName()));
  }

  private Optional<VolumeAttachment> attachment(Disk disk, String node) {
    return disk.driver().isEmpty()
        ? Optional.empty()
        : view.attachments.get(null, disk.attachmentName(node));
  }

  private static boolean isOf(VolumeAttachment attachment, VmKey vm) {
    return vmOf(attachment).filter(vm::equals).isPresent();
  }

  private static Optional<String> annotation(VolumeAttachment attachment, String key) {
    Map<String, String> annotations = attachment.getMetadata().getAnnotations();
    return annotations == null ? Optional.empty() : Optional.ofNullable(annotations.get(key));
  }

  private static String inUse(Disk disk) {
    return "Multi-Attach error for volume \"%s\": volume is already used by another VM"
        .formatted(disk.volume().getMetadata().getName());
  }

  private static String path(VolumeAttachment attachment) {
    return PATH + "/" + attachment.getMetadata().getName();
  }

  private static Map<String, ?> body(VmKey vm, Disk disk, String node) {
    var annotations = new HashMap<String, String>();
    annotations.put(VM_ANNOTATION, vm.toString());
    Disk.drbd(disk.volume()).ifPresent(v -> annotations.put(VOLUME_ANNOTATION, v.toString()));
    return Map.of(
        "apiVersion",
        "storage.k8s.io/v1",
        "kind",
        "VolumeAttachment",
        "metadata",
        Map.of("name", disk.attachmentName(node), "annotations", annotations),
        "spec",
        Map.of(
            "attacher",
            disk.driver(),
            "nodeName",
            node,
            "source",
            Map.of("persistentVolumeName", disk.volume().getMetadata().getName())));
  }
}
