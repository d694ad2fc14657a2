package io.siterecovery.sandbox.kubernetes.http;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;

/** The kubelet's side of {@code pods/portforward} over a WebSocket, for one port. */
public final class ForwardedPort {

  public static final String SUBPROTOCOL = "v4.channel.k8s.io";

  private static final byte DATA = 0;
  private static final byte ERROR = 1;

  static void open(Vertx vertx, HttpServerRequest http, int port) {
    open(vertx, http, "127.0.0.1", port);
  }

  public static void open(Vertx vertx, HttpServerRequest http, String host, int port) {
    http.toWebSocket()
        .onSuccess(client -> {
          client.pause();
          client.exceptionHandler(_ -> client.close());
          client.writeBinaryMessage(message(DATA).appendUnsignedShortLE(port));
          client.writeBinaryMessage(message(ERROR).appendUnsignedShortLE(port));
          NetClient node = vertx.createNetClient();
          client.closeHandler(_ -> node.close());
          node.connect(port, host)
              .onComplete(
                  pod -> join(client, pod),
                  refused -> {
                    client.writeBinaryMessage(
                        message(ERROR).appendString("error forwarding port: " + refused));
                    client.resume().close();
                  });
        })
        .onFailure(_ -> http.connection().close());
  }

  private static void join(ServerWebSocket client, NetSocket pod) {
    pod.handler(bytes -> client.writeBinaryMessage(message(DATA).appendBuffer(bytes)));
    pod.exceptionHandler(_ -> client.close());
    pod.closeHandler(_ -> client.close());
    client.binaryMessageHandler(message -> {
      if (message.length() > 1 && message.getByte(0) == DATA) {
        pod.write(message.getBuffer(1, message.length()));
      }
    });
    client.resume();
  }

  private static Buffer message(byte channel) {
    return Buffer.buffer().appendByte(channel);
  }

  private ForwardedPort() {}
}
