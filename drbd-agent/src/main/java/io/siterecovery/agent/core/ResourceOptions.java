package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState.Options;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of a resource as {@code drbdsetup show} prints them.
 *
 * @param peers by the peer's node id
 */
public record ResourceOptions(Options resource, Map<Integer, Peer> peers) {

  /**
   * The options of a connection.
   *
   * @param protocol {@code A}, {@code B} or {@code C}
   * @param tiebreaker {@code peer-tiebreaker}; absent before DRBD 9.3.1
   */
  public record Peer(
      @Nullable String protocol,
      @Nullable Boolean allowTwoPrimaries,
      @Nullable Boolean tiebreaker) {

    public Peer(@Nullable String protocol, @Nullable Boolean allowTwoPrimaries) {
      this(protocol, allowTwoPrimaries, null);
    }
  }

  private static final ResourceOptions.Peer NOTHING = new ResourceOptions.Peer(null, null);

  public ResourceOptions {
    peers = Map.copyOf(peers);
  }

  Peer peer(int nodeId) {
    return peers.getOrDefault(nodeId, NOTHING);
  }
}
