package io.siterecovery.failover;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.DrbdActionLog;
import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.definition.Findings;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.definitions.Definitions;
import io.siterecovery.failover.failovers.Failovers;
import io.siterecovery.failover.groups.Departures;
import io.siterecovery.failover.groups.InvalidGroupReports;
import io.siterecovery.failover.groups.ProtectionGroups;
import io.siterecovery.failover.history.History;
import io.siterecovery.failover.protection.ProtectionRequests;
import io.siterecovery.failover.requests.Requests;
import io.siterecovery.failover.restores.RestoredClusters;
import io.siterecovery.failover.runtime.ChangeWindow;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.testfailovers.ScheduledTests;
import io.siterecovery.failover.testfailovers.TestFailovers;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.zones.FenceRepair;
import io.siterecovery.failover.zones.Zones;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * All work of one deployment, given its ports: the view of its facts and its capabilities. It runs
 * on the deployment's serial executor.
 */
public final class TenantWork {

    /** Interval of the full pass, which finds changes that were missed. */
    private static final Duration FULL_PASS = Duration.ofMinutes(5);

    /** The answers to the writes for one group, and their consequences, come in bursts. */
    private static final Duration BURST = Duration.ofMillis(20);

    private static final Duration ALL_GROUPS_DELAY = Duration.ofMillis(250);

    /** A look before the sites are listed would have to be repeated a moment later. */
    private static final Duration UNTIL_LISTED = Duration.ofSeconds(2);

    /**
     * A deployment that has not started protects nothing, while the statuses of a started one are
     * rarely outdated. So its first statuses wait for the other starts, for at most this long.
     */
    private static final Duration UNTIL_OTHERS_STARTED = Duration.ofMinutes(2);

    private static final Duration A_SECOND = Duration.ofSeconds(1);

    private final Ports ports;
    private final TenantExecutor executor;
    private final TenantRuntime runtime;
    private final TenantView view = new TenantView(this::changed);
    private final GroupViews views;
    private final OwnershipStore ownerships;
    private final FencePolicies policies;
    private final ProtectionGroups groups;
    private final Definitions definitions;
    private final Failovers failovers;
    private final PlaceInMemory place;
    private final FactIntake intake;

    /** Each change is passed to them in this order. */
    private final List<Capability> capabilities;

    private final ReconcileQueue<KubernetesApi> policyQueue;
    private final ReconcileLoop beginning;
    private Set<Change> dirty = new LinkedHashSet<>();
    private boolean scheduled;
    private boolean scheduledLater;
    private boolean everyGroupAwaited;
    private boolean begun;

    /** Until when the first look at all groups waits for the lists of the sites. */
    private Instant listedBy = Instant.MIN;

    /** Until when the first statuses wait for the starts of other deployments. */
    private Optional<Instant> statusesBy = Optional.empty();

    private TenantExecutor.@Nullable Timer fullPass;

    /**
     * @param jitter spreads retries, so that many do not come at once
     */
    public TenantWork(
            Ports ports, TenantExecutor executor, Decisions decisions, RandomGenerator jitter) {
        this.ports = ports;
        this.executor = executor;
        Tenant tenant = ports.tenant();
        runtime = new TenantRuntime(ports, executor, jitter);
        policies = new FencePolicies(tenant);
        views = new GroupViews(view, tenant, policies::inForce, this::findings);
        ownerships = new OwnershipStore(ports.quorum(), tenant.namespace(), view);
        place =
                new PlaceInMemory(
                        executor,
                        tenant.isAutomatic(),
                        this::mayWaitForAPlace,
                        this::everythingChanged);
        intake = new FactIntake(view, place);
        DeploymentServices services =
                new DeploymentServices(
                        ports,
                        runtime,
                        decisions,
                        view,
                        views,
                        ownerships,
                        policies,
                        new FenceWrites(ports, view),
                        new GroupObjects(ports, view),
                        new DrbdRequests(ports, new DrbdActionLog(ports, this::afterwards)),
                        this::afterwards,
                        place::enter,
                        this::everythingChanged);
        groups = new ProtectionGroups(services, () -> statusesBy.isPresent());
        definitions = new Definitions(services, groups::compared);
        failovers = new Failovers(services);
        // Failovers are first, because users wait for them.
        capabilities =
                List.of(
                        failovers,
                        new Zones(services),
                        new FenceRepair(services),
                        groups,
                        definitions,
                        new Departures(services),
                        new Requests(services),
                        new TestFailovers(services),
                        new ProtectionRequests(services),
                        new ScheduledTests(services),
                        new InvalidGroupReports(services),
                        new History(services),
                        new RestoredClusters(services));
        policyQueue = runtime.queue(_ -> Urgency.NORMAL, this::installPolicies);
        beginning = runtime.loop("beginning", this::readOwnerships);
    }

