package io.siterecovery.tests.agent;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.net.URI;
import java.time.Duration;

/** A TCP relay on loopback that delays everything that a server answers. */
final class SlowLink implements AutoCloseable {

  private final Vertx vertx = Vertx.vertx();
  private final NetServer server;

  SlowLink(String hostAndPort, Duration delay) {
    URI target = URI.create("tcp://" + hostAndPort);
    NetClient client = vertx.createNetClient();
    server =
        vertx
            .createNetServer()
            .connectHandler(near -> {
              near.pause();
              client
                  .connect(target.getPort(), target.getHost())
                  .onSuccess(far -> relay(near, far, delay))
                  .onFailure(_ -> near.close());
            })
            .listen(0, "127.0.0.1")
            .await();
  }

  String address() {
    return "127.0.0.1:" + server.actualPort();
  }

  private void relay(NetSocket near, NetSocket far, Duration delay) {
    far.handler(answer -> vertx.setTimer(delay.toMillis(), _ -> near.write(answer)));
    far.closeHandler(_ -> near.close());
    near.pipeTo(far);
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
