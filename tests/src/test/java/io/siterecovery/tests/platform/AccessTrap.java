package io.siterecovery.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Detects calls to this machine, reads of a certain file and runs of a certain command: everything
 * that a hostile kubeconfig could cause.
 */
final class AccessTrap implements AutoCloseable {

  private final ServerSocket listener = new ServerSocket(0);
  private final Path pipe;
  private final Path made;
  private final List<String> sprung = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  AccessTrap(Path dir) throws Exception {
    pipe = dir.resolve("pipe");
    made = dir.resolve("made");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Thread.ofPlatform().daemon().name("trap-calls").start(this::awaitCalls);
    Thread.ofPlatform().daemon().name("trap-reads").start(this::awaitReader);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** The file must not be read. */
  Path file() {
    return pipe;
  }

  /** The file does not exist, unless a program was made to {@code touch} it. */
  Path made() {
    return made;
  }

  List<String> sprung() {
    List<String> all = new ArrayList<>(sprung);
    if (Files.exists(made)) {
      all.add("a command was carried out");
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    closed = true;
    listener.close();
    // Releases the thread that waits for a reader.
    Files.newInputStream(pipe).close();
  }

  private void awaitCalls() {
    while (!closed) {
      try (Socket call = listener.accept()) {
        sprung.add("a call from " + call.getRemoteSocketAddress());
      } catch (IOException e) {
        return;
      }
    }
  }

  /** A pipe opens for its writer when a reader opens it. */
  private void awaitReader() {
    try {
      Files.newOutputStream(pipe).close();
      if (!closed) {
        sprung.add("the file was read");
      }
    } catch (IOException e) {
      sprung.add(e.toString());
    }
  }
}
