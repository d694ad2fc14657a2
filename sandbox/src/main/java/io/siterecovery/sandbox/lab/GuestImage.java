package io.siterecovery.sandbox.lab;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/**
 * A snapshot of a guest that has just booted and loaded DRBD. Switching a node on resumes it, which
 * costs a fraction of an emulated boot.
 */
final class GuestImage {

  static final String SNAPSHOT = "snapshot";

  private final Path folder;
  private final String secret = UUID.randomUUID().toString();
  private final Set<String> bootIds = ConcurrentHashMap.newKeySet();
  private final String versions;

  /** Boots the user's kernel once. */
  GuestImage(LabFiles files, Path folder, Network network)
      throws IOException, InterruptedException {
    requireQemu();
    this.folder = folder;
    Files.copy(files.kernel(), folder.resolve("vmlinuz"));
    Files.write(folder.resolve("initramfs"), Initramfs.of(files, secret));
    Path disk = new SiteDisk(folder.resolve("image.disk")).file();
    try (Network.Port port = network.plug("image", 0);
        var qemu = new Qemu(folder, "image", disk, port.tcpPort())) {
      int shellPort = qemu.awaitShellPort();
      awaitBoot(qemu, folder.resolve("image.console"));
      try (Shell shell = shell(shellPort)) {
        versions =
            String.join(
                " ",
                shell
                    .run(
                        "read -r _ v _ </proc/drbd; echo \"DRBD $v, drbd-utils $(drbdadm --version"
                            + " | sed -n s/^DRBDADM_VERSION=//p), Linux $(uname -r)\"")
                    .stdout());
      }
      qemu.ask("migrate_set_parameter max-bandwidth 10G");
      qemu.ask("migrate \"exec:cat >%s\"".formatted(SNAPSHOT));
      if (!qemu.ask("info migrate").contains("completed")) {
        throw new IOException("QEMU did not save the guest; see " + folder.resolve("image.log"));
      }
    }
  }

  /** As in {@code DRBD 9.3.3, drbd-utils 9.34.0, Linux 6.1.0-59-amd64}. */
  String versions() {
    return versions;
  }

  Qemu resume(String node, SiteDisk disk, Network.Port port) throws IOException {
    return new Qemu(folder, node, disk.file(), port.tcpPort(), "-incoming", "exec:cat " + SNAPSHOT);
  }

  Shell shell(int port) throws IOException {
    return new Shell(port, secret);
  }

  /** Guests with the same random numbers would make the same UUIDs, and miss a split brain. */
  void requireOwnRandomness(String bootId) {
    if (!bootIds.add(bootId)) {
      throw new LabFailure(
          "two guests drew the same random numbers. Use a kernel with CONFIG_VMGENID=y");
    }
  }

  private static void requireQemu() {
    if (Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .noneMatch(folder -> Files.isExecutable(Path.of(folder, Qemu.PROGRAM)))) {
      throw new LabFailure(
          Qemu.PROGRAM
              + " is not on the PATH. Install QEMU (Debian: apt-get install qemu-system-x86)");
    }
  }

  private static void awaitBoot(Qemu qemu, Path console) {
    try {
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .atMost(Shell.TIMEOUT)
          .failFast(() -> !qemu.isAlive() || shows(console, "lab: failed"))
          .until(() -> shows(console, "lab: ready"));
    } catch (ConditionTimeoutException | TerminalFailureException _) {
      throw new LabFailure(
          "the guest did not boot with DRBD. Check that the modules were built for the kernel; see "
              + console);
    }
  }

  private static boolean shows(Path console, String text) throws IOException {
    return Files.exists(console) && Files.readString(console, ISO_8859_1).contains(text);
  }
}
