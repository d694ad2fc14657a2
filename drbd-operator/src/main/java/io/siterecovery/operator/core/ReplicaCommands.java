package io.siterecovery.operator.core;

import io.siterecovery.operator.core.NodeStep.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The commands that change a replica. They use drbdsetup, so the node needs no configuration file.
 * None of them writes to the data of a backing disk.
 */
public record ReplicaCommands(Volume volume, Placement placement) {

  Run down() {
    return run("take DRBD down", drbdsetup("down"));
  }

  /** Reads the stamp of the metadata on a device. */
  public List<String> readStamp(String device) {
    return drbdmeta(device, "read-dev-uuid");
  }

  /** With {@code excl}, dd neither replaces a file nor follows a symbolic link. */
  static Run createImage(String path, long bytes) {
    return run(
        "create disk.img",
        List.of("dd", "if=/dev/null", "of=" + path, "conv=excl,fsync", "bs=1", "seek=" + bytes));
  }

  static Run attachLoop(String path) {
    return run("set up a loop device", List.of("losetup", "--find", "--nooverlap", path));
  }

  static Run detachLoop(String path, String loop) {
    return run(
        "release a loop device", List.of("sync", path), List.of("losetup", "--detach", loop));
  }

  Run createMetadata(String device) {
    return run(
        "create DRBD's metadata",
        drbdmeta(device, "--force", "create-md", "1"),
        drbdmeta(device, "write-dev-uuid", placement.stamp()));
  }

  Run newResource() {
    return run(
        "create the DRBD resource",
        drbdsetup("new-resource", Integer.toString(volume.spec().drbdNodeId())));
  }

  Run newDevice() {
    return run("create /dev/drbd" + minor(), drbdsetup("new-minor", minor(), "0"));
  }

  /**
   * The kubelet's paths are longer than the 127 characters that DRBD accepts, so it gets links.
   * After a crash DRBD refuses the disk until its activity log is applied.
   */
  Run attach(String data, String metadata) {
    String dataLink = "/tmp/drbd" + minor() + "-data";
    String metadataLink = "/tmp/drbd" + minor() + "-metadata";
    return run(
        "attach the disk to DRBD",
        List.of("ln", "-sfn", data, dataLink),
        List.of("ln", "-sfn", metadata, metadataLink),
        drbdmeta(metadata, "apply-al"),
        List.of(
            "drbdsetup",
            "attach",
            minor(),
            dataLink,
            metadataLink,
            "flexible",
            "--on-io-error=detach"));
  }

  Run declareUpToDate() {
    return run("declare the disk up to date", drbdsetup("primary", "--force"));
  }

  Run demote() {
    return run("make the replica Secondary", drbdsetup("secondary"));
  }

  Run newPeer(Peer peer, String secret) {
    return run(
        "configure the peer",
        drbdsetup(
            "new-peer",
            peerId(),
            "--_name=" + peer.node(),
            "--protocol=" + Objects.requireNonNullElse(volume.spec().protocol(), "C"),
            "--verify-alg=crc32c",
            "--cram-hmac-alg=sha256",
            "--shared-secret=" + secret));
  }

  Run newPath(String local, Peer peer) {
    return run(
        "configure the path to the peer", drbdsetup("new-path", peerId(), local, peer.address()));
  }

  /** The bitmap stays, so the same peer at a new address needs no full sync. */
  Run deletePeer(int id) {
    return run("remove the former peer", drbdsetup("del-peer", Integer.toString(id)));
  }

  /** DRBD's defaults suit a LAN: a ping timeout of 0.5 s, and 50 KiB of a sync in flight. */
  Run connect(String secret, SyncRates rates, boolean isStandAlone) {
    List<List<String>> commands = new ArrayList<>();
    commands.add(
        drbdsetup("net-options", peerId(), "--ping-timeout=30", "--shared-secret=" + secret));
    commands.add(
        drbdsetup(
            "peer-device-options",
            peerId(),
            "0",
            "--c-fill-target=1M",
            "--resync-rate=" + rates.min() + "M",
            "--c-min-rate=" + rates.min() + "M",
            "--c-max-rate=" + rates.max() + "M"));
    if (isStandAlone) {
      commands.add(drbdsetup("connect", peerId()));
    }
    return new Run("connect to the peer", commands, true);
  }

  private String minor() {
    return Integer.toString(placement.port());
  }

  private String peerId() {
    return Integer.toString(1 - volume.spec().drbdNodeId());
  }

  private List<String> drbdsetup(String command, String... arguments) {
    return join(List.of("drbdsetup", command, placement.resource()), arguments);
  }

  private List<String> drbdmeta(String device, String... arguments) {
    return join(List.of("drbdmeta", minor(), "v09", device, "flex-external"), arguments);
  }

  private static List<String> join(List<String> first, String... rest) {
    return Stream.concat(first.stream(), Stream.of(rest)).toList();
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  private static Run run(String purpose, List<String>... commands) {
    return new Run(purpose, List.of(commands), false);
  }
}
