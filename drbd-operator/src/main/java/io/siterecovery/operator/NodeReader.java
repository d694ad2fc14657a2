package io.siterecovery.operator;

import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.operator.NodeCommands.Result;
import io.siterecovery.operator.core.Commands;
import io.siterecovery.operator.core.Disk;
import io.siterecovery.operator.core.Manifests;
import io.siterecovery.operator.core.NodeFacts;
import io.siterecovery.operator.core.Placement;
import io.siterecovery.operator.core.Replica;
import io.siterecovery.operator.core.Volume;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds a holder pod's disks and secret in the kubelet's directory, for one decision. */
final class NodeReader implements NodeFacts {

    private static final String IMAGE = "/disk.img";

    private final Shell shell;
    private final String pod;
    private final Volume volume;
    private final Placement placement;
    private final Optional<Replica> replica;
    private final Map<String, Disk> disks = new HashMap<>();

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

    /** After a reboot the link exists before its device does. */
    private Disk device(String name) {
        return find("-L", pod + "/volumeDevices", name, "b")
                .<Disk>map(
                        path ->
                                new Disk.Device(
                                        path,
                                        Long.parseLong(
                                                shell.output(
                                                        "read the disk's size",
                                                        List.of("blockdev", "--getsize64", path)))))
                .orElseGet(Disk.Absent::new);
    }

    /** A tenant can write to the file system, so a symbolic link must never count as the image. */
    private Disk image(String name) {
        Optional<String> directory = find("-P", pod + "/volumes", name, "d");
        if (directory.isEmpty()) {
            return new Disk.Absent();
        }
        boolean isCsi = directory.get().contains("/kubernetes.io~csi/");
        String path = directory.get() + (isCsi ? "/mount" : "") + IMAGE;
        Optional<String> size =
                firstLine(List.of("find", path, "-maxdepth", "0", "-type", "f", "-printf", "%s"));
        if (size.isEmpty()) {
            return new Disk.NoImage(path);
        }
        List<String> list =
                List.of(
                        "losetup",
                        "--noheadings",
                        "--raw",
                        "--output=NAME,BACK-FILE",
                        "--associated",
                        path);
        // The kernel names the file that it has open, also if the path was replaced meanwhile.
        Optional<String> loop =
                shell.output("list the loop devices", list)
                        .lines()
                        .filter(line -> line.endsWith(IMAGE))
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .findFirst();
        return new Disk.Image(path, Long.parseLong(size.get()), loop);
    }

    @Override
    public Optional<String> stamp(String device) {
        List<String> command = new Commands(volume, placement).readStamp(device);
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
                        .formatted(pod, Manifests.SECRET_VOLUME, DrbdVolumeSpec.SECRET_KEY);
        return firstLine(List.of("head", "-c", "64", path));
    }

    /** The kubelet names a volume after its PV, in a directory for its plugin. */
    private Optional<String> find(String links, String root, String name, String type) {
        return firstLine(
                List.of(
                        "find",
                        links,
                        root,
                        "-mindepth",
                        "2",
                        "-maxdepth",
                        "2",
                        "-name",
                        name,
                        "-type",
                        type));
    }

    /** A missing file is an error for these commands, and no output for us. */
    private Optional<String> firstLine(List<String> command) {
        return shell.run("read the kubelet's directory", command).output().lines().findFirst();
    }
}
