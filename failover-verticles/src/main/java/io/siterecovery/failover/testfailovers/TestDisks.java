package io.siterecovery.failover.testfailovers;

import io.siterecovery.common.PointInTime;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.testfailover.EarlierCopies;
import io.siterecovery.failover.core.testfailover.TestObservation.Request;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.platform.KubernetesFailure;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Clones a group's disks for a test, from snapshots of the replicas at the standby site. Each
 * storage model has its own implementation. All methods are idempotent.
 */
interface TestDisks {

  /**
   * The progress of a test's snapshots.
   *
   * @param pausedMillis how long production's writes were suspended; null if this storage does not
   *     suspend them
   */
  record Snapshots(
      Request request, Writes writes, @Nullable Long pausedMillis, Optional<Instant> resumed) {}

  /**
   * Describes a node agent that is not reporting these disks; empty if all are. Shortly after
   * startup, reports may still be on their way.
   */
  Optional<String> missingReports(Site site, Instant now);

  /**
   * Plans the copies. Nothing is created yet.
   *
   * @param site where the copies will run
   * @param faults collects the reasons why the test cannot run, each with a fix
   */
  List<Disk> prepare(TestContext test, Site site, List<String> faults);

  /**
   * Plans copies of existing snapshots instead.
   *
   * @param faults has the reason if the result is empty
   */
  Optional<EarlierCopies> prepareAt(
      TestContext test, Site site, PointInTime at, List<String> faults);

  /** The status message while the snapshots are being taken. */
  String progressMessage();

  /** The status message if planning failed because of an API call. */
  String planFailureMessage(KubernetesFailure failure);

  /**
   * Requests the snapshots without waiting for them.
   *
   * @param planned the test's status, already stored
   * @param then called when the storage responds
   */
  void requestSnapshots(TestContext test, TestFailoverStatus planned, Runnable then);

  Snapshots observe(TestContext test);

  /** Resumes production writes, and abandons unfinished snapshots. */
  void resumeWrites(TestContext test);

  /** Creates the test namespace, and the PVs and PVCs for it. */
  void create(TestContext test, TestObjects objects);

  /** Deletes volumes and snapshots when no VM uses them. Returns true when nothing is left. */
  boolean remove(TestContext test, TestCleanup cleanup);

  /** Why the clones must be removed early; empty if there is no reason. */
  Optional<String> spaceShortage(TestContext test);

  /** Discards the in-memory state of a finished test. */
  void forget(TestId test);

  /** Closes any connections that the implementation owns. */
  default void close() {}
}
