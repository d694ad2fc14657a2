package io.siterecovery.failover.runtime;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsClientOptions;
import io.vertx.core.dns.DnsException;
import io.vertx.core.dns.DnsResponseCode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** A DNS server on the network. */
record DnsServer(Vertx vertx, InetSocketAddress address) implements Resolver {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Each query has a client of its own, so that nothing is cached and no socket stays open. */
  @Override
  public Future<List<String>> resolve(String name, String type) {
    DnsClient client =
        vertx.createDnsClient(
            new DnsClientOptions()
                .setHost(address.getAddress().getHostAddress())
                .setPort(address.getPort())
                .setQueryTimeout(TIMEOUT.toMillis()));
    // The client throws if a prefix makes the name invalid.
    Future<List<String>> response =
        Future.succeededFuture()
            .compose(_ ->
                switch (type) {
                  case "A" -> client.resolveA(name);
                  case "AAAA" -> client.resolveAAAA(name);
                  case "TXT" -> client.resolveTXT(name);
                  default -> client.resolveCNAME(name);
                });
    return response
        .recover(failure ->
            failure instanceof DnsException dns && dns.code() == DnsResponseCode.NXDOMAIN
                ? Future.succeededFuture(List.of())
                : Future.failedFuture(failure))
        .onComplete(_ -> client.close());
  }
}
