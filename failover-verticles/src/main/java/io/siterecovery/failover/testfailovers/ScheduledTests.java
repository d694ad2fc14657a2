package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.Events;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.SignedRequests;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.testfailover.CronSchedule;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy.ScheduledTest;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy.Step;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverSpec.GroupReference;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates the TestFailovers that the groups' {@code testSchedule} requires in {@code dr-<d>}, and
 * deletes old ones.
 */
public final class ScheduledTests implements Capability {

    private final Ports ports;
    private final TenantRuntime runtime;
    private final TenantView view;
    private final GroupViews views;
    private final Events events;
    private final ReconcileQueue<GroupId> queue;

    /**
     * The scheduled time of the last TestFailover that the API server rejected, so that each
     * rejection is reported once.
     */
    private final Map<GroupId, Instant> refused = new HashMap<>();

    public ScheduledTests(DeploymentServices services) {
        this.ports = services.ports();
        this.runtime = services.runtime();
        this.view = services.view();
        this.views = services.views();
        this.events = new Events(ports);
        this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
    }

    @Override
    public void changed(ChangeBatch batch) {
        batch.redefined().forEach(this::enqueue);
        for (Change change : batch.changes()) {
            if (change instanceof Change.Resource test && test.is(ResourceKind.TEST_FAILOVER)) {
                test.group().ifPresent(this::enqueue);
            }
        }
    }

    @Override
    public void enqueue(GroupId group) {
        if (views.testSchedule(group).isPresent()) {
            queue.enqueue(group);
        }
    }

    private Optional<Instant> reconcile(GroupId group) {
        GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
        Optional<Definition> definition = observed.definition();
        Optional<TestSchedule> schedule = views.testSchedule(group);
        if (definition.isEmpty()
                || schedule.isEmpty()
                || views.leaving(group)
                || !runtime.mayActFor(group, observed.ownership())) {
            return Optional.empty();
        }
        CronSchedule times;
        try {
            times = ScheduledTestPolicy.times(schedule.get());
        } catch (IllegalArgumentException reportedInCondition) {
            return Optional.empty();
        }
        Step step =
                ScheduledTestPolicy.next(
                        group,
                        schedule.get(),
                        times,
                        definition.get().meta().createdAt(),
                        ended(observed),
                        existing(group),
                        observed.now());
        step.due().ifPresent(due -> create(observed, definition.get(), schedule.get(), due));
        step.surplus().forEach(this::delete);
        return Optional.of(step.until());
    }

    /** Names of the finished tests recorded in the group's status at either site. */
    private static Set<String> ended(GroupObservation observed) {
        return observed.sites().stream()
                .flatMap(site -> site.copy().stream())
                .flatMap(copy -> Optional.ofNullable(copy.status().lastTest()).stream())
                .map(test -> test.name().substring(test.name().lastIndexOf('/') + 1))
                .collect(Collectors.toSet());
    }

    private List<ScheduledTest> existing(GroupId group) {
        List<ScheduledTest> made = new ArrayList<>();
        for (var each :
                view.list(FactKey.QUORUM, ResourceKind.TEST_FAILOVER, ports.tenant().namespace())
                        .entrySet()) {
            existing(each.getKey(), each.getValue(), group).ifPresent(made::add);
        }
        return made;
    }

    private static Optional<ScheduledTest> existing(String name, ClusterFact fact, GroupId group) {
        return fact instanceof CustomResourceFact test
                        && name.startsWith(group.ownershipName() + "-")
                        && test.spec().at("/protectionGroupRef/name").asText().equals(group.name())
                ? Optional.ofNullable(test.meta().annotations().get(ApiGroups.SCHEDULED_FOR))
                        .map(Instant::parse)
                        .map(
                                due ->
                                        new ScheduledTest(
                                                name, due, test.status().hasNonNull("removedAt")))
                : Optional.empty();
    }

    private void create(
            GroupObservation observed, Definition definition, TestSchedule schedule, Instant due) {
        GroupId group = observed.group();
        String namespace = ports.tenant().namespace();
        String name = ScheduledTestPolicy.name(group, due);
        TestFailoverSpec spec =
                new TestFailoverSpec(
                        new GroupReference(group.name(), group.namespace()),
                        schedule.testNamespace(),
                        null,
                        schedule.verification(),
                        "Automatic",
                        null,
                        due.plus(ScheduledTestPolicy.window(schedule)));
        try {
            CustomResourceFact made =
                    ResponseFacts.customResource(
                            await(
                                    SignedRequests.create(
                                            ports.quorum(),
                                            ResourceKind.TEST_FAILOVER,
                                            namespace,
                                            name,
                                            Map.of(ApiGroups.SCHEDULED_FOR, due.toString()),
                                            Map.of("spec", ResourceJson.write(spec)))));
            view.applyResponse(new TestId(FactKey.QUORUM, namespace, name).key(), made);
        } catch (KubernetesFailure failure) {
            switch (failure.reason()) {
                case ALREADY_EXISTS -> {}
                case FORBIDDEN, INVALID, NOT_FOUND ->
                        reportRejection(observed, definition, due, failure.message());
                case CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> throw failure;
            }
        }
    }

    private void reportRejection(
            GroupObservation observed, Definition definition, Instant due, String why) {
        if (due.equals(refused.put(observed.group(), due))) {
            return;
        }
        String cluster = definition.at().map(ClusterId::name).orElse(FactKey.QUORUM);
        String namespace =
                definition.at().isPresent()
                        ? observed.group().namespace()
                        : ports.tenant().namespace();
        events.write(
                ports.cluster(cluster),
                new Events.InvolvedObject(
                        ResourceKind.PROTECTION_GROUP,
                        namespace,
                        observed.group().name(),
                        definition.meta().uid()),
                "TestNotOrdered",
                "failed to create the test scheduled for %s in %s: %s. Apply the current CRDs and rbac-quorum.yaml"
                        .formatted(due, ports.tenant().namespace(), why),
                true,
                observed.now());
    }

    private void delete(String name) {
        String namespace = ports.tenant().namespace();
        FactKey key = new TestId(FactKey.QUORUM, namespace, name).key();
        if (!(view.get(key).orElse(null) instanceof CustomResourceFact test)) {
            return;
        }
        await(
                ResponseFacts.evictIfNotFound(
                                view,
                                key,
                                new Deletions(ports)
                                        .delete(
                                                ports.quorum(),
                                                ResourceKind.TEST_FAILOVER,
                                                namespace,
                                                name,
                                                test.meta().uid(),
                                                DeletionReason.HISTORY_LIMIT))
                        .recover(TestObjects::ignoreNotFound));
    }
}
