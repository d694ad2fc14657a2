package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reaches a Service as {@code kubectl port-forward} does, with the same permissions. The API
 * server's proxy ends TLS itself, so it neither presents a client certificate nor verifies the
 * server. A forwarded port carries TLS from end to end.
 */
public final class PortForward {

  /** Each message begins with its channel, and each channel with the port in two bytes. */
  private static final String SUBPROTOCOL = "v4.channel.k8s.io";

  private static final byte DATA = 0;
  private static final int PORT_BYTES = 2;
  private static final int NORMAL_CLOSURE = 1000;
  private static final int CHUNK_BYTES = 16 << 10;
  private static final String LOOPBACK = "127.0.0.1";

  /**
   * Forwards a local port to a ready pod of a Service, until the process ends.
   *
   * @param port the name or number of a port of the Service that serves TLS
   * @return the address and the server's name, to which the caller adds the CA and credentials
   */
  public static Config toService(ApiServer cluster, String namespace, String service, String port) {
    String path = path(cluster, namespace, service, port);
    // A later refusal would reach the caller only as a closed connection.
    cluster.connect(path, SUBPROTOCOL, new WebSocket.Listener() {}).sendClose(NORMAL_CLOSURE, null);
    ServerSocket local;
    try {
      local = new ServerSocket(0, 0, InetAddress.ofLiteral(LOOPBACK));
    } catch (IOException e) {
      throw Failure.configuration("cannot listen on " + LOOPBACK + ": " + e.getMessage());
    }
    Thread.startVirtualThread(() -> accept(local, cluster, path));
    Config access = Config.empty();
    access.setMasterUrl("https://" + LOOPBACK + ":" + local.getLocalPort());
    access.setTlsServerName(service + "." + namespace + ".svc");
    return access;
  }

  private static String path(ApiServer cluster, String namespace, String service, String port) {
    JsonNode spec =
        cluster.get(ApiServer.path(ResourceKind.SERVICE, namespace, service)).path("spec");
    String what = "%s: the Service %s/%s".formatted(cluster.name(), namespace, service);
    JsonNode target =
        spec.path("ports")
            .valueStream()
            .filter(one ->
                one.path("name").asText().equals(port) || one.path("port").asText().equals(port))
            .map(one -> one.has("targetPort") ? one.path("targetPort") : one.path("port"))
            .findFirst()
            .orElseThrow(() -> new Failure(Failure.Kind.REFUSED, what + " has no port " + port));
    String selector =
        spec.path("selector")
            .propertyStream()
            .map(label -> label.getKey() + "=" + label.getValue().asText())
            .collect(Collectors.joining(","));
    if (selector.isEmpty()) {
      throw new Failure(Failure.Kind.REFUSED, what + " has no selector, so it has no pods");
    }
    String pods = ApiServer.path(ResourceKind.POD, namespace);
    return cluster
        .get(pods + "?labelSelector=" + URLEncoder.encode(selector, StandardCharsets.UTF_8))
        .path("items")
        .valueStream()
        .filter(PortForward::isReady)
        .flatMap(pod ->
            number(target, pod).stream()
                .map(number ->
                    ApiServer.path(ResourceKind.POD, namespace, pod.at("/metadata/name").asText())
                        + "/portforward?ports="
                        + number))
        .findFirst()
        .orElseThrow(() -> new Failure(Failure.Kind.UNREACHABLE, what + " has no ready pod"));
  }

  private static boolean isReady(JsonNode pod) {
    return !pod.path("metadata").has("deletionTimestamp")
        && pod.at("/status/conditions")
            .valueStream()
            .anyMatch(condition ->
                condition.path("type").asText().equals("Ready")
                    && condition.path("status").asText().equals("True"));
  }

  private static Optional<Integer> number(JsonNode targetPort, JsonNode pod) {
    return targetPort.isNumber()
        ? Optional.of(targetPort.asInt())
        : pod.at("/spec/containers")
            .valueStream()
            .flatMap(container -> container.path("ports").valueStream())
            .filter(port -> port.path("name").equals(targetPort))
            .map(port -> port.path("containerPort").asInt())
            .findFirst();
  }

  private static void accept(ServerSocket local, ApiServer cluster, String path) {
    try (local) {
      while (true) {
        Socket client = local.accept();
        Thread.startVirtualThread(() -> forward(client, cluster, path));
      }
    } catch (IOException e) {
      // The next request reports that its connection was refused.
    }
  }

  private static void forward(Socket client, ApiServer cluster, String path) {
    try (client) {
      client.setTcpNoDelay(true);
      WebSocket pod = cluster.connect(path, SUBPROTOCOL, new FromPod(client));
      try {
        byte[] message = new byte[1 + CHUNK_BYTES];
        message[0] = DATA;
        int length;
        do {
          length = client.getInputStream().read(message, 1, CHUNK_BYTES);
        } while (length > 0 && pod.send(ByteBuffer.wrap(message, 0, 1 + length)));
      } finally {
        pod.sendClose(NORMAL_CLOSURE, null);
      }
    } catch (IOException | Failure e) {
      // The request on this connection reports that it was closed.
    }
  }

  /** Passes the pod's bytes on. The pod's side closes the WebSocket after an error. */
  private static final class FromPod implements WebSocket.Listener {

    private final Socket client;
    private int toSkip = PORT_BYTES;

    FromPod(Socket client) {
      this.client = client;
    }

    @Override
    public void onMessage(WebSocket pod, ByteBuffer message) {
      if (message.hasRemaining() && message.get() == DATA) {
        byte[] bytes = new byte[message.remaining()];
        message.get(bytes);
        int skipped = Math.min(toSkip, bytes.length);
        toSkip -= skipped;
        try {
          client.getOutputStream().write(bytes, skipped, bytes.length - skipped);
        } catch (IOException e) {
          close();
        }
      }
      pod.request();
    }

    @Override
    public void onClose(WebSocket pod, int code, String reason) {
      close();
    }

    @Override
    public void onError(WebSocket pod, Throwable error) {
      close();
    }

    private void close() {
      try {
        client.close();
      } catch (IOException e) {
        // Nothing more is sent on it.
      }
    }
  }

  private PortForward() {}
}
