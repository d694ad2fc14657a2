package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans a test before anything is created: where it runs, which disks are copied, and which reasons
 * there are against it. A refusal at this point does not affect production.
 */
final class TestPlanner {

    /** A plan, or the reason why there is none. */
    sealed interface Plan {

        /** The status to store before the snapshots are ordered. */
        record Ready(TestFailoverStatus status) implements Plan {}

        record Refused(String why) implements Plan {}
    }

    private final TestDisks disks;
    private final GroupViews views;
    private final String instance;

    TestPlanner(TestDisks disks, GroupViews views, String instance) {
        this.disks = disks;
        this.views = views;
        this.instance = instance;
    }

    /**
     * The cluster where copies of the group can run, which is the one that does not run the group.
     */
    static Optional<ClusterId> site(GroupObservation seen) {
        return seen.ownership()
                .map(o -> o.ownership().holder())
                .filter(Holder.At.class::isInstance)
                .flatMap(Holder::home)
                .flatMap(
                        home ->
                                seen.sites().stream()
                                        .map(Site::cluster)
                                        .filter(cluster -> !cluster.equals(home))
                                        .findFirst());
    }

    /** The reason against a test, as far as it is known without a call. */
    Optional<String> refusal(TestContext test) {
        GroupObservation seen = test.seen();
        String named = test.spec().protectionGroupRef().namespace();
        if (named != null && !named.equals(test.group().namespace())) {
            // A user who may write in one namespace must not suspend the writes of another one.
            return Optional.of(
                    "on a workload cluster a TestFailover is for groups of its own namespace; make it"
                            + " in "
                            + named);
        }
        if (seen.definition().isEmpty()) {
            return Optional.of("there is no ProtectionGroup " + test.group());
        }
        Optional<ClusterId> site = site(seen);
        if (site.isEmpty()) {
            return Optional.of(
                    "no cluster runs "
                            + test.group()
                            + " now, so there is nothing to compare with");
        }
        String where = site.get().name();
        if (!test.id().isOnQuorum() && !test.id().cluster().equals(where)) {
            return Optional.of(
                    "%s runs on %s; make the TestFailover on %s"
                            .formatted(test.group(), test.id().cluster(), where));
        }
        if (test.namespace().equals(test.group().namespace())) {
            return Optional.of("testNamespace must not be the group's own namespace");
        }
        return strangeProbe(test);
    }

    private static Optional<String> strangeProbe(TestContext test) {
        Set<String> vms =
                test.seen().sites().stream()
                        .flatMap(site -> site.members().stream())
                        .map(Member::name)
                        .collect(Collectors.toSet());
        return ProbeJob.withoutVm(test.probes(), vms);
    }

    /**
     * The agents or clusters that have not reported yet. After a start, reports may still arrive.
     */
    Optional<String> silence(TestContext test) {
        GroupObservation seen = test.seen();
        if (seen.definition().isEmpty()) {
            return views.absenceCounts(test.now())
                    ? Optional.empty()
                    : Optional.of("not all clusters have reported " + test.group());
        }
        Optional<Site> site = site(seen).flatMap(seen::site);
        if (site.filter(s -> !s.known()).isPresent()) {
            return site.map(s -> s.cluster().name() + " does not answer");
        }
        return site.flatMap(s -> disks.silence(s, test.now()));
    }

    Plan plan(TestContext test) {
        ClusterId where = site(test.seen()).orElseThrow();
        Site site = test.seen().site(where).orElseThrow();
        List<String> faults = new ArrayList<>();
        for (Member member : site.members()) {
            if (member.vm().isEmpty()) {
                faults.add("VM " + member.name() + " is not defined on " + where.name());
            }
        }
        List<Disk> planned = disks.plan(test, site, faults);
        if (planned.isEmpty() && faults.isEmpty()) {
            faults.add("the group has no disk to copy");
        }
        return faults.isEmpty()
                ? new Plan.Ready(status(test, where, planned))
                : new Plan.Refused(String.join("; ", faults));
    }

    private TestFailoverStatus status(TestContext test, ClusterId where, List<Disk> planned) {
        return new TestFailoverStatus(
                TestFailoverPolicy.SNAPSHOTS,
                null,
                disks.announcement(),
                test.status().startedAt(),
                null,
                null,
                where.name(),
                new WritePause(instance, test.now(), null, null),
                test.snapshot(),
                planned,
                machines(test.seen(), where),
                test.group().toString(),
                null);
    }

    private static List<Machine> machines(GroupObservation seen, ClusterId where) {
        List<Machine> machines = new ArrayList<>();
        for (Site site : seen.sites()) {
            if (!site.cluster().equals(where)) {
                for (Member member : site.members()) {
                    boolean agent =
                            member.instance()
                                    .filter(VirtualMachineInstanceFact::agentAnswers)
                                    .isPresent();
                    machines.add(new Machine(member.name(), "Waiting", null, null, agent, null));
                }
            }
        }
        return machines;
    }
}
