package io.siterecovery.sandbox.lab;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ethernet switch between the guests. A cut link drops frames silently, so DRBD learns of it
 * only through its timeouts. QEMU sends each frame over loopback, after its length.
 */
final class Network {

  private static final Logger log = LoggerFactory.getLogger(Network.class);

  private static final int MAX_FRAME_BYTES = 70_000;
  private static final int MAX_QUEUED_FRAMES = 4096;

  private final Map<String, Port> ports = new ConcurrentHashMap<>();
  private volatile Set<Set<String>> cuts = Set.of();

  static String macAddress(int number) {
    return "52:54:00:09:00:%02x".formatted(number);
  }

  /** The cable of one boot of a guest. */
  final class Port implements AutoCloseable {
    private final String node;
    private final int number;
    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final BlockingQueue<byte[]> queued = new ArrayBlockingQueue<>(MAX_QUEUED_FRAMES);

    private Port(String node, int number) throws IOException {
      this.node = node;
      this.number = number;
    }

    /** Where QEMU connects to. */
    int tcpPort() {
      return server.getLocalPort();
    }

    /** From now on no frame arrives or leaves. */
    @Override
    public void close() {
      ports.remove(node, this);
      try {
        server.close();
      } catch (IOException e) {
        log.atDebug().setCause(e).log("already closed");
      }
    }

    private void receive() {
      try (Socket cable = server.accept()) {
        cable.setTcpNoDelay(true);
        Thread sender = Thread.ofVirtual().start(() -> send(cable));
        try {
          var in = new DataInputStream(new BufferedInputStream(cable.getInputStream()));
          for (int size = in.readInt(); size >= 6 && size <= MAX_FRAME_BYTES; size = in.readInt()) {
            byte[] frame = ByteBuffer.allocate(4 + size).putInt(size).array();
            in.readFully(frame, 4, size);
            forward(frame);
          }
        } finally {
          sender.interrupt();
        }
      } catch (IOException e) {
        log.atDebug().setCause(e).log("guest left the network");
      }
    }

    private void forward(byte[] frame) {
      boolean broadcast = (frame[4] & 1) == 1;
      for (Port to : ports.values()) {
        if (!to.node.equals(node)
            && (broadcast || to.number == Byte.toUnsignedInt(frame[9]))
            && !server.isClosed()
            && !cuts.contains(Set.of(node, to.node))) {
          // A full queue drops the frame, as in a real switch.
          var _ = to.queued.offer(frame);
        }
      }
    }

    private void send(Socket cable) {
      try {
        while (true) {
          cable.getOutputStream().write(queued.take());
        }
      } catch (IOException | InterruptedException e) {
        log.atDebug().setCause(e).log("guest left the network");
      }
    }
  }

  /**
   * @param number of the guest, as in {@link #macAddress}
   */
  Port plug(String node, int number) throws IOException {
    var port = new Port(node, number);
    ports.put(node, port);
    Thread.ofVirtual().name("lab-network").start(port::receive);
    return port;
  }

  /**
   * Cuts or heals all links between these nodes at the same moment.
   *
   * @return how many changed
   */
  synchronized int setCut(Collection<String> here, Collection<String> there, boolean cut) {
    Set<Set<String>> next = new HashSet<>(cuts);
    for (String one : here) {
      for (String other : there) {
        Set<String> link = Set.copyOf(List.of(one, other));
        if (cut && link.size() == 2) {
          next.add(link);
        } else {
          next.remove(link);
        }
      }
    }
    int changed = Math.abs(next.size() - cuts.size());
    cuts = Set.copyOf(next);
    return changed;
  }
}
