package io.siterecovery.failover.testfailovers;

import io.siterecovery.common.PointInTime;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.testfailover.EarlierCopies;
import io.siterecovery.failover.core.testfailover.MachineState;
import io.siterecovery.failover.core.testfailover.OldData;
import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Prepares a test before anything is created: where it runs, which disks are cloned, and whether it
 * must be rejected. A rejection at this point does not affect production.
 */
final class TestPreparation {

  /** The prepared test, or the reason for its refusal. */
  sealed interface Result {

    /** The status to store before the snapshots are requested. */
    record Ready(TestFailoverStatus status) implements Result {}

    record Refused(String why) implements Result {}

    /** The site cannot run this kind of test, which says nothing about the group. */
    record Unavailable(String why) implements Result {}
  }

  private final TestDisks disks;
  private final GroupViews views;
  private final String instance;

  TestPreparation(TestDisks disks, GroupViews views, String instance) {
    this.disks = disks;
    this.views = views;
    this.instance = instance;
  }

  /** The standby site, where the test VMs run. */
  static Optional<ClusterId> site(GroupObservation observed) {
    return observed
        .ownership()
        .map(o -> o.ownership().owner())
        .filter(Owner.At.class::isInstance)
        .flatMap(Owner::home)
        .flatMap(home ->
            observed.sites().stream()
                .map(Site::cluster)
                .filter(cluster -> !cluster.equals(home))
                .findFirst());
  }

  /** Why the test must be rejected, based on checks that need no API call. */
  Optional<String> refusal(TestContext test) {
    GroupObservation observed = test.observed();
    String named = test.spec().protectionGroupRef().namespace();
    if (named != null && !named.equals(test.group().namespace())) {
      // A user who may write in one namespace must not suspend the writes of another one.
      return Optional.of(
          "on a workload cluster, a TestFailover must be in the same namespace as its group;"
              + " create it in "
              + named);
    }
    if (observed.definition().isEmpty()) {
      return Optional.of("ProtectionGroup " + test.group() + " not found");
    }
    Optional<ClusterId> site = site(observed);
    if (site.isEmpty()) {
      return Optional.of(test.group() + " has no active site, so it cannot be tested now");
    }
    String where = site.get().name();
    if (!test.id().isOnQuorum() && !test.id().cluster().equals(where)) {
      return Optional.of(
          "%s is active on %s; create the TestFailover on %s"
              .formatted(test.group(), test.id().cluster(), where));
    }
    if (test.namespace().equals(test.group().namespace())) {
      return Optional.of("testNamespace must differ from the group's namespace");
    }
    String at = test.spec().at();
    if (at != null && PointInTime.parse(at).isEmpty()) {
      return Optional.of("spec.at must be " + PointInTime.EXPECTED + "; create a new TestFailover");
    }
    return invalidProbe(test);
  }

  private static Optional<String> invalidProbe(TestContext test) {
    Set<String> vms =
        test.observed().sites().stream()
            .flatMap(site -> site.members().stream())
            .map(Member::name)
            .collect(Collectors.toSet());
    return ProbeJob.withoutVm(test.probes(), vms);
  }

  /**
   * Describes an agent or cluster that is not reporting. Shortly after startup, reports may still
   * be on their way.
   */
  Optional<String> missingReports(TestContext test) {
    GroupObservation observed = test.observed();
    if (observed.definition().isEmpty()) {
      return views.absenceCounts(test.now())
          ? Optional.empty()
          : Optional.of(test.group() + " was not found, but not all clusters have reported");
    }
    Optional<Site> site = site(observed).flatMap(observed::site);
    if (site.filter(s -> !s.known()).isPresent()) {
      return site.map(s -> s.cluster().name() + " is unreachable");
    }
    // The agents only have to confirm that writes have resumed.
    return site.filter(_ -> !test.isEarlier()).flatMap(s -> disks.missingReports(s, test.now()));
  }

