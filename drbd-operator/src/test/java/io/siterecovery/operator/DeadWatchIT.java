package io.siterecovery.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An API server that loses power closes no connection. */
@Tag("drbd-operator")
class DeadWatchIT {
  private static final String WEBSOCKET_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  @Test
  void a_watch_whose_server_stops_responding_is_opened_again() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(30_000);
      Config config =
          new ConfigBuilder(Config.empty())
              .withMasterUrl("http://127.0.0.1:" + server.getLocalPort())
              .build();
      try (KubernetesClient client = OperatorMain.client(config, Duration.ofMillis(200));
          var informer = client.persistentVolumes().runnableInformer(0)) {
        var _ = informer.start();
        try (Socket dead = acceptWatch(server);
            Socket next = acceptWatch(server)) {
          assertThat(next).isNotSameAs(dead);
        }
      }
    }
  }

  /** Answers lists until a watch arrives, which it accepts and then ignores. */
  private static Socket acceptWatch(ServerSocket server)
      throws IOException, GeneralSecurityException {
    while (true) {
      Socket socket = server.accept();
      List<String> keys =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
              .lines()
              .takeWhile(line -> !line.isEmpty())
              .filter(line -> line.startsWith("Sec-WebSocket-Key: "))
              .map(line -> line.substring(line.indexOf(' ') + 1))
              .toList();
      if (!keys.isEmpty()) {
        byte[] digest =
            MessageDigest.getInstance("SHA-1")
                .digest((keys.getFirst() + WEBSOCKET_GUID).getBytes(UTF_8));
        socket
            .getOutputStream()
            .write(
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n"
                    .formatted(Base64.getEncoder().encodeToString(digest))
                    .getBytes(UTF_8));
        return socket;
      }
      try (socket) {
        socket
            .getOutputStream()
            .write(
                "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{\"metadata\":{\"resourceVersion\":\"1\"},\"items\":[]}"
                    .getBytes(UTF_8));
      }
    }
  }
}
