package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;

import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Counts the quorum of one DRBD resource as one node would, if it lost some of its peers.
 *
 * <p>Nodes with a disk vote. If their number is even and one vote is missing, a majority of the
 * tie-breakers keeps a quorum that the node already has. Every diskless node is a tie-breaker, also
 * one that only runs the VM, unless it is configured with {@code tiebreaker no}. This follows
 * {@code calc_quorum} in DRBD's drbd_state.c.
 *
 * @param setting {@code off}, {@code majority}, {@code all} or a number; empty if not reported
 * @param members the reporting node and its peers
 * @param hasQuorum whether the reporting node has quorum now
 */
public record QuorumVotes(String setting, List<Member> members, boolean hasQuorum) {

  public enum Kind {
    DISK,
    TIE_BREAKER,
    CLIENT
  }

  public record Member(String node, Kind kind, boolean connected, boolean outdated) {}

  /**
   * @param all reports of every node about the resource. Only its peers know whether a diskless
   *     node is a tie-breaker
   */
  public static QuorumVotes of(NodeReport report, List<NodeReport> all) {
    List<Member> members = new ArrayList<>();
    members.add(new Member(report.node(), kind(report.node(), all), true, false));
    for (Peer peer : report.state().peers()) {
      members.add(
          new Member(
              peer.name(),
              kind(peer, all),
              peer.connection().is(CONNECTED),
              peer.volumes().stream().anyMatch(v -> v.peerDisk().is(OUTDATED))));
    }
    Options options = report.state().options();
    return new QuorumVotes(
        options == null || options.quorum() == null ? "" : options.quorum(),
        members,
        report.state().volumes().stream().noneMatch(v -> Boolean.FALSE.equals(v.quorum())));
  }

  private static Kind kind(String node, List<NodeReport> all) {
    List<Peer> observed =
        all.stream()
            .flatMap(report -> report.state().peers().stream())
            .filter(peer -> peer.name().equals(node))
            .toList();
    if (!reportsNoDisk(node, all)) {
      return Kind.DISK;
    }
    return observed.stream().anyMatch(peer -> Boolean.FALSE.equals(peer.tiebreaker()))
        ? Kind.CLIENT
        : Kind.TIE_BREAKER;
  }

  private static Kind kind(Peer peer, List<NodeReport> all) {
    if (!isDiskless(peer) && !reportsNoDisk(peer.name(), all)) {
      return Kind.DISK;
    }
    return Boolean.FALSE.equals(peer.tiebreaker()) ? Kind.CLIENT : Kind.TIE_BREAKER;
  }

  /** {@code peer-client} decides: a disk that has failed is Diskless too, and still votes. */
  public static boolean isDiskless(Peer peer) {
    return !peer.volumes().isEmpty()
        && peer.volumes().stream()
            .allMatch(v -> v.client() == null ? v.peerDisk().is(DISKLESS) : v.client());
  }

  private static boolean reportsNoDisk(String node, List<NodeReport> all) {
    return all.stream()
        .filter(report -> report.node().equals(node) && !report.hasDisk())
        .flatMap(report -> report.state().volumes().stream())
        .anyMatch(volume -> !Boolean.FALSE.equals(volume.client()));
  }

  public boolean isKnown() {
    return isOff() || setting.equals("majority") || setting.equals("all") || isNumber();
  }

  public boolean isOff() {
    return setting.equals("off");
  }

  /** Whether the node would still have quorum after it has lost these peers. */
  public boolean survivesLossOf(Predicate<String> lost) {
    if (members.stream().noneMatch(m -> m.connected() && lost.test(m.node()))) {
      return hasQuorum;
    }
    Predicate<Member> stays = m -> m.connected() && !lost.test(m.node());
    // If every absent disk is known to be Outdated, DRBD no longer counts them as voters.
    boolean anyUnknown = count(Kind.DISK, stays.negate().and(m -> !m.outdated())) > 0;
    return hasQuorum && isQuorum(stays, count(Kind.DISK, anyUnknown ? _ -> true : stays));
  }

  /** Whether these nodes could have had quorum without the others, if they were all connected. */
  boolean isPossibleAmong(Predicate<String> nodes) {
    return !isKnown() || isQuorum(m -> nodes.test(m.node()), count(Kind.DISK, _ -> true));
  }

  private boolean isQuorum(Predicate<Member> partition, int voters) {
    if (isOff()) {
      return true;
    }
    int present = count(Kind.DISK, partition);
    int needed =
        isNumber() ? Integer.parseInt(setting) : setting.equals("all") ? voters : voters / 2 + 1;
    boolean tie = voters > 0 && voters % 2 == 0 && present == needed - 1;
    boolean tieBroken = 2 * count(Kind.TIE_BREAKER, partition) > count(Kind.TIE_BREAKER, _ -> true);
    return present >= needed || (tie && tieBroken);
  }

  private boolean isNumber() {
    return !setting.isEmpty()
        && setting.length() <= 3
        && setting.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  public int count(Kind kind, Predicate<Member> which) {
    return (int) members.stream().filter(m -> m.kind() == kind).filter(which).count();
  }
}
