package io.siterecovery.sandbox.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays QEMU's side of the cables. */
@Tag("scenarios")
class NetworkIT {

  private static final String EVERYONE = "ff:ff:ff:ff:ff:ff";

  private final Network network = new Network();

  @Test
  void a_cut_drops_the_frames_of_that_link_only() throws IOException {
    try (Socket a = plug("a", 1);
        Socket b = plug("b", 2);
        Socket c = plug("c", 3)) {
      assertThat(network.setCut(List.of("b"), List.of("a", "b"), true)).isEqualTo(1);
      send(a, Network.macAddress(2), 1);
      send(a, EVERYONE, 2);
      send(a, Network.macAddress(3), 3);
      // The frames of one guest are handled in order, so the first two are decided by now.
      assertThat(List.of(receive(c), receive(c))).containsExactly(2, 3);
      send(c, Network.macAddress(2), 4);
      assertThat(receive(b)).isEqualTo(4);

      assertThat(network.setCut(List.of("a"), List.of("b", "c"), false)).isEqualTo(1);
      send(a, Network.macAddress(2), 5);
      assertThat(receive(b)).isEqualTo(5);
    }
  }

  private Socket plug(String node, int number) throws IOException {
    var cable = new Socket(InetAddress.getLoopbackAddress(), network.plug(node, number).tcpPort());
    cable.setSoTimeout(60_000);
    return cable;
  }

  private static void send(Socket cable, String to, int payload) throws IOException {
    byte[] address = HexFormat.ofDelimiter(":").parseHex(to);
    cable
        .getOutputStream()
        .write(ByteBuffer.allocate(14).putInt(10).put(address).putInt(payload).array());
  }

  private static int receive(Socket cable) throws IOException {
    var in = new DataInputStream(cable.getInputStream());
    in.skipNBytes(in.readInt() - 4L);
    return in.readInt();
  }
}
