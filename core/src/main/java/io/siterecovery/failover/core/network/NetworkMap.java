package io.siterecovery.failover.core.network;

import io.siterecovery.model.NetworkMapping;
import io.siterecovery.model.definition.AddressRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The ProtectionZone's network mappings in one direction. Networks are named {@code
 * <namespace>/<name>}.
 */
public record NetworkMap(List<Entry> entries) {
  public static final NetworkMap NONE = new NetworkMap(List.of());

  /**
   * @param fault why the mapping is not applied
   */
  public record Entry(
      String from,
      String to,
      Optional<AddressRange> fromRange,
      Optional<AddressRange> toRange,
      Optional<String> fault) {
    /** Whether guests on this network need another address after a failover. */
    public boolean changesAddresses() {
      return fault.isEmpty()
          && fromRange.isPresent()
          && toRange.isPresent()
          && !fromRange.equals(toRange);
    }
  }

  /** The mappings from the primary site to the DR site. */
  public static NetworkMap of(List<NetworkMapping> mappings, Predicate<String> ownsNamespace) {
    return new NetworkMap(
        mappings.stream()
            .map(mapping ->
                new Entry(
                    mapping.primary().network(),
                    mapping.dr().network(),
                    range(mapping.primary()),
                    range(mapping.dr()),
                    fault(mapping.primary(), ownsNamespace)
                        .or(() -> fault(mapping.dr(), ownsNamespace))))
            .toList());
  }

  private static Optional<AddressRange> range(NetworkMapping.Network side) {
    return Optional.ofNullable(side.cidr()).flatMap(AddressRange::parse);
  }

  private static Optional<String> fault(
      NetworkMapping.Network side, Predicate<String> ownsNamespace) {
    String namespace = namespaceOf(side.network());
    if (!namespace.equals("default") && !ownsNamespace.test(namespace)) {
      return Optional.of("namespace %s does not belong to the deployment".formatted(namespace));
    }
    return side.cidr() != null && range(side).isEmpty()
        ? Optional.of(side.cidr() + " is not an address range")
        : Optional.empty();
  }

  public NetworkMap reversed() {
    return new NetworkMap(
        entries.stream()
            .map(e -> new Entry(e.to(), e.from(), e.toRange(), e.fromRange(), e.fault()))
            .toList());
  }

  public Optional<Entry> entry(String namespace, String name) {
    String network = namespace + "/" + name;
    return entries.stream().filter(entry -> entry.from().equals(network)).findFirst();
  }

  /** The network's name at the other site. */
  public String network(String network) {
    return applied()
        .filter(entry -> entry.from().equals(network))
        .map(Entry::to)
        .findFirst()
        .orElse(network);
  }

  /**
   * The address at the other site; the same one if no mapping moves it.
   *
   * @param network {@code <namespace>/} for the pod network, since VMs do not name their primary
   *     network
   */
  public String address(String network, String address) {
    return applied()
        .filter(Entry::changesAddresses)
        .filter(entry ->
            network.endsWith("/") ? entry.from().startsWith(network) : entry.from().equals(network))
        .flatMap(entry ->
            entry.fromRange().orElseThrow().move(address, entry.toRange().orElseThrow()).stream())
        .findFirst()
        .orElse(address);
  }

  private Stream<Entry> applied() {
    return entries.stream().filter(entry -> entry.fault().isEmpty());
  }

  /** The full name of a network that an object in this namespace refers to. */
  public static String qualified(String namespace, String reference) {
    return reference.contains("/") ? reference : namespace + "/" + reference;
  }

  public static String namespaceOf(String network) {
    return network.substring(0, Math.max(0, network.indexOf('/')));
  }

  public static String nameOf(String network) {
    return network.substring(network.indexOf('/') + 1);
  }
}
