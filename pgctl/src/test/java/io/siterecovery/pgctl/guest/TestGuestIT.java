package io.siterecovery.pgctl.guest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.siterecovery.pgctl.guest.GuestLog.Start;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the fill script with a real shell, and the guest in QEMU with KubeVirt's machine type. */
@Tag("deployment-verify")
class TestGuestIT {

  private static final int DEADLINE_SECONDS = 120;
  private static final String DISK = "disk.img";

  @TempDir Path folder;

  @BeforeEach
  void fillADiskThatHoldsOldData() throws Exception {
    byte[] old = new byte[BootSector.DISK_MIB << 20];
    Arrays.fill(old, (byte) 0x5a);
    Files.write(folder.resolve(DISK), old);
    assertThat(shell(TestGuest.fillScript(DISK))).isZero();
  }

  @Test
  void the_bytes_of_the_listing_are_what_its_instructions_assemble_to() throws Exception {
    assumeTrue(shell("echo .code16 | as --32 -o probe.o") == 0, "no assembler for x86");
    Files.writeString(folder.resolve("guest.s"), BootSector.listing() + ".org 510\n.word 0xaa55\n");

    assertThat(
            shell(
                "as --32 guest.s -o guest.o && ld -m elf_i386 -Ttext 0x7c00"
                    + " --oformat binary guest.o -o guest.img"))
        .isZero();

    assertThat(folder.resolve("guest.img")).hasBinaryContent(BootSector.bytes());
    assertThat(Files.readAllBytes(folder.resolve(DISK))).startsWith(BootSector.bytes());
  }

  @Test
  void the_guest_stops_at_the_power_button_and_finds_its_last_write_again() throws Exception {
    GuestLog first = boot(DISK, log -> log.lastWrite() >= 2);
    GuestLog second = boot(DISK, GuestLog::hasWritten);

    assertThat(first.start()).contains(new Start(0, 0));
    assertThat(second.start()).contains(new Start(first.lastWrite(), 0));
  }

  @Test
  void the_guest_counts_the_holes_in_a_ring_that_has_wrapped() throws Exception {
    try (var disk = new RandomAccessFile(folder.resolve(DISK).toFile(), "rw")) {
      for (int write = 1; write <= 70_000; write++) {
        if (write != 69_000 && write != 69_999) {
          disk.seek((1 << 20) + (write % 1024) * 4096L);
          disk.writeInt(Integer.reverseBytes(write));
        }
      }
    }

    assertThat(boot(DISK, GuestLog::hasWritten).start()).contains(new Start(70_000, 2));
  }

  @Test
  void a_failed_write_is_reported_and_repeated() throws Exception {
    GuestLog failing = boot(failingOnce("write_aio"), log -> log.lastWrite() >= 2);

    assertThat(failing.failedWrites()).isEqualTo(1);
    assertThat(boot(DISK, GuestLog::hasWritten).start())
        .contains(new Start(failing.lastWrite(), 0));
  }

  @Test
  void a_guest_that_cannot_read_its_ring_reports_it_and_writes_nothing() throws Exception {
    GuestLog log = boot(failingOnce("read_aio"), _ -> false);

    assertThat(log.unreadable()).isTrue();
    assertThat(log.start()).isEmpty();
  }

  /** The disk, with one I/O error in the slot of the first write. */
  private String failingOnce(String event) throws IOException {
    Files.writeString(
        folder.resolve("errors"),
        "[inject-error]\nevent = \"%s\"\nerrno = \"5\"\nsector = \"2056\"\nonce = \"on\"\n"
            .formatted(event));
    return "blkdebug:errors:" + DISK;
  }

  /** Presses the power button when the log is as wanted, and reads on until QEMU exits. */
  private GuestLog boot(String disk, Predicate<GuestLog> enough) throws Exception {
    assumeTrue(shell("command -v qemu-system-x86_64") == 0, "QEMU is not installed");
    Process qemu =
        start(
            "exec qemu-system-x86_64 -machine q35 -m 64 -nodefaults -display none"
                + " -serial stdio -qmp unix:qmp,server=on,wait=off -device virtio-blk-pci,drive=d"
                + " -drive if=none,id=d,format=raw,werror=report,rerror=report,file="
                + disk);
    CompletableFuture.delayedExecutor(DEADLINE_SECONDS, TimeUnit.SECONDS)
        .execute(qemu::destroyForcibly);
    GuestLog log = GuestLog.EMPTY;
    try (BufferedReader console = qemu.inputReader(UTF_8);
        SocketChannel monitor = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      for (String line = console.readLine(); line != null; line = console.readLine()) {
        log = log.with(line);
        if (enough.test(log) && !monitor.isConnected()) {
          monitor.connect(UnixDomainSocketAddress.of(folder.resolve("qmp")));
          String commands = "{\"execute\":\"qmp_capabilities\"}{\"execute\":\"system_powerdown\"}";
          monitor.write(ByteBuffer.wrap(commands.getBytes(UTF_8)));
        }
      }
      assertThat(qemu.waitFor()).as("the guest powers off: %s", log).isZero();
    } finally {
      qemu.destroyForcibly();
    }
    return log;
  }

  private int shell(String script) throws Exception {
    return start(script).waitFor();
  }

  private Process start(String script) throws IOException {
    return new ProcessBuilder("sh", "-c", script)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .start();
  }
}
