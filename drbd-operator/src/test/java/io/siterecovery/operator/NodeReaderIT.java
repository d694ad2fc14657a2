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
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Reads a kubelet's directory with the real programs. */
@EnabledOnOs(OS.LINUX)
class NodeReaderIT {

    private final Shell shell = new Shell(new LocalCommands(Duration.ofMinutes(1)));

    @TempDir Path kubelet;

    @Test
    void the_image_is_found_where_the_volumes_plugin_mounts_it() throws IOException {
        Path csi = directory("volumes/kubernetes.io~csi/pv-a/mount").resolve("disk.img");
        Path nfs = directory("volumes/kubernetes.io~nfs/pv-b").resolve("disk.img");
        assertThat(reader("Filesystem").disk("pv-a")).isEqualTo(new Disk.NoImage(csi.toString()));
        assertThat(reader("Filesystem").disk("pv-b")).isEqualTo(new Disk.NoImage(nfs.toString()));
        assertThat(reader("Filesystem").disk("pv-c")).isEqualTo(new Disk.Absent());
    }

    @Test
    void a_symbolic_link_is_no_image() throws IOException {
        Path image = directory("volumes/kubernetes.io~csi/pv-a/mount").resolve("disk.img");
        Files.createSymbolicLink(image, Files.writeString(kubelet.resolve("other"), "data"));
        assertThat(reader("Filesystem").disk("pv-a")).isInstanceOf(Disk.NoImage.class);
    }

    @Test
    void a_link_whose_device_is_not_back_after_a_reboot_is_no_disk() throws IOException {
        Files.createSymbolicLink(
                directory("volumeDevices/kubernetes.io~csi").resolve("pv-a"),
                Files.createFile(kubelet.resolve("published")));
        assertThat(reader("Block").disk("pv-a")).isEqualTo(new Disk.Absent());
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
