package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.List;

/** Completes a user's resource as LINSTOR does. */
public final class LinstorController {

  private LinstorController() {}

  /**
   * An even number of replicas gets a tie-breaker without a disk on a node that has none of them,
   * whichever site that is at. With it, or with three replicas, DRBD asks for a majority.
   *
   * @param nodes of all sites
   * @param turn which of the free nodes it is this time
   */
  public static ResourceDefinition complete(
      ResourceDefinition requested, List<String> nodes, int turn) {
    List<String> free =
        nodes.stream()
            .filter(node -> !requested.diskful().contains(node))
            .filter(node -> !requested.diskless().contains(node))
            .toList();
    boolean even = requested.diskful().size() % 2 == 0 && requested.diskless().isEmpty();
    List<String> diskless =
        even && !free.isEmpty() ? List.of(free.get(turn % free.size())) : requested.diskless();
    boolean counts =
        requested.diskful().size() > 2 || (requested.diskful().size() == 2 && !diskless.isEmpty());
    Options options = requested.options();
    return new ResourceDefinition(
        requested.name(),
        requested.volumeBytes(),
        requested.diskful(),
        diskless,
        new Options(
            options.protocol(), counts ? Quorum.MAJORITY : Quorum.OFF, options.onNoQuorum()));
  }
}