    /** A record of {@code dr-<d>.clusters}. */
    public void fact(ReceivedEvent event) {
        intake.fact(event);
    }

    /** A record of {@code dr-<d>.drbd}. */
    public void drbd(ReceivedEvent event) {
        intake.drbd(event);
    }

    /**
     * Starts all loops. Called when both topics were read to their ends; before that, nothing may
     * be decided.
     */
    public void begin() {
        begun = true;
        place.occupy();
        listedBy = runtime.now().plus(UNTIL_LISTED);
        if (executor.doOthersWaitToStart()) {
            statusesBy = Optional.of(runtime.now().plus(UNTIL_OTHERS_STARTED));
        }
        sites().forEach(policyQueue::wake);
        fullPassLater();
        beginning.wake();
    }

    /** Reads all ownerships. Before that, no loop may act for a group. */
    private Optional<Instant> readOwnerships() {
        runtime.begin(await(ownerships.readAll()));
        everythingChanged();
        return Optional.empty();
    }

    public void close() {
        begun = false;
        executor.leave();
        runtime.close();
        if (fullPass != null) {
            fullPass.cancel();
        }
        capabilities.forEach(Capability::close);
        policyQueue.close();
        beginning.close();
    }

    /**
     * Each site has a loop of its own, so that a silent site does not delay the fence of the other
     * one.
     */
    private Optional<Instant> installPolicies(KubernetesApi site) {
        await(policies.install(site, views.namespaces()));
        everythingChanged();
        return Optional.empty();
    }

    private void afterwards(Runnable work) {
        executor.after(A_SECOND, work);
    }

    private Findings findings(GroupId group) {
        return definitions.findings(group);
    }

    private List<KubernetesApi> sites() {
        return List.of(ports.primary(), ports.dr());
    }

    private void fullPassLater() {
        fullPass = executor.after(FULL_PASS, this::fullPass);
    }

    private void fullPass() {
        if (begun) {
            fullPassLater();
            sites().forEach(policies::repair);
            if (executor.isCrowded() && !place.enter()) {
                // Everything is looked at when the deployment gets its place.
                return;
            }
            place.occupy();
            Change everything = new Change.Everything();
            views.changed(everything);
            capabilities.forEach(capability -> capability.changed(ChangeBatch.EVERYTHING));
            List<GroupId> all = List.copyOf(views.groups());
            lookAt(all, 1 + all.size() / (int) FULL_PASS.toSeconds());
        }
    }

    /** Wakes the groups over the time until the next pass, so that other work is not delayed. */
    private void lookAt(List<GroupId> left, int eachSecond) {
        if (!begun) {
            return;
        }
        int now = Math.min(eachSecond, left.size());
        left.subList(0, now).forEach(this::lookAt);
        if (now < left.size()) {
            executor.after(A_SECOND, () -> lookAt(left.subList(now, left.size()), eachSecond));
        }
    }

    /**
     * Compresses the facts if they were not read since the last call, and drops everything derived
     * from them. The caller repeats this every few seconds. The only deployment of an instance
     * keeps its facts uncompressed: no other needs the memory, and its next failover would wait.
     */
    public void rest() {
        views.forgetObservations();
        // The answers would uncompress the facts again, while another deployment has the place.
        boolean awaitsAnswers = executor.isCrowded() && !view.isAtRest() && groups.isAnyStatusDue();
        if (!awaitsAnswers && (executor.isAlone() ? view.isIdle() : view.rest())) {
            place.leave();
            views.rest();
            capabilities.forEach(Capability::rest);
        } else if (begun) {
            place.occupy();
        }
        if (statusesBy.filter(this::areStatusesDue).isPresent()) {
            statusesBy = Optional.empty();
            everythingChanged();
        }
    }

