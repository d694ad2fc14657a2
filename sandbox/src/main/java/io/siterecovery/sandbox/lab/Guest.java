package io.siterecovery.sandbox.lab;

import io.siterecovery.sandbox.players.DrbdHosts.Output;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** A node from when it is switched on until it loses power. */
final class Guest implements AutoCloseable {

  static final Output OFF = new Output(20, List.of(), List.of("the node is off"));

  final KernelView view = new KernelView();

  private final GuestImage image;
  private final Network.Port cable;
  private final Qemu qemu;
  private final AtomicBoolean unplugged = new AtomicBoolean();
  private final int shellPort;

  /**
   * Returns when the guest is in the network.
   *
   * @param changed is told the name of each resource that changes
   */
  Guest(GuestImage image, Network network, Node node, Consumer<String> changed) throws IOException {
    this.image = image;
    cable = network.plug(node.name(), node.number());
    qemu = image.resume(node.name(), node.disk(), cable);
    try {
      shellPort = qemu.awaitShellPort();
      join(node);
      follow(changed);
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void join(Node node) throws IOException {
    try (Shell shell = shell()) {
      Output joined =
          shell.run(
              ("hostname %s && date -s @%d >/dev/null && ip link set eth1 address %s up"
                      + " && ip address add %s/24 dev eth1 && dmesg -n 7"
                      + " && cat /proc/sys/kernel/random/boot_id")
                  .formatted(
                      node.name(),
                      Instant.now().getEpochSecond(),
                      Network.macAddress(node.number()),
                      node.address()));
      if (joined.exitCode() != 0) {
        throw new IOException(String.join("; ", joined.stderr()));
      }
      image.requireOwnRandomness(joined.stdout().getLast());
    }
  }

  private void follow(Consumer<String> changed) throws IOException {
    Shell events = shell().withoutDeadline();
    events.send("drbdsetup events2\n");
    Thread.ofVirtual()
        .name("lab-events")
        .start(() -> {
          try (events) {
            events.follow(line -> view.accept(line).ifPresent(changed));
          } catch (IOException e) {
            LoggerFactory.getLogger(Guest.class).atDebug().setCause(e).log("guest ended");
          }
        });
  }

  /** One at a time, because QEMU's forwarded port has a backlog of one connection. */
  synchronized Shell shell() throws IOException {
    if (unplugged.get()) {
      throw new IOException("the node is off");
    }
    return image.shell(shellPort);
  }

  Output run(String line) {
    try (Shell shell = shell()) {
      return shell.run("{ " + line + "; } </dev/null");
    } catch (IOException e) {
      return unplugged.get()
          ? OFF
          : new Output(
              OFF.exitCode(), List.of(), List.of("no answer from the node: " + e.getMessage()));
    }
  }

  /** Calls {@code action} if the guest ends although it has power, as after a kernel panic. */
  void onCrash(Runnable action) {
    qemu.onExit(() -> {
      if (!unplugged.get()) {
        action.run();
      }
    });
  }

  /** To the other guests it is off from now on. */
  void unplug() {
    unplugged.set(true);
    cable.close();
  }

  @Override
  public void close() {
    unplug();
    qemu.close();
  }
}
