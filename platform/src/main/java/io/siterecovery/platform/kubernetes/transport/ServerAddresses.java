package io.siterecovery.platform.kubernetes.transport;

import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.OurAddresses;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of an API server's name. One of them may be dead, or of a protocol that this
 * machine does not have, so the one of the last connection comes first.
 */
final class ServerAddresses {

  /** Each address may take the whole connect timeout. */
  private static final int MAX_ADDRESSES = 4;

  private final String host;
  private final int port;
  private final @Nullable AddressRules rules;
  private volatile @Nullable SocketAddress last;

  ServerAddresses(URI server, @Nullable AddressRules rules) {
    this(server.getHost(), OurAddresses.port(server), rules);
  }

  ServerAddresses(String host, int port, @Nullable AddressRules rules) {
    this.host = host;
    this.port = port;
    this.rules = rules;
  }

  /** Looks the name up and checks each address. */
  Future<List<SocketAddress>> lookUp(Context context) {
    return Future.fromCompletionStage(
        CompletableFuture.supplyAsync(this::checked, ApiConnection.EXECUTOR), context);
  }

  private List<SocketAddress> checked() {
    try {
      List<SocketAddress> found = new ArrayList<>();
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (rules != null) {
          rules.check(new InetSocketAddress(address, port));
        }
        found.add(literal(address.getHostAddress(), port));
      }
      SocketAddress first = last;
      if (first != null && found.remove(first)) {
        found.addFirst(first);
      }
      return found.subList(0, Math.min(found.size(), MAX_ADDRESSES));
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    }
  }

  /**
   * The address as a literal, which Vert.x does not look up. It would look a name up again, and
   * could connect to an address that was not checked.
   */
  static SocketAddress literal(String address, int port) {
    String host = address.contains(":") ? "[" + address + "]" : address;
    return SocketAddress.inetSocketAddress(port, host);
  }

  /** Tries to connect to one address after the other. */
  <T> Future<T> firstThatWorks(
      List<SocketAddress> left, Function<SocketAddress, Future<T>> connect) {
    SocketAddress next = left.getFirst();
    return connect
        .apply(next)
        .onSuccess(_ -> last = next)
        .recover(failure ->
            left.size() == 1
                ? Future.failedFuture(failure)
                : firstThatWorks(left.subList(1, left.size()), connect));
  }
}