    /**
     * They do not queue for a place, because the starts of another takeover would wait behind them.
     */
    private boolean areStatusesDue(Instant latest) {
        return executor.hasSpareRoom() || runtime.now().isAfter(latest);
    }

    private void everythingChanged() {
        changed(new Change.Everything());
    }

    private void changed(Change change) {
        views.changed(change);
        // The first look at everything covers the others.
        if (begun || change instanceof Change.Overtaken || change instanceof Change.Operation) {
            dirty.add(change);
        }
        if (!begun || scheduled) {
            return;
        }
        Duration window = mayWait(change) ? BURST : ChangeWindow.of(views.groupSize(change));
        if (window.isZero()) {
            scheduled = true;
            executor.take(this::dispatch);
        } else if (!scheduledLater) {
            scheduledLater = true;
            executor.after(window, this::dispatchBurst);
        }
    }

    /**
     * Whether a change is handled together with those of the next milliseconds. While a failover is
     * open, only a large group has a {@link ChangeWindow}.
     */
    private boolean mayWait(Change change) {
        return switch (change) {
            case Change.Machines _,
                    Change.Running _,
                    Change.Namespace _,
                    Change.Group _,
                    Change.Wish _,
                    Change.Told _ ->
                    !failovers.isAnyOpen();
            case Change.Everything _,
                    Change.Rewritten _,
                    Change.Operation _,
                    Change.Overtaken _,
                    Change.Beats _,
                    Change.Test _,
                    Change.Protection _,
                    Change.Edge _ ->
                    false;
        };
    }

    private void dispatchBurst() {
        scheduledLater = false;
        if (!scheduled && !dirty.isEmpty()) {
            dispatch();
        }
    }

    private void dispatch() {
        scheduled = false;
        if (!begun) {
            return;
        }
        Set<Change> changes = dirty;
        dirty = new LinkedHashSet<>();
        boolean everything = changes.remove(new Change.Everything()) && place.enter();
        if (!everything && changes.isEmpty()) {
            return;
        }
        List<GroupId> concerned = views.concerned(changes);
        List<Change> besidesPower =
                changes.stream().filter(change -> !(change instanceof Change.Running)).toList();
        ChangeBatch batch =
                new ChangeBatch(
                        everything,
                        List.copyOf(changes),
                        concerned,
                        besidesPower.size() == changes.size()
                                ? concerned
                                : views.concerned(besidesPower));
        capabilities.forEach(capability -> capability.changed(batch));
        sites().stream().filter(this::hasOldPolicies).forEach(policyQueue::wake);
        if (everything) {
            everyGroupSoon();
        }
    }

    /** Whether the policies there are for other namespaces than the deployment has now. */
    private boolean hasOldPolicies(KubernetesApi site) {
        List<String> now = Objects.requireNonNullElse(views.namespaces(), List.of());
        return policies.installedFor(new ClusterId(site.name()))
                .filter(before -> !before.equals(now))
                .isPresent();
    }

    private boolean mayWaitForAPlace() {
        return view.isAtRest() && !failovers.isAnyOpen();
    }

    /**
     * Looks at every group, once for many changes. Changes that concern all groups come in bursts,
     * for example when a site answers again.
     */
    private void everyGroupSoon() {
        if (!everyGroupAwaited) {
            everyGroupAwaited = true;
            executor.after(ALL_GROUPS_DELAY, this::everyGroup);
        }
    }

    private void everyGroup() {
        everyGroupAwaited = false;
        if (!begun) {
            return;
        }
        if (runtime.now().isBefore(listedBy) && views.isBeingListed() && !failovers.isAnyOpen()) {
            everyGroupSoon();
            return;
        }
        views.keepOnly(views.groups());
        views.concerned(Set.of(new Change.Everything())).forEach(this::lookAt);
    }

    private void lookAt(GroupId group) {
        capabilities.forEach(capability -> capability.lookAt(group));
    }
}
