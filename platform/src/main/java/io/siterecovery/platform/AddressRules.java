package io.siterecovery.platform;

import io.siterecovery.model.definition.AddressRange;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Restricts which addresses a deployment's API servers may have. Tenants choose these addresses, so
 * the rules prevent them from making the control plane call its own host, its neighbours or a cloud
 * metadata service (SSRF).
 *
 * @param forbidden ranges that no deployment may use: the quorum cluster's pods, services and nodes
 * @param allowed if not empty, only these ranges may be used; loopback and link-local addresses may
 *     be used only if a range here contains them
 * @param ours addresses with ports that no deployment may use, not even within an allowed range
 */
public record AddressRules(List<Cidr> forbidden, List<Cidr> allowed, OurAddresses ours) {

  public AddressRules(List<Cidr> forbidden, List<Cidr> allowed) {
    this(forbidden, allowed, OurAddresses.NONE);
  }

  /** The rules for all deployments. Blocks while the platform's own host names are looked up. */
  public static AddressRules of(Configuration configuration, Kubeconfig quorum) {
    return new AddressRules(
        configuration.onboarding().forbidden(),
        List.of(),
        OurAddresses.of(quorum.server(), configuration.kafka().bootstrapServers()));
  }

  /** A copy for a deployment that may only use these ranges. */
  public AddressRules allowing(List<Cidr> ranges) {
    return new AddressRules(forbidden, ranges, ours);
  }

  /** A copy that applies a tenant policy. */
  public AddressRules granting(Granted granted) {
    return allowing(granted.allowed()).onPlatformSite(granted.platformSite());
  }

  /** A copy for a deployment that may call the platform's API server, as one of its sites. */
  public AddressRules onPlatformSite(boolean granted) {
    return granted ? new AddressRules(forbidden, allowed, ours.brokers()) : this;
  }

  /** An address that must not be called. The message names the address and the rule. */
  public static final class Forbidden extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Forbidden(String reason) {
      super(reason);
    }
  }

  /** A range of addresses in CIDR notation. */
  public record Cidr(List<Byte> network, int prefixBits) {

    /**
     * Accepts IPv4 addresses with four parts only. Java also parses shorter forms, with a
     * surprising result: {@code 10.1} is 10.0.0.1.
     */
    private static final Pattern LITERAL =
        Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

    /**
     * Parses a range.
     *
     * @param text for example {@code 10.0.0.0/8} or {@code fd00::/8}
     * @throws IllegalArgumentException if it has another form; host names are not looked up
     */
    public static Cidr parse(String text) {
      int slash = text.indexOf('/');
      if (slash < 0 || !LITERAL.matcher(text.substring(0, slash)).matches()) {
        throw new IllegalArgumentException("not a CIDR range such as 10.0.0.0/8: " + text);
      }
      try {
        byte[] address = plain(InetAddress.ofLiteral(text.substring(0, slash)));
        int bits = Integer.parseInt(text.substring(slash + 1));
        if (bits < 0 || bits > address.length * Byte.SIZE) {
          throw new IllegalArgumentException("invalid prefix length: " + text);
        }
        return new Cidr(boxed(address), bits);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("not a CIDR range such as 10.0.0.0/8: " + text, e);
      }
    }

    boolean contains(byte[] address) {
      return address.length == network.size()
          && AddressRange.of(address, prefixBits).equals(AddressRange.of(bytes(), prefixBits));
    }

    private byte[] bytes() {
      byte[] bytes = new byte[network.size()];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = network.get(i);
      }
      return bytes;
    }

    @Override
    public String toString() {
      try {
        return InetAddress.getByAddress(bytes()).getHostAddress() + "/" + prefixBits;
      } catch (UnknownHostException e) {
        throw new IllegalStateException(e);
      }
    }

    private static List<Byte> boxed(byte[] address) {
      List<Byte> bytes = new ArrayList<>();
      for (byte one : address) {
        bytes.add(one);
      }
      return List.copyOf(bytes);
    }
  }

  /**
   * Checks all addresses of a server's name, because a connection may use any of them. Blocks while
   * the name is looked up.
   *
   * @throws Forbidden naming the address and the rule
   * @throws UnknownHostException if the name cannot be resolved
   */
  public void check(URI server) throws UnknownHostException {
    String host = server.getHost();
    if (host == null) {
      throw new Forbidden("the server has no host name");
    }
    for (InetAddress address : InetAddress.getAllByName(OurAddresses.plain(host))) {
      check(new InetSocketAddress(address, OurAddresses.port(server)));
    }
  }

  /**
   * Checks an address with its port. Call it before each connection, because the owner of a name
   * can change its address after a check.
   *
   * @throws Forbidden naming the address and the rule
   */
  public void check(InetSocketAddress address) {
    check(address.getAddress());
    InetAddress embedded = embedded(address.getAddress());
    if (ours.contains(new InetSocketAddress(embedded, address.getPort()))) {
      throw new Forbidden(
          address.getAddress().getHostAddress()
              + ":"
              + address.getPort()
              + " belongs to the platform and cannot be used by a deployment");
    }
  }

  /**
   * Checks an address without a port.
   *
   * @throws Forbidden naming the address and the rule
   */
  public void check(InetAddress address) {
    byte[] bytes = plain(address);
    String shown = address.getHostAddress();
    if (address.isAnyLocalAddress() || address.isMulticastAddress() || isBroadcast(bytes)) {
      throw new Forbidden(shown + " is not a unicast address");
    }
    for (Cidr range : forbidden) {
      if (range.contains(bytes)) {
        throw new Forbidden(shown + " is in " + range + ", which is forbidden for all deployments");
      }
    }
    boolean named = allowed.stream().anyMatch(range -> range.contains(bytes));
    if (named) {
      return;
    }
    if (isLocal(bytes)) {
      throw new Forbidden(shown + " is a loopback, link-local or metadata address");
    }
    if (!allowed.isEmpty()) {
      throw new Forbidden(shown + " is not in this deployment's allowedCidrs: " + allowed);
    }
  }

  private static boolean isLocal(byte[] address) {
    return LOCAL.stream().anyMatch(range -> range.contains(address));
  }

  /**
   * Loopback, link-local and unspecified addresses, and the metadata services of cloud providers.
   */
  private static final List<Cidr> LOCAL =
      List.of(
          Cidr.parse("127.0.0.0/8"),
          Cidr.parse("::1/128"),
          Cidr.parse("169.254.0.0/16"),
          Cidr.parse("fe80::/10"),
          Cidr.parse("fd00:ec2::/32"),
          Cidr.parse("0.0.0.0/8"),
          Cidr.parse("100.100.100.200/32"));

  private static boolean isBroadcast(byte[] address) {
    return address.length == 4 && Arrays.equals(address, new byte[] {-1, -1, -1, -1});
  }

  private static InetAddress embedded(InetAddress address) {
    try {
      return InetAddress.getByAddress(plain(address));
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The IPv4 address inside an IPv4-mapped or NAT64 address. Other addresses stay unchanged. */
  private static byte[] plain(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (address instanceof Inet4Address || bytes.length != 16) {
      return bytes;
    }
    boolean zeros = true;
    for (int i = 0; i < 10; i++) {
      zeros &= bytes[i] == 0;
    }
    boolean mapped = zeros && bytes[10] == -1 && bytes[11] == -1;
    boolean nat64 = bytes[0] == 0 && bytes[1] == 0x64 && bytes[2] == -1 && bytes[3] == (byte) 0x9b;
    return mapped || nat64 ? Arrays.copyOfRange(bytes, 12, 16) : bytes;
  }
}
