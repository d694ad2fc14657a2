package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.UnprotectedVm;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A running failover with usual values. Each test changes the relevant ones. */
abstract class FailoverScene {

  static final Instant LATER = NOW.plusSeconds(60);
  static final Instant PAST = NOW.minusSeconds(1);
  static final Ownership AT_SOURCE = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);
  static final Ownership CLOSED =
      AT_SOURCE.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());
  static final Ownership GRANTED = CLOSED.grant(TARGET);
  static final FencingToken CLAIM = CLOSED.fencingToken("prod", GROUP);

  static final Side SILENT = new Side(false, List.of());
  static final NodeTaint TAINT = new NodeTaint("n2", "t");

  final World world = new World();

  static StartingVms started(List<String> waiting, Instant deadline) {
    return new StartingVms(accepted(), Optional.empty(), Optional.of(waiting), deadline);
  }

  static Side waiting(String... vms) {
    List<Vm> all = new ArrayList<>();
    all.add(vm("db", Power.BETWEEN, ""));
    List.of(vms).forEach(vm -> all.add(vm(vm, Power.DOWN, "db")));
    return new Side(true, all);
  }

  /** A site where the group lists VMs that take no part in the failover. */
  static Side withOthers(List<Vm> vms, List<UnprotectedVm> unjoined, List<String> notRecovered) {
    return new Side(
        true, vms, DesiredPower.RUNNING, false, Set.of(), List.of(), unjoined, notRecovered);
  }

  static Vm vm(String name, Power power, String waitsFor) {
    return new Vm(
        name,
        true,
        power,
        Optional.of(CLAIM),
        Optional.of(CLAIM),
        waitsFor,
        Optional.empty(),
        Observation.Remains.NONE);
  }

  static Vm nowhere(String name) {
    return new Vm(name, false, Power.DOWN, Optional.empty(), Optional.empty());
  }

  Decision decide(Active state) {
    return FailoverPolicy.decide(state, world.observe(), "prod");
  }

  static Side side(Power power) {
    return new Side(
        true, List.of(new Vm("vm", true, power, Optional.of(CLAIM), Optional.of(CLAIM))));
  }

  /** The VM's claim leads to one volume at the source and to another at the target. */
  static Replication otherDisk() {
    return new Replication(
        List.of(
            new GroupVolume("vm", "vm-disk", Optional.of(RESOURCE), 0, ""),
            new GroupVolume("vm", "vm-disk", Optional.of(RESOURCE), 1, "")),
        List.of(sourceReport(), targetReport()));
  }

  static SourceInspection nothingLeft() {
    return new SourceInspection(List.of(), List.of(), List.of());
  }

  /**
   * An observation in which the group is closed, fenced, stopped and proven, unless a test changes
   * it.
   */
  static final class World {
    Ownership ownership = CLOSED;
    String instance = "us";
    Side source = side(Power.DOWN);
    Side target = side(Power.DOWN);
    Replication replication = replication(sourceReport(), targetReport());
    Fence fence = Fence.HOLDS;
    Optional<Map<String, Long>> ends = Optional.of(CLOSED_AT);
    Optional<SourceInspection> inspection = Optional.of(nothingLeft());
    boolean shown;
    boolean cancelled;
    Taints taints = Taints.NONE;
    Optional<String> frozen = Optional.empty();
    Observation.Hold hold = Observation.Hold.NONE;
    List<Obstacle> obstacles = List.of();

    Observation observe() {
      return new Observation(
          NOW,
          instance,
          Optional.of(new ObservedOwnership("o", "1", ownership)),
          source,
          target,
          replication,
          fence,
          ends,
          inspection,
          shown,
          cancelled,
          taints,
          frozen,
          hold,
          obstacles);
    }
  }
}
