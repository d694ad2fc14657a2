package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SnapshotInventory;
import io.siterecovery.failover.core.group.model.SnapshotInventory.DiskSnapshot;
import io.siterecovery.failover.core.group.model.SnapshotInventory.Unfinished;
import io.siterecovery.failover.core.group.model.SnapshotObservation;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.snapshot.Schedule;
import io.siterecovery.failover.core.snapshot.SnapshotManifests;
import io.siterecovery.failover.core.snapshot.SnapshotManifests.Request;
import io.siterecovery.failover.core.snapshot.SnapshotPolicy;
import io.siterecovery.failover.core.snapshot.SnapshotReport;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec.SnapshotSchedule;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus.Machine;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;

/** A settled group with a daily schedule, and what LINSTOR has of its one disk. */
abstract class SnapshotScene extends GroupScene {

  final List<DiskSnapshot> inLinstor = new ArrayList<>();
  final Set<String> savedOn = new HashSet<>(Set.of("n1", "n2"));
  final Set<String> online = new HashSet<>(savedOn);
  final Map<Unfinished, Instant> unfinished = new HashMap<>();

  final List<Machine> tested = new ArrayList<>();

  /** How far LINSTOR's clock is ahead. */
  Duration skew = Duration.ZERO;

  Instant lastDue = NOW;

  @BeforeEach
  void the_group_is_settled_and_its_window_is_open() {
    settled();
    dailyAt(Duration.ofMinutes(30));
    snapshots = SnapshotObservation.NONE.with(SOURCE, List.of()).with(TARGET, List.of());
  }

  void dailyAt(Duration ago) {
    ZonedDateTime at = NOW.minus(ago).truncatedTo(ChronoUnit.MINUTES).atZone(ZoneOffset.UTC);
    lastDue = at.toInstant();
    snapshotSchedule =
        new SnapshotSchedule(at.getMinute() + " " + at.getHour() + " * * *", null, null, 2);
  }

  Snapshot has(ClusterId site, int daysAgo, State state) {
    Instant due = lastDue.minus(Duration.ofDays(daysAgo));
    return has(snapshot(site, due, due, state, ""));
  }

  /** Carries out the one request that is due. */
  Snapshot takesWhatIsDue() {
    return takesWhatIsDue(State.READY);
  }

  Snapshot takesWhatIsDue(State result) {
    assertThat(policy().due()).hasSize(1);
    Request request = policy().due().getFirst();
    Instant start = snapshots.byVm().getOrDefault("vm", List.of()).getFirst().at().plusSeconds(20);
    return has(snapshot(SOURCE, request.due(), start, result, request.layout()));
  }

  private static Snapshot snapshot(
      ClusterId site, Instant due, Instant start, State state, String layout) {
    String name = "vm-" + due.getEpochSecond();
    return new Snapshot(
        site,
        ResourceKind.VM_SNAPSHOT,
        name,
        name,
        "vm",
        due,
        state,
        start,
        start.plusSeconds(5),
        "",
        layout);
  }

  Snapshot has(Snapshot one) {
    snapshots = snapshots.with(one);
    if (one.state() == State.READY) {
      inLinstor.add(new DiskSnapshot(one.requested().plus(skew), Set.copyOf(savedOn)));
    }
    readLinstor();
    return one;
  }

  void loseNode(String node) {
    inLinstor.replaceAll(one ->
        new DiskSnapshot(
            one.at(),
            one.nodes().stream().filter(n -> !n.equals(node)).collect(Collectors.toSet())));
    readLinstor();
  }

  void readLinstor() {
    snapshots =
        snapshots.withInventory(
            new SnapshotInventory(
                NOW,
                snapshots.all().map(Snapshot::uid).collect(Collectors.toSet()),
                Map.of(replication.volumes().getFirst(), List.copyOf(inLinstor)),
                Set.copyOf(online),
                Map.copyOf(unfinished)));
  }

  ObjectNode manifest() {
    ObjectNode vm = ResourceJson.mapper().createObjectNode();
    vm.withArray("/spec/template/spec/volumes")
        .addObject()
        .put("name", "root")
        .putObject("persistentVolumeClaim")
        .put("claimName", "vm-disk");
    return SnapshotManifests.of(GROUP, new Request(vm(), lastDue, ""), vm);
  }

  List<Instant> times() {
    return new SnapshotReport(observe()).times("vm");
  }

  Member vm() {
    return observe().sites().getFirst().members().getFirst();
  }

  Condition condition() {
    return new SnapshotReport(observe()).condition().orElseThrow();
  }

  SnapshotPolicy policy() {
    return policy(Integer.MAX_VALUE);
  }

  SnapshotPolicy policy(int limit) {
    return new SnapshotPolicy(
        observe(), Schedule.in(observe()).map(Schedule::of).orElseThrow(), limit, tested);
  }
}
