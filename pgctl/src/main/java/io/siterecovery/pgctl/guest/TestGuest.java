package io.siterecovery.pgctl.guest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import java.util.Map;

/**
 * The manifests of a VM that writes one numbered sector about every second, and reports each write
 * in the log that {@link GuestLog} reads. Create the PVC and the fill pod, delete the pod when it
 * has succeeded, and then create the VM.
 *
 * @param name of the PVC and the VM
 * @param labels for each object, and for the VM's pods
 */
public record TestGuest(String name, Disk disk, Map<String, String> labels) {

  /** Any image with {@code sh} and {@code dd} can fill the disk. */
  public static final String DEFAULT_IMAGE = "docker.io/library/busybox:1.37";

  /** The container of the launcher pod whose log is the serial console. */
  public static final String CONSOLE_CONTAINER = "guest-console-log";

  /** KubeVirt runs QEMU as this user. */
  private static final int QEMU_USER = 107;

  /** Owns block devices on most distributions, unless the runtime gives them to the pod's user. */
  private static final int DISK_GROUP = 6;

  /**
   * The guest's PVC.
   *
   * @param block false for a Filesystem PVC
   * @param accessMode such as {@code ReadWriteOnce}
   * @param size a quantity that leaves 5 MiB to the guest
   */
  public record Disk(String storageClass, boolean block, String accessMode, String size) {}

  public ObjectNode pvc() {
    ObjectNode pvc = manifest(ResourceKind.PERSISTENT_VOLUME_CLAIM, name);
    ObjectNode spec = pvc.putObject("spec");
    spec.put("storageClassName", disk.storageClass());
    spec.put("volumeMode", disk.block() ? "Block" : "Filesystem");
    spec.putArray("accessModes").add(disk.accessMode());
    spec.putObject("resources").putObject("requests").put("storage", disk.size());
    return pvc;
  }

  public String fillPodName() {
    return name + "-fill";
  }

  /**
   * The pod that writes the guest to the PVC. It meets the Pod Security Standard {@code
   * restricted}.
   *
   * @param assignsUsers true on OpenShift, which admits only the users that it assigns
   */
  public ObjectNode fillPod(String image, boolean assignsUsers) {
    ObjectNode pod = manifest(ResourceKind.POD, fillPodName());
    ObjectNode spec = pod.putObject("spec").put("restartPolicy", "Never");
    spec.put("automountServiceAccountToken", false).put("enableServiceLinks", false);
    spec.put("terminationGracePeriodSeconds", 1);
    // A local volume is created where its first pod runs, and the VM must be able to follow.
    spec.putObject("nodeSelector").put("kubevirt.io/schedulable", "true");
    ObjectNode user = spec.putObject("securityContext").put("runAsNonRoot", true);
    user.putObject("seccompProfile").put("type", "RuntimeDefault");
    if (!assignsUsers) {
      user.put("runAsUser", QEMU_USER).put("runAsGroup", QEMU_USER).put("fsGroup", QEMU_USER);
      user.putArray("supplementalGroups").add(DISK_GROUP);
    }
    ObjectNode container = spec.putArray("containers").addObject();
    container.put("name", "fill").put("image", image);
    container.putArray("command").add("/bin/sh").add("-c");
    container.withArray("/command").add(fillScript(disk.block() ? "/disk" : "/disk/disk.img"));
    container.put("terminationMessagePolicy", "FallbackToLogsOnError");
    container
        .putArray(disk.block() ? "volumeDevices" : "volumeMounts")
        .addObject()
        .put("name", "disk")
        .put(disk.block() ? "devicePath" : "mountPath", "/disk");
    ObjectNode resources = container.putObject("resources");
    resources.putObject("requests").put("cpu", "100m").put("memory", "32Mi");
    resources.putObject("limits").put("cpu", "1").put("memory", "64Mi");
    ObjectNode rights = container.putObject("securityContext");
    rights.put("allowPrivilegeEscalation", false).put("readOnlyRootFilesystem", true);
    rights.putObject("capabilities").putArray("drop").add("ALL");
    volume(spec);
    return pod;
  }

  /** Clears the ring first, because a new volume of a thick pool can hold old data. */
  static String fillScript(String file) {
    StringBuilder octal = new StringBuilder();
    for (byte one : BootSector.bytes()) {
      octal.append("\\%03o".formatted(one & 0xff));
    }
    return "dd if=/dev/zero of=%s bs=1048576 count=%d && printf '%s' | dd of=%1$s conv=notrunc,fsync"
        .formatted(file, BootSector.DISK_MIB, octal);
  }

  /** The VM. It has no network interface, and starts when it is created. */
  public ObjectNode vm() {
    ObjectNode vm = manifest(ResourceKind.VIRTUAL_MACHINE, name);
    ObjectNode template = vm.putObject("spec").put("runStrategy", "Always").putObject("template");
    labels.forEach(template.putObject("metadata").putObject("labels")::put);
    ObjectNode spec = template.putObject("spec").put("terminationGracePeriodSeconds", 120);
    ObjectNode domain = spec.putObject("domain");
    domain.putObject("memory").put("guest", "64Mi");
    ObjectNode devices = domain.putObject("devices").put("logSerialConsole", true);
    devices.put("autoattachGraphicsDevice", false).put("autoattachMemBalloon", false);
    devices.put("autoattachPodInterface", false);
    // By default KubeVirt pauses the VM at an I/O error, and the guest could not report it.
    ObjectNode drive = devices.putArray("disks").addObject().put("name", "disk");
    drive.put("errorPolicy", "report").putObject("disk").put("bus", "virtio");
    volume(spec);
    return vm;
  }

  private void volume(ObjectNode spec) {
    ObjectNode volume = spec.putArray("volumes").addObject().put("name", "disk");
    volume.putObject("persistentVolumeClaim").put("claimName", name);
  }

  private ObjectNode manifest(ResourceKind kind, String object) {
    ObjectNode manifest = JsonNodeFactory.instance.objectNode();
    manifest.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    labels.forEach(manifest.putObject("metadata").put("name", object).putObject("labels")::put);
    return manifest;
  }
}
