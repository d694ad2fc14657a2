package io.siterecovery.agent.core;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Facts about a resource that follow from the history of its stream, not from its latest lines. */
final class ResourceMemory {

  private final QuorumWatch quorum = new QuorumWatch();
  private final GenerationWatch generations = new GenerationWatch();
  private final Map<Integer, SyncWatch> peers = new HashMap<>();

  void observe(
      ResourceTable.Resource resource, @Nullable ResourceOptions options, @Nullable Instant at) {
    quorum.observe(resource);
    generations.observe(resource);
    peers.keySet().retainAll(resource.peers.keySet());
    resource.peers.forEach((nodeId, peer) ->
        sync(nodeId)
            .observe(resource, peer, options == null ? null : options.peer(nodeId).protocol(), at));
  }

  void sampled(Instant at) {
    peers.values().forEach(peer -> peer.sampled(at));
  }

  GenerationWatch generations() {
    return generations;
  }

  QuorumWatch quorum() {
    return quorum;
  }

  SyncWatch sync(int peer) {
    return peers.computeIfAbsent(peer, none -> new SyncWatch());
  }
}
