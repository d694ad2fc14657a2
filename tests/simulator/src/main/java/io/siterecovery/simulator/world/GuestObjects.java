package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;

/** The objects that KubeVirt and the kubelet keep for a VM's process on one cluster. */
final class GuestObjects {

  private final ApiServer server;
  private final Volumes volumes;
  private final EventQueue events;
  private final RandomSource random;

  GuestObjects(ApiServer server, Volumes volumes, EventQueue events, RandomSource random) {
    this.server = server;
    this.volumes = volumes;
    this.events = events;
    this.random = random;
  }

  void createPod(Guest guest) {
    ObjectNode pod = Objects.object(ResourceKind.POD, guest.machine.namespace(), guest.pod);
    ObjectNode meta = (ObjectNode) pod.get("metadata");
    meta.putObject("labels")
        .put("kubevirt.io", "virt-launcher")
        .put("vmi.kubevirt.io/id", guest.machine.name());
    meta.putArray("ownerReferences")
        .addObject()
        .put("apiVersion", "kubevirt.io/v1")
        .put("kind", "VirtualMachineInstance")
        .put("name", guest.machine.name())
        .put("uid", guest.vmiUid);
    pod.putObject("spec").put("nodeName", guest.node);
    // What KubeVirt requests for a guest with 1 GiB and one CPU.
    pod.withArray("/spec/containers")
        .addObject()
        .put("name", "compute")
        .withObject("/resources/requests")
        .put("memory", "1314Mi")
        .put("cpu", "100m");
    pod.putObject("status").put("phase", "Pending");
    server.create(Author.KUBEVIRT, ResourceKind.POD, pod);
  }

  void podRuns(Guest guest) {
    server.update(
        Author.KUBEVIRT,
        pod(guest),
        tree -> ((ObjectNode) tree.get("status")).put("phase", "Running"));
  }

  void removePod(Guest guest) {
    if (server.get(pod(guest)).isPresent()) {
      server.delete(Author.SYSTEM, pod(guest), null);
    }
  }

  private static ObjectKey pod(Guest guest) {
    return new ObjectKey(ResourceKind.POD, guest.machine.namespace(), guest.pod);
  }

  void attach(Guest guest) {
    for (String claim : guest.machine.claims()) {
      if (volumes.isLocal(guest.machine, claim)) {
        continue;
      }
      volumes.bind(guest.machine, claim);
      String volume = guest.disk(claim).name();
      ObjectKey key = attachment(guest, claim);
      if (server.get(key).isEmpty()) {
        ObjectNode object = Objects.object(ResourceKind.VOLUME_ATTACHMENT, null, key.name());
        ObjectNode spec = object.putObject("spec").put("nodeName", guest.node);
        spec.putObject("source").put("persistentVolumeName", volume);
        object.putObject("status").put("attached", true);
        server.create(Author.SYSTEM, ResourceKind.VOLUME_ATTACHMENT, object);
      }
    }
  }

  void detach(Guest guest) {
    for (String claim : guest.machine.claims()) {
      ObjectKey key = attachment(guest, claim);
      if (server.get(key).isPresent()) {
        server.delete(Author.SYSTEM, key, null);
      }
    }
  }

  private static ObjectKey attachment(Guest guest, String claim) {
    return new ObjectKey(
        ResourceKind.VOLUME_ATTACHMENT, "", "csi-" + guest.disk(claim).name() + "-" + guest.node);
  }

  void showPhase(Guest guest, String phase) {
    server.update(
        Author.KUBEVIRT,
        new ObjectKey(
            ResourceKind.VIRTUAL_MACHINE_INSTANCE, guest.machine.namespace(), guest.machine.name()),
        tree -> {
          ObjectNode status = tree.putObject("status");
          status.put("phase", phase).put("nodeName", guest.node);
          status
              .putArray("conditions")
              .addObject()
              .put("type", "Ready")
              .put("status", guest.isReady() ? "True" : "False");
        });
  }

  /** Shows the VM's {@code printableStatus} a moment later. */
  void showStatus(Guest guest, String status) {
    events.after(
        random.around(5 * EventQueue.MILLI),
        () ->
            server.update(
                Author.KUBEVIRT,
                new ObjectKey(
                    ResourceKind.VIRTUAL_MACHINE, guest.machine.namespace(), guest.machine.name()),
                tree -> tree.putObject("status").put("printableStatus", status)));
  }

  void removeInstance(Guest guest) {
    ObjectKey vmi =
        new ObjectKey(
            ResourceKind.VIRTUAL_MACHINE_INSTANCE, guest.machine.namespace(), guest.machine.name());
    // A new VMI of this name may exist by now.
    if (server.get(vmi).filter(v -> v.uid().equals(guest.vmiUid)).isPresent()) {
      if (server.get(vmi).filter(v -> !v.deleting()).isPresent()) {
        server.delete(Author.KUBEVIRT, vmi, null);
      }
      server.update(
          Author.KUBEVIRT, vmi, tree -> ((ObjectNode) tree.get("metadata")).remove("finalizers"));
    }
  }
}
