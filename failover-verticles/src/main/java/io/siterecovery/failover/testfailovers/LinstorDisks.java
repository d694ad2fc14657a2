package io.siterecovery.failover.testfailovers;

import io.siterecovery.common.PointInTime;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.LinstorRoute;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.core.testfailover.CloneSpace;
import io.siterecovery.failover.core.testfailover.EarlierCopies;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Verdict;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Wanted;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.SiteLiveness.ReportingAgent;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.linstor.LinstorSecret;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Clones disks from LINSTOR snapshots. Production writes are paused while the snapshots are taken.
 */
final class LinstorDisks implements TestDisks {

  private final Ports ports;
  private final LinstorRoute route;
  private final LinstorApi linstor;
  private final TenantView view;
  private final GroupViews views;
  private final Supplier<Instant> clock;
  private final TestVolumes volumes = new TestVolumes();
  private final SpaceWatch space = new SpaceWatch();

  /** The requests of this instance, by test. */
  private final Map<TestId, SnapshotRequest> requests = new HashMap<>();

  LinstorDisks(Ports ports, TenantView view, GroupViews views, Supplier<Instant> clock) {
    this.ports = ports;
    this.route = LinstorRoute.of(ports);
    this.linstor = new LinstorApi(route);
    this.view = view;
    this.views = views;
    this.clock = clock;
  }

  private SnapshotRequest request(TestContext test) {
    return requests.computeIfAbsent(
        test.id(), _ -> new SnapshotRequest(new WriteWatch(view, views), clock));
  }

  @Override
  public Optional<String> missingReports(Site site, Instant now) {
    return wanted(site, new ArrayList<>()).stream()
        .map(Wanted::resource)
        .distinct()
        .flatMap(resource -> unreportedPrimary(resource, now).stream())
        .findFirst();
  }

  /** The agent on the Primary must be reporting, because it confirms that writes have resumed. */
  private Optional<String> unreportedPrimary(String resource, Instant now) {
    if (view.agents().drbd(resource).isEmpty()) {
      return Optional.of("no node agent reports " + resource);
    }
    Set<String> reporting =
        views.reportingAgents(now).stream().map(ReportingAgent::node).collect(Collectors.toSet());
    return view.agents().drbd(resource).stream()
        .filter(reported -> reported.state().role().is(Role.PRIMARY))
        .filter(reported -> views.known(new ClusterId(reported.cluster())))
        .map(reported -> reported.state().node())
        .filter(node -> !reporting.contains(node))
        .findFirst()
        .map(node ->
            "%s is in use on %s, but the node agent there is not reporting"
                .formatted(resource, node));
  }

  /** The disks of the group as they are defined on the test's cluster. */
  private static List<Wanted> wanted(Site site, List<String> faults) {
    List<Wanted> disks = new ArrayList<>();
    for (Member member : site.members()) {
      for (Member.Disk disk : member.disks()) {
        if (disk.isReleased()) {
          faults.add(
              "disk %s of VM %s: its PV on %s is Released and may contain data from an earlier PVC. See the group's Synced condition"
                  .formatted(disk.claim(), member.name(), site.cluster().name()));
          continue;
        }
        Optional<VolumeHandle> handle =
            disk.pv()
                .filter(pv -> "linstor.csi.linbit.com".equals(pv.driver()))
                .map(PersistentVolumeFact::volumeHandle)
                .map(VolumeHandle::of)
                .filter(VolumeHandle::isLinstorName);
        if (handle.isEmpty()) {
          faults.add(
              "disk %s of VM %s has no LINSTOR volume on %s"
                  .formatted(disk.claim(), member.name(), site.cluster().name()));
          continue;
        }
        disks.add(
            new Wanted(
                member.name(),
                disk.claim(),
                handle.get().resource(),
                handle.get().number(),
                false));
      }
    }
    return disks;
  }

  @Override
  public List<Disk> prepare(TestContext test, Site site, List<String> faults) {
    List<Wanted> disks = wanted(site, faults);
    if (disks.isEmpty() || !faults.isEmpty()) {
      return List.of();
    }
    Set<String> resources = new LinkedHashSet<>();
    disks.forEach(disk -> resources.add(disk.resource()));
    Verdict verdict =
        SnapshotPreflight.of(
            withBindings(test, site, disks),
            nodes(site),
            test.group().namespace(),
            linstor.inspect(resources).withoutInterrupted(test.observed()),
            copySpace());
    if (!verdict.refusals().isEmpty()) {
      faults.add("no snapshot was requested: " + String.join("; ", verdict.refusals()));
    }
    return copies(test, disks, verdict);
  }

