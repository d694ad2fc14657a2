package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.failover.core.testfailover.TestNetwork;
import io.siterecovery.failover.core.testfailover.TestObservation.Sharing;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverSpec.Shared;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.platform.KubernetesApi;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The input for one reconcile of a test: its spec, status and group. */
record TestContext(
    TestId id,
    TypedResource<TestFailoverSpec, TestFailoverStatus> resource,
    GroupId group,
    GroupObservation observed,
    Instant now) {

  /** Begins the names of all tests' snapshots and copies in the storage. */
  static final String PREFIX = "tf-";

  CustomResourceFact fact() {
    return resource.fact();
  }

  TestFailoverSpec spec() {
    return resource.spec();
  }

  TestFailoverStatus status() {
    return resource.status();
  }

  String uid() {
    return fact().meta().uid();
  }

  /** A run exists only on the quorum cluster, so a test at a site cannot be part of one. */
  Optional<Shared> shared() {
    return Optional.ofNullable(spec().shared()).filter(_ -> id.isOnQuorum());
  }

  /** The label value of the test's objects, which the tests of one run share. */
  String owner() {
    return shared()
        .map(run -> TestNetwork.owner(id.namespace(), run.runUid()))
        .orElseGet(this::uid);
  }

  /** The groups whose copies share the test's namespace, including its own. */
  List<GroupId> groups(DeploymentServices services) {
    Optional<String> uid = shared().map(Shared::runUid);
    return services.store(TypedKind.RECOVERY_RUN).cached().stream()
        .filter(run -> uid.equals(Optional.of(run.meta().uid())))
        .map(run -> Run.of(run.name(), run.fact()))
        .filter(Run::hasStarted)
        .findFirst()
        .map(Run::groups)
        .orElse(List.of(group));
  }

  CloneNames names() {
    return shared().map(Shared::nameSuffix).map(CloneNames::new).orElse(CloneNames.UNCHANGED);
  }

  Sharing sharing() {
    return shared().map(run -> run.hold() ? Sharing.HELD : Sharing.RELEASED).orElse(Sharing.NONE);
  }

  TestObjects objects(KubernetesApi cluster) {
    return new TestObjects(cluster, namespace(), owner(), names(), status().networks());
  }

  /** The name of the test's snapshots, with which the names of its copies begin. */
  String snapshot() {
    return PREFIX + uid();
  }

  List<TestFailoverStatus.Disk> disks() {
    return Objects.requireNonNullElse(status().disks(), List.of());
  }

  String namespace() {
    return Objects.requireNonNullElse(spec().testNamespace(), CloneNames.DEFAULT_NAMESPACE);
  }

  /** Whether the copies come from existing snapshots, which the test must leave alone. */
  boolean isEarlier() {
    return spec().at() != null;
  }

  /** Whether the test is still queued. */
  boolean isWaiting() {
    return spec().startBefore() != null && status().cluster() == null;
  }

  boolean isTooLate() {
    return isWaiting() && now.isAfter(spec().startBefore());
  }

  List<Probe> probes() {
    TestFailoverSpec.Verification configured = spec().verification();
    return configured == null || configured.probes() == null ? List.of() : configured.probes();
  }

  boolean checksGuestAgents() {
    TestFailoverSpec.Verification configured = spec().verification();
    return configured == null || !Boolean.FALSE.equals(configured.dataConsistency());
  }
}
