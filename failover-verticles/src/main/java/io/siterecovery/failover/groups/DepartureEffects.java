package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.ObjectUsers;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.RetainedVolumes;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.Departure;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/** Releases VMs that left their group, and deletes the copies that were made for them. */
public final class DepartureEffects {

    private final Ports tenant;
    private final TenantView view;
    private final OwnershipStore ownerships;
    private final FenceWrites fences;
    private final GroupEffects effects;
    private final Deletions deletions;

    public DepartureEffects(
            Ports tenant, TenantView view, OwnershipStore ownerships, FenceWrites fences) {
        this.tenant = tenant;
        this.view = view;
        this.ownerships = ownerships;
        this.fences = fences;
        this.deletions = new Deletions(tenant);
        this.effects =
                new GroupEffects(tenant, view, ownerships, fences, new GroupObjects(tenant, view));
    }

    /** The copies of these steps that other workloads use. One scan serves all VMs that leave. */
    Future<Set<Used>> inUse(GroupId group, List<Departure.Step> steps) {
        List<Departure.Step.Delete> deletes =
                steps.stream()
                        .filter(Departure.Step.Delete.class::isInstance)
                        .map(Departure.Step.Delete.class::cast)
                        .toList();
        if (deletes.isEmpty()) {
            return Future.succeededFuture(Set.of());
        }
        return new ObjectUsers(
                        tenant.cluster(deletes.getFirst().at().name()),
                        group.namespace(),
                        deletes.stream().map(step -> step.vm().name()).collect(Collectors.toSet()))
                .inUse(
                        deletes.stream()
                                .flatMap(step -> step.copies().stream())
                                .map(Departure.Made::asUsed)
                                .collect(Collectors.toSet()));
    }

    /**
     * Each write names the uid or version that was seen, so it does not touch a new object with the
     * same name.
     */
    public Future<?> carryOut(GroupId group, Departure.Step step, Set<Used> inUse) {
        return switch (step) {
            case Departure.Step.Hold(_, var holds) ->
                    Future.join(holds.stream().map(hold -> effects.carryOut(group, hold)).toList());
            case Departure.Step.Delete copies ->
                    delete(copies.at(), copies.unused(inUse))
                            .compose(_ -> delete(copies.at(), List.of(copies.vm())));
            case Departure.Step.Unclaim(var at, var vm, var seen, var retained) ->
                    Future.join(retained.stream().map(volume -> giveBack(at, volume)).toList())
                            .transform(_ -> unclaim(group, at, vm, seen));
            case Departure.Step.Unfence(var at, var seen, var vms) ->
                    fences.unfence(at, group.namespace(), seen, vms);
            case Departure.Step.UnfenceLast(var at, var seen, var vms, var goneFrom) ->
                    absent(goneFrom, group.namespace(), vms)
                            .compose(
                                    absent ->
                                            absent.isEmpty()
                                                    ? Future.succeededFuture()
                                                    : fences.unfence(
                                                            at, group.namespace(), seen, absent));
            case Departure.Step.ForgetLeftBehind(var seen, var vms) ->
                    ownerships.write(group, seen, seen.ownership().recalled(vms));
            case Departure.Step.RetireOwnership(var seen) ->
                    ownerships.write(group, seen, seen.ownership().retired());
            case Departure.Step.ForgetOwnership(var seen) ->
                    deleted(ownerships.delete(group, seen, deletions));
        };
    }

    private Future<Set<String>> absent(ClusterId at, String namespace, Set<String> vms) {
        KubernetesApi cluster = tenant.cluster(at.name());
        Set<String> absent = new ConcurrentSkipListSet<>();
        return Future.all(
                        vms.stream()
                                .map(
                                        vm ->
                                                cluster.get(
                                                                ResourceKind.VIRTUAL_MACHINE,
                                                                namespace,
                                                                vm)
                                                        .onSuccess(
                                                                found -> {
                                                                    if (found.isEmpty()) {
                                                                        absent.add(vm);
                                                                    }
                                                                }))
                                .toList())
                .map(_ -> absent);
    }

    /** Deletes all objects, or none if one of the volumes is not retained. */
    private Future<?> delete(ClusterId at, List<Departure.Made> objects) {
        KubernetesApi cluster = tenant.cluster(at.name());
        return Future.all(
                        objects.stream()
                                .filter(o -> o.kind().equals(ResourceKind.PERSISTENT_VOLUME))
                                .map(o -> RetainedVolumes.check(cluster, o.name()))
                                .toList())
                .compose(
                        _ ->
                                Future.join(
                                        objects.stream()
                                                .map(o -> deleted(delete(cluster, o)))
                                                .toList()));
    }

    private Future<Void> delete(KubernetesApi cluster, Departure.Made object) {
        return ResponseFacts.forgetMissing(
                view,
                new FactKey(
                        cluster.name(),
                        object.kind().qualified(),
                        object.namespace(),
                        object.name()),
                deletions.delete(
                        cluster,
                        object.kind(),
                        object.namespace(),
                        object.name(),
                        object.uid(),
                        DeletionReason.MEMBER_REMOVED));
    }

    /**
     * Restores the reclaim policy of the volume. If the write fails, the volume stays retained,
     * which does no harm.
     */
    private Future<?> giveBack(ClusterId at, Departure.Made volume) {
        KubernetesApi cluster = tenant.cluster(at.name());
        return cluster.get(volume.kind(), "", volume.name())
                .compose(
                        found -> {
                            String policy = found.map(DepartureEffects::formerPolicy).orElse("");
                            if (policy.isEmpty()) {
                                return Future.succeededFuture();
                            }
                            ObjectNode patch = JsonNodeFactory.instance.objectNode();
                            patch.putObject("metadata")
                                    .put(
                                            "resourceVersion",
                                            found.get().getMetadata().getResourceVersion())
                                    .putObject("annotations")
                                    .putNull(ApiGroups.RECLAIM_POLICY);
                            patch.putObject("spec").put("persistentVolumeReclaimPolicy", policy);
                            return cluster.mergePatch(volume.kind(), "", volume.name(), patch);
                        });
    }

    private static String formerPolicy(GenericKubernetesResource volume) {
        Map<String, String> annotations = volume.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(ApiGroups.RECLAIM_POLICY, "");
    }

    private static Future<Void> deleted(Future<Void> call) {
        return call.recover(
                failure ->
                        ResponseFacts.isNotFound(failure)
                                ? Future.succeededFuture()
                                : Future.failedFuture(failure));
    }

    private Future<?> unclaim(GroupId group, ClusterId at, String vm, VirtualMachineFact seen) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", seen.meta().resourceVersion());
        metadata.putObject("annotations").putNull(ApiGroups.CLAIM);
        FactKey key =
                new FactKey(
                        at.name(), ResourceKind.VIRTUAL_MACHINE.qualified(), group.namespace(), vm);
        return ResponseFacts.forgetMissing(
                        view,
                        key,
                        tenant.cluster(at.name())
                                .mergePatch(
                                        ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm, patch))
                .onSuccess(answer -> view.patched(key, ResponseFacts.patched(seen, answer)));
    }
}