  @Override
  public Optional<EarlierCopies> prepareAt(
      TestContext test, Site site, PointInTime at, List<String> faults) {
    List<Wanted> disks = withBindings(test, site, wanted(site, faults));
    return disks.isEmpty() || !faults.isEmpty()
        ? Optional.empty()
        : new EarlierDisks(test, linstor, ports.cluster(site.cluster().name()), nodes(site))
            .plan(at, site.members(), disks, copySpace(), faults);
  }

  private Set<String> nodes(Site site) {
    return Set.copyOf(view.list(site.cluster().name(), ResourceKind.NODE, "").keySet());
  }

  private static List<Wanted> withBindings(TestContext test, Site site, List<Wanted> disks) {
    List<PersistentVolumeFact> active =
        test.observed().sites().stream()
            .filter(other -> !other.cluster().equals(site.cluster()))
            .flatMap(other -> other.members().stream())
            .flatMap(member -> member.disks().stream())
            .flatMap(disk -> disk.pv().stream())
            .toList();
    return disks.stream().map(d -> d.boundBy(active, test.group().namespace())).toList();
  }

  private static List<Disk> copies(TestContext test, List<Wanted> disks, Verdict verdict) {
    Map<String, String> copies = new HashMap<>();
    List<Disk> planned = new ArrayList<>();
    Set<String> claims = new LinkedHashSet<>();
    for (Wanted disk : disks) {
      String copy =
          copies.computeIfAbsent(disk.resource(), _ -> test.snapshot() + "-" + copies.size());
      if (claims.add(disk.claim())) {
        planned.add(
            new Disk(
                disk.claim(),
                disk.resource(),
                disk.volume(),
                verdict.nodes().getOrDefault(disk.resource(), ""),
                copy));
      }
    }
    return planned;
  }

  private CloneSpace copySpace() {
    LinstorService settings = ports.tenant().zone().linstor();
    return CloneSpace.of(settings == null ? null : settings.testSpacePercent());
  }

  @Override
  public String progressMessage() {
    return "taking LINSTOR snapshots of all disks; production writes are paused until they complete";
  }

  @Override
  public String planFailureMessage(KubernetesFailure failure) {
    return "failed to call the LINSTOR API (%s). Check spec.linstor in the ProtectionZone and, if it sets a URL, the Secret %s"
        .formatted(failure.message(), LinstorSecret.NAME);
  }

  @Override
  public void requestSnapshots(TestContext test, TestFailoverStatus planned, Runnable then) {
    request(test).send(linstor, planned, then);
  }

  @Override
  public Snapshots observe(TestContext test) {
    SnapshotRequest request = request(test);
    return new Snapshots(
        request.state(),
        request.writes(test.status(), test.now()),
        request.pausedMillis(),
        request.resumed(test.status()));
  }

  @Override
  public void resumeWrites(TestContext test) {
    request(test).resume(linstor, test.status());
  }

  @Override
  public void create(TestContext test, TestObjects objects) {
    volumes.create(test, objects, linstor);
  }

  /**
   * Deletes the clones and snapshots. A leftover snapshot would block deleting the production
   * volume.
   */
  @Override
  public boolean remove(TestContext test, TestCleanup cleanup) {
    List<Disk> disks = test.disks();
    Set<String> copies = disks.stream().map(Disk::copy).collect(Collectors.toSet());
    if (linstor.isInUse(copies)) {
      return false;
    }
    disks.forEach(cleanup::removeDisk);
    Consumer<String> report =
        what -> cleanup.deletions().reportLinstor(test.id().name(), test.uid(), what);
    for (String copy : copies) {
      if (linstor.deleteDefinition(copy)) {
        report.accept("resource definition " + copy);
      }
    }
    String snapshot = test.status().snapshot();
    if (snapshot == null) {
      return true; // The test has copied existing snapshots, which are not its own.
    }
    for (String resource : SnapshotRequest.resources(test.status())) {
      if (linstor.deleteSnapshot(resource, snapshot)) {
        report.accept("snapshot " + snapshot + " of " + resource);
      }
      linstor.forgetResumed(resource);
    }
    return true;
  }

  @Override
  public Optional<String> spaceShortage(TestContext test) {
    return space.shortage(test, linstor, copySpace());
  }

  @Override
  public void forget(TestId test) {
    requests.remove(test);
  }

  @Override
  public void close() {
    route.close();
  }
}
