package io.siterecovery.operator.core;

import io.siterecovery.model.DrbdVolumeSpec;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The other replica, in the form that drbdsetup takes. Its parts become arguments of a privileged
 * command, so only plain names and IP addresses pass.
 *
 * @param node the name of the connection
 * @param address as in {@code ipv4:10.0.0.1:7000}
 */
record Peer(String node, String address) {

  static final String RULE =
      "spec.peer needs an endpoint such as 10.0.0.1:7000 or [fd00::1]:7000, with a port from"
          + " 7000 to 7999, and a nodeName of at most 63 characters";

  private static final Pattern ENDPOINT =
      Pattern.compile("(\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:]{2,39}]):7\\d{3}");
  private static final Pattern NODE = Pattern.compile("[a-z0-9][a-z0-9.-]{0,62}");

  /** Empty if the spec breaks {@link #RULE}. */
  static Optional<Peer> of(DrbdVolumeSpec.Peer peer) {
    String node = peer.nodeName();
    return node != null
            && NODE.matcher(node).matches()
            && ENDPOINT.matcher(peer.endpoint()).matches()
        ? Optional.of(new Peer(node, address(peer.endpoint())))
        : Optional.empty();
  }

  static String address(String endpoint) {
    return (endpoint.startsWith("[") ? "ipv6:" : "ipv4:") + endpoint;
  }
}
