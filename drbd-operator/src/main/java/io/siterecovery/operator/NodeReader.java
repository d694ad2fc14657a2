package io.siterecovery.operator;

import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.operator.NodeCommands.Result;
import io.siterecovery.operator.core.Disk;
import io.siterecovery.operator.core.NodeFacts;
import io.siterecovery.operator.core.Placement;
import io.siterecovery.operator.core.Replica;
import io.siterecovery.operator.core.ReplicaCommands;
import io.siterecovery.operator.core.ReplicaManifests;
import io.siterecovery.operator.core.Volume;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds a holder pod's disks and secret in the kubelet's directory, for one decision. */
final class NodeReader implements NodeFacts {

  private static final String IMAGE = "/disk.img";
  private static final String DEVICES = "/volumeDevices/";

  /** The index of the mount point in a line of mountinfo. */
  private static final int MOUNT_POINT = 4;

  private final Shell shell;
  private final String pod;
  private final Volume volume;
  private final Placement placement;
  private final Optional<Replica> replica;
  private final Map<String, Disk> disks = new HashMap<>();
  private @Nullable List<String> mounts;

  NodeReader(
      Shell shell,
      String kubeletDir,
      Volume volume,
      Placement placement,
      Optional<Replica> replica) {
    this.shell = shell;
    this.pod = kubeletDir + "/pods/" + placement.holderUid();
    this.volume = volume;
    this.placement = placement;
    this.replica = replica;
  }

  @Override
  public Optional<Replica> replica() {
    return replica;
  }

  @Override
  public Disk disk(String name) {
    return disks.computeIfAbsent(name, volume.isFilesystem() ? this::image : this::device);
  }

  /**
   * The kubelet bind-mounts each device for each pod, and mounts end with the boot. The link in the
   * pod's own directory does not: it may name a {@code /dev/sdb} that is now another disk.
   */
  private Disk device(String name) {
    String uid = "/" + placement.holderUid();
    String csi = DEVICES + name + "/dev" + uid;
    String local = DEVICES + name + uid;
    return mounts().stream()
        .filter(path -> path.endsWith(csi) || path.endsWith(local))
        .findFirst()
        .or(() -> byLink(name))
        .<Disk>map(path ->
            new Disk.Device(
                path,
                Long.parseLong(
                    shell.output(
                        "read the disk's size", List.of("blockdev", "--getsize64", path)))))
        .orElseGet(Disk.Absent::new);
  }

  /**
   * The in-tree iSCSI and Fibre Channel plugins name a mount after its LUN. The link says which of
   * the pod's mounts is meant, unless the link of its other disk leads there too.
   */
  private Optional<String> byLink(String name) {
    List<String> luns =
        mounts().stream()
            .filter(path -> path.contains("/iscsi" + DEVICES) || path.contains("/fc" + DEVICES))
            .toList();
    if (luns.isEmpty()) {
      return Optional.empty();
    }
    String other =
        name.equals(placement.backingVolume())
            ? placement.metadataVolume()
            : placement.backingVolume();
    Optional<String> number = linked(name).filter(own -> !linked(other).equals(Optional.of(own)));
    return number.flatMap(
        _ -> luns.stream().filter(lun -> numberOf(lun).equals(number)).findFirst());
  }

  private Optional<String> linked(String name) {
    return find("-L", pod + "/volumeDevices", name, "b").flatMap(this::numberOf);
  }

  private Optional<String> numberOf(String device) {
    return firstLine(List.of("stat", "-L", "-c", "%t:%T", device));
  }

  /** The mount points that belong to the holder pod. */
  private List<String> mounts() {
    if (mounts == null) {
      String uid = "/" + placement.holderUid();
      mounts =
          shell
              .output("list the mounts", List.of("cat", "/proc/self/mountinfo"))
              .lines()
              .map(line -> line.split(" ", MOUNT_POINT + 2)[MOUNT_POINT])
              .filter(path -> path.endsWith(uid) || path.startsWith(pod + "/"))
              .toList();
    }
    return mounts;
  }

  /** A tenant can write to the file system, so a symbolic link must never count as the image. */
  private Disk image(String name) {
    Optional<String> directory = find("-P", pod + "/volumes", name, "d");
    if (directory.isEmpty()) {
      return new Disk.Absent();
    }
    boolean isCsi = directory.get().contains("/kubernetes.io~csi/");
    String root = directory.get() + (isCsi ? "/mount" : "");
    String path = root + IMAGE;
    Optional<String> size =
        firstLine(List.of("find", path, "-maxdepth", "0", "-type", "f", "-printf", "%s"));
    if (size.isEmpty()) {
      // After a reboot the directory is there before its file system is.
      boolean isMounted =
          mounts().contains(root)
              || firstLine(List.of("find", root, "-maxdepth", "0", "-type", "l")).isPresent();
      return isMounted ? new Disk.NoImage(path) : new Disk.Absent();
    }
    List<String> list =
        List.of(
            "losetup", "--noheadings", "--raw", "--output=NAME,BACK-FILE", "--associated", path);
    // The kernel names the file that it has open, also if the path was replaced meanwhile.
    Optional<String> loop =
        shell
            .output("list the loop devices", list)
            .lines()
            .filter(line -> line.endsWith(IMAGE))
            .map(line -> line.substring(0, line.indexOf(' ')))
            .findFirst();
    return new Disk.Image(path, Long.parseLong(size.get()), loop);
  }

  @Override
  public Optional<String> stamp(String device) {
    List<String> command = new ReplicaCommands(volume, placement).readStamp(device);
    String purpose = "read DRBD's metadata";
    Result result = shell.run(purpose, command);
    if (result.exitCode() == 0) {
      return result.output().lines().findFirst();
    }
    // drbdmeta has read the device and found no valid metadata: 1 in 9.22, 255 in 9.34.
    if (result.exitCode() == 1 || result.exitCode() == 255) {
      return Optional.empty();
    }
    throw Shell.failure(purpose, command, result);
  }

  @Override
  public Optional<String> secret() {
    String path =
        "%s/volumes/kubernetes.io~secret/%s/%s"
            .formatted(pod, ReplicaManifests.SECRET_VOLUME, DrbdVolumeSpec.SECRET_KEY);
    return firstLine(List.of("head", "-c", "64", path));
  }

  /** The kubelet names a volume after its PV, in a directory for its plugin. */
  private Optional<String> find(String links, String root, String name, String type) {
    return firstLine(
        List.of(
            "find", links, root, "-mindepth", "2", "-maxdepth", "2", "-name", name, "-type", type));
  }

  /** A missing file is an error for these commands, and no output for us. */
  private Optional<String> firstLine(List<String> command) {
    return shell.run("read the kubelet's directory", command).output().lines().findFirst();
  }
}
