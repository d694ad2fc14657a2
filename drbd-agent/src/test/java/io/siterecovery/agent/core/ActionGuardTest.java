package io.siterecovery.agent.core;

import static io.siterecovery.agent.core.ActionCase.LOSER;
import static io.siterecovery.agent.core.ActionCase.NOW;
import static io.siterecovery.agent.core.ActionCase.WINNER;
import static io.siterecovery.agent.core.ActionGuard.Check.CURRENT_EPOCH;
import static io.siterecovery.agent.core.ActionGuard.Check.DATA_UNCHANGED;
import static io.siterecovery.agent.core.ActionGuard.Check.DISK_USABLE;
import static io.siterecovery.agent.core.ActionGuard.Check.DIVERGED;
import static io.siterecovery.agent.core.ActionGuard.Check.FROZEN;
import static io.siterecovery.agent.core.ActionGuard.Check.IS_PRIMARY;
import static io.siterecovery.agent.core.ActionGuard.Check.IS_SECONDARY;
import static io.siterecovery.agent.core.ActionGuard.Check.KNOWN_ACTION;
import static io.siterecovery.agent.core.ActionGuard.Check.LINK_IDLE;
import static io.siterecovery.agent.core.ActionGuard.Check.NOT_EXPIRED;
import static io.siterecovery.agent.core.ActionGuard.Check.NOT_OPEN;
import static io.siterecovery.agent.core.ActionGuard.Check.NOT_REPLAYED;
import static io.siterecovery.agent.core.ActionGuard.Check.NOT_SERVING;
import static io.siterecovery.agent.core.ActionGuard.Check.NO_PRIMARY_PEER;
import static io.siterecovery.agent.core.ActionGuard.Check.NO_QUORUM;
import static io.siterecovery.agent.core.ActionGuard.Check.OWNED;
import static io.siterecovery.agent.core.ActionGuard.Check.PEER_EXISTS;
import static io.siterecovery.agent.core.ActionGuard.Check.PEER_SECONDARY;
import static io.siterecovery.agent.core.ActionGuard.Check.RESOURCE_EXISTS;
import static io.siterecovery.agent.core.ActionGuard.Check.SOURCE_DISCONNECTED;
import static io.siterecovery.agent.core.ActionGuard.Check.STANDALONE;
import static io.siterecovery.agent.core.ActionGuard.Check.THIS_INCARNATION;
import static io.siterecovery.agent.core.ActionGuard.Check.THIS_NODE;
import static io.siterecovery.events.drbd.DrbdAction.CONNECT;
import static io.siterecovery.events.drbd.DrbdAction.DEMOTE;
import static io.siterecovery.events.drbd.DrbdAction.DISCARD_DIVERGED_DATA;
import static io.siterecovery.events.drbd.DrbdAction.OUTDATE;
import static io.siterecovery.events.drbd.DrbdAction.RECONNECT;
import static io.siterecovery.events.drbd.DrbdAction.REGAIN_QUORUM;
import static io.siterecovery.events.drbd.DrbdAction.RELEASE_FROZEN_SOURCE;
import static io.siterecovery.events.drbd.DrbdAction.RESYNC;
import static io.siterecovery.events.drbd.DrbdAction.VERIFY;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.agent.core.ActionCase.SecondVolume;
import io.siterecovery.agent.core.ActionGuard.Check;
import io.siterecovery.agent.core.ActionGuard.Owner;
import io.siterecovery.agent.core.ActionGuard.Refusal;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.Generation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class ActionGuardTest {

  private static final String ZERO = "0000000000000000";
  private static final Generation UNWRITTEN = new Generation(LOSER.bitmapUuid(), ZERO, 0);

  record Row(DrbdAction action, String name, Consumer<ActionCase> change, List<Check> failing) {
    @Override
    public String toString() {
      return action + ": " + name;
    }
  }

  @ParameterizedTest
  @EnumSource(DrbdAction.class)
  void allows_an_action_in_its_intended_state(DrbdAction action) {
    assertThat(failing(new ActionCase(action))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("rows")
  void fails_exactly_the_checks_that_a_change_violates(Row row) {
    ActionCase given = new ActionCase(row.action());
    row.change().accept(given);
    assertThat(failing(given)).isEqualTo(row.failing());
  }

  @Test
  void each_check_is_the_only_failure_of_some_row() {
    assertThat(rows().map(Row::failing).filter(checks -> checks.size() == 1).map(List::getFirst))
        .contains(Check.values());
  }

  static Stream<Row> rows() {
    return Stream.of(
        row(
            REGAIN_QUORUM,
            "an action of a later release",
            c -> c.action = "Invalidate",
            KNOWN_ACTION),
        row(DEMOTE, "another node", c -> c.node = "n2", THIS_NODE),
        row(DEMOTE, "an earlier incarnation", c -> c.incarnation = "i0", THIS_INCARNATION),
        row(DEMOTE, "expired", c -> c.expiresAt = NOW, NOT_EXPIRED),
        row(
            DEMOTE,
            "the same id again",
            c -> c.history = c.history.with(c.request(), NOW),
            NOT_REPLAYED),
        row(
            DEMOTE,
            "a later epoch was seen",
            c -> c.history = earlier("web", 6, NOW),
            CURRENT_EPOCH),
        row(DEMOTE, "the same epoch was seen", c -> c.history = earlier("web", 5, NOW)),
        row(DEMOTE, "a later epoch of another group", c -> c.history = earlier("db", 6, NOW)),
        row(
            DEMOTE,
            "a later epoch of a group long gone",
            c -> c.history = earlier("web", 6, NOW.minusSeconds(600))),
        row(DEMOTE, "no known owner", c -> c.owner = Optional.empty(), OWNED),
        row(
            DEMOTE,
            "another deployment's volume",
            c -> c.owner = Optional.of(new Owner("other", "shop")),
            OWNED),
        row(
            DEMOTE,
            "another namespace's volume",
            c -> c.owner = Optional.of(new Owner("prod", "other")),
            OWNED),
        row(DEMOTE, "no such resource", c -> c.exists = false, RESOURCE_EXISTS),
        row(DEMOTE, "already Secondary", c -> c.resource = "role:Secondary", IS_PRIMARY),
        row(DEMOTE, "in use", c -> c.device = "disk:UpToDate open:yes", NOT_OPEN),
        row(DEMOTE, "openers are not reported", c -> c.device = "disk:UpToDate"),
        row(OUTDATE, "Primary", c -> c.resource = "role:Primary", IS_SECONDARY),
        row(OUTDATE, "in use", c -> c.device = "disk:UpToDate open:yes", NOT_OPEN),
        row(
            OUTDATE,
            "a peer is Primary",
            c -> c.near = "connection:Connected role:Primary",
            NO_PRIMARY_PEER),
        row(REGAIN_QUORUM, "already Primary", c -> c.resource = "role:Primary", IS_SECONDARY),
        row(REGAIN_QUORUM, "in use", c -> c.device = "disk:UpToDate open:yes quorum:no", NOT_OPEN),
        row(REGAIN_QUORUM, "quorum is back", c -> c.device = "disk:UpToDate quorum:yes", NO_QUORUM),
        row(REGAIN_QUORUM, "quorum is not reported", c -> c.device = "disk:UpToDate", NO_QUORUM),
        row(
            REGAIN_QUORUM,
            "the source is back",
            c -> c.far = "connection:Connected role:Secondary",
            SOURCE_DISCONNECTED),
        row(
            REGAIN_QUORUM,
            "an unknown connection state",
            c -> c.far = "connection:Novel role:Secondary",
            SOURCE_DISCONNECTED),
        row(
            REGAIN_QUORUM,
            "another node is Primary",
            c -> c.near = "connection:Connected role:Primary",
            NO_PRIMARY_PEER),
        row(
            REGAIN_QUORUM,
            "Inconsistent",
            c -> {
              c.device = "disk:Inconsistent quorum:no";
              c.outdatedAllowed = true;
            },
            DISK_USABLE),
        row(
            REGAIN_QUORUM,
            "Consistent after a restart",
            c -> c.device = "disk:Consistent quorum:yes"),
        row(
            REGAIN_QUORUM,
            "Consistent beside newer data",
            c -> {
              c.device = "disk:Consistent quorum:no";
              c.nearVolume = "replication:Established peer-disk:UpToDate";
            },
            DISK_USABLE),
        row(REGAIN_QUORUM, "Diskless", c -> c.device = "disk:Diskless quorum:no", DISK_USABLE),
        row(REGAIN_QUORUM, "Outdated", c -> c.device = "disk:Outdated quorum:no", DISK_USABLE),
        row(
            REGAIN_QUORUM,
            "Outdated and allowed",
            c -> {
              c.device = "disk:Outdated quorum:no";
              c.outdatedAllowed = true;
            }),
        row(
            REGAIN_QUORUM,
            "Outdated beside newer data",
            c -> {
              c.device = "disk:Outdated quorum:no";
              c.outdatedAllowed = true;
              c.nearVolume = "replication:Established peer-disk:UpToDate";
            },
            DISK_USABLE),
        row(
            RELEASE_FROZEN_SOURCE,
            "already released",
            c -> c.resource = "role:Secondary suspended:quorum",
            IS_PRIMARY),
        row(
            RELEASE_FROZEN_SOURCE,
            "I/O has resumed",
            c -> c.resource = "role:Primary suspended:no",
            FROZEN),
        row(
            RELEASE_FROZEN_SOURCE,
            "suspended for a snapshot",
            c -> c.resource = "role:Primary suspended:user",
            FROZEN),
        row(
            RELEASE_FROZEN_SOURCE,
            "quorum is back",
            c -> c.device = "disk:UpToDate open:yes quorum:yes",
            FROZEN),
        row(RECONNECT, "no peer in the request", c -> c.peer = null, PEER_EXISTS),
        row(
            RECONNECT,
            "an unknown peer",
            c -> c.peer = new PeerRef("far.example.com", 7),
            PEER_EXISTS),
        row(RECONNECT, "this end is Primary", c -> c.resource = "role:Primary", IS_SECONDARY),
        row(
            RECONNECT,
            "the other end is Primary",
            c -> c.far = "connection:Connected role:Primary",
            PEER_SECONDARY),
        row(
            RECONNECT,
            "during a resync",
            c -> c.farVolume = "replication:SyncSource peer-disk:Inconsistent",
            LINK_IDLE),
        row(
            RECONNECT,
            "waiting for the bitmap of a complete disk",
            c -> c.farVolume = "replication:WFBitMapS peer-disk:UpToDate"),
        row(
            RECONNECT,
            "waiting for a resync from a complete disk",
            c -> c.farVolume = "replication:WFBitMapT peer-disk:UpToDate"),
        row(
            RECONNECT,
            "waiting for the bitmap of an older disk",
            c -> c.farVolume = "replication:WFBitMapS peer-disk:Outdated"),
        row(
            VERIFY,
            "during a resync",
            c -> c.farVolume = "replication:SyncSource peer-disk:Inconsistent",
            LINK_IDLE,
            DISK_USABLE),
        row(
            VERIFY,
            "a third node resyncs the peer",
            c -> c.farVolume = "replication:Established peer-disk:Inconsistent",
            DISK_USABLE),
        row(VERIFY, "Outdated", c -> c.device = "disk:Outdated", DISK_USABLE),
        row(VERIFY, "Consistent", c -> c.device = "disk:Consistent"),
        row(
            RESYNC,
            "a Primary without an approval",
            c -> differs(c, "Primary", null),
            Check.HAS_NEWER_DATA),
        row(RESYNC, "a Primary with an approval", c -> differs(c, "Primary", 8192L)),
        row(
            RESYNC,
            "more is marked than approved",
            c -> differs(c, "Primary", 4096L),
            Check.HAS_NEWER_DATA),
        row(
            RESYNC,
            "demoted since the approval",
            c -> differs(c, "Secondary", 8192L),
            Check.HAS_NEWER_DATA),
        row(
            RESYNC,
            "only another peer is behind",
            c -> c.peersBehind = Set.of(2),
            Check.HAS_NEWER_DATA),
        row(
            RESYNC,
            "the other end is Primary",
            c -> c.far = "connection:Connected role:Primary",
            PEER_SECONDARY),
        row(
            RESYNC,
            "during a verify",
            c -> c.farVolume = "replication:VerifyS peer-disk:UpToDate",
            LINK_IDLE),
        row(RESYNC, "an older disk", c -> c.device = "disk:Outdated", DISK_USABLE),
        row(
            CONNECT,
            "already connecting",
            c -> c.far = "connection:Connecting role:Unknown",
            STANDALONE),
        row(CONNECT, "the winner is Primary", c -> c.resource = "role:Primary"),
        row(DISCARD_DIVERGED_DATA, "Primary", c -> c.resource = "role:Primary", IS_SECONDARY),
        row(DISCARD_DIVERGED_DATA, "in use", c -> c.device = "disk:UpToDate open:yes", NOT_OPEN),
        row(
            DISCARD_DIVERGED_DATA,
            "used by a VM on a diskless node",
            c -> c.near = "connection:Connected role:Primary",
            NOT_SERVING),
        row(
            DISCARD_DIVERGED_DATA,
            "a block was rewritten",
            c ->
                c.own =
                    new Generation(LOSER.currentUuid(), LOSER.bitmapUuid(), LOSER.writtenKib() + 4),
            DATA_UNCHANGED),
        row(
            DISCARD_DIVERGED_DATA,
            "a new generation",
            c -> c.own = new Generation("1111111111111110", LOSER.bitmapUuid(), LOSER.writtenKib()),
            DATA_UNCHANGED),
        row(DISCARD_DIVERGED_DATA, "no approval", c -> c.approved = null, DATA_UNCHANGED),
        row(
            DISCARD_DIVERGED_DATA,
            "only this node has written",
            c -> c.winner = new Generation(LOSER.bitmapUuid(), ZERO, 0),
            DIVERGED),
        row(
            DISCARD_DIVERGED_DATA,
            "no common generation",
            c -> {
              c.own = new Generation(LOSER.currentUuid(), ZERO, 0);
              c.approved = c.own;
              c.winner = new Generation(WINNER.currentUuid(), ZERO, 0);
            },
            DIVERGED),
        row(DISCARD_DIVERGED_DATA, "the same data", c -> c.winner = LOSER, DIVERGED),
        row(
            DISCARD_DIVERGED_DATA,
            "the peer's generation is unknown",
            c -> c.winner = null,
            DIVERGED),
        row(
            DISCARD_DIVERGED_DATA,
            "both volumes were approved",
            c -> c.second = new SecondVolume(UNWRITTEN, UNWRITTEN, UNWRITTEN)),
        row(
            DISCARD_DIVERGED_DATA,
            "the second volume was written after the approval",
            c -> c.second = new SecondVolume(LOSER, UNWRITTEN, UNWRITTEN),
            DATA_UNCHANGED),
        row(
            DISCARD_DIVERGED_DATA,
            "only one of two volumes was approved",
            c -> c.second = new SecondVolume(LOSER, null, WINNER),
            DATA_UNCHANGED,
            DIVERGED),
        row(
            DISCARD_DIVERGED_DATA,
            "the generation of the second volume is unknown",
            c -> c.second = new SecondVolume(null, null, WINNER),
            DATA_UNCHANGED),
        row(DISCARD_DIVERGED_DATA, "connected again", c -> c.own = null, DATA_UNCHANGED, DIVERGED));
  }

  private static Row row(
      DrbdAction action, String name, Consumer<ActionCase> change, Check... failing) {
    return new Row(action, name, change, List.of(failing));
  }

  private static void differs(ActionCase given, String role, @Nullable Long approvedBytes) {
    given.resource = "role:" + role;
    given.farVolume += " out-of-sync:8";
    given.peersBehind = Set.of();
    given.approvedBytes = approvedBytes;
  }

  private static ActionHistory earlier(String group, long epoch, Instant at) {
    ActionCase other = new ActionCase(DEMOTE);
    other.id = "a0";
    other.group = group;
    other.epoch = epoch;
    return ActionHistory.EMPTY.with(other.request(), at);
  }

  private static List<Check> failing(ActionCase given) {
    return ActionGuard.refusals(given.request(), given.local()).stream()
        .map(Refusal::check)
        .toList();
  }
}
