package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Observation.Hold;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Check;
import io.siterecovery.model.UnprotectedVm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Draws what the control plane observes of a group with the VMs "vm" and "b". */
final class PossibleObservations {

  private static final List<Replication> REPLICATIONS =
      List.of(
          replication(sourceReport(), targetReport()),
          replication(sourceReport()),
          target(s -> quorum(s, true, DiskState.UP_TO_DATE)),
          target(s -> quorum(s, true, DiskState.OUTDATED)),
          target(s -> quorum(s, false, DiskState.UP_TO_DATE)),
          sourceCutOff(s -> quorum(s, true, DiskState.UP_TO_DATE)),
          sourceCutOff(s -> quorum(s, false, DiskState.UP_TO_DATE)),
          FailoverScene.otherDisk(),
          withUnknownDisk(),
          withFrozenSource());

  private static final List<NodeTaint> TAINT = List.of(new NodeTaint("n2", "t"));

  /**
   * No taint; a taint whose node was not checked yet; a taint on a node without other groups, with
   * another group of the deployment, with a group of another deployment.
   */
  private static final List<Taints> TAINTS =
      List.of(
          Taints.NONE,
          Taints.observed(TAINT),
          tainted(AffectedGroups.NONE),
          tainted(new AffectedGroups(Set.of(new GroupId("a", "b")), 0)),
          tainted(new AffectedGroups(Set.of(), 1)));

  /** One for each reason. */
  private static final List<Obstacle> OBSTACLES =
      Stream.of(
              Obstacle.Cause.REQUIREMENTS, Obstacle.Cause.CAPACITY, Obstacle.Cause.VMI_TERMINATING)
          .map(cause -> new Obstacle(GROUP.namespace(), "vm", cause, "x"))
          .toList();

