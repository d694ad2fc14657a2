package io.siterecovery.platform;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses of the platform's own API server and brokers, which no deployment may call. Names
 * are re-resolved every minute in the background. If that fails, the last known addresses are kept,
 * because DNS may go down together with a site.
 */
public final class OurAddresses {

  /** No addresses. */
  public static final OurAddresses NONE = new OurAddresses(List.of(), List.of());

  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);
  private static final int HTTPS_PORT = 443;

  private record Name(String host, int port) {}

  private final List<Name> names;
  private final List<Name> brokers;
  private final Map<Name, Set<InetSocketAddress>> addresses = new ConcurrentHashMap<>();
  private final AtomicLong lookedUp = new AtomicLong();

  private OurAddresses(List<Name> names, List<Name> brokers) {
    this.names = names;
    this.brokers = brokers;
  }

  /** Collects the addresses. Blocks until each name has been looked up once. */
  public static OurAddresses of(URI quorum, String kafkaBootstrapServers) {
    List<Name> names = new ArrayList<>();
    names.add(new Name(plain(quorum.getHost()), port(quorum)));
    for (String server : kafkaBootstrapServers.split(",", -1)) {
      int colon = server.lastIndexOf(':');
      if (colon > 0) {
        names.add(
            new Name(
                plain(server.substring(0, colon).strip()),
                Integer.parseInt(server.substring(colon + 1).strip())));
      }
    }
    OurAddresses ours = new OurAddresses(List.copyOf(names), names.subList(1, names.size()));
    ours.lookUp();
    return ours;
  }

  /** A copy with the brokers only. */
  OurAddresses brokers() {
    OurAddresses others = new OurAddresses(brokers, brokers);
    brokers.forEach(name -> others.addresses.put(name, addresses.getOrDefault(name, Set.of())));
    others.lookedUp.set(lookedUp.get());
    return others;
  }

  public static int port(URI server) {
    return server.getPort() < 0 ? HTTPS_PORT : server.getPort();
  }

  /** Removes the brackets around an IPv6 address. */
  static String plain(String host) {
    return host.replaceAll("^\\[|]$", "");
  }

  boolean contains(InetSocketAddress address) {
    long last = lookedUp.get();
    if (!names.isEmpty()
        && System.nanoTime() - last > REFRESH_INTERVAL.toNanos()
        && lookedUp.compareAndSet(last, System.nanoTime())) {
      Thread.ofVirtual().name("our-addresses").start(this::lookUp);
    }
    return addresses.values().stream().anyMatch(found -> found.contains(address));
  }

  private void lookUp() {
    lookedUp.set(System.nanoTime());
    for (Name name : names) {
      try {
        addresses.put(
            name,
            Stream.of(InetAddress.getAllByName(name.host()))
                .map(address -> new InetSocketAddress(address, name.port()))
                .collect(Collectors.toUnmodifiableSet()));
      } catch (UnknownHostException e) {
        // The last known addresses stay valid.
      }
    }
  }
}
