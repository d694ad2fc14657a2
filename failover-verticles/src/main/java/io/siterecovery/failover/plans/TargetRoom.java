package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.NamespaceQuotas;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.RemainingQuota;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.ObjectName;
import io.siterecovery.failover.core.plan.Room;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the capacity of a run's target, once. Pods are not watched, and only their sums are kept.
 */
final class TargetRoom {

    private final DeploymentServices services;
    private final Run run;
    private final KubernetesApi target;

    private final Map<String, Map<String, Long>> free = new HashMap<>();

    /** The VMs that have a pod on a node, with its requests. */
    private final Map<ObjectName, Room.Vm> scheduled = new HashMap<>();

    TargetRoom(DeploymentServices services, Run run) {
        this.services = services;
        this.run = run;
        this.target = services.ports().cluster(run.target().name());
    }

    Room read() {
        Optional<String> unread = Optional.empty();
        List<Room.Vm> suspendable = List.of();
        try {
            unread = countPods();
            RecoveryPlanSpec.Suspend allowed = run.plan().suspend();
            if (allowed != null && !run.isTest()) {
                suspendable =
                        new Suspensions(services, run, run.target())
                                .offered(allowed.namespaces()).stream()
                                        .flatMap(
                                                vm ->
                                                        Optional.ofNullable(scheduled.get(vm))
                                                                .stream())
                                        .toList();
            }
        } catch (KubernetesFailure failure) {
            free.clear();
            unread = Optional.of("its pods cannot be read: " + failure.message());
        }
        List<List<Room.Vm>> stages =
                run.plan().stages().stream()
                        .map(
                                stage ->
                                        stage.namedGroups().stream()
                                                .flatMap(
                                                        group ->
                                                                demands(
                                                                        new GroupId(
                                                                                group.namespace(),
                                                                                group.name())))
                                                .toList())
                        .toList();
        return new Room(free, stages, suspendable, run.isTest() ? Map.of() : quotas(), unread);
    }

    /** Returns why some pods are not counted. */
    private Optional<String> countPods() {
        services.view()
                .list(target.name(), ResourceKind.NODE, "")
                .forEach(
                        (name, fact) -> {
                            if (fact instanceof NodeFact node && node.allocatable() != null) {
                                free.put(name, new HashMap<>(node.allocatable()));
                            }
                        });
        try {
            count(null);
            return Optional.empty();
        } catch (KubernetesFailure failure) {
            List<String> own = services.tenant().zone().namespaces();
            if (failure.reason() != Reason.FORBIDDEN || own == null) {
                throw failure;
            }
            own.forEach(this::count);
            return Optional.of(
                    "the control plane may list only the pods of the deployment's namespaces");
        }
    }

    /**
     * @param namespace null: all
     */
    private void count(@Nullable String namespace) {
        await(
                target.find(
                        ResourceKind.POD,
                        namespace,
                        null,
                        pod -> {
                            subtract(pod);
                            return false;
                        }));
    }

    private void subtract(JsonNode pod) {
        String node = pod.at("/spec/nodeName").asText();
        if (node.isEmpty()
                || Set.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText())) {
            return;
        }
        Map<String, Long> requests = new HashMap<>();
        for (JsonNode container : pod.at("/spec/containers")) {
            container
                    .at("/resources/requests")
                    .properties()
                    .forEach(
                            one ->
                                    requests.merge(
                                            one.getKey(),
                                            NamespaceQuotas.amount(one.getKey(), one.getValue()),
                                            Long::sum));
        }
        Map<String, Long> left = free.get(node);
        if (left != null) {
            requests.forEach((name, amount) -> left.merge(name, -amount, Long::sum));
        }
        for (JsonNode owner : pod.at("/metadata/ownerReferences")) {
            if (owner.path("kind").asText().equals(ResourceKind.VIRTUAL_MACHINE_INSTANCE.kind())) {
                ObjectName vm =
                        new ObjectName(
                                pod.at("/metadata/namespace").asText(),
                                owner.path("name").asText());
                scheduled.put(vm, new Room.Vm(vm, requests, Set.of(node)));
            }
        }
    }

    /**
     * The VMs that have to start. A failover that is under way has already halted them at the
     * source.
     */
    private Stream<Room.Vm> demands(GroupId group) {
        GroupViews views = services.views();
        boolean all = run.isTest() || views.isInOperation(group);
        return views
                .observe(group, services.runtime().instanceId(), services.runtime().now())
                .site(run.source())
                .stream()
                .flatMap(site -> site.members().stream())
                .flatMap(
                        member -> {
                            ObjectName name = new ObjectName(group.namespace(), member.name());
                            return member
                                    .vm()
                                    .filter(
                                            vm ->
                                                    (all || !vm.halted())
                                                            && !scheduled.containsKey(name))
                                    .map(VirtualMachineFact::definition)
                                    .map(definition -> views.demand(run.target(), name, definition))
                                    .stream();
                        });
    }

    private Map<String, RemainingQuota> quotas() {
        NamespaceQuotas limits = new NamespaceQuotas(services.ports());
        Map<String, Future<RemainingQuota>> reads = new TreeMap<>();
        run.groups()
                .forEach(
                        group ->
                                reads.computeIfAbsent(
                                        group.namespace(),
                                        namespace -> limits.remaining(run.target(), namespace)));
        Map<String, RemainingQuota> quotas = new TreeMap<>();
        reads.forEach((namespace, read) -> quotas.put(namespace, await(read)));
        return quotas;
    }
}
