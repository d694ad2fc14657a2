package io.siterecovery.failover.snapshots;

import static io.vertx.core.Future.await;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.adapter.DiskSnapshots;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.SnapshotInventory;
import io.siterecovery.failover.core.group.model.SnapshotInventory.DiskSnapshot;
import io.siterecovery.failover.core.group.model.SnapshotInventory.Unfinished;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.snapshot.RestorePoints;
import io.siterecovery.failover.core.snapshot.SnapshotReport;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.UserText;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps each group's {@link SnapshotInventory} in the view. LINSTOR has no watch, so it is read at
 * intervals, and whenever the sites report something that may have changed its snapshots.
 */
final class SnapshotInventories {

  /** After a failure, and while LINSTOR and Kubernetes disagree about a node. */
  private static final Duration RETRY = Duration.ofSeconds(15);

  /** What a reading depends on. A node that is replaced leaves its peers' configuration. */
  private record Occasion(
      List<GroupVolume> disks,
      Set<String> objects,
      Set<String> peers,
      Map<String, NodeState> nodes) {}

  private record Reading(Occasion occasion, Instant next) {}

  private record Warning(ClusterId site, String text) {}

  private final TenantView view;
  private final LinstorRoute route;
  private final Map<GroupId, Reading> readings = new HashMap<>();
  private final Map<GroupId, Warning> warnings = new HashMap<>();

  SnapshotInventories(TenantView view, LinstorRoute route) {
    this.view = view;
    this.route = route;
  }

  /** Reads LINSTOR unless the last reading still holds. */
  void refresh(GroupObservation observed) {
    Reading last = readings.get(observed.group());
    if (last == null
        || !observed.now().isBefore(last.next())
        || !last.occasion().equals(occasion(observed))) {
      read(observed);
    }
  }

  Optional<Instant> next(GroupId group) {
    return Optional.ofNullable(readings.get(group)).map(Reading::next);
  }

  void read(GroupObservation observed) {
    GroupId group = observed.group();
    Occasion occasion = occasion(observed);
    Duration interval = RETRY;
    try {
      SnapshotInventory found = inventory(observed, occasion);
      view.applySnapshots(group, view.snapshots(group).withInventory(found));
      if (occasion.disks().isEmpty() || agree(observed.replication(), found)) {
        interval = SnapshotStore.LIST_INTERVAL;
      }
    } catch (KubernetesFailure | LinstorRefusal failure) {
      String why = UserText.line(String.valueOf(failure.getMessage()));
      view.applySnapshots(group, view.snapshots(group).withUnreadableInventory(why));
    }
    readings.put(group, new Reading(occasion, observed.now().plus(interval)));
    warn(
        group,
        SnapshotReport.interrupted(observed.withSnapshots(view.snapshots(group)))
            .flatMap(text -> observed.activeSite().map(site -> new Warning(site, text))));
  }

  void forget(GroupId group) {
    readings.remove(group);
    warn(group, Optional.empty());
  }

  private static boolean agree(Replication replication, SnapshotInventory linstor) {
    return replication.reports().stream()
        .filter(Replication.NodeReport::hasDisk)
        .map(Replication.NodeReport::node)
        .allMatch(node ->
            (replication.nodes().get(node) == NodeState.READY) == linstor.online().contains(node));
  }

  private static Occasion occasion(GroupObservation observed) {
    return new Occasion(
        RestorePoints.disks(observed).stream().filter(d -> d.resource().isPresent()).toList(),
        observed
            .snapshots()
            .all()
            .filter(one -> one.state() == State.READY)
            .map(Snapshot::uid)
            .collect(Collectors.toSet()),
        observed.replication().reports().stream()
            .flatMap(report ->
                report.state().peers().stream()
                    .map(Peer::name)
                    .map(peer -> report.state().resource() + "/" + peer))
            .collect(Collectors.toSet()),
        observed.replication().nodes());
  }

  private SnapshotInventory inventory(GroupObservation observed, Occasion occasion) {
    Instant now = observed.now();
    if (occasion.disks().isEmpty()) {
      return new SnapshotInventory(now, occasion.objects(), Map.of(), Set.of(), Map.of());
    }
    await(route.refresh());
    LinstorApi linstor = new LinstorApi(route);
    DiskSnapshots found =
        DiskSnapshots.read(linstor, observed.group().namespace(), occasion.disks());
    Map<GroupVolume, List<DiskSnapshot>> disks = new HashMap<>();
    found
        .restorable()
        .forEach((disk, own) ->
            disks.put(
                disk, own.stream().map(one -> new DiskSnapshot(one.at(), one.nodes())).toList()));
    Map<Unfinished, Instant> before =
        observed.snapshots().inventory().map(SnapshotInventory::unfinished).orElse(Map.of());
    Map<Unfinished, Instant> unfinished =
        found.all().stream()
            .filter(one -> one.isUnfinished())
            .map(one -> new Unfinished(one.resource(), one.name()))
            .collect(Collectors.toMap(one -> one, one -> before.getOrDefault(one, now)));
    return new SnapshotInventory(
        now, occasion.objects(), disks, await(linstor.onlineNodesAsync()), unfinished);
  }

  private void warn(GroupId group, Optional<Warning> now) {
    Optional.ofNullable(warnings.remove(group))
        .ifPresent(before -> view.siteWarning(before.site(), before.text(), false));
    now.ifPresent(warning -> {
      warnings.put(group, warning);
      view.siteWarning(warning.site(), warning.text(), true);
    });
  }
}
