package io.siterecovery.operator.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A node with one replica. It fails the test at each command that DRBD refuses or that harms. */
final class PaperNode implements NodeFacts {

  static final String SECRET = "0123456789abcdef0123456789abcdef";

  final List<String> log = new ArrayList<>();
  final Map<String, Long> sizes = new HashMap<>();
  final Set<String> loops = new HashSet<>();
  boolean mounted = true;
  boolean hasData = true;
  Optional<String> secret = Optional.of(SECRET);

  // The metadata.
  Optional<String> stamp = Optional.empty();
  String diskOnMetadata = "Inconsistent";
  private boolean clean = true;

  // The kernel.
  boolean exists;
  boolean open;
  boolean promoted;
  String disk = "";
  String connection = "";
  String path = "";
  private String peer = "";

  private final boolean isFilesystem;

  PaperNode(String mode) {
    isFilesystem = mode.equals("Filesystem");
  }

  void reboot() {
    down();
    loops.clear();
    clean = false;
  }

  @Override
  public Optional<Replica> replica() {
    List<String> lines = new ArrayList<>();
    if (exists) {
      lines.add("resource name:r role:" + (open || promoted ? "Primary" : "Secondary"));
    }
    if (!peer.isEmpty()) {
      lines.add("connection name:r %s connection:%s".formatted(peer, connection));
    }
    if (!disk.isEmpty()) {
      lines.add(
          "device name:r volume:0 minor:7000 disk:%s open:%s".formatted(disk, open ? "yes" : "no"));
    }
    if (!path.isEmpty()) {
      lines.add("path name:r %s %s established:no".formatted(peer, path));
    }
    lines.add("-");
    String dump = "exists " + String.join("\nexists ", lines) + "\n";
    return Optional.ofNullable(Replica.parse(dump).orElseThrow().get("r"));
  }

  @Override
  public Disk disk(String volume) {
    if (!mounted || (!hasData && volume.equals("pv-data"))) {
      return new Disk.Absent();
    }
    if (!isFilesystem) {
      return new Disk.Device(volume, sizes.getOrDefault(volume, TestVolumes.SIZE));
    }
    Long size = sizes.get(volume);
    return size == null
        ? new Disk.NoImage(volume)
        : new Disk.Image(volume, size, Optional.of(volume).filter(loops::contains));
  }

  @Override
  public Optional<String> stamp(String device) {
    return stamp;
  }

  @Override
  public Optional<String> secret() {
    return secret;
  }

  void run(List<String> command) {
    log.add(String.join(" ", command));
    String last = command.getLast();
    switch (command.getFirst()) {
      case "dd" ->
          assertThat(
                  sizes.put(
                      command.get(2).substring("of=".length()),
                      Long.parseLong(last.substring("seek=".length()))))
              .isNull();
      case "losetup" -> {
        assertThat(isAttached()).isFalse();
        assertThat(command.contains("--detach") ? loops.remove(last) : loops.add(last)).isTrue();
      }
      case "drbdmeta" -> drbdmeta(command, last);
      case "drbdsetup" -> drbdsetup(command, last);
      default -> assertThat(command.getFirst()).isIn("ln", "sync");
    }
  }

  private void drbdmeta(List<String> command, String last) {
    assertThat(isAttached()).isFalse();
    assertThat(command.get(3)).isEqualTo("pv-metadata");
    if (command.contains("create-md")) {
      stamp = Optional.of("0000000000000000");
      diskOnMetadata = "Inconsistent";
    } else if (command.contains("write-dev-uuid")) {
      stamp = Optional.of(last);
    }
    clean = true;
  }

  private void drbdsetup(List<String> command, String last) {
    String verb = command.get(1);
    assertThat(exists).as(verb).isNotEqualTo(verb.equals("new-resource"));
    switch (verb) {
      case "new-resource" -> exists = true;
      case "new-minor" -> {
        assertThat(disk).isEmpty();
        disk = "Diskless";
      }
      case "attach" -> {
        assertThat(disk).isEqualTo("Diskless");
        assertThat(clean && (!isFilesystem || loops.size() == 2)).isTrue();
        disk = diskOnMetadata;
      }
      case "primary" -> {
        assertThat(peer).isEmpty();
        promoted = true;
        disk = "UpToDate";
        diskOnMetadata = disk;
      }
      case "secondary" -> {
        assertThat(open).isFalse();
        promoted = false;
      }
      case "new-peer" -> {
        assertThat(peer).isEmpty();
        peer =
            "peer-node-id:%s conn-name:%s"
                .formatted(command.get(3), command.get(4).substring("--_name=".length()));
        connection = "StandAlone";
      }
      case "new-path" -> {
        assertThat(path).isEmpty();
        path = "local:%s peer:%s".formatted(command.get(4), last);
      }
      case "connect" -> {
        assertThat(path).isNotEmpty();
        assertThat(connection).isEqualTo("StandAlone");
        connection = "Connecting";
      }
      case "del-peer" -> deletePeer();
      case "down" -> {
        assertThat(open).isFalse();
        down();
      }
      default -> {
        assertThat(verb).isIn("net-options", "peer-device-options");
        assertThat(peer).isNotEmpty();
      }
    }
  }

  private boolean isAttached() {
    return !disk.isEmpty() && !disk.equals("Diskless");
  }

  private void deletePeer() {
    peer = "";
    path = "";
    connection = "";
  }

  private void down() {
    deletePeer();
    exists = false;
    open = false;
    promoted = false;
    disk = "";
  }
}