  /** What a new group or member still lacks. Its replication can be healthy before that. */
  static Optional<String> pendingSetup(GroupObservation observed) {
    if (observed.definition().isPresent()
        && observed.ownership().stream()
            .allMatch(o -> o.ownership().owner() instanceof Owner.Unclaimed)) {
      return Optional.of("waiting for the group to get an active site");
    }
    return site(observed).flatMap(observed::site).flatMap(TestPreparation::pendingSync);
  }

  private static Optional<String> pendingSync(Site standby) {
    return standby.members().stream()
        .filter(member -> member.vm().isEmpty())
        .findFirst()
        .map(vm ->
            "waiting for VM %s to be synced to %s".formatted(vm.name(), standby.cluster().name()));
  }

  Result prepare(TestContext test) {
    ClusterId where = site(test.observed()).orElseThrow();
    Site site = test.observed().site(where).orElseThrow();
    List<String> faults = new ArrayList<>();
    for (Member member : site.members()) {
      if (member.vm().isEmpty()) {
        faults.add("VM " + member.name() + " does not exist on " + where.name());
      }
    }
    String at = test.spec().at();
    Optional<TestFailoverStatus> planned =
        at == null
            ? Optional.of(disks.prepare(test, site, faults))
                .filter(all -> !all.isEmpty())
                .map(all -> status(test, where, all))
            : disks
                .prepareAt(test, site, PointInTime.parse(at).orElseThrow(), faults)
                .map(copies -> status(test, where, copies));
    if (planned.isEmpty() && faults.isEmpty()) {
      faults.add("the group has no disks to snapshot");
    }
    planned
        .filter(_ -> test.isEarlier())
        .map(status -> TestMachines.machines(status).stream().map(Machine::name))
        .flatMap(vms -> ProbeJob.withoutVm(test.probes(), vms.collect(Collectors.toSet())))
        .ifPresent(why -> faults.add("at that time, " + why));
    return faults.isEmpty()
        ? new Result.Ready(planned.orElseThrow())
        : new Result.Refused(String.join("; ", faults));
  }

  /** Nothing is paused, so the test begins with its volumes, and its time limit begins now. */
  private static TestFailoverStatus status(
      TestContext test, ClusterId where, EarlierCopies copies) {
    return TestFailoverStatusBuilder.builder()
        .phase(TestFailoverPolicy.VOLUMES)
        .message("copying the disks from existing snapshots; production is not paused")
        .startedAt(test.now())
        .cluster(where.name())
        .disks(copies.disks(test.snapshot()))
        .earlierData(copies.description())
        .virtualMachines(copies.machines(machines(test.observed(), where)))
        .build();
  }

  private TestFailoverStatus status(TestContext test, ClusterId where, List<Disk> planned) {
    return TestFailoverStatusBuilder.builder()
        .phase(TestFailoverPolicy.SNAPSHOTS)
        .message(disks.progressMessage())
        .startedAt(test.status().startedAt())
        .cluster(where.name())
        .writePause(new WritePause(instance, test.now(), null, null))
        .snapshot(test.snapshot())
        .disks(planned)
        .oldData(
            new OldData(test.observed().replication(), test.observed().otherThan(where), test.now())
                .of(planned)
                .orElse(null))
        .virtualMachines(machines(test.observed(), where))
        .group(test.group().toString())
        .build();
  }

  private static List<Machine> machines(GroupObservation observed, ClusterId where) {
    List<Machine> machines = new ArrayList<>();
    for (Site site : observed.sites()) {
      if (!site.cluster().equals(where)) {
        for (Member member : site.members()) {
          boolean agent =
              member.instance().filter(VirtualMachineInstanceFact::agentAnswers).isPresent();
          machines.add(
              TestFailoverStatusMachineBuilder.builder()
                  .name(member.name())
                  .state(MachineState.WAITING.value())
                  .agent(agent)
                  .build());
        }
      }
    }
    return machines;
  }
}
