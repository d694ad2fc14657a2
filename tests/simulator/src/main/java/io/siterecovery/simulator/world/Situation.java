package io.siterecovery.simulator.world;

import java.util.Locale;
import java.util.function.Predicate;

/** A state that only some layouts reach. Tests check that their schedules really get there. */
public enum Situation {
  /** The tie-breaker's vote lets a VM write while the other site's disk is running. */
  WRITES_DURING_A_LINK_CUT(
      r -> r.resource.options().majority() && r.links.stream().anyMatch(l -> isCut(r, l))),
  WRITES_ON_A_DISKLESS_NODE(r -> r.client),
  WRITES_ONLY_TO_THE_OTHER_SITE(
      r -> r.client && DisklessRules.sources(r).noneMatch(disk -> disk.site.equals(r.site))),
  /** A diskless Primary writes to a disk that has lost its quorum. */
  WRITES_WITH_A_STALE_QUORUM(
      r -> r.client && DisklessRules.sources(r).noneMatch(disk -> disk.quorum)),
  PLANNED_FAILOVER(_ -> false),
  AUTOMATIC_FAILOVER(_ -> false),
  CONFIRMED_FAILOVER(_ -> false),
  /** A group has returned to its first site, which it had left in an emergency. */
  FAILBACK_AFTER_A_SITE_LOSS(_ -> false);

  @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
  private final Predicate<Replica> ofWriter;

  Situation(Predicate<Replica> ofWriter) {
    this.ofWriter = ofWriter;
  }

  private static boolean isCut(Replica writer, Link link) {
    return !link.peer.diskless
        && link.peer.up
        && !link.connected()
        && !link.peer.site.equals(writer.site)
        && writer.livePeers().anyMatch(peer -> peer.sees(link.peer));
  }

  public boolean holdsFor(Replica replica) {
    return replica.canWrite() && ofWriter.test(replica);
  }

  /** Its name among the results of a schedule. */
  public String label() {
    return "reached: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
