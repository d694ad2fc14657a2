package io.siterecovery.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.operator.core.Disk;
import io.siterecovery.operator.core.NodeStep;
import io.siterecovery.operator.core.TestVolumes;
import io.siterecovery.operator.core.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads a kubelet's directory with the real programs. */
@EnabledOnOs(OS.LINUX)
@Tag("drbd-operator")
class NodeReaderIT {

  private final LocalCommands local = new LocalCommands(Duration.ofMinutes(1));
  private final List<Path> mounts = new ArrayList<>();
  private final Shell shell = new Shell(this::run);

  @TempDir Path kubelet;

  @Test
  void the_image_is_found_where_the_volumes_plugin_mounts_it() throws IOException {
    Path csi = directory("volumes/kubernetes.io~csi/pv-a/mount").resolve("disk.img");
    Path nfs = directory("volumes/kubernetes.io~nfs/pv-b").resolve("disk.img");
    assertThat(reader("Filesystem").disk("pv-a")).as("after a reboot").isEqualTo(new Disk.Absent());
    mounts.add(directory("volumes/kubernetes.io~csi/pv-a/mount"));
    mounts.add(directory("volumes/kubernetes.io~nfs/pv-b"));
    assertThat(reader("Filesystem").disk("pv-a")).isEqualTo(new Disk.NoImage(csi.toString()));
    assertThat(reader("Filesystem").disk("pv-b")).isEqualTo(new Disk.NoImage(nfs.toString()));
    assertThat(reader("Filesystem").disk("pv-c")).isEqualTo(new Disk.Absent());
  }

  @Test
  void a_symbolic_link_is_no_image() throws IOException {
    Path image = directory("volumes/kubernetes.io~csi/pv-a/mount").resolve("disk.img");
    mounts.add(directory("volumes/kubernetes.io~csi/pv-a/mount"));
    Files.createSymbolicLink(image, Files.writeString(kubelet.resolve("other"), "data"));
    assertThat(reader("Filesystem").disk("pv-a")).isInstanceOf(Disk.NoImage.class);
  }

  @ParameterizedTest
  @CsvSource({
    "kubernetes.io~csi,kubernetes.io/csi/volumeDevices/pv-data/dev",
    "kubernetes.io~local-volume,kubernetes.io~local-volume/volumeDevices/pv-data",
    "kubernetes.io~iscsi,kubernetes.io/iscsi/volumeDevices/iface-default/10.0.0.9:3260-iqn.2026-01.example:db-lun-0",
    "kubernetes.io~fc,kubernetes.io/fc/volumeDevices/50060e801049cfd1-lun-0"
  })
  void after_a_reboot_a_disk_is_used_only_once_the_kubelet_has_mapped_it_again(
      String plugin, String global) throws IOException {
    link(directory("volumeDevices/" + plugin).resolve("pv-data"), "/dev/zero");
    assertThat(reader("Block").disk("pv-data")).isEqualTo(new Disk.Absent());
    Path mounted = mount(global, "/dev/null");
    link(directory("volumeDevices/" + plugin).resolve("pv-data"), "/dev/null");
    assertThat(reader("Block").disk("pv-data"))
        .isEqualTo(new Disk.Device(mounted.toString(), 4096));
  }

  @Test
  void an_old_link_to_what_is_now_the_metadata_is_no_data_disk() throws IOException {
    Path links = directory("volumeDevices/kubernetes.io~fc");
    link(links.resolve("pv-data"), "/dev/zero");
    link(links.resolve("pv-metadata"), "/dev/zero");
    mount("kubernetes.io/fc/volumeDevices/50060e801049cfd1-lun-1", "/dev/zero");
    assertThat(reader("Block").disk("pv-data")).isEqualTo(new Disk.Absent());
  }

  private Path mount(String global, String device) throws IOException {
    Path file =
        Files.createDirectories(kubelet.resolve("plugins").resolve(global)).resolve("holder-1");
    link(file, device);
    mounts.add(file);
    return file;
  }

  private static void link(Path link, String device) throws IOException {
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, Path.of(device));
  }

  /** Only root can mount or make block devices, so links to character devices stand for both. */
  private NodeCommands.Result run(List<String> command) throws IOException {
    if (command.getFirst().equals("blockdev")) {
      return new NodeCommands.Result(0, "4096", "");
    }
    var result = local.run(command.stream().map(word -> word.equals("b") ? "c" : word).toList());
    if (!command.getLast().equals("/proc/self/mountinfo")) {
      return result;
    }
    String added =
        mounts.stream()
            .map("90 30 0:5 /sdb %s rw master:2 - devtmpfs udev rw\n"::formatted)
            .collect(Collectors.joining());
    return new NodeCommands.Result(0, result.output() + added, "");
  }

  @Test
  void the_secret_is_read_from_the_holder_pod() throws IOException {
    assertThat(reader("Block").secret()).isEmpty();
    Files.writeString(
        directory("volumes/kubernetes.io~secret/peer").resolve("sharedSecret"), "abc");
    assertThat(reader("Block").secret()).contains("abc");
  }

  @Test
  void a_blank_device_differs_from_an_unreadable_one_with_old_and_new_tools() {
    assertThat(exitingWith(1).stamp("device")).isEmpty();
    assertThat(exitingWith(255).stamp("device")).isEmpty();
    assertThatThrownBy(() -> exitingWith(20).stamp("device"))
        .hasMessageStartingWith("cannot read DRBD's metadata");
  }

  private NodeReader exitingWith(int code) {
    return reader(new Shell(_ -> new NodeCommands.Result(code, "", "")), "Block");
  }

  @Test
  void a_failure_names_the_program_and_its_errors_but_no_argument() {
    var step =
        new NodeStep.Run(
            "connect",
            List.of(List.of("sh", "-c", "echo refused >&2; exit 10", "the-secret")),
            true);
    assertThatThrownBy(() -> shell.perform(step))
        .hasMessage("cannot connect: sh exited with 10: refused");
  }

  @Test
  void a_program_that_hangs_is_given_up() {
    assertThatThrownBy(() -> new LocalCommands(Duration.ZERO).run(List.of("sleep", "600")))
        .hasMessage("sleep did not end within 0 s");
  }

  private Path directory(String path) throws IOException {
    return Files.createDirectories(kubelet.resolve("pods/holder-1").resolve(path));
  }

  private NodeReader reader(String mode) {
    return reader(shell, mode);
  }

  private NodeReader reader(Shell shell, String mode) {
    Volume volume = TestVolumes.of(TestVolumes.source(mode, false));
    return new NodeReader(
        shell, kubelet.toString(), volume, TestVolumes.placement(volume), Optional.empty());
  }
}
