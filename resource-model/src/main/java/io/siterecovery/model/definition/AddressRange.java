package io.siterecovery.model.definition;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A range of IPv4 or IPv6 addresses. A single address is a range with a full-length prefix. */
public record AddressRange(BigInteger first, int prefixBits, int totalBits) {
  /** Java also parses shorter IPv4 forms: {@code 10.1} would be 10.0.0.1. */
  private static final Pattern LITERAL =
      Pattern.compile("(\\d{1,3}(?:\\.\\d{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:]*)(?:/(\\d{1,3}))?");

  /** Reads an address or a range in CIDR notation; empty for any other text. */
  public static Optional<AddressRange> parse(String text) {
    Matcher parts = LITERAL.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    byte[] bytes;
    try {
      bytes = InetAddress.ofLiteral(parts.group(1)).getAddress();
    } catch (IllegalArgumentException notAnAddress) {
      return Optional.empty();
    }
    int total = bytes.length * Byte.SIZE;
    int prefix = parts.group(2) == null ? total : Integer.parseInt(parts.group(2));
    return prefix > total ? Optional.empty() : Optional.of(of(bytes, prefix));
  }

  /** The range that shares its first bits with an address of 4 or 16 bytes. */
  public static AddressRange of(byte[] address, int prefixBits) {
    int total = address.length * Byte.SIZE;
    int host = total - prefixBits;
    return new AddressRange(
        new BigInteger(1, address).shiftRight(host).shiftLeft(host), prefixBits, total);
  }

  /** One spelling for each address, so that texts can be compared. Other text is unchanged. */
  public static String canonical(String address) {
    return parse(address).map(AddressRange::firstAddress).orElse(address);
  }

  public boolean isIpv4() {
    return totalBits == Integer.SIZE;
  }

  /** Whether the address or range lies within this one. */
  public boolean contains(String text) {
    int host = totalBits - prefixBits;
    return parse(text)
        .filter(other -> other.totalBits == totalBits && other.prefixBits >= prefixBits)
        .filter(other -> other.first.shiftRight(host).equals(first.shiftRight(host)))
        .isPresent();
  }

  /**
   * The address with the same host part in another range; empty unless this range has the address
   * and the same size.
   */
  public Optional<String> move(String address, AddressRange to) {
    return parse(address)
        .filter(one -> one.prefixBits == totalBits && contains(address))
        .filter(_ -> to.prefixBits == prefixBits && to.totalBits == totalBits)
        .map(one -> new AddressRange(one.first.subtract(first).add(to.first), totalBits, totalBits))
        .map(AddressRange::firstAddress);
  }

  private String firstAddress() {
    byte[] bytes = new byte[totalBits / Byte.SIZE];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = first.shiftRight(totalBits - Byte.SIZE * (i + 1)).byteValue();
    }
    try {
      return InetAddress.getByAddress(bytes).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public String toString() {
    return firstAddress() + "/" + prefixBits;
  }
}