  private static final Lock OUR_LOCK = accepted().lock();
  private static final Ownership AT_SOURCE = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);
  private static final Ownership CLOSED =
      AT_SOURCE.close(SOURCE, TARGET, OUR_LOCK, accepted().historyEntry());
  private static final Ownership CLOSED_BY_ANOTHER =
      AT_SOURCE.close(SOURCE, TARGET, new Lock("x", "x"), new HistoryEntry("c/n", "x", "x"));
  private static final Ownership VM_NOT_RECOVERED = CLOSED_BY_ANOTHER.grant(TARGET, Set.of("vm"));

  private static final List<Ownership> OWNERSHIPS =
      List.of(
          Ownership.unclaimed(),
          AT_SOURCE,
          AT_SOURCE.takenBy("them"),
          CLOSED_BY_ANOTHER,
          CLOSED_BY_ANOTHER.release(),
          CLOSED,
          CLOSED.takenBy("them"),
          CLOSED.release(),
          CLOSED.grant(TARGET),
          CLOSED.grant(TARGET).release(),
          CLOSED.grant(SOURCE),
          Ownership.unclaimed().takenBy("us").ownedBy(TARGET),
          AT_SOURCE.lockedBy(
              OUR_LOCK, new HistoryEntry(accepted().origin(), accepted().originName(), "y")),
          VM_NOT_RECOVERED.release(),
          VM_NOT_RECOVERED.recall(OUR_LOCK, accepted().historyEntry(), Set.of("vm")));

  private static final FencingToken TOKEN = CLOSED.fencingToken("prod", GROUP);

  private final Choices choose;

  PossibleObservations(Choices choose) {
    this.choose = choose;
  }

  Observation observation() {
    Ownership ownership = choose.either() ? CLOSED : anyOwnership();
    return new Observation(
        NOW,
        /* instanceId= */ "us",
        choose.usually(new ObservedOwnership("o", "1", ownership)),
        /* source= */ side(Power.DOWN),
        /* target= */ side(Power.UP),
        anyReplication(),
        choose.anyOf(Fence.values()),
        /* topicEnds= */ choose.usually(CLOSED_AT),
        choose.usually(inspection()),
        /* desiredStateWritten= */ choose.either(),
        /* cancelled= */ choose.rarely(),
        taints(),
        frozen(),
        choose.anyOf(Hold.values()),
        obstacles());
  }

  /** Before a failover begins, the source usually owns the group. */
  Ownership ownershipBeforeFailover() {
    return choose.either() ? AT_SOURCE : anyOwnership();
  }

  Side side(Power usual) {
    Power power = choose.either() ? usual : choose.anyOf(Power.values());
    boolean reachable = !choose.rarely();
    return new Side(
        reachable,
        choose.rarely() ? List.of() : List.of(vm("vm", power), vm("b", power)),
        choose.rarely() ? DesiredPower.STOPPED : DesiredPower.RUNNING,
        /* lost= */ !reachable && choose.either(),

        /* closedNodes= */ choose.rarely() ? Set.of("n2") : Set.of(),
        /* missingPolicies= */ choose.rarelyOneOf(List.of("deny-all")),
        /* unjoined= */ choose.rarelyOneOf(
            List.of(new UnprotectedVm("d", UnprotectedVm.NO_GROUP, "it is late"))),
        /* notRecovered= */ choose.rarelyOneOf(List.of("e")));
  }

  Replication anyReplication() {
    return choose.oftenFirstOf(REPLICATIONS);
  }

  Taints taints() {
    return choose.oftenFirstOf(TAINTS);
  }

  Optional<String> frozen() {
    return choose.rarely("a newer fencing token");
  }

  List<Obstacle> obstacles() {
    return choose.rarelyOneOf(OBSTACLES);
  }

  private Ownership anyOwnership() {
    return choose.anyOf(OWNERSHIPS);
  }

  private Vm vm(String name, Power usual) {
    if (!choose.rarely()) {
      return new Vm(name, true, usual, Optional.of(TOKEN), Optional.of(TOKEN));
    }
    return new Vm(
        name,
        /* exists= */ choose.either(),
        choose.anyOf(Power.values()),
        /* token= */ choose.usually(TOKEN),
        /* fencedBy= */ choose.usually(TOKEN),
        /* waitsFor= */ choose.either() ? "" : "db",
        /* startTimeout= */ choose.rarely(Duration.ofMinutes(10)),
        new Remains(
            /* hosts= */ choose.either() ? Set.of() : Set.of("n1"),
            /* stopRequested= */ choose.either(),
            /* problem= */ choose.either() ? "" : "ErrorUnschedulable",
            /* down= */ choose.either()
                ? Map.of()
                : Map.of(
                    "n1", choose.either() ? NodeVerdict.DEAD : choose.anyOf(NodeVerdict.values()))),
        /* keptOff= */ choose.either(),
        /* missingPvcs= */ choose.rarelyOneOf(List.of("data")));
  }

  private SourceInspection inspection() {
    return choose.rarely()
        ? new SourceInspection(List.of("vm"), List.of(), List.of())
        : FailoverScene.nothingLeft();
  }

  private static Taints tainted(AffectedGroups affected) {
    return Taints.observed(TAINT).withCheck(Optional.of(new Check(NOW, affected)));
  }

  private static Replication target(UnaryOperator<DrbdResourceState> change) {
    return replication(sourceReport(), with(targetReport(), change));
  }

  private static Replication sourceCutOff(UnaryOperator<DrbdResourceState> change) {
    UnaryOperator<DrbdResourceState> disconnect =
        s -> Fixtures.peer(s, p -> Fixtures.peer(p, ConnectionState.CONNECTING, Role.UNKNOWN, 0L));
    return replication(
        Fixtures.silent(sourceReport()), with(with(targetReport(), change), disconnect));
  }

  private static Replication withFrozenSource() {
    SampleReplica source = new SampleReplica(SOURCE, "n1", "n2");
    source.role = Role.PRIMARY;
    source.open = true;
    source.suspended = "quorum";
    return replication(source.report(), targetReport());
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
}
