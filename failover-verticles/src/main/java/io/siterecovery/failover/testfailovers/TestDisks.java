package io.siterecovery.failover.testfailovers;

import io.siterecovery.failover.core.group.GroupObservation.Site;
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
 * Copies the disks of groups for their tests: snapshots of the replicas at the site that does not
 * run the group, and volumes made from them. Each storage model has its own implementation. Every
 * call may be repeated.
 */
interface TestDisks {

    /**
     * The progress of a test's snapshots.
     *
     * @param pausedMillis how long production's writes were suspended; null if this storage does
     *     not suspend them
     */
    record Snapshots(
            Request request,
            Writes writes,
            @Nullable Long pausedMillis,
            Optional<Instant> resumed) {}

    /**
     * The node agents that have not reported these disks yet; empty if all have. After a start,
     * reports may still arrive.
     */
    Optional<String> silence(Site site, Instant now);

    /**
     * Plans the copies. Nothing is created yet.
     *
     * @param site where the copies will run
     * @param faults receives the reasons against the plan, each with a remedy
     */
    List<Disk> plan(TestContext test, Site site, List<String> faults);

    /** The message while the snapshots are taken. */
    String announcement();

    /** The message if the plan failed because of a call. */
    String cannotPlan(KubernetesFailure failure);

    /**
     * Orders the snapshots and returns.
     *
     * @param planned the test's status, which is stored by now
     * @param then called when there is an answer
     */
    void order(TestContext test, TestFailoverStatus planned, Runnable then);

    Snapshots look(TestContext test);

    /** Resumes production's writes, and gives up snapshots that are not finished. */
    void resumeWrites(TestContext test);

    /** Creates the test's namespace, and the volumes and claims in it. */
    void create(TestContext test, TestObjects objects);

    /** Deletes volumes and snapshots when no VM uses them. Returns true when nothing is left. */
    boolean remove(TestContext test, TestCleanup cleanup);

    /** The reason why the copies must be removed before their time; empty if there is none. */
    Optional<String> shortage(TestContext test);

    /** Discards what is known of a test that has ended. */
    void forget(TestId test);

    /** Closes connections of its own. */
    default void close() {}
}
