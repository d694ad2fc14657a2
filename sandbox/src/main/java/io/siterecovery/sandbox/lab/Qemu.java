package io.siterecovery.sandbox.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** One run of QEMU, with its monitor on stdin and stdout. It cannot outlive this process. */
final class Qemu implements AutoCloseable {

  static final String PROGRAM = "qemu-system-x86_64";

  private static final String PROMPT = "(qemu) ";
  private static final Pattern FORWARDED =
      Pattern.compile("HOST_FORWARD\\]\\s+\\d+\\s+127\\.0\\.0\\.1\\s+(\\d+)");

  /** However this process ends, the pipe to stdin closes, and the monitor is told to quit. */
  private static final String LIFELINE =
      "exec \"$@\" < <(exec 2>/dev/null; cat; printf '\\nquit\\n')";

  private final Process process;
  private final Path errors;

  /**
   * @param folder the lab's, which has {@code vmlinuz} and {@code initramfs}
   * @param name of the logs
   * @param switchPort of the replication network on loopback
   * @param more arguments
   */
  Qemu(Path folder, String name, Path disk, int switchPort, String... more) throws IOException {
    // restrict=on: a guest reaches nothing but the other guests. A new generation ID makes a
    // resumed kernel reseed its random numbers, of which DRBD makes its UUIDs. With ioeventfd,
    // a
    // guest spins on each line of its log until a busy host runs QEMU's I/O thread.
    String arguments =
        """
        -nodefaults -no-user-config -display none -no-reboot -monitor stdio
        -machine pc -accel tcg,tb-size=64 -m 320 -kernel vmlinuz -initrd initramfs
        -global virtio-pci.ioeventfd=off
        -chardev file,id=init,append=on,path=%1$s.console -serial chardev:init
        -chardev file,id=kernel,append=on,path=%1$s.console
        -device virtio-serial-pci,max_ports=1 -device virtconsole,chardev=kernel
        -drive if=none,id=disk,format=raw,cache=unsafe,file.locking=off,file=%2$s
        -device virtio-blk-pci,drive=disk
        -netdev user,id=control,restrict=on,ipv6=off,hostfwd=tcp:127.0.0.1:0-:2000
        -device virtio-net-pci,netdev=control,romfile=
        -netdev socket,id=replication,connect=127.0.0.1:%3$d
        -device virtio-net-pci,netdev=replication,romfile=
        -device vmgenid,guid=%4$s
        """
            .formatted(name, disk.getFileName(), switchPort, UUID.randomUUID());
    List<String> command = new ArrayList<>(List.of("bash", "-c", LIFELINE, "lab", PROGRAM));
    command.addAll(List.of(arguments.strip().split("\\s+")));
    // With norandmaps, the emulator translates a program once instead of at each start.
    command.add("-append");
    command.add(
        "console=hvc0 quiet panic=-1 oops=panic mitigations=off ipv6.disable=1 norandmaps"
            + " cryptomgr.notests nowatchdog no_timer_check tsc=nowatchdog init_on_alloc=0");
    command.addAll(List.of(more));
    errors = folder.resolve(name + ".log");
    process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
  }

  /** Waits for the monitor, and returns the port on loopback that leads to the guest's shell. */
  int awaitShellPort() throws IOException {
    readResponse();
    return FORWARDED
        .matcher(ask("info usernet"))
        .results()
        .map(found -> Integer.parseInt(found.group(1)))
        .findFirst()
        .orElseThrow(() -> new IOException("QEMU did not forward a port to the guest"));
  }

  /** Runs a command of the monitor. */
  String ask(String command) throws IOException {
    process.getOutputStream().write((command + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
    return readResponse();
  }

  private String readResponse() throws IOException {
    InputStream in = process.getInputStream();
    var text = new StringBuilder();
    while (text.indexOf(PROMPT, Math.max(0, text.length() - PROMPT.length())) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("QEMU ended; see " + errors);
      }
      text.append((char) next);
    }
    return text.toString();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  void onExit(Runnable action) {
    // Not in the common pool: an action that waits there keeps close() from seeing an exit.
    var _ = process.onExit().thenRunAsync(action, Thread::startVirtualThread);
  }

  /** Cuts the power. The disk keeps what it has acknowledged. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
