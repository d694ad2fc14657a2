package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Resync;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The observations of a group and its sites that decisions may depend on. */
final class PossibleObservations {

  /**
   * Healthy; with a quorum; outdated at the target; without a quorum there; with another disk
   * there; with a disk of another VM that leads to no volume.
   */
  static final List<Replication> REPLICATIONS =
      List.of(
          replication(sourceReport(), targetReport()),
          target(s -> quorum(s, true, DiskState.UP_TO_DATE)),
          target(s -> quorum(s, true, DiskState.OUTDATED)),
          target(s -> quorum(s, false, DiskState.UP_TO_DATE)),
          FailoverScene.otherDisk(),
          withUnknownDisk());

  /**
   * No taint; a taint whose node was not asked yet; a taint on a node without other groups, with
   * another group of the deployment, with a group of another deployment.
   */
  static final List<Taints> TAINTS =
      List.of(
          Taints.NONE,
          Taints.observed(List.of(new NodeTaint("n2", "t"))),
          tainted(AffectedGroups.NONE),
          tainted(new AffectedGroups(Set.of(new GroupId("a", "b")), 0)),
          tainted(new AffectedGroups(Set.of(), 1)));

  private static final List<MissingPrerequisite> LACKING =
      List.of(new MissingPrerequisite(Optional.of("vm"), "PVC x", false));

  private static final Ownership AT_SOURCE = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);
  private static final Ownership CLOSED =
      AT_SOURCE.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());

  /** Held by the target, with the VM left behind. */
  private static final Ownership BEHIND =
      AT_SOURCE
          .close(SOURCE, TARGET, new Lock("x", "x"), new HistoryEntry("c/n", "x", "x"))
          .grant(TARGET, Set.of("vm"));

  private static final FencingToken CLAIM = CLOSED.fencingToken("prod", GROUP);

  static final List<Ownership> OWNERSHIPS =
      List.of(
          Ownership.unclaimed(),
          AT_SOURCE,
          AT_SOURCE.takenBy("them"),
          AT_SOURCE.close(SOURCE, TARGET, new Lock("x", "x"), new HistoryEntry("c/n", "x", "x")),
          CLOSED,
          CLOSED.takenBy("them"),
          CLOSED.release(),
          CLOSED.grant(TARGET),
          CLOSED.grant(TARGET).release(),
          CLOSED.grant(SOURCE),
          Ownership.unclaimed().takenBy("us").ownedBy(TARGET),
          AT_SOURCE.lockedBy(
              accepted().lock(),
              new HistoryEntry(accepted().origin(), accepted().originName(), "y")),
          BEHIND.release(),
          BEHIND.recall(accepted().lock(), accepted().historyEntry(), Set.of("vm")));

  private static final List<Health> HEALTHS =
      List.of(
          new Health(Health.State.HEALTHY, ""),
          new Health(Health.State.DEGRADED, ""),
          new Health(Health.State.UNKNOWN, ""),
          new Health(Health.State.DEGRADED, "", Optional.of(new Resync(1, Optional.empty()))));

  static final Side SILENT = new Side(false, List.of());
  private static final List<Side> SIDES = List.of(SILENT, side(Power.UP), side(Power.DOWN));

  static List<Subject> groups(Ownership ownership) {
    List<Subject> groups = new ArrayList<>();
    for (Health health : HEALTHS) {
      for (Optional<String> failure : List.of(Optional.<String>empty(), Optional.of("x"))) {
        for (List<MissingPrerequisite> missing : List.of(List.<MissingPrerequisite>of(), LACKING)) {
          for (Map<ClusterId, Side> sides : sides()) {
            ObservedGroup group =
                new ObservedGroup(
                    Optional.of(ownership),
                    failure,
                    health,
                    missing,
                    sides,
                    replication(sourceReport(), targetReport()),
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    StopObstacles.NOTHING);
            groups.add(new Subject.Known(GROUP, group));
          }
        }
      }
    }
    groups.add(new Subject.Known(GROUP, frozen(ownership)));
    groups.add(new Subject.Known(GROUP, refused(ownership, "NotTakenOn")));
    groups.add(new Subject.Known(GROUP, refused(ownership, "Contested")));
    return groups;
  }

  private static ObservedGroup frozen(Ownership ownership) {
    return new ObservedGroup(
        Optional.of(ownership),
        Optional.empty(),
        HEALTHS.getFirst(),
        List.of(),
        Map.of(),
        replication(),
        false,
        Optional.empty(),
        Optional.of("a higher claim"),
        List.of(),
        StopObstacles.NOTHING);
  }

  /** A healthy group for which planned failovers are refused. */
  private static ObservedGroup refused(Ownership ownership, String reason) {
    return new ObservedGroup(
        Optional.of(ownership),
        Optional.empty(),
        HEALTHS.getFirst(),
        List.of(),
        Map.of(SOURCE, side(Power.UP), TARGET, side(Power.DOWN)),
        replication(sourceReport(), targetReport()),
        false,
        Optional.of(new Refusal(reason, "x")),
        Optional.empty(),
        List.of(),
        StopObstacles.NOTHING);
  }

  static List<Subject> emergencies(Ownership ownership) {
    List<Subject> groups = new ArrayList<>();
    for (Replication replication : REPLICATIONS) {
      groups.add(emergency(ownership, replication));
    }
    groups.add(emergency(ownership, replication(sourceReport())));
    return groups;
  }

  private static Subject emergency(Ownership ownership, Replication replication) {
    return new Subject.Known(
        GROUP,
        new ObservedGroup(
            Optional.of(ownership),
            Optional.empty(),
            HEALTHS.getFirst(),
            List.of(),
            Map.of(SOURCE, SILENT, TARGET, side(Power.DOWN)),
            replication,
            false,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            StopObstacles.NOTHING));
  }

  static List<Map<ClusterId, Side>> sides() {
    List<Map<ClusterId, Side>> both = new ArrayList<>();
    both.add(Map.of(SOURCE, SILENT.asLost(), TARGET, side(Power.DOWN)));
    for (Side source : SIDES) {
      for (Side target : SIDES) {
        both.add(Map.of(SOURCE, source, TARGET, target));
      }
    }
    return both;
  }

  private static Taints tainted(AffectedGroups whom) {
    return Taints.observed(List.of(new NodeTaint("n2", "t")))
        .withCheck(Optional.of(new Check(NOW, whom)));
  }

  private static Replication target(UnaryOperator<DrbdResourceState> change) {
    return replication(sourceReport(), with(targetReport(), change));
  }

  private static Replication withUnknownDisk() {
    Replication all = replication(sourceReport(), targetReport());
    return new Replication(
        List.of(
            all.volumes().getFirst(),
            new GroupVolume("b", "disk-b", Optional.empty(), 0, "no PVC")),
        all.reports());
  }

  private static DrbdResourceState quorum(DrbdResourceState s, boolean quorum, DiskState disk) {
    Volume volume = new Volume(0, Word.of(disk), quorum, false, 1L << 30, 0L);
    return Fixtures.quorum(Fixtures.volume(Fixtures.mayPromote(s, quorum), volume), "majority");
  }

  private static Vm vm(String name, Power power) {
    return new Vm(name, true, power, Optional.of(CLAIM), Optional.of(CLAIM));
  }

  private static Side side(Power power) {
    return new Side(true, List.of(vm("vm", power), vm("b", power)));
  }

  private PossibleObservations() {}
}
